import { defineCase } from '../../case.ts';
import { preparation } from '../../driver/waits.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import {
  CompactedTopic,
  dataRecords,
  earlyTombstones,
  keyedRows,
  type Row,
  recordOffsets,
} from '../../testkit/records/compacted-topic.ts';
import type { ParsedBatch } from '../../wire/batch.ts';
import { deleteHorizonMs } from '../../wire/batch.ts';

const leastRetentionMs = 10_000;

/** Delete horizons of the batches with tombstones, by the offset of the tombstone. */
function horizons(batches: readonly ParsedBatch[]): Map<bigint, bigint | undefined> {
  return new Map(
    batches.flatMap((one) =>
      one.records.filter(({ value }) => value === null).map(({ offset }) => [offset, deleteHorizonMs(one)]),
    ),
  );
}

export default defineCase({
  id: 'compaction/tombstones',
  why: 'A consumer can read a deletion for delete.retention.ms; after that the tombstone is removed.',
  checks: ['CMP-004', 'CMP-005', 'CMP-001', 'CMP-002', 'CMP-033'],
  waitsFor: ['compaction'],
  minEvidence: { tombstones: 6, roundsWithin: 1 },

  async run(context) {
    // The first cleaning keeps six tombstones, and gives them a delete horizon delete.retention.ms ahead.
    // Cleanings before the horizon change neither. The first cleaning after it removes them.
    const { client, cluster, expect, evidence, topicName } = context;
    // Long enough for a second cleaning while the tombstones have to stay.
    const retentionMs = Math.max(leastRetentionMs, 3 * (cluster.waits.compactionMs ?? 0));
    const table = await CompactedTopic.create(context, topicName(), {
      'delete.retention.ms': String(retentionMs),
    });
    const deleted = Array.from({ length: 6 }, (_, at): Row => [`gone${at}`, null]);
    await table.send(deleted.map(([key]) => [key, 'here']));
    await table.send([...deleted.slice(0, 3), ['kept', 'yes'], ['empty', ''], ['replaced', 'first']]);
    // The time counts from the cleaning, however old a tombstone is.
    const timestamp = (await wallClock(client)) - BigInt(2 * retentionMs);
    await table.sendRecords(deleted.slice(3).map(([key, value]) => ({ key, value, timestamp })));
    const began = await wallClock(client);
    await table.closeSegment();
    let batches = await table.expectCleaned('CMP-004', 'remaining offsets, including tombstones');
    const first = horizons(batches);
    expect('CMP-004', first.size, 'tombstones after the first cleaning', { consequence: 'records' })
      .atLeast(6)
      .orStop();
    expect('CMP-005', first.size, 'tombstones with a delete horizon').equals(6);
    const seen = BigInt(Math.ceil((await client.now()).wallMs));
    for (const [offset, horizon] of first) {
      expect('CMP-005', horizon ?? -1n, `delete horizon of the tombstone at ${offset}`).atLeast(
        began + BigInt(retentionMs),
      );
      expect('CMP-005', horizon ?? -1n, `delete horizon of the tombstone at ${offset}`).atMost(
        seen + BigInt(retentionMs),
      );
      evidence('tombstones');
    }
    // Before release 3.1 tombstones have no horizon. They stay as long.
    const known = [...first.values()].filter((one) => one !== undefined);
    const bounds = [began, seen].map((time) => time + BigInt(retentionMs));
    const times = (known.length > 0 ? known : bounds).sort((a, b) => Number(a - b));
    const [earliest, last] = [bounds[0]!, times.at(-1)!];
    for (let round = 0; round < 2; round++) {
      // A batch that has a delete horizon loses a record.
      await table.send([...keyedRows(20, 2, round), ['replaced', 'again']]);
      await table.closeSegment();
      const expected = table.survivingOffsets;
      batches = await table.readUntil((found) => found.length <= expected.length);
      const now = BigInt(Math.ceil((await client.now()).wallMs));
      if (now >= earliest) break; // The machine was too slow: from now on a tombstone may be removed.
      const found = recordOffsets(batches);
      expect(
        'CMP-004',
        found,
        `remaining offsets ${earliest - now} ms before the horizon`,
        earlyTombstones(table.survivors, dataRecords(batches)).length > 0
          ? { consequence: 'records' }
          : 'cleaned-log',
      ).equals(expected);
      expect('CMP-005', horizons(batches), `horizons after round ${round + 2}`).equals(first);
      table.expectWhole(batches, `after round ${round + 2}`);
      evidence('roundsWithin');
    }
    // The time until the horizon is known, so it does not count as a late wait.
    await client.sleep(Math.min(retentionMs, Math.max(0, Number(last - (await wallClock(client))))));
    await client.waitFor(
      preparation('the last delete horizon to pass'),
      () => wallClock(client),
      (now) => now > last,
      { timeoutMs: 2 * retentionMs + 60_000, intervalMs: 200 },
    );
    await table.send(keyedRows(20, 2, 'after'));
    await table.closeSegment();
    batches = await table.readUntil((found) => found.every(({ value }) => value !== null));
    const tombstones = dataRecords(batches).filter(({ value }) => value === null);
    expect('CMP-033', tombstones, 'tombstones after delete.retention.ms').equals([]);
    expect('CMP-005', tombstones, 'tombstones after a cleaning later than their delete horizon').equals([]);
    table.expectWhole(batches, 'after the delete horizon', new Set(deleted.map(([key]) => key)));
  },
});
