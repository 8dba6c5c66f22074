import { defineCase } from '../../case.ts';
import { transactionApis } from '../../testkit/producers/transactions.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { CompactedTopic, dataOf, keyedRows } from '../../testkit/records/compacted-topic.ts';
import { Writer } from './writer.ts';

export default defineCase({
  id: 'compaction/open-transaction',
  why: 'A transaction can still be aborted, so its records must not replace committed values.',
  checks: ['CMP-003', 'CMP-019', 'CMP-001', 'CMP-002'],
  apis: transactionApis,
  waitsFor: ['compaction'],

  async run(context) {
    const { client, expect, topicName } = context;
    const table = await CompactedTopic.create(context, topicName());
    const writer = await Writer.open(context, table, 'open');
    await table.send([['a', 'committed'], ...keyedRows(9, 1, 'replaced')]);
    // This batch closes the first segment, so the first cleaning already meets the transaction.
    await writer.send([['a', table.filler(await wallClock(client)).value as string]]);
    await table.closeSegment();

    // Another topic that was created later shows that the cleaner has run.
    const control = await CompactedTopic.create(context, topicName('control'));
    for (const round of [1, 2])
      await control.cleanRound('CMP-019', keyedRows(9, 1, round), 'remaining offsets in another topic');
    const isKept = dataOf(await table.read()).some(({ value }) => value === 'committed');
    const what = 'whether a committed value stays while an open transaction has its key';
    expect('CMP-003.2', isKept, what, 'lost-records').equals(true).orStop();

    await writer.end(false);
    const withoutAborted = (await table.read()).filter(({ producerId }) => producerId !== writer.id);
    table.expectWhole(withoutAborted, 'after the abort');
  },
});
