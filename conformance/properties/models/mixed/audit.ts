/**
 * Checks one partition at its leader against everything that its clients have sent and were told.
 *
 * Shape   the high watermark and the last stable offset may come to their values with a delay. Retention, compaction and elections go on
 *         during an audit, so an answer that does not fit the log counts only if the log is the same afterwards.
 */
import { isDeepStrictEqual } from 'node:util';
import type { RequirementId } from '../../../../spec/requirements/index.ts';
import { endAfterTimeout, promised } from '../../../driver/waits.ts';
import type { Stage } from '../../scenarios/model.ts';
import { derivedAnswers } from './derived-answers.ts';
import type { KnownLog } from './known-log.ts';
import { undisturbed } from './rules.ts';
import { type Snapshot, snapshotOf } from './snapshot.ts';

export type Judge = Pick<Stage, 'check' | 'advise' | 'eventually'>;

/** `stableFrom` is the lowest last stable offset that the open transactions explain, if there are any. */
export async function auditLog(
  judge: Judge,
  log: KnownLog,
  stableFrom: bigint | undefined,
  turn: number,
): Promise<void> {
  const hasCaughtUp = (found: Snapshot | string): boolean =>
    typeof found !== 'string' && found.end >= log.end && found.stable >= (stableFrom ?? found.end);
  const snapshot = await judge.eventually(async () => await snapshotOf(log), hasCaughtUp);
  if (typeof snapshot === 'string')
    endAfterTimeout(
      promised(log.rules.keepsAcknowledged, `the records of ${log.name}`),
      `because ${snapshot}`,
    );
  checkStart(judge, log, snapshot);
  checkRecords(judge, log, snapshot);
  checkTransactions(judge, log, snapshot, stableFrom);
  const comparisons = await derivedAnswers(log, snapshot, turn);
  const differs = comparisons.some(([, , actual, expected]) => !isDeepStrictEqual(actual, expected));
  if (differs && !(await staysTheSame(log, snapshot))) return;
  // These answers change nothing, so the scenario can go on.
  for (const comparison of comparisons) judge.advise(...comparison);
}

/** The pause lets records and markers that the leader already had get below the high watermark. */
async function staysTheSame(log: KnownLog, before: Snapshot): Promise<boolean> {
  await log.partition.brokers.client.sleep(500);
  const outline = (found: Snapshot | string): unknown =>
    typeof found === 'string' ? found : { ...found, batches: found.batches.map(({ crc }) => crc) };
  return isDeepStrictEqual(outline(await snapshotOf(log)), outline(before));
}

const startRules = {
  nothing: 'RET-005',
  'delete-records': 'DRC-001',
  compaction: 'CMP-002',
  retention: 'RET-002',
} as const;

function checkStart({ check }: Judge, log: KnownLog, { start }: Snapshot): void {
  // Retention by size leaves at least the last segment.
  const atMost = log.cleanup === 'retention' && log.end > 0n ? log.end : log.startAtMost;
  const allowed = start < log.startAtLeast ? log.startAtLeast : start > atMost ? atMost : start;
  const rule =
    log.rules === undisturbed || start < allowed ? startRules[log.cleanup] : log.rules.keepsAcknowledged;
  check(rule, `the log start offset of ${log.name}`, start, allowed);
}

function checkRecords({ check }: Judge, log: KnownLog, { start, batches, records }: Snapshot): void {
  const damaged = batches.filter(({ crcValid }) => !crcValid).map(({ baseOffset }) => baseOffset);
  check('FET-015', `the batches of ${log.name} with a wrong checksum`, damaged, []);
  const unordered = records.filter(({ offset }, at) => at > 0 && offset <= records[at - 1]!.offset);
  check('PRD-007.1', `the records of ${log.name} that are out of order`, unordered, [], 'records');
  const offsets = new Map(records.map(({ value, offset }) => [value, offset]));
  const repeated = records.filter(({ value, offset }) => offsets.get(value) !== offset);
  check(
    log.rules.knowsRetry,
    `the records that ${log.name} has twice`,
    repeated.map(({ value }) => value),
    [],
    'records',
  );
  const changed = records.filter(({ key, value, timestamp }) => {
    const sent = log.sent.get(value ?? '')?.records.find((record) => record.value === value);
    return sent?.key !== key || sent.timestamp !== timestamp;
  });
  const rule = log.cleanup === 'compaction' ? 'CMP-002' : 'FET-015';
  check(
    rule,
    `the records of ${log.name} with another key or timestamp than was sent`,
    changed,
    [],
    'records',
  );

  const mayBeRemoved = removable(log, records);
  const lost = new Map<RequirementId, bigint[]>([[log.rules.keepsAcknowledged, []]]);
  for (const [offset, { value, requirement = log.rules.keepsAcknowledged }] of log.promised) {
    const isKept = offset < start || offsets.get(value) === offset || mayBeRemoved(offset, value);
    const isCleaned = log.cleanup === 'compaction' && offset < (records.at(-1)?.offset ?? 0n);
    const keptBy = isCleaned ? 'CMP-001' : requirement;
    lost.set(keptBy, [...(lost.get(keptBy) ?? []), ...(isKept ? [] : [offset])]);
  }
  for (const [keptBy, missing] of lost)
    check(keptBy, `the offsets that ${log.name} has lost`, missing, [], 'lost-records');
}

/** Compaction removes aborted records, and those whose key has a later committed record. */
function removable(log: KnownLog, records: Snapshot['records']): (offset: bigint, value: string) => boolean {
  if (log.cleanup !== 'compaction') return () => false;
  const mayCount = (value: string | null): boolean => ['committed', 'unknown'].includes(log.outcomeOf(value));
  const lastOfKey = new Map(
    records.filter(({ value }) => mayCount(value)).map(({ key, offset }) => [key, offset]),
  );
  return (offset, value) => {
    const outcome = log.outcomeOf(value);
    if (outcome !== 'committed') return outcome !== 'open';
    const { key } = log.sent.get(value)!.records.find((record) => record.value === value)!;
    return (lastOfKey.get(key) ?? -1n) > offset;
  };
}

function checkTransactions(
  { check }: Judge,
  log: KnownLog,
  { stable, end, records }: Snapshot,
  stableFrom: bigint | undefined,
): void {
  const what = `the last stable offset of ${log.name}`;
  const atMost = records.find(({ value }) => log.outcomeOf(value) === 'open')?.offset ?? end;
  check(log.rules.keepsOpen, what, stable, stable > atMost ? atMost : stable);
  const atLeast = stableFrom ?? end;
  check(log.rules.endsTransaction, what, stable, stable < atLeast ? atLeast : stable);
}
