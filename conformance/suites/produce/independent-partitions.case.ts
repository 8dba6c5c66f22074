import { defineCase } from '../../case.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { createWithOneLeader } from '../../testkit/cluster/one-leader.ts';
import { readEndOffset, wallClock } from '../../testkit/records/appends.ts';
import { batch, flipBit, records } from '../../testkit/records/batches.ts';

const unknownPartition = 9_999;

export default defineCase({
  id: 'produce/independent-partitions',
  why: 'An error in one partition must not prevent the append to the others.',
  checks: ['PRD-008'],
  axes: { version: { api: 'Produce', from: 3 } },
  minEvidence: { appended: 2, refused: 1 },

  async run(context) {
    // One request has two valid batches, one with a wrong checksum and one for an unknown partition. The
    // valid ones must be appended. A second request does the same with an unknown and a known topic.
    const { client, expect, axis, evidence, topicName, eachExample } = context;
    const topic = topicName();
    const { topicId, others } = await createWithOneLeader(context, topic, 3);
    const [damagedPartition = 1, goodPartition = 2] = others;
    const version = Number(axis.version);
    const good = batch(records(2, await wallClock(client)));
    const bad = flipBit(good, good.length - 1, 3);
    const partitionData = [
      { index: 0, records: good },
      { index: damagedPartition, records: bad },
      { index: goodPartition, records: good },
      { index: unknownPartition, records: good },
    ];
    const named = version >= 13 ? { topicId } : { name: topic };
    const body = { transactionalId: null, acks: -1, timeoutMs: 15_000 };
    await independently(context, async () => {
      const answer = await client.call('Produce', version, {
        ...body,
        topicData: [{ ...named, partitionData }],
      });

      const topics = answer.responses;
      expect('PRD-008.1', topics.length, 'topics in the response').equals(1).orStop();
      const partitions = topics[0]?.partitionResponses ?? [];
      const codes = new Map(partitions.map(({ index, errorCode }) => [index, errorCode]));
      expect(
        'PRD-008.1',
        partitions.map(({ index }) => Number(index)).sort((a, b) => a - b),
        'partitions in the response',
      ).equals([0, damagedPartition, goodPartition, unknownPartition]);
      for (const index of [0, goodPartition])
        expect('PRD-008.2', codes.get(index), `error code of good partition ${index}`).isError('NONE');
      const refused = [damagedPartition, unknownPartition].filter((index) => codes.get(index) !== 0);
      evidence('refused', refused.length);
      await eachExample(
        [
          [0, 2n],
          // PRD-010 decides whether a wrong checksum is refused.
          [damagedPartition, refused.includes(damagedPartition) ? 0n : 2n],
          [goodPartition, 2n],
        ] as const,
        async ([partition, end]) => {
          expect(
            'PRD-008.2',
            await readEndOffset(client, topic, partition),
            `log end offset of partition ${partition}`,
            'records',
          ).equals(end);
        },
      );
      evidence('appended', [0, goodPartition].filter((index) => codes.get(index) === 0).length);
    });

    const unknown = version >= 13 ? { topicId: 'S6fzKX5hQ0eYdGkzcnV0dw' } : { name: topicName('missing') };
    const topicData = [unknown, named].map((name) => ({ ...name, partitionData: partitionData.slice(0, 1) }));
    const before = await readEndOffset(client, topic);
    const leader = await client.connect(await client.leaderOf(topic));
    const { responses } = await leader.call('Produce', version, { ...body, topicData });
    const results = responses.flatMap(({ partitionResponses }) => partitionResponses);
    expect('PRD-008.1', results.length, 'results for an unknown and a known topic').equals(2);
    expect(
      'PRD-008.2',
      await readEndOffset(client, topic),
      'log end offset of the known topic',
      'records',
    ).equals(before + 2n);
    await client.expectAlive();
  },
});
