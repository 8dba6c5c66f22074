import { defineCase } from '../../case.ts';
import { CompactedTopic, dataRecords, keyedRows } from '../../testkit/records/compacted-topic.ts';

/**
 * The number of keys between a value and its tombstone. The offset map holds about 450, so the cleaner needs
 * several rounds to reach the tombstone. The deleted value must be gone in the end.
 */
const keys = 3_000;

export default defineCase({
  id: 'compaction/tombstone-beyond-the-map',
  why: 'If a tombstone expires before a round has it in its offset map, the deleted value returns.',
  checks: ['CMP-013'],
  waitsFor: ['compaction'],
  config: { 'log.cleaner.dedupe.buffer.size': '1100000', 'log.cleaner.io.buffer.load.factor': '0.01' },

  async run(context) {
    const log = await CompactedTopic.create(
      context,
      context.topicName(),
      { 'delete.retention.ms': '0' },
      524_288,
    );
    await log.send([['deleted', 'value']]);
    await log.send(keyedRows(keys, keys, 'first'));
    await log.send([['deleted', null]]);
    // Only the last round removes the first of these.
    await log.send([
      ['last', 'replaced'],
      ['last', 'current'],
    ]);
    await log.closeSegment();

    const batches = await log.readUntil((found) => found.every(({ value }) => value !== 'replaced'));
    const values = dataRecords(batches)
      .filter(({ key }) => key === 'deleted' || key === 'last')
      .flatMap(({ value }) => value ?? []);
    context
      .expect('CMP-013', values, 'values of the deleted and the last key after all rounds', 'records')
      .equals(['current']);
  },
});
