/**
 * Begins reassignments among fake brokers that cannot end, and cancels them: with an added replica in the
 * ISR, with only that one in the ISR, and with no leader. The partition returns to its former replicas.
 */
import { INVALID_REPLICA_ASSIGNMENT, NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { promised } from '../../driver/waits.ts';
import { absentBroker } from '../../testkit/admin/leader-epochs.ts';
import { errorOfReassignment, listedReassignment } from '../../testkit/admin/reassignments.ts';
import { chooseRoles, withPausedFollower } from '../../testkit/cluster/held-followers.ts';
import { eventualPartition, sortedIds, untilInSync, untilPartition } from '../../testkit/cluster/replicas.ts';
import { storeAtLeader } from '../../testkit/cluster/replicated-topic.ts';
import { createOnBrokers, FakeBroker, fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'reassignment/cancelled',
  why: 'An operator cancels a reassignment at any step, and the partition must then have a leader among its former replicas.',
  checks: ['RAS-016', 'RAS-017', 'RAS-018'],
  controllers: 1,
  apis: { AlterPartitionReassignments: 0, ListPartitionReassignments: 0 },
  config: fakeBrokerConfig,

  async run(context) {
    const { client, expect, topicName } = context;
    const join = async (): Promise<FakeBroker> => await FakeBroker.join(context);
    const [first, second, added] = [await join(), await join(), await join()];
    const absent = await absentBroker(context);
    const former = [first.id, second.id];
    const oneIsEnough = { 'min.insync.replicas': '1' };

    /** Begins a reassignment that cannot end, in which one added replica gets in sync. */
    const halfMoved = async (suffix: string, configs: Readonly<Record<string, string>>): Promise<string> => {
      const topic = topicName(suffix);
      await createOnBrokers(context, topic, former, undefined, { ...oneIsEnough, ...configs });
      await errorOfReassignment(client, topic, [absent, added.id]); // No election can prefer the first one.
      const newIsrWithEpochs = [first, second, added].map(({ id, epoch }) => ({
        brokerId: id,
        brokerEpoch: epoch,
      }));
      await first.alterPartition(await client.topicId(topic), {
        leaderEpoch: 0,
        partitionEpoch: 1,
        newIsrWithEpochs,
      });
      await untilPartition(
        client,
        topic,
        ({ isr }) => isr.includes(added.id),
        promised('ELE-025', 'the new ISR'),
      );
      return topic;
    };
    const cancel = async (topic: string): Promise<unknown> => {
      const errorCode = await errorOfReassignment(client, topic, null);
      if (errorCode !== NONE) return { errorCode };
      const { replicas, isr, leader } = await eventualPartition(
        client,
        topic,
        (state) => state.replicas.length === 2,
      );
      const reassigning = await listedReassignment(client, topic);
      return { errorCode, replicas: sortedIds(replicas), isr, leader, reassigning };
    };
    const outcome = 'error code, replicas, ISR, leader and listed replicas after a cancellation';
    const restored = (isr: readonly number[], leader: number): object => ({
      errorCode: NONE,
      replicas: sortedIds(former),
      isr: sortedIds(isr),
      leader,
      reassigning: [],
    });

    const inSync = await halfMoved('in-sync', {});
    expect(
      'RAS-016',
      await cancel(inSync),
      `${outcome} with an added replica in the ISR`,
      'cluster-state',
    ).equals(restored(former, first.id));

    const shrunk = topicName('shrunk');
    await createOnBrokers(context, shrunk, [first.id, absent], [first.id], oneIsEnough);
    expect('RAS-018', await errorOfReassignment(client, shrunk, [absent]), 'error code')
      .isError('NONE')
      .orStop();
    const topics = [{ name: shrunk, partitionIndexes: [0] }];
    const listed = await client.call('ListPartitionReassignments', 0, { timeoutMs: 30_000, topics });
    const rows: readonly Tree[] = asList(asList(listed.topics)[0]?.partitions);
    expect(
      'RAS-018',
      rows.map((row) => [sortedIds(row.replicas), row.addingReplicas, row.removingReplicas]),
      'replicas, adding and removing replicas while the one that stays is not in sync',
      'cluster-state',
    ).equals([[sortedIds([first.id, absent]), [], [first.id]]]);
    expect(
      'RAS-018',
      [await errorOfReassignment(client, shrunk, null), await listedReassignment(client, shrunk)],
      'error code of its cancellation, and listed replicas afterwards',
      'error',
    ).equals([0, []]);

    // The former replicas leave the ISR, the added one leads, and their brokers return.
    const unclean = await halfMoved('unclean', { 'unclean.leader.election.enable': 'true' });
    for (const broker of [first, second]) await broker.heartbeat({ wantFence: true });
    for (const broker of [first, second]) await broker.heartbeat();
    const { replicas } = await eventualPartition(
      client,
      unclean,
      ({ isr }) => isr.join() === String(added.id),
    );
    const wanted = replicas.find((id) => former.includes(id))!;
    expect(
      'RAS-017',
      await cancel(unclean),
      `${outcome} without a former replica in the ISR`,
      'cluster-state',
    ).equals(restored([wanted], wanted));

    // With eligible leader replicas, the ISR is empty when its last member is fenced.
    await errorOfReassignment(client, shrunk, [absent]);
    await first.heartbeat({ wantFence: true });
    const { isr } = await eventualPartition(client, shrunk, ({ leader }) => leader === -1);
    expect(
      'RAS-018',
      sortedIds(await listedReassignment(client, shrunk)),
      'listed replicas while the partition has no leader',
      'cluster-state',
    ).equals(sortedIds([first.id, absent]));
    expect(
      'RAS-018',
      await errorOfReassignment(client, shrunk, null),
      'error code of the cancellation without a leader',
      'error',
    ).oneOf(isr.length === 0 ? [NONE, INVALID_REPLICA_ASSIGNMENT] : [NONE]);
  },

  fallback: {
    ...withPausedFollower,
    checks: ['RAS-016'],
    apis: { AlterPartitionReassignments: 0 },

    async run(context) {
      const { client, cluster, expect, topicName, untestable } = context;
      const [former, added, paused] = await chooseRoles(context);
      const topic = topicName();
      await client.createTopic(topic, { replicas: [former] });
      await storeAtLeader(client, topic, 1);
      await cluster.pause(paused); // It gets no records, so the reassignment cannot end.
      if ((await errorOfReassignment(client, topic, [added, paused])) !== NONE)
        untestable('the reassignment was refused');
      await untilInSync(client, topic, [former, added], 'GUA-064');
      expect('RAS-016', await errorOfReassignment(client, topic, null), 'error code of the cancellation')
        .isError('NONE')
        .orStop();
      const { leader, isr } = await eventualPartition(client, topic, ({ replicas }) => replicas.length === 1);
      expect('RAS-016', [leader, isr], 'leader and ISR after it', 'cluster-state').equals([former, [former]]);
      await cluster.resume(paused);
    },
  },
});
