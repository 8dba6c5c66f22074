import { defineCase } from '../../case.ts';
import { transactionApis } from '../../testkit/producers/transactions.ts';
import type { Content } from '../../testkit/records/batches.ts';
import { CompactedTopic, keyedRows, recordOffsets } from '../../testkit/records/compacted-topic.ts';
import { committedIn } from '../../testkit/records/read-committed.ts';
import type { ParsedBatch } from '../../wire/batch.ts';
import { Writer } from './writer.ts';

const byKey = (found: readonly Content[]) => Object.fromEntries(found.map(({ key, value }) => [key, value]));

export default defineCase({
  id: 'compaction/transactions',
  why: 'A marker stays as long as its records, and a record of an open transaction replaces no other.',
  checks: ['CMP-003', 'CMP-006', 'CMP-001', 'CMP-002'],
  apis: transactionApis,
  waitsFor: ['compaction'],
  minEvidence: { undecided: 5, rounds: 5 },

  async run(context) {
    // A committed and an aborted transaction write the same keys. Through three cleanings the commit marker
    // stays, and a read_committed consumer sees the same values. Then an open transaction stops the cleaner
    // at its first offset, until it aborts.
    const { client, expect, evidence, topicName } = context;
    const table = await CompactedTopic.create(context, topicName(), { 'delete.retention.ms': '0' });
    const [kept, lost, open] = [
      await Writer.open(context, table, 'kept'),
      await Writer.open(context, table, 'lost'),
      await Writer.open(context, table, 'open'),
    ];
    await table.send(keyedRows(4, 4, 'first', 'a'));
    for (let at = 0; at < 4; at++) {
      await kept.put(`a${at % 2}`, `kept${at}`);
      await lost.put(`a${at}`, `lost${at}`);
    }
    await kept.end(true);
    await lost.end(false);
    const markers = (batches: readonly ParsedBatch[]) =>
      batches.filter((one) => one.control && one.producerId === kept.id).length;
    /** A cleaning that must change nothing for a read_committed consumer. */
    const round = async (name: string): Promise<ParsedBatch[]> => {
      const batches = await table.cleanRound(
        'CMP-006',
        keyedRows(12, 1, name, 'b'),
        `remaining offsets ${name}`,
      );
      table.expectWhole(batches, name);
      const rows = Object.fromEntries([...table.rows].map(([key, { value }]) => [key, value]));
      const committed = byKey(await committedIn(client, table.topic));
      expect('CMP-006', committed, `last values for a read_committed consumer ${name}`, 'cleaned-log').equals(
        rows,
      );
      evidence('rounds');
      return batches;
    };
    for (const name of ['in the first round', 'in the second round', 'in the third round']) {
      const found = markers(await round(name));
      expect('CMP-006', found, `markers of the transaction whose records remain, ${name}`).equals(1);
    }

    const undecided = await open.put('a3', 'open');
    for (let at = 0; at < 3; at++) await open.put(`a${at}`, `open${at}`);
    await table.send(keyedRows(40, 4, 'behind', 'a'));
    await table.closeSegment();

    // Only records below the open transaction are cleaned.
    const end = table.closedBelow;
    table.closedBelow = undecided; // It starts a new segment, because the previous one is full.
    const stays = table.survivingOffsets;
    const batches = await table.readUntil((found) => found.length <= stays.length);
    const left = recordOffsets(batches);
    expect(
      'CMP-003.1',
      left.filter((one) => one >= undecided),
      'offsets from the open transaction on',
      'cleaned-log',
    ).equals(stays.filter((one) => one >= undecided));
    expect(
      'CMP-006',
      left.filter((one) => one < undecided),
      'offsets below the open transaction',
      'cleaned-log',
    ).equals(stays.filter((one) => one < undecided));
    evidence('undecided', stays.filter((one) => one >= undecided).length);
    evidence('rounds');
    table.closedBelow = end;

    await open.end(false);
    await round('after the abort');
    await round('a round later');
    const { lastStableOffset, highWatermark } = await client.fetch(table.topic, 0, 0n, { isolationLevel: 1 });
    expect('CMP-006', lastStableOffset, 'last stable offset').equals(highWatermark);
  },
});
