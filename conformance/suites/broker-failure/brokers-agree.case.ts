import { defineCase } from '../../case.ts';
import { ZooKeeper } from '../../driver/client/zookeeper.ts';
import { promised } from '../../driver/waits.ts';
import { partitionState, untilInSync } from '../../testkit/cluster/replicas.ts';
import { readStateZnode, untilStateZnode } from '../../testkit/cluster/zk-topics.ts';

const sessionTimeoutMs = 6_000;

export default defineCase({
  id: 'broker-failure/brokers-agree',
  why: 'Clients that get different responses from different brokers do not find the leader.',
  checks: ['FAI-004'],
  nodes: 3,
  needs: ['zookeeper', 'kill'],
  config: { 'zookeeper.session.timeout.ms': String(sessionTimeoutMs) },
  destructive: true,

  async run(context) {
    // Kill a leader in ZooKeeper mode. Within a session timeout after ZooKeeper has the new leader, Metadata
    // of both other brokers shows the same leader, epoch and ISR.
    const { client, cluster, expect, topicName } = context;
    const [killed, ...others] = cluster.nodes as [number, number, number];
    const zookeeper = await ZooKeeper.open(context);
    const topic = topicName();
    await client.createTopic(topic, { replicas: cluster.nodes });
    await untilInSync(client, topic, cluster.nodes);
    await cluster.stop(killed, 'kill');
    await untilStateZnode(
      { client, zookeeper },
      topic,
      0,
      ({ leader }) => others.includes(leader),
      promised('FAI-001', 'a new leader'),
    );

    const { monotonicMs: changedAtMs } = await client.now();
    await context.eachRequiredExample(others, async (node) => {
      const connection = await client.connect(node);
      const isAsStored = await client.eventually(
        async () => {
          const stored = (await readStateZnode(zookeeper, topic))!;
          const { leader, leaderEpoch, isr } = await partitionState(client, topic, { connection });
          const isSame = leader === stored.leader && leaderEpoch === stored.leaderEpoch;
          return isSame && isr.join() === [...stored.isr].sort().join();
        },
        (isSame) => isSame,
      );
      expect('FAI-004', isAsStored, `Metadata of broker ${node} shows the stored state`).equals(true);
    });
    const { monotonicMs } = await client.now();
    expect('FAI-004', monotonicMs - changedAtMs, 'milliseconds until all brokers agree', 'duration').atMost(
      sessionTimeoutMs,
    );
  },
});
