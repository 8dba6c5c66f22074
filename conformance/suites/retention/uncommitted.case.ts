import { defineCase } from '../../case.ts';
import { longLagSettings } from '../../testkit/admin/move-leader.ts';
import { errorOfReassignment } from '../../testkit/admin/reassignments.ts';
import { requireEffectiveCuts } from '../../testkit/cluster/held-followers.ts';
import { untilInSync } from '../../testkit/cluster/replicas.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { sizedBatch } from '../../testkit/records/batches.ts';
import { offsetAt } from '../../testkit/records/list-offsets.ts';
import {
  afterRetention,
  agedBatchBytes,
  createForRetention,
  dayMs,
  earliestOffset,
} from '../../testkit/records/retention.ts';

export default defineCase({
  id: 'retention/uncommitted',
  why: 'A follower could never get records that its leader deletes before it has them.',
  checks: ['RET-003'],
  nodes: 3,
  needs: ['partition', 'controllers'], // A controller that is cut off could not create the other topics.
  apis: { AlterPartitionReassignments: 0 },
  waitsFor: ['retention'],
  // The follower that gets nothing must stay in the ISR.
  optionalConfig: longLagSettings,
  destructive: true,
  minEvidence: { kept: 1, deleted: 1 },

  async run(context) {
    // Cut off the follower, and write expired records with acks=1. They are above the high watermark, so
    // retention must keep them until the follower is back.
    const { client, cluster, expect, evidence, topicName, untestable } = context;
    await requireEffectiveCuts(context);
    const [leader, follower] = cluster.nodes as [number, number];
    const topic = topicName();
    const limits = { 'retention.ms': String(dayMs), 'retention.bytes': '0' };
    await createForRetention(context, topic, limits, { replicas: [leader] });
    await errorOfReassignment(client, topic, [leader, follower]);
    await untilInSync(client, topic, [leader, follower], 'ISR-003');
    await cluster.cut(leader, follower);
    const expired = sizedBatch(await agedBatchBytes(context), (await wallClock(client)) - 2n * dayMs);
    for (let written = 0; written < 3; written++) await client.store(topic, 0, expired, { acks: 1 });
    if ((await offsetAt(client, topic, 0, 'latest')) !== 0n)
      untestable('the records are committed without the follower');
    await afterRetention(context);
    const start = async (): Promise<bigint> => await earliestOffset(context, topic);
    expect('RET-003', await start(), 'log start offset while the follower has no record', 'log-start').equals(
      0n,
    );
    evidence('kept');

    await cluster.mend(leader, follower);
    if ((await client.eventually(start, (offset) => offset !== 0n)) !== 0n) evidence('deleted');
  },
});
