import { defineCase } from '../../case.ts';
import { ZooKeeper } from '../../driver/client/zookeeper.ts';
import { untilInSync } from '../../testkit/cluster/replicas.ts';
import { storedController } from '../../testkit/cluster/zk-controller.ts';
import { readStateZnode, statePath } from '../../testkit/cluster/zk-topics.ts';

export default defineCase({
  id: 'broker-failure/stopping-broker',
  why: 'Clients wait for a new leader only until the old one hands over its partitions.',
  checks: ['SHD-001'],
  nodes: 2,
  needs: ['zookeeper', 'restart'],
  destructive: true,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const zookeeper = await ZooKeeper.open(context);
    const controller = (await storedController(zookeeper))!.brokerId;
    const stopping = cluster.nodes.find((node) => node !== controller)!;
    const topic = topicName();
    await client.createTopic(topic, { replicas: [stopping, controller] });
    await untilInSync(client, topic, [stopping, controller]);

    await cluster.stop(stopping, 'clean');
    const state = await readStateZnode(zookeeper, topic);
    expect('SHD-001', state?.leader, 'leader after the broker has stopped', 'cluster-state').equals(
      controller,
    );
    // ZooKeeper's transaction ids give the order of the new leader and the end of the registration.
    const moved = (await zookeeper.get(statePath(topic)))!.mzxid;
    const left = (await zookeeper.get('/brokers/ids'))!.pzxid;
    expect('SHD-001', moved < left, 'the leader changed before the broker left', 'cluster-state').equals(
      true,
    );
  },
});
