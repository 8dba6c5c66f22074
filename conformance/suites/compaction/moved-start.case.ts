import { errorText } from '../../../spec/protocol/errors.ts';
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { transactionApis } from '../../testkit/producers/transactions.ts';
import type { Content } from '../../testkit/records/batches.ts';
import { CompactedTopic, dataRecords, keyedRows } from '../../testkit/records/compacted-topic.ts';
import { earliestOffset } from '../../testkit/records/retention.ts';
import { Writer } from './writer.ts';

export default defineCase({
  id: 'compaction/moved-start',
  why: 'DeleteRecords can move the log start offset beyond the clean part, into a batch and into a transaction.',
  checks: ['CMP-019', 'CMP-006', 'CMP-002'],
  trigger: 'fault',
  apis: { ...transactionApis, DeleteRecords: 0 },
  waitsFor: ['compaction'],

  async run(context) {
    // Move the log start offset into the middle of a batch, between the records of an aborted transaction.
    // Later cleanings remove the aborted records, keep the last values, and leave the start where it is.
    const { client, expect, topicName, untestable } = context;
    const log = await CompactedTopic.create(context, topicName(), { 'cleanup.policy': 'compact,delete' });
    const writer = await Writer.open(context, log, 'lost');
    await log.cleanRound('CMP-019', keyedRows(20, 4, 'first'), 'remaining offsets before DeleteRecords');

    // These records are in the active segment, so they are still dirty when the start moves.
    await writer.send([['k0', 'lost']]);
    await log.send(keyedRows(8, 6, 'second'));
    const start = log.sent.at(-5)!.offset;
    await writer.send([
      ['k3', 'lost'],
      ['other', 'lost'],
    ]);
    await writer.end(false);
    await log.send([['k4', 'third']]);
    const { errorCode } = await deleteRecords(client, log.topic, start);
    if (errorCode !== NONE) untestable(`DeleteRecords returned ${errorText(errorCode)}`);
    // The cleaner sees the log while its start is in the active segment.
    const other = await CompactedTopic.create(context, topicName('other'));
    await other.cleanRound('CMP-019', keyedRows(20, 4, 'other'), 'remaining offsets of another topic');

    // A Fetch also returns the records of the first batch that are below the start.
    const fromStart = (all: readonly Content[]): Content[] => all.filter(({ offset }) => offset >= start);
    for (const round of [1, 2]) {
      if (round === 2) await log.send([['k5', 'fourth']]);
      await log.closeSegment();
      const wanted = fromStart(log.survivors);
      const found = fromStart(
        dataRecords(await log.readUntil((all) => fromStart(all).length <= wanted.length)),
      );
      const aborted = found.filter(({ offset }) => log.aborted.has(offset));
      expect('CMP-006', aborted, `aborted records after round ${round}`, 'cleaned-log').equals([]);
      expect('CMP-019', found, `records from the start on after round ${round}`).equals(wanted).orStop();
      expect(
        'CMP-002',
        await earliestOffset(context, log.topic),
        `log start offset after round ${round}`,
      ).equals(start);
    }
  },
});
