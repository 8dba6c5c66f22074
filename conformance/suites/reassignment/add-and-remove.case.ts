import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { preparation } from '../../driver/waits.ts';
import { errorOfReassignment, listedReassignment } from '../../testkit/admin/reassignments.ts';
import { chooseRoles, withPausedFollower } from '../../testkit/cluster/held-followers.ts';
import {
  eventualIsr,
  eventualPartition,
  partitionState,
  readUpTo,
  recordValues,
  sortedIds,
} from '../../testkit/cluster/replicas.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';

export default defineCase({
  id: 'reassignment/add-and-remove',
  why: 'Partitions move between brokers while clients use them, and always keep their copies.',
  checks: ['RAS-002', 'RAS-003', 'RAS-004', 'RAS-005', 'RAS-006', 'RAS-014'],
  ...withPausedFollower,
  apis: { AlterPartitionReassignments: 0, ListPartitionReassignments: 0 },
  minEvidence: { reassignments: 3 },

  async run(context) {
    // Replace one of two replicas while the new broker is paused, so that the reassignment stays in progress.
    // Check how it is listed, and cancel it. Then resume the broker and let the same reassignment end.
    const { client, cluster, expect, evidence, topicName, untestable } = context;
    const [kept, removed, added] = await chooseRoles(context);
    const topic = topicName();
    await client.createTopic(topic, { replicas: [kept, removed] });
    const producer = await IdempotentProducer.open(client, topic);
    await producer.write(3, 'a');
    const placed = await eventualIsr(client, topic, [kept, removed]);
    if (placed.replicas.length !== 2) untestable('Metadata does not show the replicas that were assigned');
    const reassign = async (replicas: readonly number[] | null): Promise<unknown> => {
      evidence('reassignments');
      return await errorOfReassignment(client, topic, replicas);
    };

    // The new replica gets no records, so the reassignment cannot end.
    await cluster.pause(added);
    expect('RAS-003.1', await reassign([added, kept]), 'error code')
      .isError('NONE')
      .orStop();
    const during = await eventualPartition(client, topic, ({ replicas }) => replicas.includes(added));
    if (during.isr.includes(added) && !during.replicas.includes(removed))
      untestable('a new replica is in sync without a copy, so no reassignment stays in progress');
    // The next rules are about a reassignment in progress.
    if (!during.replicas.includes(removed))
      expect(
        'RAS-003.2',
        await listedReassignment(client, topic),
        'reassigned replicas before the new one is in sync',
        'cluster-state',
      )
        .notEquals([])
        .orStop();
    const all = sortedIds([kept, removed, added]);
    expect('RAS-002', sortedIds(during.replicas), 'replicas during the reassignment').equals(all);
    expect(
      'RAS-006',
      await listedReassignment(client, topic),
      'replicas in ListPartitionReassignments',
    ).equals(all);
    const listed = async (partitionIndexes: number[]): Promise<unknown[]> => {
      const body = { timeoutMs: 30_000, topics: [{ name: topic, partitionIndexes }] };
      const { topics } = await client.call('ListPartitionReassignments', body);
      return topics.flatMap(({ partitions }) =>
        partitions.map((one) => [one.addingReplicas, one.removingReplicas]),
      );
    };
    expect('RAS-014.1', await listed([0]), 'added and removed replicas').equals([[[added], [removed]]]);
    expect('RAS-014.2', await listed([1]), 'reassignments of another partition').equals([]);
    await producer.write(1, 'b');
    const still = await partitionState(client, topic);
    expect(
      'RAS-003.2',
      await listedReassignment(client, topic),
      'reassigned replicas before the new one is in sync',
      'cluster-state',
    ).notEquals([]);

    expect('RAS-005', await reassign(null), 'error code of the cancellation').isError('NONE');
    const restored = await eventualPartition(client, topic, ({ replicas }) => !replicas.includes(added));
    expect('RAS-005', restored.replicas, 'replicas after the cancellation').equals([kept, removed]).orStop();
    // With ZooKeeper the brokers may learn of the replicas before the leader epoch.
    const raised = await eventualPartition(
      client,
      topic,
      ({ leaderEpoch }) => leaderEpoch > still.leaderEpoch,
      { onlyFor: 'RAS-004' },
    );
    expect(
      'RAS-004',
      raised.leaderEpoch,
      'leader epoch after a replica was removed',
      'cluster-state',
    ).atLeast(still.leaderEpoch + 1);
    expect('RAS-005', await reassign(null), 'error code of a second cancellation').isError(
      'NO_REASSIGNMENT_IN_PROGRESS',
    );

    await cluster.resume(added);
    // With ZooKeeper a broker whose session has ended cannot be named before it has registered again.
    await client.waitFor(
      preparation('an accepted reassignment'),
      async () => await reassign([added, kept]),
      (errorCode) => errorCode === NONE,
    );
    // With ZooKeeper the brokers learn of the replicas and of the ISR one after the other.
    const moved = await eventualPartition(
      client,
      topic,
      ({ replicas, isr }) => replicas.join() === `${added},${kept}` && isr.length === 2,
    );
    expect('RAS-003.1', moved.replicas, 'replicas after the reassignment').equals([added, kept]);
    expect('RAS-003.1', moved.isr, 'ISR after the reassignment', 'cluster-state').equals(
      sortedIds([kept, added]),
    );
    expect(
      'RAS-006',
      await listedReassignment(client, topic),
      'ListPartitionReassignments afterwards',
    ).equals([]);
    const { baseOffset } = await producer.write(1, 'c');
    const read = recordValues(await readUpTo(client, topic, baseOffset + 1n));
    expect('RAS-003.1', read, 'records after the reassignment', 'log').equals(producer.acknowledged);
  },
});
