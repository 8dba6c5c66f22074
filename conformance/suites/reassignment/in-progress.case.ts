import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { promised } from '../../driver/waits.ts';
import { absentBroker } from '../../testkit/admin/leader-epochs.ts';
import { errorOfReassignment } from '../../testkit/admin/reassignments.ts';
import { expectNoEffect } from '../../testkit/cluster/no-effect.ts';
import { sortedIds, untilPartition } from '../../testkit/cluster/replicas.ts';
import { createOnBrokers, FakeBroker, fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'reassignment/in-progress',
  why: 'Tools show the adding and removing replicas, and a reassignment must never drop the only complete copy.',
  checks: ['RAS-014', 'RAS-015'],
  controllers: 1,
  apis: { AlterPartitionReassignments: 0, ListPartitionReassignments: 0 },
  config: fakeBrokerConfig,

  async run(context) {
    // The case acts as the brokers against a real controller. It moves two topics from `old` to `added` and
    // to a broker that never serves, so both moves stay in progress, and checks how they are listed. When
    // `added` is the only replica in sync, a cancellation must be refused.
    const { client, expect, topicName } = context;
    const join = async (): Promise<FakeBroker> => await FakeBroker.join(context);
    const [old, added, absent] = [await join(), await join(), await absentBroker(context)];
    const [topic, other] = [topicName('a'), topicName('b')];
    const list = async (topics: readonly Tree[]): Promise<unknown> => {
      const answer = await client.call('ListPartitionReassignments', 0, { timeoutMs: 30_000, topics });
      return asList(answer.topics).flatMap(({ name, partitions }) =>
        asList(partitions).map((row) => [
          name,
          row.partitionIndex,
          sortedIds(row.addingReplicas),
          row.removingReplicas,
        ]),
      );
    };
    const listOwnPartition = async (): Promise<unknown> =>
      await list([{ name: topic, partitionIndexes: [0] }]);
    for (const name of [topic, other]) {
      await createOnBrokers(context, name, [old.id], undefined, { 'min.insync.replicas': '1' });
      await errorOfReassignment(client, name, [added.id, absent]);
    }

    expect('RAS-014.1', await listOwnPartition(), 'topic, partition, adding and removing replicas').equals([
      [topic, 0, sortedIds([added.id, absent]), [old.id]],
    ]);
    const others = [
      { name: topic, partitionIndexes: [1] },
      { name: topicName('missing'), partitionIndexes: [0] },
    ];
    expect('RAS-014.2', await list(others), 'rows for another partition and a missing topic').equals([]);
    const mixed = [others[1]!, { name: topic, partitionIndexes: [1, 0] }];
    expect('RAS-014.1', await list(mixed), 'rows for all three in one request').equals(
      await listOwnPartition(),
    );

    // One added replica gets in sync, and is then the only one that is.
    const newIsrWithEpochs = [old, added].map(({ id, epoch }) => ({ brokerId: id, brokerEpoch: epoch }));
    await old.alterPartition(await client.topicId(topic), {
      leaderEpoch: 0,
      partitionEpoch: 1,
      newIsrWithEpochs,
    });
    await old.heartbeat({ wantFence: true });
    await untilPartition(
      client,
      topic,
      ({ leader }) => leader === added.id,
      promised('ELE-001', 'the election of the only replica in sync'),
    );
    await expectNoEffect(context, listOwnPartition, [
      {
        id: 'RAS-015',
        what: 'a cancellation while no former replica is in sync',
        error: 'INVALID_REPLICA_ASSIGNMENT',
        send: async () => await errorOfReassignment(client, topic, null),
      },
    ]);
  },
});
