/**
 * Sends Produce, ListOffsets, OffsetForLeaderEpoch and DeleteRecords to each follower of a partition. Each
 * must answer NOT_LEADER_OR_FOLLOWER, and the log must not grow.
 */
import { type CaseContext, defineCase } from '../../case.ts';
import type { Connection } from '../../driver/client/client.ts';
import { listOffsetsBody } from '../../driver/client/data-requests.ts';
import { onlyPartition } from '../../testkit/cluster/brokers.ts';
import { untilLeaderKnown } from '../../testkit/cluster/replicas.ts';
import { createReplicatedTopic } from '../../testkit/cluster/replicated-topic.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import type { Tree } from '../../wire/tree.ts';

async function expectLookupsRefused(
  { client, expect, eachExample }: CaseContext,
  connection: Connection,
  topic: string,
): Promise<void> {
  const listVersion = client.version('ListOffsets', 7);
  const requests: [api: string, version: number, body: Tree][] = [
    [
      'ListOffsets',
      listVersion,
      listOffsetsBody(listVersion, { topic, partition: 0, timestamp: -1n }) as Tree,
    ],
    [
      'OffsetForLeaderEpoch',
      2,
      { topics: [{ topic, partitions: [{ partition: 0, currentLeaderEpoch: -1, leaderEpoch: 0 }] }] },
    ],
    [
      'DeleteRecords',
      1,
      { topics: [{ name: topic, partitions: [{ partitionIndex: 0, offset: 1n }] }], timeoutMs: 1_000 },
    ],
  ];
  await eachExample(requests, async ([api, version, body]) => {
    if ((client.versions(api)?.max ?? -1) < version) return;
    const { topics } = await connection.request(api, Math.max(version, client.versions(api)!.min), body);
    expect('ISR-026', onlyPartition(topics)?.errorCode, `error code of ${api} at a follower`).isError(
      'NOT_LEADER_OR_FOLLOWER',
    );
  });
}

export default defineCase({
  id: 'isr/not-the-leader',
  why: 'Two brokers that append to the same partition would give one offset to two records.',
  checks: ['ISR-022', 'ISR-026', 'PRD-029'],
  nodes: 3,
  minEvidence: { refused: 4 },

  async run(context) {
    const { client, cluster, expect, evidence } = context;
    const { topic } = await createReplicatedTopic(context, { count: 1 });
    await context.eachExample(cluster.nodes, async (node) => {
      const connection = await client.connect(node);
      const known = await untilLeaderKnown(client, connection, topic);
      if (known.leader === node) return;
      await context.eachExample([1, -1], async (acks) => {
        const bytes = batch(records(1, await wallClock(client), 'b'));
        const { errorCode, baseOffset } = await client.produce(topic, 0, bytes, { acks, connection });
        expect('ISR-022', errorCode, `error code of Produce with acks=${acks} at a follower`).isError(
          'NOT_LEADER_OR_FOLLOWER',
        );
        if (errorCode === 0) return;
        expect('PRD-029', baseOffset, 'base offset', 'detail').equals(-1n);
        evidence('refused');
      });
      await expectLookupsRefused(context, connection, topic);
    });
    const { offset } = await client.listOffset(topic, 0, -1n);
    expect('ISR-022', offset, 'log end offset after the refused requests', 'records').equals(1n);
  },
});
