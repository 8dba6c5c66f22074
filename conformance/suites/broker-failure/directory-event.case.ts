import { defineCase } from '../../case.ts';
import { createTopicByZnode } from '../../testkit/cluster/zk-topics.ts';
import { FakeZkBroker, requestedPartitions } from '../../testkit/peers/fake-zk-broker.ts';
import { isApi } from '../../testkit/peers/own-requests.ts';

const path = '/log_dir_event_notification/log_dir_event_0000000000';
const failing = 901;

export default defineCase({
  id: 'broker-failure/directory-event',
  why: 'Only the broker itself knows which of its replicas were in the failed directory.',
  checks: ['FAI-008'],
  needs: ['zookeeper', 'listen'],
  destructive: true,

  async run(context) {
    // A fake broker reports a failed log directory in ZooKeeper. The controller sends
    // it LeaderAndIsr for both of its partitions, and deletes the znode.
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const topic = topicName();
    const fake = await FakeZkBroker.register(context, failing);
    const { zookeeper } = fake;
    await createTopicByZnode({ client, zookeeper }, topic, [[node, failing], [node], [failing, node]]);
    await fake.untilReceived('LeaderAndIsr', 'CTL-002');
    const earlier = fake.requests.length;

    const data = JSON.stringify({ version: 1, broker: failing, event: 1 });
    await zookeeper.change({ create: path, data });
    const seen = await fake.eventually((requests) => requests.slice(earlier).some(isApi('LeaderAndIsr')));
    const asked = seen.slice(earlier).find(isApi('LeaderAndIsr'));
    const indexes = asked && requestedPartitions(asked).map(({ partitionIndex }) => partitionIndex);
    expect('FAI-008', indexes?.sort(), 'partitions in LeaderAndIsr').equals([0, 2]).orStop();
    const left = await client.eventually(
      async () => await zookeeper.get(path),
      (znode) => znode === undefined,
    );
    expect('FAI-008', left, 'the znode afterwards').isAbsent();
  },
});
