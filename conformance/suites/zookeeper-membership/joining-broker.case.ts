/**
 * A fake broker registers that already has a replica. It first gets UpdateMetadata with all brokers and
 * partitions, and then LeaderAndIsr for its own. Metadata lists a broker exactly while it is registered.
 */
import { defineCase } from '../../case.ts';
import { eventualBrokers, sortedIds } from '../../testkit/cluster/replicas.ts';
import { createTopicByZnode } from '../../testkit/cluster/zk-topics.ts';
import { FakeZkBroker, liveBrokersOf, requestedIndexes } from '../../testkit/peers/fake-zk-broker.ts';
import { isApi } from '../../testkit/peers/own-requests.ts';

const joining = 901;

export default defineCase({
  id: 'zookeeper-membership/joining-broker',
  why: 'A broker that gets its replicas before the metadata does not know the address of their leaders.',
  checks: ['MEM-007', 'MEM-008'],
  needs: ['zookeeper', 'listen'],
  destructive: true,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const nodes = sortedIds(cluster.nodes);
    const topic = topicName();
    const fake = await FakeZkBroker.open(context, joining);
    const { zookeeper } = fake;
    await createTopicByZnode({ client, zookeeper }, topic, [[node], [node, joining]]);
    await fake.register(context);

    const seen = await fake.eventually((requests) => requests.some(isApi('LeaderAndIsr')));
    const [first] = seen;
    const leaderAndIsr = seen.find(isApi('LeaderAndIsr'));
    expect('MEM-008', first?.api, 'first request').equals('UpdateMetadata').orStop();
    expect('MEM-007', liveBrokersOf(first!), 'live brokers in the first request').equals([...nodes, joining]);

    expect('MEM-008', requestedIndexes(first, topic), 'partitions in the first UpdateMetadata').equals([
      0, 1,
    ]);
    expect('MEM-008', leaderAndIsr?.api, 'later request').equals('LeaderAndIsr').orStop();
    expect('MEM-008', requestedIndexes(leaderAndIsr, topic), 'partitions in LeaderAndIsr').equals([1]);

    const expectListed = async (ids: readonly number[], what: string): Promise<void> => {
      const listed = await eventualBrokers(client, (found) => found.join() === ids.join());
      expect('MEM-007', listed, what).equals(ids);
    };
    await expectListed([...nodes, joining], 'brokers in Metadata');
    await fake.leave();
    await expectListed(nodes, 'brokers in Metadata after one has left');

    const idle = await FakeZkBroker.register(context, joining + 1);
    await expectListed([...nodes, idle.id], 'brokers with one that has no replica');
    await idle.leave();
    await expectListed(nodes, 'brokers after it has left');
  },
});
