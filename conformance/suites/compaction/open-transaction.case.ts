import { defineCase } from '../../case.ts';
import { transactionApis } from '../../testkit/producers/transactions.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { CompactedTopic, dataRecords, keyedRows } from '../../testkit/records/compacted-topic.ts';
import { Writer } from './writer.ts';

export default defineCase({
  id: 'compaction/open-transaction',
  why: 'A transaction can still be aborted, so its records must not replace committed values.',
  checks: ['CMP-003', 'CMP-019', 'CMP-001', 'CMP-002'],
  apis: transactionApis,
  waitsFor: ['compaction'],

  async run(context) {
    // An open transaction writes the key of a committed value. The cleaner must keep that value, which is the
    // last one of its key again after the abort.
    const { client, expect, topicName } = context;
    const log = await CompactedTopic.create(context, topicName());
    const writer = await Writer.open(context, log, 'open');
    await log.send([['a', 'committed'], ...keyedRows(9, 1, 'replaced')]);
    // This batch closes the first segment, so the first cleaning already meets the transaction.
    await writer.send([['a', log.filler(await wallClock(client)).value as string]]);
    await log.closeSegment();

    // Another topic that was created later shows that the cleaner has run.
    const control = await CompactedTopic.create(context, topicName('control'));
    for (const round of [1, 2])
      await control.cleanRound('CMP-019', keyedRows(9, 1, round), 'remaining offsets in another topic');
    const isKept = dataRecords(await log.read()).some(({ value }) => value === 'committed');
    const what = 'whether a committed value stays while an open transaction has its key';
    expect('CMP-003.2', isKept, what, 'lost-records').equals(true).orStop();

    await writer.end(false);
    const withoutAborted = (await log.read()).filter(({ producerId }) => producerId !== writer.id);
    log.expectWhole(withoutAborted, 'after the abort');
  },
});
