import { defineCase } from '../../case.ts';
import { errorOfReassignment, listedReassignment } from '../../testkit/admin/reassignments.ts';
import { chooseRoles, withPausedFollower } from '../../testkit/cluster/held-followers.ts';
import { eventualPartition, sortedIds } from '../../testkit/cluster/replicas.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';

export default defineCase({
  id: 'reassignment/repeated',
  why: 'A client whose response was lost sends the same request again.',
  checks: ['RAS-010'],
  ...withPausedFollower,
  apis: { AlterPartitionReassignments: 0, ListPartitionReassignments: 0 },

  async run(context) {
    // Send the same reassignment twice while it is in progress, and cancel it. The partition must return to
    // its original replica, and not to the replicas that it had at the second request.
    const { client, cluster, expect, topicName, untestable } = context;
    const [old, , added] = await chooseRoles(context);
    const topic = topicName();
    await client.createTopic(topic, { replicas: [old] });
    await (await IdempotentProducer.open(client, topic)).write(1, 'a');
    await cluster.pause(added); // The new replica gets no records, so the reassignment cannot end.
    if ((await errorOfReassignment(client, topic, [old, added])) !== 0)
      untestable('the reassignment was refused');
    const during = await eventualPartition(client, topic, ({ replicas }) => replicas.length === 2);
    if (during.replicas.length !== 2 || during.isr.includes(added))
      untestable('a new replica needs no copy, so no reassignment stays in progress');

    await errorOfReassignment(client, topic, [old, added]);
    expect(
      'RAS-010',
      await listedReassignment(client, topic),
      'replicas in ListPartitionReassignments',
    ).equals(sortedIds([old, added]));
    expect('RAS-010', await errorOfReassignment(client, topic, null), 'error code of the cancellation')
      .isError('NONE')
      .orStop();
    const { replicas } = await eventualPartition(client, topic, (state) => state.replicas.length === 1);
    expect('RAS-010', replicas, 'replicas after the cancellation').equals([old]);
    await cluster.resume(added);
  },
});
