import { defineCase } from '../../case.ts';
import { eventualBrokers, sortedIds } from '../../testkit/cluster/replicas.ts';
import { forceElection, storedController } from '../../testkit/cluster/zk-controller.ts';
import { eventualStateZnode, storeAssignment } from '../../testkit/cluster/zk-topics.ts';
import { FakeZkBroker } from '../../testkit/peers/fake-zk-broker.ts';

const [joining, joiningLater] = [901, 902];

export default defineCase({
  id: 'zookeeper-membership/malformed-registration',
  why: 'One mistake in ZooKeeper must not leave the cluster without a controller.',
  checks: ['MEM-011'],
  needs: ['zookeeper', 'listen'],
  destructive: true,

  async run(context) {
    // Write malformed znodes under /brokers/ids. The controller must keep its epoch, give new topics their
    // leaders, and notice new brokers. A controller that is elected while one exists must work once it is
    // deleted.
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const fake = await FakeZkBroker.open(context, joining);
    const { zookeeper } = fake;
    const before = await storedController(zookeeper);
    for (const [at, data] of ['', 'x', '[]', '{}', '{"version":5}', '{"version":99}'].entries()) {
      const path = `/brokers/ids/${910 + at}`;
      await zookeeper.change({ create: path, data, isEphemeral: true });
      const topic = topicName(String(at));
      // A long wait for Metadata would let the session expire that owns the registration.
      await storeAssignment(zookeeper, topic, [[node]]);
      const state = await eventualStateZnode(
        { client, zookeeper },
        topic,
        0,
        ({ leader }) => leader === node,
      );
      expect(
        'MEM-011',
        state?.leader,
        `leader of a new topic after the registration "${data}"`,
        'cluster-state',
      ).equals(node);
      await zookeeper.change({ delete: path });
    }
    await fake.register(context);
    const listed = await eventualBrokers(client, (ids) => ids.includes(joining));
    expect('MEM-011', listed, 'brokers in Metadata after a new one has registered', 'cluster-state').equals([
      ...sortedIds(cluster.nodes),
      joining,
    ]);
    const after = await storedController(zookeeper);
    expect('MEM-011', after?.epoch, 'controller epoch').equals(before?.epoch).orStop();

    const path = '/brokers/ids/920';
    await zookeeper.change({ create: path, data: '{}', isEphemeral: true });
    await forceElection({ client, zookeeper });
    await zookeeper.change({ delete: path });
    await FakeZkBroker.register(context, joiningLater);
    const later = await eventualBrokers(client, (ids) => ids.includes(joiningLater));
    expect(
      'MEM-011',
      later.includes(joiningLater),
      'Metadata lists a new broker after an election and the deletion of the malformed registration',
    ).equals(true);
    await client.expectAlive();
  },
});
