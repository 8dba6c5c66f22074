import { defineCase } from '../../case.ts';
import { ZooKeeper } from '../../driver/client/zookeeper.ts';
import {
  expectMetadataCopied,
  migrationEnabled,
  readMigrationState,
  restartWith,
} from '../../testkit/admin/migration.ts';
import {
  eventualStateZnode,
  readStateZnode,
  type StoredPartition,
  statePath,
} from '../../testkit/cluster/zk-topics.ts';

/** Longer than a take-over takes. */
const settledAfterMs = 3_000;

export default defineCase({
  id: 'migration/next-controller',
  why: 'The quorum may elect another leader while its metadata differs from that in ZooKeeper.',
  checks: ['MIG-002', 'MIG-005', 'MIG-013', 'MIG-023'],
  since: '3.7',
  until: '4.0',
  nodes: 2,
  controllers: 3,
  needs: ['zookeeper', 'migration'],
  destructive: true,

  async run(context) {
    // The migration begins only when all three controllers run. Then make a partition's state in ZooKeeper
    // outdated, and kill the active controller. The next one must take over and repair that state.
    const { client, cluster, expect, topicName } = context;
    const { nodes, controllers } = cluster;
    const zookeeper = await ZooKeeper.open(context);
    const both = { client, zookeeper };
    const topic = topicName();
    await client.createTopic(topic, { replicas: nodes });

    const [missing, ...others] = controllers as [number, number, number];
    for (const controller of others) await cluster.start(controller, migrationEnabled);
    for (const node of nodes) await restartWith(context, node, migrationEnabled);
    await client.sleep(settledAfterMs);
    const { kraftEpoch } = await readMigrationState(zookeeper);
    expect('MIG-002', kraftEpoch, 'kraftControllerEpoch while a controller is missing').equals(-1);
    await cluster.start(missing, migrationEnabled);
    const copied = await expectMetadataCopied(context, zookeeper);
    const active = copied.controller;
    expect('MIG-002', controllers.includes(active?.brokerId ?? -1), 'a KRaft controller has taken over')
      .equals(true)
      .orStop();

    const before = (await readStateZnode(zookeeper, topic))!;
    const outdated = { controller_epoch: 0, leader: -1, version: 1, leader_epoch: 0, isr: [] };
    await zookeeper.change({ set: statePath(topic), data: JSON.stringify(outdated) });
    await cluster.stop(active!.brokerId, 'kill');
    const next = await expectMetadataCopied(context, zookeeper, copied.kraftEpoch);
    expect('MIG-005', next.kraftEpoch > copied.kraftEpoch, 'kraftControllerEpoch has increased').equals(true);
    expect('MIG-005', next.controller?.epoch, 'controller epoch').equals(active!.epoch + 1);
    const isCurrent = ({ leaderEpoch }: StoredPartition): boolean => leaderEpoch >= before.leaderEpoch;
    const after = await eventualStateZnode(both, topic, 0, isCurrent);
    const isRepaired = after !== undefined && isCurrent(after);
    expect('MIG-013', isRepaired, 'the earlier leader epoch is restored in ZooKeeper').equals(true);
  },
});
