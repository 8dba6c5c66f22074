import { defineCase } from '../../case.ts';
import { storedController } from '../../testkit/cluster/zk-controller.ts';
import { createAssigned, storedPartition } from '../../testkit/cluster/zk-topics.ts';
import { FakeZkBroker, partitionsOf } from '../../testkit/peers/fake-zk-broker.ts';
import type { Tree } from '../../wire/tree.ts';

const leader = 901;

export default defineCase({
  id: 'leader-and-isr/new-partition',
  why: 'Replicas need to know their role, and all other brokers only whom to name to clients.',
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
    await createAssigned({ client, zookeeper }, topic, [[999, leader, node], [node]]);

    const partitions = (index: number): readonly Tree[] => {
      const request = fake.requests[earlier + index];
      return request ? partitionsOf(request) : [];
    };
    const indexes = (index: number): unknown[] =>
      partitions(index)
        .map(({ partitionIndex }) => partitionIndex)
        .sort();
    await fake.eventually(({ length }) => length >= earlier + 2);
    const apis = fake.requests.slice(earlier, earlier + 2).map(({ api }) => api);
    expect('CTL-002', apis, 'requests').equals(['LeaderAndIsr', 'UpdateMetadata']).orStop();
    expect('CTL-002', indexes(0), 'partitions in LeaderAndIsr').equals([0]);
    expect('CTL-002', indexes(1), 'partitions in UpdateMetadata').equals([0, 1]);

    const [partition] = partitions(0);
    expect('CTL-003', partition?.isNew, 'is_new for a new partition').equals(true);
    const stored = await storedPartition(zookeeper, topic);
    expect('STM-003', stored?.leader, 'leader').equals(leader);
    expect('STM-003', stored?.leaderEpoch, 'leader epoch').equals(0);
    expect('STM-003', stored?.isr, 'ISR').equals([leader, node]);
    const controller = await storedController(zookeeper);
    expect('STM-005', stored?.controllerEpoch, 'controller epoch').equals(controller?.epoch);
    expect('STM-005', partition?.partitionEpoch, 'partition epoch').equals(stored?.partitionEpoch);
    expect('STM-005', partition?.leader, 'leader in LeaderAndIsr').equals(stored?.leader);

    const before = fake.requests.length;
    await fake.register(context);
    const isRepeated = (request: (typeof fake.requests)[number]): boolean =>
      request.api === 'LeaderAndIsr' && request.body.brokerEpoch === fake.epoch;
    await fake.eventually((requests) => requests.slice(before).some(isRepeated));
    const repeated = fake.requests.slice(before).find(isRepeated);
    expect(
      'CTL-003',
      repeated && partitionsOf(repeated)[0]?.isNew,
      'is_new for a broker that returns',
    ).equals(false);
  },
});
