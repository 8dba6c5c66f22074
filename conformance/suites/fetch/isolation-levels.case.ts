import { defineCase } from '../../case.ts';
import { fewVersions, versionAt } from '../../testkit/cluster/versions.ts';
import { fillPartition, offsetsInResponse } from '../../testkit/records/fetches.ts';

export default defineCase({
  id: 'fetch/isolation-levels',
  why: 'READ_COMMITTED consumers need the list of aborted transactions, even if it is empty.',
  checks: ['FET-027'],
  axes: { version: fewVersions },

  async run({ client, expect, axis, topicName, eachExample }) {
    const topic = topicName();
    await client.createTopic(topic);
    await fillPartition(client, topic, { batches: 1, recordsEach: 2 });
    const version = versionAt(client, 'Fetch', axis.version);
    await eachExample(
      [
        [0, [null, []]],
        [1, [[]]],
      ] as const,
      async ([isolationLevel, allowed]) => {
        const result = await client.fetch(topic, 0, 0n, { version, isolationLevel, maxWaitMs: 0 });
        expect(
          'FET-027',
          result.partition.abortedTransactions,
          `aborted transactions at level ${isolationLevel}`,
          'detail',
        ).oneOf(allowed);
        expect(
          'FET-027',
          offsetsInResponse(result).length,
          `records at level ${isolationLevel}`,
          'records',
        ).equals(2);
        const { partition } = await client.fetch(topic, 0, 2n, { version, isolationLevel, maxWaitMs: 0 });
        const what = `aborted transactions at the end of the log at level ${isolationLevel}`;
        expect('FET-027', partition.abortedTransactions, what, 'detail').oneOf(allowed);
      },
    );
  },
});
