import { defineCase } from '../../case.ts';
import {
  BROKER,
  changeConfigs,
  DELETE,
  setBrokerConfigs,
  waitForConfig,
} from '../../testkit/admin/configs.ts';
import {
  describeLogDirs,
  hasMoved,
  logDirOf,
  moveToLogDir,
  otherLogDir,
  threeDirectories,
} from '../../testkit/admin/log-dirs.ts';
import { readUpTo, recordValues, untilInSync } from '../../testkit/cluster/replicas.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';

const rate = 'replica.alter.log.dirs.io.max.bytes.per.second';
const batches = 15;

export default defineCase({
  id: 'directories/slow-move',
  why: 'A disk is emptied while the broker serves clients, and a restart in the middle must not stop the move.',
  checks: ['DIR-022', 'DIR-023'],
  nodes: 3,
  needs: ['kill'],
  apis: { AlterReplicaLogDirs: 0, DescribeLogDirs: 0, IncrementalAlterConfigs: 0, Fetch: 11 },
  axes: { role: ['leader', 'follower'] },
  config: { ...threeDirectories, 'replica.fetch.max.bytes': '4096' },
  destructive: true,

  async run(context) {
    // Throttle a move, so that DescribeLogDirs shows the future replica with its lag. Then kill the broker
    // and lift the throttle. The move must end by itself, with all records.
    const { client, cluster, expect, axis, topicName } = context;
    const [first, second] = cluster.nodes as [number, number, number];
    const topic = topicName();
    await client.createTopic(topic, { replicas: axis.role === 'leader' ? [first, second] : [second, first] });
    await fillPartition(client, topic, { batches, recordsEach: 1, valueBytes: 3_800 });
    await untilInSync(client, topic, [first, second]);
    const before = recordValues(await readUpTo(client, topic, BigInt(batches)));
    // Before release 3.9 the rate for all brokers has no effect.
    await setBrokerConfigs(client, first, { [rate]: '1000' });
    await waitForConfig(client, 'CFG-017', [BROKER, `${first}`, rate], '1000');

    // Requests go to the first broker, which leads or follows.
    const from = (await logDirOf(context, topic)).path;
    const to = await otherLogDir(context, from);
    expect('DIR-022', (await moveToLogDir(client, to, topic, [0])).get(0), 'error code of the move').isError(
      'NONE',
    );
    const look = async () => {
      const described = await describeLogDirs(client, [{ topic, partitions: [0] }]);
      const rowIn = (path: string) => described.find((one) => one.path === path)?.replicas[0];
      return { old: rowIn(from), copy: rowIn(to) };
    };
    const { old, copy } = await client.eventually(look, (rows) => rows.copy !== undefined);
    expect('DIR-022', old?.isFuture, 'is_future_key in the old directory').equals(false);
    expect('DIR-022', copy?.isFuture, 'is_future_key in the new directory').equals(true);
    expect('DIR-022', copy?.offsetLag, 'offset_lag in the new directory').atLeast(1n);
    expect('DIR-022', copy?.offsetLag, 'offset_lag in the new directory').atMost(BigInt(batches));

    if (!context.enforces('DIR-023')) return;
    await cluster.restart(first, 'kill');
    await changeConfigs(client, [[BROKER, `${first}`, [[rate, DELETE, null]]]]);
    expect('DIR-023', await hasMoved(client, to, topic), 'the move has ended after a restart').equals(true);
    const connection = await client.connect(first);
    const after = recordValues(await readUpTo(client, topic, BigInt(batches), { connection }));
    expect('DIR-023', after, 'records in the new directory', 'log').equals(before);
  },
});
