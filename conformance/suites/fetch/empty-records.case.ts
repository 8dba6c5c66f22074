import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';

export default defineCase({
  id: 'fetch/empty-records',
  why: 'Most Fetch responses have no records, and some clients read the field without a check for null.',
  checks: ['FET-042'],
  axes: { version: { api: 'Fetch', from: 4 } },

  async run({ client, expect, axis, topicName, eachExample }) {
    const topic = topicName();
    await client.createTopic(topic, { partitions: 2 });
    await fillPartition(client, topic, { batches: 1, recordsEach: 1 });
    const version = Number(axis.version);
    await eachExample(
      [
        ['at the end of the log', 0, 1n, { maxWaitMs: 0 }],
        ['after its wait', 0, 1n, { maxWaitMs: 20 }],
        ['of an empty log with read_committed', 1, 0n, { maxWaitMs: 0, isolationLevel: 1 }],
      ] as const,
      async ([what, partition, offset, options]) => {
        const answer = await client.fetch(topic, partition, offset, { ...options, version });
        expect(
          'FET-042',
          [answer.errorCode, answer.partition.records],
          `error code and records of a Fetch ${what}`,
          { compares: ['error'], field: 'records' },
        ).equals([NONE, new Uint8Array()]);
      },
    );
  },
});
