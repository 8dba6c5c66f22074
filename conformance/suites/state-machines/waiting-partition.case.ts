import { defineCase } from '../../case.ts';
import {
  createTopicByZnode,
  errorOfCreation,
  eventualStateZnode,
  readStateZnode,
  untilStateZnode,
} from '../../testkit/cluster/zk-topics.ts';
import { FakeZkBroker } from '../../testkit/peers/fake-zk-broker.ts';
import { storedReplicas } from '../../testkit/peers/fake-zk-brokers.ts';
import { errorOfGrowth } from './placing.ts';

const absent = 901;

export default defineCase({
  id: 'state-machines/waiting-partition',
  why: 'A topic can be created while its brokers are offline, and must work when they return.',
  checks: ['STM-004', 'STM-033'],
  apis: { CreatePartitions: 0 },
  needs: ['zookeeper', 'listen'],
  destructive: true,

  async run(context) {
    // Assign a partition to a broker that is not registered. It gets no state znode, and requests that wait
    // for its leader time out although their assignments are stored. It gets its leader when the broker
    // registers.
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const topic = topicName();
    const fake = await FakeZkBroker.open(context, absent);
    const { zookeeper } = fake;
    await createTopicByZnode({ client, zookeeper }, topic, [[absent], [node]]);
    await untilStateZnode({ client, zookeeper }, topic, 1, ({ leader }) => leader === node);
    const before = await readStateZnode(zookeeper, topic);
    expect('STM-004', before, 'state of the partition without a live replica').isAbsent();

    expect('STM-033', await errorOfGrowth(client, topic, 3, 500), 'error code of CreatePartitions').isError(
      'REQUEST_TIMED_OUT',
    );
    expect('STM-033', await storedReplicas(zookeeper, topic), 'replicas after it').equals([
      [absent],
      [node],
      [node],
    ]);
    const other = topicName('other');
    const replicas = [[node], [absent]];
    expect('STM-033', await errorOfCreation(client, other, replicas), 'error code of CreateTopics').isError(
      'REQUEST_TIMED_OUT',
    );
    expect('STM-033', await storedReplicas(zookeeper, other), 'replicas after it').equals(replicas);

    await fake.register(context);
    const after = await eventualStateZnode(
      { client, zookeeper },
      topic,
      0,
      ({ leader }) => leader === absent,
    );
    expect('STM-004', after?.leader, 'leader after its broker has registered', 'cluster-state').equals(
      absent,
    );
  },
});
