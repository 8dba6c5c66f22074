import { defineCase } from '../../case.ts';
import {
  joinPieces,
  type Piece,
  plainMessages,
  plantSegments,
  recordsOfPieces,
  storedWrapper,
} from '../../testkit/files/legacy-segments.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import {
  CompactedTopic,
  dataRecords,
  keyedRows,
  segmentBytes,
} from '../../testkit/records/compacted-topic.ts';
import type { Message } from '../../testkit/records/legacy-messages.ts';

const retentionMs = 2_000;

/**
 * Builds a segment of twelve records in formats 0 and 1, plain and compressed. Five are tombstones. The last
 * is so large that the segment is not merged with the next.
 */
function piecesAt(now: bigint): Piece[] {
  const gone = (number: number): Message => ({ key: `gone${number}`, value: null, timestamp: now });
  const kept = (key: string): Message => ({ key, value: 'here', timestamp: now });
  return [
    plainMessages(0, [kept('x'), gone(0)], 0n),
    storedWrapper(0, 'gzip', [gone(1), kept('a'), kept('b')], 2n),
    plainMessages(1, [gone(2), kept('c')], 5n),
    storedWrapper(1, 'gzip', [kept('d'), kept('e'), gone(3)], 7n),
    storedWrapper(1, 'gzip', [gone(4)], 10n),
    plainMessages(1, [{ key: 'large', value: 'x'.repeat(segmentBytes - 700), timestamp: now }], 11n),
  ];
}

export default defineCase({
  id: 'compaction/old-tombstones',
  why: `Formats 0 and 1 have no delete horizon, so the age of the segment decides when a tombstone is removed.`,
  checks: ['CMP-026', 'CMP-001', 'CMP-002'],
  needs: ['dataDir', 'restart'],
  until: '4.0',
  waitsFor: ['compaction'],
  destructive: true,
  minEvidence: { tombstones: 5 },

  async run(context) {
    // Put old tombstones on disk, and wait longer than delete.retention.ms. The first cleaning keeps them.
    // The second removes them, because a clean segment is by then that much newer than theirs.
    const { client, expect, evidence, topicName } = context;
    const configs = { 'delete.retention.ms': String(retentionMs) };
    const table = await CompactedTopic.create(context, topicName(), configs);
    const pieces = piecesAt(await wallClock(client));
    table.sent.push(...recordsOfPieces(pieces));
    const tombstones = table.sent.filter(({ value }) => value === null);
    await plantSegments(context, 'clean', new Map([[table.topic, joinPieces(pieces)]]));
    await client.sleep(retentionMs + 1_500);

    // Nothing was cleaned before, so no segment shows that the tombstones were in the clean part for long.
    await table.send([['x', 'new'], ...keyedRows(20, 20, 'own', 'own')]);
    await table.closeSegment();
    table.expectWhole(
      await table.expectCleaned('CMP-026', 'offsets after the first cleaning'),
      'of the old segment',
    );

    await table.send(keyedRows(20, 2, 'more'));
    await table.closeSegment();
    const left = table.survivors.length - tombstones.length;
    const batches = await table.readUntil((found) => found.length <= left);
    const still = dataRecords(batches).filter(({ value }) => value === null);
    expect('CMP-026', still, 'remaining tombstones after a later cleaning').equals([]);
    const keys = new Set(tombstones.map(({ key }) => key!));
    table.expectWhole(batches, 'without the tombstones', keys);
    evidence('tombstones', keys.size);
  },
});
