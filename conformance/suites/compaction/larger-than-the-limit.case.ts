import { defineCase } from '../../case.ts';
import { setTopicConfigs } from '../../testkit/admin/configs.ts';
import type { Codec } from '../../testkit/records/batches.ts';
import { CompactedTopic, type Row } from '../../testkit/records/compacted-topic.ts';

/** Smaller than every batch of the case. */
const loweredLimit = '1000';

export default defineCase({
  id: 'compaction/larger-than-the-limit',
  why: 'Records that were accepted before max.message.bytes was lowered are cleaned as before.',
  checks: ['CMP-014', 'CMP-001', 'CMP-002'],
  apis: { IncrementalAlterConfigs: 0 },
  waitsFor: ['compaction'],
  config: { 'log.cleaner.io.buffer.size': '4096' },
  axes: { codec: ['none', 'gzip'] },
  minEvidence: { batches: 6 },

  async run(context) {
    const { axis, evidence, random, topicName } = context;
    const log = await CompactedTopic.create(context, topicName(), { 'cleanup.policy': 'delete' }, 65_536);
    for (let at = 0; at < 6; at++) {
      const digits = () => Array.from({ length: 1_000 }, () => random(36).toString(36)).join('');
      const rows = Array.from({ length: 12 }, (_, index): Row => [`k${(index * (at + 1)) % 7}`, digits()]);
      await log.send(rows, { codec: axis.codec as Codec });
      evidence('batches');
    }
    await log.closeSegment();
    await setTopicConfigs(context, log.topic, {
      'max.message.bytes': loweredLimit,
      'cleanup.policy': 'compact',
    });
    log.expectWhole(await log.expectCleaned('CMP-014'), 'after cleaning batches above the limit');
  },
});
