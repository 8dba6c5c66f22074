import { defineCase } from '../../case.ts';
import { transactionApis } from '../../testkit/producers/transactions.ts';
import { CompactedTopic, dataRecords, keyedRows } from '../../testkit/records/compacted-topic.ts';
import { committedIn } from '../../testkit/records/read-committed.ts';
import { Writer } from './writer.ts';

export default defineCase({
  id: 'compaction/several-transactions',
  why: 'One producer aborts and commits in turn, and the cleaner must not mistake one transaction for the next.',
  checks: ['CMP-006', 'CMP-001', 'CMP-002'],
  apis: transactionApis,
  waitsFor: ['compaction'],

  async run(context) {
    const { client, expect, topicName } = context;
    const log = await CompactedTopic.create(context, topicName(), { 'delete.retention.ms': '0' });
    const [one, other] = [await Writer.open(context, log, 'one'), await Writer.open(context, log, 'other')];
    // The transactions of the two producers overlap, and have opposite results.
    for (const [turn, committed] of [false, true, false, false, true].entries()) {
      await one.put(`own${turn}`, 'one');
      await other.put(`other${turn}`, 'other');
      await one.put('shared', `one${turn}`);
      await one.end(committed);
      await other.end(!committed);
    }

    for (const name of ['after the first cleaning', 'after the second cleaning']) {
      const cleaned = await log.cleanRound(
        'CMP-006',
        keyedRows(12, 1, name, 'b'),
        `remaining offsets ${name}`,
      );
      log.expectWhole(cleaned, name);
      // If records are lost, the checks above have reported it. A marker may then follow the records of
      // another transaction, so the next check would mislead.
      if (dataRecords(cleaned).length < log.survivingOffsets.length) return;

      const found = (await committedIn(client, log.topic)).map(({ offset }) => offset);
      expect('CMP-006', found, `offsets for a read_committed consumer ${name}`, 'cleaned-log').equals(
        log.survivingOffsets,
      );
    }
  },
});
