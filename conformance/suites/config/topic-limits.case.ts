import { defineCase } from '../../case.ts';
import { TOPIC } from '../../testkit/admin/configs.ts';
import { expectLimits, type Trial, trialsAtLimits, trialsOf } from './limits.ts';

const [largestInt, largestLong] = [2 ** 31 - 1, 2n ** 63n - 1n];

const long = (name: string, min: bigint): Trial[] =>
  trialsOf(name, [min, largestLong], [min - 1n, largestLong + 1n]);

const throttled = (role: string): Trial[] =>
  trialsOf(
    `${role}.replication.throttled.replicas`,
    ['*', '', '0:1', '0:1,12:345', '0:1 , 1:2'],
    ['*,0:1', '0:1,*', '*,*', '0', '0:a', '0:1,2', '-1:1'],
  );

/**
 * Changes with validate_only. `trialsAtLimits` tries both limits and the numbers just outside them, and
 * `long` does so up to the largest int64. `trialsOf` takes the valid values, and then the invalid ones.
 */
const trials: readonly Trial[] = [
  ...trialsAtLimits('max.message.bytes', 0, largestInt),
  ...trialsAtLimits('index.interval.bytes', 0, largestInt),
  ...trialsAtLimits('segment.index.bytes', 4, largestInt),
  ...trialsAtLimits('min.insync.replicas', 1, largestInt),
  ...trialsAtLimits('compression.lz4.level', 1, 17),
  ...trialsAtLimits('compression.zstd.level', -131_072, 22),
  ...trialsOf('compression.gzip.level', [-1, 1, 9], [-2, 0, 10]),
  ...long('retention.ms', -1n),
  ...long('retention.bytes', -largestLong - 1n),
  ...long('segment.ms', 1n),
  ...long('flush.messages', 1n),
  ...long('delete.retention.ms', 0n),
  ...trialsOf('segment.jitter.ms', ['+5', ' 5 ', '005'], ['', '5.0', '0x10', '1e3', '5 5', -(2n ** 62n)]),
  ...trialsOf('min.cleanable.dirty.ratio', [0, 1, '1.0', '.5', '1e-1'], ['', '-0.001', '1.001', 'half']),
  ...trialsOf('preallocate', ['true', 'false', 'TRUE', ' False '], ['', '1', 'yes']),
  ...trialsOf('compression.type', ['producer', 'uncompressed', 'zstd'], ['', 'GZIP', 'none', 'gzip,lz4']),
  ...trialsOf('message.timestamp.type', ['CreateTime', 'LogAppendTime'], ['createtime', 'NoTimestampType']),
  ...trialsOf('cleanup.policy', ['compact', 'compact, delete'], ['Compact', 'compact;delete', 'x,delete']),
  ...trialsOf('min.compaction.lag.ms', [999, 1_000], [1_001], { 'max.compaction.lag.ms': 1_000 }),
  ...throttled('leader'),
  ...throttled('follower'),
];

export default defineCase({
  id: 'config/topic-limits',
  why: 'A tool that copies a topic from one cluster to another needs the same values to be valid in both.',
  checks: ['CFG-039'],
  since: '3.9',
  apis: { IncrementalAlterConfigs: 0 },

  async run(context) {
    const topic = context.topicName();
    await context.client.createTopic(topic);
    await expectLimits(context, 'CFG-039', [TOPIC, topic], ['INVALID_CONFIG', 'INVALID_REQUEST'], trials);
    await context.client.expectAlive();
  },
});
