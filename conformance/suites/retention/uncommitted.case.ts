import { defineCase } from '../../case.ts';
import { errorOfReassignment } from '../../testkit/admin/reassignments.ts';
import { untilInSync } from '../../testkit/cluster/replicas.ts';
import { segmentsOf } from '../../testkit/files/partition-directory.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { sizedBatch } from '../../testkit/records/batches.ts';
import { afterRetention, batchBytesOf, createSegmented } from '../../testkit/records/retention.ts';

export default defineCase({
  id: 'retention/uncommitted',
  why: 'A follower could never get records that its leader deletes before it has them.',
  checks: ['RET-003'],
  nodes: 3,
  needs: ['links', 'disk', 'controllers'], // A controller that is cut off could not create the other topics.
  apis: { AlterPartitionReassignments: 0 },
  waitsFor: ['retention'],
  // The follower that gets nothing must stay in the ISR.
  config: { 'replica.lag.time.max.ms': '300000' },
  destructive: true,
  minEvidence: { kept: 1, deleted: 1 },

  async run(context) {
    const { client, cluster, expect, evidence, topicName } = context;
    const [leader, follower] = cluster.nodes as [number, number];
    const topic = topicName();
    const bases = async (): Promise<bigint[]> =>
      (await segmentsOf(cluster.disk(leader), topic)).map(({ base }) => base);
    const limits = { 'retention.ms': '-1', 'retention.bytes': '0' };
    await createSegmented(context, topic, limits, { replicas: [leader] });
    await errorOfReassignment(client, topic, [leader, follower]);
    await untilInSync(client, topic, [leader, follower]);
    await cluster.cut(leader, follower);
    for (let written = 0; written < 3; written++)
      await client.store(topic, 0, sizedBatch(await batchBytesOf(context), await wallClock(client)), {
        acks: 1,
      });
    await afterRetention(context);
    expect('RET-003', await bases(), 'base offsets while the follower has no record').equals([0n, 1n, 2n]);
    evidence('kept');

    await cluster.mend(leader, follower);
    const left = await client.eventually(bases, (offsets) => offsets[0] !== 0n);
    if (left[0] !== 0n) evidence('deleted');
  },
});
