import { defineCase } from '../../case.ts';
import { describeConfigs, TOPIC } from '../../testkit/admin/configs.ts';

/** Public topic configurations that every release of Kafka since 3.9 defines. */
const names = [
  ...['cleanup.policy', 'compression.gzip.level', 'compression.lz4.level', 'compression.type'],
  ...['compression.zstd.level', 'delete.retention.ms', 'file.delete.delay.ms', 'flush.messages', 'flush.ms'],
  ...['follower.replication.throttled.replicas', 'index.interval.bytes'],
  ...['leader.replication.throttled.replicas', 'local.retention.bytes', 'local.retention.ms'],
  ...['max.compaction.lag.ms', 'max.message.bytes', 'message.timestamp.after.max.ms'],
  ...['message.timestamp.before.max.ms', 'message.timestamp.type', 'min.cleanable.dirty.ratio'],
  ...['min.compaction.lag.ms', 'min.insync.replicas', 'preallocate', 'remote.log.copy.disable'],
  ...['remote.log.delete.on.disable', 'remote.storage.enable', 'retention.bytes', 'retention.ms'],
  ...['segment.bytes', 'segment.index.bytes', 'segment.jitter.ms', 'segment.ms'],
  'unclean.leader.election.enable',
];

export default defineCase({
  id: 'config/all-of-a-release',
  why: 'Tools that copy a topic copy what DescribeConfigs lists.',
  checks: ['CFG-033'],
  since: '3.9',
  minEvidence: { listed: names.length },

  async run({ client, expect, evidence, topicName }) {
    const topic = topicName();
    await client.createTopic(topic);
    const entries = await describeConfigs(client, TOPIC, topic);
    const missing = names.filter((name) => !entries.has(name));
    expect('CFG-033', missing, 'configurations that are missing').equals([]);
    evidence('listed', names.length - missing.length);
  },
});
