import { defineCase } from '../../case.ts';
import { transactionApis } from '../../testkit/producers/transactions.ts';
import { type BinaryRow, CompactedTopic, keyedRows } from '../../testkit/records/compacted-topic.ts';
import { committedIn } from '../../testkit/records/read-committed.ts';
import { Writer } from './writer.ts';

/** Records with the same keys as an abort marker and a commit marker. */
const likeMarkers = (value: string): BinaryRow[] => [
  [Uint8Array.of(0, 0, 0, 0), value],
  [Uint8Array.of(0, 0, 0, 1), value],
];

export default defineCase({
  id: 'compaction/long-transactions',
  why: 'The marker of a transaction can be many segments after its records, and is no record with a key.',
  checks: ['CMP-006', 'CMP-001', 'CMP-002'],
  apis: transactionApis,
  waitsFor: ['compaction'],

  async run(context) {
    // A committed and an aborted transaction span several segments, with a short aborted one inside. After
    // each of four cleanings, a read_committed consumer sees exactly the last committed values.
    const { client, expect, topicName } = context;
    const log = await CompactedTopic.create(context, topicName(), { 'delete.retention.ms': '0' });
    const [lost, kept] = [await Writer.open(context, log, 'lost'), await Writer.open(context, log, 'kept')];
    const brief = await Writer.open(context, log, 'brief');
    await log.send([...likeMarkers('before'), ['deleted', 'no']]);
    for (const at of [0, 1, 2]) {
      await kept.send([
        ['shared', `kept${at}`],
        [`own${at}`, 'kept'],
        ['replaced', 'kept'],
      ]);
      await lost.send([
        ['deleted', null],
        ['shared', `lost${at}`],
        [`own${at}`, 'lost'],
      ]);
      // The short transaction begins after the long aborted one, and ends before it. Both begin in one
      // segment, so every cleaning meets both.
      if (at === 0) await brief.send([['shared', 'brief']]);
      await log.closeSegment();
    }
    await brief.end(false);
    await kept.end(true);
    await lost.end(false);
    await lost.send([['later', 'committed']]);
    await lost.end(true);

    // The abort marker may go in the third round.
    for (const round of [1, 2, 3, 4]) {
      const when = `after round ${round}`;
      await log.send([
        ...keyedRows(2, 1, round),
        ['replaced', when],
        ...(round === 2 ? likeMarkers('after') : []),
      ]);
      await log.closeSegment();
      const batches = await log.expectCleaned('CMP-006', `remaining offsets ${when}`);
      log.expectWhole(batches, when);
      for (const [name, { id }] of Object.entries({ kept, lost })) {
        const last = batches.findLast(({ producerId }) => producerId === id);
        const isMarker = last?.control === true && last.records.length === 1;
        expect('CMP-006', isMarker, `the commit marker of ${name} is there ${when}`, {
          // A batch that has lost its flag needs no marker, which is another bug.
          key: last?.transactional === false ? 'flag' : 'marker',
        }).equals(true);
      }
      const found = (await committedIn(client, log.topic)).map(({ offset }) => offset);
      expect('CMP-006', found, `offsets for a read_committed consumer ${when}`, {
        compares: 'cleaned-log',
        key: 'committed',
      }).equals(log.survivingOffsets);
    }
  },
});
