import { defineCase } from '../../case.ts';
import {
  createTopicInLogDir,
  failingLogDir,
  twoDirectories,
  untilOffline,
} from '../../testkit/cluster/failing-disk.ts';
import { readUpTo, recordValues, untilInSync, untilPartition } from '../../testkit/cluster/replicas.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';

/** The time to allow for the election of the empty replica, which must not happen. */
const aloneMs = 3_000;

export default defineCase({
  id: 'directories/removed-disk',
  why: 'If the empty replica is elected, the intact one truncates its log when it returns.',
  checks: ['DIR-031'],
  since: '4.1',
  nodes: 2,
  down: 2,
  needs: ['dataDir', 'restart'],
  apis: { Metadata: 7, DescribeLogDirs: 0, AlterReplicaLogDirs: 0 },
  config: twoDirectories,
  destructive: true,

  async run(context) {
    // The follower stops, and then the disk of the leader fails. The leader restarts without that directory,
    // so its replica is empty. When the follower returns, all acknowledged records must still be there.
    const { client, cluster, expect } = context;
    const [other, broker] = cluster.nodes as [number, number];
    const lost = { broker, directory: failingLogDir };
    const { topic, producer } = await createTopicInLogDir(context, 'replicated', [broker, other], {
      ...lost,
      minIsr: 2,
    });
    const alone = await createTopicInLogDir(context, 'alone', [broker], lost);
    await cluster.stop(other, 'clean');
    await untilInSync(client, topic, [broker]);
    await cluster.failDirectory(broker, failingLogDir);
    await untilOffline(context, broker, alone.topic);
    await untilPartition(client, topic, ({ leader }) => leader === -1);
    // The timeline of a failure then shows which replicas were eligible.
    if (client.versions('DescribeTopicPartitions'))
      await client.call('DescribeTopicPartitions', 0, { topics: [{ name: topic }], cursor: null });

    await cluster.stop(broker, 'clean');
    await cluster.start(broker, { 'log.dirs': 'data' });
    await client.sleep(aloneMs);
    await cluster.start(other);
    await untilInSync(client, topic, [broker, other]);

    const later = await IdempotentProducer.open(client, topic);
    const { baseOffset } = await later.write(1, 'after-');
    const read = recordValues(await readUpTo(client, topic, baseOffset + 1n));
    expect('DIR-031', read, 'records after both replicas have returned', {
      key: 'kept',
      compares: 'log',
    }).equals([...producer.acknowledged, ...later.acknowledged]);
  },
});
