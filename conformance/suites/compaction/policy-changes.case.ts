import { defineCase } from '../../case.ts';
import { setTopicConfigs } from '../../testkit/admin/configs.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { CompactedTopic, keyedRows, recordOffsets } from '../../testkit/records/compacted-topic.ts';

export default defineCase({
  id: 'compaction/policy-changes',
  why: 'Operators turn on compaction for existing topics, which may contain records without a key.',
  checks: ['CMP-015', 'CMP-021', 'CMP-001', 'CMP-002'],
  apis: { IncrementalAlterConfigs: 0 },
  waitsFor: ['compaction'],
  minEvidence: { changes: 3 },

  async run(context) {
    // Change cleanup.policy from delete to compact, back, and to compact again. The log is cleaned only while
    // the policy is compact. A second topic, `control`, shows that the cleaner has run meanwhile.
    const { client, expect, evidence, topicName } = context;
    const log = await CompactedTopic.create(context, topicName(), { 'cleanup.policy': 'delete' });
    const change = async (policy: string): Promise<void> => {
      await setTopicConfigs(context, log.topic, { 'cleanup.policy': policy });
      evidence('changes');
    };
    const hasKeyless = context.enforces('CMP-021');
    const timestamp = await wallClock(client);
    for (let at = 0; at < 5; at++) {
      await log.send(keyedRows(15, 4, at));
      if (hasKeyless) await log.sendRecords([{ key: null, value: `nameless ${at}`, timestamp }]);
    }
    await log.closeSegment();
    await change('compact');
    let batches = await log.expectCleaned(
      hasKeyless ? 'CMP-021' : 'CMP-015',
      'remaining offsets after the change to compact',
    );
    log.expectWhole(batches, 'after the change to compact');

    await change('delete');
    const before = log.survivors;
    const control = await CompactedTopic.create(context, topicName('control'));
    // When the cleaner has run on the other topic again, it has also seen the change.
    await control.cleanRound('CMP-015', keyedRows(20, 2, 'change'), 'remaining offsets in the control topic');
    const from = log.sent.length;
    for (let at = 0; at < 4; at++) await log.send(keyedRows(15, 2, `again${at}`));
    await log.closeSegment();
    for (let round = 0; round < 2; round++) {
      await control.cleanRound('CMP-015', keyedRows(20, 2, round), 'remaining offsets in the control topic');
    }
    const offsets = recordOffsets(await log.read());
    const expected = [...before, ...log.sent.slice(from)].map(({ offset }) => offset);
    expect('CMP-015.2', offsets, 'offsets after the change back to delete', 'cleaned-log').equals(expected);

    await change('compact');
    batches = await log.expectCleaned('CMP-015', 'remaining offsets after the second change to compact');
    log.expectWhole(batches, 'after the second change to compact');
  },
});
