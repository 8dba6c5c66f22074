import { defineCase } from '../../case.ts';
import { createWithOneLeader } from '../../testkit/cluster/one-leader.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, contents, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'idempotence/partitions-of-one-request',
  why: 'A producer with keys sends several partitions in one request, each with its own sequence number.',
  checks: ['IDM-017'],
  apis: { InitProducerId: 0, Produce: 3 },

  async run(context) {
    const { client, expect, topicName } = context;
    const name = topicName();
    const partitions = [0, ...(await createWithOneLeader(context, name, 3)).others];
    const producer = await client.initProducerId();
    const now = await wallClock(client);
    const logs = partitions.map((): string[] => []);
    // Each row has the record counts of the three partitions in one request. So in the later requests the
    // sequence number of the first partition is below that of the second, and above that of the third.
    for (const [round, counts] of [
      [2, 4, 1],
      [1, 1, 1],
      [1, 2, 1],
    ].entries()) {
      const partitionData = partitions.map((index, at) => {
        const content = records(counts[at]!, now, `${round}-${index}-`);
        const baseSequence = logs[at]!.length;
        logs[at]!.push(...content.map(({ value }) => String(value)));
        return { index, records: batch(content, { ...producer, baseSequence }) };
      });
      const body = {
        transactionalId: null,
        acks: -1,
        timeoutMs: 15_000,
        topicData: [{ name, partitionData }],
      };
      const { responses } = await client.call('Produce', client.version('Produce', 12), body);
      const after = context.recentExchanges();
      const codes = responses.flatMap(({ partitionResponses }) =>
        partitionResponses.map(({ errorCode }) => errorCode),
      );
      expect('IDM-017.1', codes, `error codes of request ${round + 1}`, 'error')
        .equals([0, 0, 0])
        .orStop();
      await context.eachExample(partitions.entries(), async ([at, index]) => {
        const stored = contents(await client.fetchAll(name, index)).map(({ value }) => value);
        expect('IDM-017.1', stored, `partition ${index} after request ${round + 1}`, {
          compares: 'log',
          after,
        })
          .equals(logs[at])
          .orStop();
      });
    }
  },
});
