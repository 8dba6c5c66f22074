/**
 * Kills ZooKeeper for longer than the session timeout. The brokers still accept and serve records. When
 * ZooKeeper is back, they are registered, and a new topic gets its leader.
 */
import { NONE, TOPIC_ALREADY_EXISTS } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { ZooKeeper } from '../../driver/client/zookeeper.ts';
import { promised } from '../../driver/waits.ts';
import { readUpTo, recordValues, sortedIds, untilInSync } from '../../testkit/cluster/replicas.ts';
import { errorOfCreation, eventualStateZnode } from '../../testkit/cluster/zk-topics.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';

const sessionTimeoutMs = 6_000;

export default defineCase({
  id: 'zookeeper-membership/zookeeper-away',
  why: 'ZooKeeper is restarted for each upgrade, and the brokers must keep serving meanwhile.',
  checks: ['MEM-012'],
  nodes: 2,
  needs: ['zookeeper', 'kill'],
  config: { 'zookeeper.session.timeout.ms': String(sessionTimeoutMs) },
  destructive: true,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const [first, second] = cluster.nodes as [number, number];
    const [topic, later] = [topicName(), topicName('later')];
    await client.createTopic(topic, { replicas: [first, second] });
    const producer = await IdempotentProducer.open(client, topic);
    await producer.write(1, 'before');
    await untilInSync(client, topic, [first, second]);

    await cluster.stop(cluster.zookeeper!, 'kill');
    await client.sleep(sessionTimeoutMs * 1.5);
    const { baseOffset } = await producer.write(1, 'without');
    expect('MEM-012', baseOffset, 'offset of a record that is written with acks=all').equals(1n);
    const read = recordValues(await readUpTo(client, topic, 2n));
    expect('MEM-012', read, 'records while ZooKeeper is down', 'log').equals(producer.acknowledged);

    await cluster.start(cluster.zookeeper!);
    const zookeeper = await ZooKeeper.open(context);
    const registered = await client.eventually(
      async () => await zookeeper.children('/brokers/ids'),
      (ids) => ids.length === cluster.nodes.length,
    );
    expect('MEM-012', sortedIds(registered.map(Number)), 'registered brokers when it is back').equals(
      sortedIds(cluster.nodes),
    );
    await client.waitFor(
      promised('MEM-012', 'the creation of a topic'),
      async () => await errorOfCreation(client, later, [[second, first]]),
      (errorCode) => errorCode === NONE || errorCode === TOPIC_ALREADY_EXISTS,
    );
    const state = await eventualStateZnode(
      { client, zookeeper },
      later,
      0,
      ({ leader }) => leader === second,
    );
    expect('MEM-012', state?.leader, 'leader of a new topic', 'cluster-state').equals(second);
  },
});
