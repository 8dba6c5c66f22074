import { defineCase } from '../../case.ts';
import { jsonOf } from '../../driver/client/zookeeper.ts';
import { withoutController } from '../../testkit/cluster/zk-controller.ts';
import { createTopicByZnode, eventualStateZnode } from '../../testkit/cluster/zk-topics.ts';
import { FakeZkBroker } from '../../testkit/peers/fake-zk-broker.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

const notifications = '/log_dir_event_notification';
const follower = 901;

export default defineCase({
  id: 'broker-failure/reported-directory',
  why: 'A broker with one failed disk of several stays in the cluster, and its partitions would have no leader.',
  checks: ['FAI-007', 'CTL-004', 'RCV-011'],
  needs: ['zookeeper', 'listen', 'dataDir', 'restart'],
  config: {
    'log.dirs': 'data,data-2',
    // The follower, which does not fetch, stays in the ISR.
    'replica.lag.time.max.ms': '300000',
    // The broker notices a lost disk at the next write, which comes soon in this case.
    'replica.high.watermark.checkpoint.interval.ms': '500',
    'log.flush.offset.checkpoint.interval.ms': '500',
  },
  destructive: true,

  async run(context) {
    // Fail the log directory of a leader in ZooKeeper mode. The broker reports it in a znode, and the next
    // controller elects the follower, a fake broker. When its other directory fails too, the broker exits.
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const topic = topicName();
    const fake = await FakeZkBroker.register(context, follower);
    const { zookeeper } = fake;
    await fake.untilReceived('UpdateMetadata', 'MEM-008');
    await createTopicByZnode({ client, zookeeper }, topic, [[node, follower]]);
    const names = (await cluster.disk(node, 1).list('.')).map(({ name }) => name);
    const directory = names.includes(`${topic}-0`) ? 1 : 0;

    // Nobody deletes the znode while there is no controller.
    await withoutController({ client, zookeeper }, cluster.nodes);
    await cluster.failDirectory(node, directory);
    const bytes = batch(records(1, await wallClock(client)));
    // The broker notices the failure when it writes, and refuses the records then.
    const write = async () => await client.produce(topic, 0, bytes, { acks: 1 });
    const reported = await client.eventually(
      async () => {
        await write();
        return await zookeeper.children(notifications);
      },
      (children) => children.length > 0,
    );
    expect('FAI-007', reported, 'children of /log_dir_event_notification')
      .holds(
        ([name = '']: readonly string[]) => /^log_dir_event_\d{10}$/.test(name),
        'log_dir_event_<number>',
      )
      .orStop();
    const event = jsonOf(await zookeeper.get(`${notifications}/${reported[0]}`));
    expect('FAI-007', event, 'its content').equals({ version: 1, broker: node, event: 1 });

    await zookeeper.change({ delete: '/controller' });
    const state = await eventualStateZnode({ client, zookeeper }, topic, 0, ({ leader }) => leader !== node);
    expect(
      'CTL-004',
      state?.leader,
      'leader after the next election of a controller',
      'cluster-state',
    ).equals(follower);

    // A broker does not report the failure of its last directory, but exits.
    const last = topicName('last');
    await createTopicByZnode({ client, zookeeper }, last, [[node]]);
    await client.store(last, 0, bytes);
    await cluster.failDirectory(node, 1 - directory);
    const isRunning = await client.eventually(
      async () => await cluster.isAlive(node),
      (isAlive) => !isAlive,
      { timeoutMs: 60_000 },
    );
    expect('RCV-011', isRunning, 'whether the broker still runs without a log directory').equals(false);
    await cluster.stop(node, isRunning ? 'kill' : 'clean');
  },
});
