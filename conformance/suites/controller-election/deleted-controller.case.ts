/**
 * Deletes /controller, which starts an election. The winner raises the controller epoch by one, and sends a
 * fake broker its whole state again: the live brokers first, and then the partitions.
 */
import { defineCase } from '../../case.ts';
import type { NodeRequest } from '../../driver/client/client.ts';
import { sortedIds } from '../../testkit/cluster/replicas.ts';
import { eventualController, storedController } from '../../testkit/cluster/zk-controller.ts';
import { createTopicByZnode } from '../../testkit/cluster/zk-topics.ts';
import { FakeZkBroker, liveBrokersOf, requestedIndexes } from '../../testkit/peers/fake-zk-broker.ts';
import { isApi } from '../../testkit/peers/own-requests.ts';

const follower = 901;

export default defineCase({
  id: 'controller-election/deleted-controller',
  why: 'A new controller cannot know which requests of the former one have arrived.',
  checks: ['CEL-002', 'CEL-003', 'FOV-001', 'FOV-002'],
  needs: ['zookeeper', 'listen'],
  destructive: true,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const topic = topicName();
    const fake = await FakeZkBroker.register(context, follower);
    const { zookeeper } = fake;
    await createTopicByZnode({ client, zookeeper }, topic, [[node, follower], [node]]);
    await fake.untilReceived('LeaderAndIsr', 'CTL-002');
    const before = (await storedController(zookeeper))!;

    await zookeeper.change({ delete: '/controller' });
    const after = await eventualController({ client, zookeeper }, before);
    expect('CEL-003', after?.brokerId, 'new controller', 'cluster-state').oneOf(cluster.nodes).orStop();
    expect('CEL-002', after!.epoch, 'controller epoch').equals(before.epoch + 1);
    const epoch = await zookeeper.get('/controller_epoch');
    expect('CEL-002', epoch?.version, 'number of elections').equals(after!.epoch);
    expect('CEL-002', epoch?.mzxid, 'change of /controller_epoch').equals(after!.znode.czxid);

    const isAfter = ({ body }: NodeRequest): boolean => body.controllerEpoch === after!.epoch;
    const seen = await fake.eventually(
      (requests) =>
        requests.some((request) => isAfter(request) && request.api === 'LeaderAndIsr') &&
        requests.some((request) => isAfter(request) && requestedIndexes(request, topic).length === 2),
    );
    const later = seen.filter(isAfter);
    expect('FOV-001', later[0]?.api, 'first request of the new controller').equals('UpdateMetadata').orStop();
    expect('FOV-001', liveBrokersOf(later[0]!), 'live brokers in it').equals(
      sortedIds([...cluster.nodes, follower]),
    );
    const leaderAndIsr = later.find(isApi('LeaderAndIsr'));
    expect('FOV-002', requestedIndexes(leaderAndIsr, topic), 'partitions in LeaderAndIsr').equals([0]);
    const complete = later
      .filter(isApi('UpdateMetadata'))
      .some((request) => requestedIndexes(request, topic).length === 2);
    expect('FOV-002', complete, 'UpdateMetadata has all partitions').equals(true);
  },
});
