import { defineCase } from '../../case.ts';
import {
  createTopicInLogDir,
  failingLogDir,
  twoDirectories,
  untilOffline,
  workingLogDir,
} from '../../testkit/cluster/failing-disk.ts';
import {
  eventualPartition,
  partitionState,
  readUpTo,
  recordValues,
  sortedIds,
  untilInSync,
  untilPartition,
} from '../../testkit/cluster/replicas.ts';

/** A broker tells the controller the directory of a new or moved replica within this time. */
const assignmentMs = 3_000;

export default defineCase({
  id: 'directories/failover',
  why: 'A broker with one failed disk keeps its session, so fencing does not give its partitions new leaders.',
  checks: ['DIR-027', 'DIR-028'],
  nodes: 2,
  needs: ['dataDir', 'restart'],
  apis: { Metadata: 7, DescribeLogDirs: 0, AlterReplicaLogDirs: 0 },
  config: {
    ...twoDirectories,
    // No follower leaves the ISR because it lags.
    'replica.lag.time.max.ms': '300000',
  },
  destructive: true,

  async run(context) {
    // Fail one of two directories of a broker. It leaves the ISR of the replicated partitions there, and a
    // partition without another replica has no leader, even after a restart. The partition in its other
    // directory is not affected. After the repair the broker is in sync again.
    const { client, cluster, expect } = context;
    const [other, broker] = cluster.nodes as [number, number];
    const lost = { broker, directory: failingLogDir };
    const spared = await createTopicInLogDir(context, 'spared', [broker, other], {
      broker,
      directory: workingLogDir,
    });
    const led = await createTopicInLogDir(context, 'led', [broker, other], lost);
    const followed = await createTopicInLogDir(context, 'followed', [other, broker], lost);
    const alone = await createTopicInLogDir(context, 'alone', [broker], lost);
    await untilPartition(client, led.topic, ({ leader, isr }) => leader === broker && isr.length === 2);
    // The controller takes a replica offline only if it knows its directory. No response shows when it does.
    await client.sleep(assignmentMs);

    await cluster.failDirectory(broker, failingLogDir);
    await untilOffline(context, broker, alone.topic);
    await context.eachRequiredExample([led, followed], async ({ topic }) => {
      const { leader, isr } = await eventualPartition(client, topic, (state) => state.isr.length === 1);
      expect('DIR-027', { leader, isr }, `leader and ISR of ${topic}`, 'cluster-state')
        .equals({ leader: other, isr: [other] })
        .orStop();
    });
    const { baseOffset } = await led.producer.write(2, 'after-');
    const read = recordValues(await readUpTo(client, led.topic, baseOffset + 2n));
    expect('DIR-027', read, 'records at the new leader', 'log').equals(led.producer.acknowledged);
    const { isr } = await eventualPartition(client, spared.topic, (state) => state.isr.length === 2);
    expect('DIR-027', isr, 'ISR of a partition in the other directory', 'cluster-state').equals(
      sortedIds([other, broker]),
    );
    const { leader, offline } = await eventualPartition(
      client,
      alone.topic,
      (state) => state.leader === -1 && state.offline.length > 0,
    );
    expect('DIR-028', leader, 'leader of a partition without another replica', 'cluster-state').equals(-1);
    expect('DIR-028', offline, 'its offline replicas', 'cluster-state').equals([broker]);

    const { leaderEpoch } = await partitionState(client, alone.topic);
    await cluster.stop(broker, 'clean');
    await cluster.start(broker);
    await untilInSync(client, spared.topic, [other, broker]);
    const restarted = await partitionState(client, alone.topic);
    expect(
      'DIR-028',
      [restarted.leader, restarted.leaderEpoch],
      'leader and its epoch after a start without the directory',
      'cluster-state',
    ).equals([-1, leaderEpoch]);

    await cluster.stop(broker, 'clean');
    await cluster.mendDirectory(broker, failingLogDir);
    await cluster.start(broker);
    const repaired = await eventualPartition(client, led.topic, (state) => state.isr.length === 2);
    expect(
      'DIR-028',
      [repaired.isr, repaired.offline],
      'ISR and offline replicas after the repair',
      'cluster-state',
    ).equals([sortedIds([other, broker]), []]);
  },
});
