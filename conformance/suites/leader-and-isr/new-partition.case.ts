/**
 * Creates a topic with one replica on a fake broker. That broker gets LeaderAndIsr for its own partition,
 * marked as new, and then UpdateMetadata for all. After it has registered again, the partition is no longer
 * new.
 */
import { defineCase } from '../../case.ts';
import type { NodeRequest } from '../../driver/client/client.ts';
import { storedController } from '../../testkit/cluster/zk-controller.ts';
import { createTopicByZnode, readStateZnode } from '../../testkit/cluster/zk-topics.ts';
import { FakeZkBroker, requestedIndexes, requestedPartitions } from '../../testkit/peers/fake-zk-broker.ts';

const leader = 901;

export default defineCase({
  id: 'leader-and-isr/new-partition',
  why: 'Replicas need to know their role, and other brokers only the leader for Metadata.',
  checks: ['CTL-002', 'CTL-003', 'STM-003', 'STM-005'],
  needs: ['zookeeper', 'listen'],
  destructive: true,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const topic = topicName();
    const fake = await FakeZkBroker.register(context, leader);
    const { zookeeper } = fake;
    await fake.untilReceived('UpdateMetadata', 'MEM-008');
    const earlier = fake.requests.length;
    await createTopicByZnode({ client, zookeeper }, topic, [[999, leader, node], [node]]);

    const seen = await fake.eventually(({ length }) => length >= earlier + 2);
    const [first, second] = seen.slice(earlier);
    expect('CTL-002', [first?.api, second?.api], 'requests')
      .equals(['LeaderAndIsr', 'UpdateMetadata'])
      .orStop();
    expect('CTL-002', requestedIndexes(first, topic), 'partitions in LeaderAndIsr').equals([0]);
    expect('CTL-002', requestedIndexes(second, topic), 'partitions in UpdateMetadata').equals([0, 1]);

    const [partition] = requestedPartitions(first!);
    expect('CTL-003', partition?.isNew, 'is_new for a new partition').equals(true);
    const stored = await readStateZnode(zookeeper, topic);
    expect('STM-003', stored?.leader, 'leader', 'cluster-state').equals(leader);
    expect('STM-003', stored?.leaderEpoch, 'leader epoch', 'cluster-state').equals(0);
    expect('STM-003', stored?.isr, 'ISR', 'cluster-state').equals([leader, node]);
    const controller = await storedController(zookeeper);
    expect('STM-005', stored?.controllerEpoch, 'controller epoch').equals(controller?.epoch);
    expect('STM-005', partition?.partitionEpoch, 'partition epoch').equals(stored?.partitionEpoch);
    expect('STM-005', partition?.leader, 'leader in LeaderAndIsr').equals(stored?.leader);

    await fake.register(context);
    const isRepeated = (request: NodeRequest): boolean =>
      request.api === 'LeaderAndIsr' && request.body.brokerEpoch === fake.epoch;
    const repeated = (await fake.eventually((requests) => requests.some(isRepeated))).find(isRepeated);
    expect(
      'CTL-003',
      repeated && requestedPartitions(repeated)[0]?.isNew,
      'is_new for a broker that returns',
    ).equals(false);
  },
});
