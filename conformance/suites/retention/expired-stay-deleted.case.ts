import { defineCase } from '../../case.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import {
  afterRetention,
  createForRetention,
  dayMs,
  earliestOffset,
  produceAged,
} from '../../testkit/records/retention.ts';

export default defineCase({
  id: 'retention/expired-stay-deleted',
  why: 'Records deleted by retention must not reappear after a restart or a kill.',
  checks: ['RET-007'],
  needs: ['restart'],
  waitsFor: ['retention'],
  axes: { how: ['clean', 'kill'] },
  destructive: true,
  sharesFaults: true,
  minEvidence: { deleted: 1 },

  async run(context) {
    const { client, cluster, expect, axis, evidence, topicName } = context;
    const topic = topicName();
    await createForRetention(context, topic, { 'retention.ms': String(dayMs) });
    await produceAged(context, topic, [2n * dayMs, 2n * dayMs, 0n]);
    await afterRetention(context, 'age');
    const before = await earliestOffset(context, topic);
    evidence('deleted', Number(before));

    const leader = await client.leaderOf(topic);
    await cluster.restart(leader, axis.how === 'kill' ? 'kill' : 'clean');
    await untilServed(client, topic);
    expect('RET-007', await earliestOffset(context, topic), 'log start offset after the restart').equals(
      before,
    );
  },
});
