import { defineCase } from '../../case.ts';
import { CompactedTopic, keyedRows } from '../../testkit/records/compacted-topic.ts';
import { untilDirtyOffset } from './cleaner-checkpoint.ts';

export default defineCase({
  id: 'compaction/deleted-partition',
  why: 'The cleaner checkpoint of a deleted partition must not apply to a new one with the same name.',
  checks: ['CMP-028', 'CMP-001', 'CMP-002'],
  needs: ['dataDir'],
  waitsFor: ['compaction'],
  since: '3.1', // AMB-CFG-7

  async run(context) {
    const { client, expect, topicName } = context;
    const topic = topicName();
    const first = await CompactedTopic.create(context, topic);
    for (let at = 0; at < 4; at++) await first.send(keyedRows(20, 4, at));
    await first.closeSegment();
    await first.expectCleaned('CMP-028', 'remaining offsets of the first log');
    const offset = await untilDirtyOffset(context, topic, 0, (at) => at !== undefined);
    expect('CMP-028', offset !== undefined, 'the cleaned log has an entry in cleaner-offset-checkpoint')
      .equals(true)
      .orStop();
    await client.deleteTopic(topic);
    const left = await untilDirtyOffset(context, topic, 0, (at) => at === undefined);
    expect('CMP-028', left, 'checkpoint offset of the deleted partition').isAbsent();
    const second = await CompactedTopic.create(context, topic);
    for (let at = 0; at < 2; at++) await second.send(keyedRows(20, 4, `again${at}`));
    await second.closeSegment();
    second.expectWhole(
      await second.expectCleaned('CMP-028', 'remaining offsets of the second log'),
      'of the second',
    );
  },
});
