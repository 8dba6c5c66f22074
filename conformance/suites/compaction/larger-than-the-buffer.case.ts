import { defineCase } from '../../case.ts';
import type { Codec } from '../../testkit/records/batches.ts';
import { codecs } from '../../testkit/records/batches.ts';
import { CompactedTopic, type Row } from '../../testkit/records/compacted-topic.ts';

export default defineCase({
  id: 'compaction/larger-than-the-buffer',
  why: `A batch that is larger than the read buffer of the cleaner must not stop the cleaning of its log.`,
  checks: ['CMP-014', 'CMP-001', 'CMP-002'],
  waitsFor: ['compaction'],
  config: { 'log.cleaner.io.buffer.size': '4096' },
  axes: { codec: codecs },
  minEvidence: { batches: 6 },

  async run(context) {
    const { axis, evidence, random, topicName } = context;
    const log = await CompactedTopic.create(context, topicName(), {}, 65_536);
    for (let at = 0; at < 6; at++) {
      // Digits that no codec compresses below the size of the buffer.
      const digits = () => Array.from({ length: 2_000 }, () => random(36).toString(36)).join('');
      const rows = Array.from({ length: 12 }, (_, index): Row => [`k${(index * (at + 1)) % 7}`, digits()]);
      await log.send(rows, { codec: axis.codec as Codec });
      evidence('batches');
    }
    await log.closeSegment();
    log.expectWhole(await log.expectCleaned('CMP-014'), 'after cleaning large batches');
  },
});
