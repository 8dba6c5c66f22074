import { defineCase } from '../../case.ts';
import { setTopicConfigs } from '../../testkit/admin/configs.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { CompactedTopic, notYetCompacted, recordOffsets } from '../../testkit/records/compacted-topic.ts';

/**
 * The smallest dedupe buffer that Apache Kafka accepts, and more keys than the about 41,000 that fit into it.
 */
const memoryBytes = 1_100_000;
const keys = 46_000;
/** One in this many keys gets a second value. */
const every = 4;
const perBatch = 2_000;

export default defineCase({
  id: 'compaction/more-keys-than-room',
  why: `A round whose offset map is full covers only some keys and has to keep the records of all others.`,
  checks: ['CMP-013', 'CMP-001', 'CMP-002', 'CMP-019'],
  waitsFor: ['compaction'],
  config: { 'log.cleaner.dedupe.buffer.size': String(memoryBytes) },
  minEvidence: { keys },

  async run(context) {
    const { client, expect, evidence, topicName } = context;
    const log = await CompactedTopic.create(context, topicName(), notYetCompacted, 524_288);
    const timestamp = await wallClock(client);
    for (const [value, step] of [
      ['first', 1],
      ['second', every],
    ] as const) {
      const names = Array.from({ length: keys / step }, (_, at) => `key-${at * step}`);
      for (let first = 0; first < names.length; first += perBatch) {
        const records = names.slice(first, first + perBatch).map((key) => ({ key, value, timestamp }));
        await log.sendRecords(records);
      }
    }
    await log.closeSegment();
    await setTopicConfigs(context, log.topic, { 'cleanup.policy': 'compact' });
    const wanted = log.survivingOffsets;
    const batches = await log.readUntil((found) => found.length <= wanted.length);
    for (const id of ['CMP-013', 'CMP-019'] as const)
      expect(id, recordOffsets(batches), 'remaining offsets of two values', {
        compares: 'cleaned-log',
        key: 'remaining',
      }).equals(wanted);
    log.expectWhole(batches, 'after several rounds');
    evidence('keys', log.rows.size - 1);
  },
});
