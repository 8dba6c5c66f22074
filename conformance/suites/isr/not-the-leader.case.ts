import { defineCase } from '../../case.ts';
import { untilLeaderKnown } from '../../testkit/cluster/replicas.ts';
import { replicatedTopic } from '../../testkit/cluster/replicated-topic.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'isr/not-the-leader',
  why: 'Two brokers that append to the same partition would give one offset to two records.',
  checks: ['ISR-022'],
  nodes: 3,
  minEvidence: { refused: 4 },

  async run(context) {
    const { client, cluster, expect, evidence } = context;
    const { topic } = await replicatedTopic(context, { count: 1 });
    for (const node of cluster.nodes) {
      const connection = await client.connect(node);
      const known = await untilLeaderKnown(client, connection, topic);
      if (known.leader === node) continue;
      for (const acks of [1, -1]) {
        const bytes = batch(records(1, await wallClock(client), 'b'));
        const { errorCode, baseOffset } = await client.produce(topic, 0, bytes, { acks, connection });
        expect('ISR-022', errorCode, `error code of Produce with acks=${acks} at a follower`).isError(
          'NOT_LEADER_OR_FOLLOWER',
        );
        expect('ISR-022', baseOffset, 'base offset').equals(-1n);
        evidence('refused');
      }
    }
    const { offset } = await client.listOffset(topic, 0, -1n);
    expect('ISR-022', offset, 'log end offset after the refused requests').equals(1n);
  },
});
