import { defineCase } from '../../case.ts';
import { BROKER, setBrokerConfigs, waitForConfig } from '../../testkit/admin/configs.ts';
import {
  hasMoved,
  logDirOf,
  moveToLogDir,
  otherLogDir,
  threeDirectories,
} from '../../testkit/admin/log-dirs.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';

const bytesPerSecond = 10_000;
const batches = 15;
const valueBytes = 3_800;
/** A broker may copy a second's worth of bytes before it measures a rate. */
const leastMs = (batches * valueBytes * 1_000) / bytesPerSecond - 2_500;

export default defineCase({
  id: 'directories/throttled-move',
  why: 'Producers and consumers use the disks between which replicas move.',
  checks: ['DIR-021'],
  apis: { AlterReplicaLogDirs: 0, DescribeLogDirs: 0, IncrementalAlterConfigs: 0 },
  config: { ...threeDirectories, 'replica.fetch.max.bytes': '4096' },

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const rate = 'replica.alter.log.dirs.io.max.bytes.per.second';
    const broker = cluster.nodes[0]!; // Before release 3.9 the rate for all brokers has no effect.
    await setBrokerConfigs(client, broker, { [rate]: `${bytesPerSecond}` });
    await waitForConfig(client, 'CFG-017', [BROKER, `${broker}`, rate], `${bytesPerSecond}`);
    const topic = topicName();
    await client.createTopic(topic);
    await fillPartition(client, topic, { batches, recordsEach: 1, valueBytes });
    const to = await otherLogDir(context, (await logDirOf(context, topic)).path);
    const { monotonicMs: startMs } = await client.now();
    expect('DIR-021', (await moveToLogDir(client, to, topic, [0])).get(0), 'error code of the move').isError(
      'NONE',
    );
    expect('DIR-021', await hasMoved(client, to, topic), 'the move has ended').equals(true);
    const { monotonicMs: endMs } = await client.now();
    expect('DIR-021', endMs - startMs, 'milliseconds until the move ended', 'duration').atLeast(leastMs);
  },
});
