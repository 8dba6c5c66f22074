/**
 * What the models of compaction share: random keyed records (rows), and the checks of a log that the cleaner
 * may be working on. `table` is the compacted topic, which remembers all records that were sent.
 */

import type { Content } from '../../testkit/records/batches.ts';
import {
  type CompactedTopic,
  dataRecords,
  earlyTombstones,
  earlyTombstonesLabel,
  type Row,
} from '../../testkit/records/compacted-topic.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { between, listOf, oneOf, recordOf } from '../scenarios/fields.ts';
import type { ScenarioContext } from '../scenarios/model.ts';

/** Returns the field that draws keyed records. A row without a size is a tombstone. */
export const rowsField = (keys: number, mostRows: number) =>
  listOf(recordOf({ key: between(0, keys - 1), size: oneOf(1, 20, 60, 120, null) }), 1, mostRows);

/** Converts drawn records into keys and values. Each value differs from all that the table has. */
export const rowsFor = (
  table: CompactedTopic,
  drawn: readonly { key: number; size: number | null }[],
): Row[] =>
  drawn.map(({ key, size }, at) => [
    `k${key}`,
    size === null ? null : `${table.sent.length + at}-`.padEnd(size, 'v'),
  ]);

export const offsetsOf = (records: readonly Pick<Content, 'offset'>[]): bigint[] =>
  records.map(({ offset }) => offset);

/** Checks that each record that was found is one that was sent, unchanged and in order. */
export function expectUnchanged(
  { check }: ScenarioContext,
  { sent }: CompactedTopic,
  found: readonly Content[],
): void {
  const offsets = new Set(offsetsOf(found));
  check(
    'CMP-002',
    'the remaining records, against those that were sent',
    found,
    sent.filter(({ offset }) => offsets.has(offset)),
  );
}

/**
 * Checks that no tombstone was removed early. It comes before the check of last values, which would report
 * the same as a loss.
 */
export function expectTombstones(
  { check }: ScenarioContext,
  records: readonly Content[],
  found: readonly Content[],
): void {
  const last = [...new Map(records.map((record) => [record.key, record])).values()];
  check('CMP-004', earlyTombstonesLabel, earlyTombstones(last, found), [], { consequence: 'records' });
}

/** The offsets of the last record of each key that were not found. */
export function lastOfKeysLacking(records: readonly Content[], found: readonly Content[]): bigint[] {
  const offsets = new Set(offsetsOf(found));
  return [...new Map(records.map(({ key, offset }) => [key, offset])).values()].filter(
    (offset) => !offsets.has(offset),
  );
}

/** Closes the active segment, and restarts the broker while its cleaner may be at work. */
export async function restartDuringCleaning(
  { context: { client, cluster }, table }: { context: ScenarioContext; table: CompactedTopic },
  { how, waitMs }: { how: 'kill' | 'clean'; waitMs: number },
): Promise<void> {
  await table.closeSegment();
  await client.sleep(waitMs);
  await cluster.restart(await client.leaderOf(table.topic), how);
  await untilServed(client, table.topic);
}

/**
 * Closes the active segment and waits for the cleaner. Returns the records that are left although they should
 * be gone.
 */
export async function leftAfterCleaning(table: CompactedTopic): Promise<bigint[]> {
  await table.closeSegment();
  const survivors = new Set(offsetsOf(table.survivors));
  const superfluous = (found: readonly Content[]): bigint[] =>
    offsetsOf(found).filter((offset) => !survivors.has(offset));
  return superfluous(dataRecords(await table.readUntil((found) => superfluous(found).length === 0)));
}
