/**
 * The audit: reads one partition from its leader, and checks it against everything that its clients have sent
 * and were told. It finds the records that a fault has lost, changed or repeated. `KnownLog` has the clients'
 * knowledge, and a `Snapshot` is what the leader serves. A derivation checks a lookup whose answer follows
 * from the batches, such as the offset for a timestamp. A failed `log.check` retires the log, which ends its
 * checks; a failed `log.advise` does not. `log.rules` names the requirements that apply after the last fault.
 *
 * The high watermark and the last stable offset may come to their values with a delay. Retention, compaction
 * and elections go on during an audit, so an answer that does not fit the log counts only if the log is the
 * same afterwards.
 */

import { isDeepStrictEqual } from 'node:util';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { CaseEnded } from '../../driver/endings.ts';
import { endAfterTimeout, promised } from '../../driver/waits.ts';
import type { PartitionView } from '../../testkit/cluster/durable-topics.ts';
import type { KnownLog } from '../workload/known-log.ts';
import { undisturbed } from '../workload/rules.ts';
import { type Snapshot, snapshotOf } from '../workload/snapshot.ts';
import { isTombstone } from '../workload/state.ts';
import type { Workload } from '../workload/workload.ts';
import { type Comparison, type Derivation, derivedAnswers, requirementOf } from './derived-answers.ts';

/** After this time a write decides whether records are lost, or whether the high watermark is late. */
const quietMs = 2_000;
/** The time in which the followers of a new leader fetch from it. */
const catchUpMs = 600;

/**
 * Reads the partition from its leader, and checks its start, records, timestamps, transactions and derived
 * answers. Returns the derivations that have compared something. It may write a record. It ends the work if
 * the log cannot be read, or fails a check without having caught up. `view` saves the first search for the
 * leader.
 */
export async function auditLog(
  workload: Workload,
  log: KnownLog,
  derivations: readonly Derivation[],
  view?: PartitionView,
): Promise<Derivation[]> {
  const stableFrom = workload.stableFrom(log);
  const snapshot = await awaitCaughtUpSnapshot(workload, log, stableFrom, view);
  if (log.isRetired) return [];
  if (typeof snapshot === 'string') {
    await workload.requireTopics();
    endAfterTimeout(
      promised(log.rules.keepsAcknowledged, `the records of ${log.name}`),
      `because ${snapshot}`,
    );
  }

  checkStart(log, snapshot);
  checkRecords(log, snapshot);
  checkAppendTimes(log, snapshot);
  checkLastStableOffset(log, snapshot, stableFrom);
  // End the whole audit, because each other partition would wait just as long for its leader to catch up.
  if (!hasCaughtUp(log, snapshot, stableFrom) && log.isRetired) throw new CaseEnded({ kind: 'stopped' });
  return await checkDerived(workload, log, snapshot, derivations);
}

/**
 * Runs the derivations at the log's leader, and returns those that have compared something. It writes
 * nothing, and leaves a leader that has not caught up soon to the next audit.
 */
export async function askLeader(
  workload: Workload,
  log: KnownLog,
  derivations: readonly Derivation[],
): Promise<Derivation[]> {
  const isReady = (found: Snapshot | string): boolean => hasCaughtUp(log, found, workload.stableFrom(log));
  const snapshot = await workload.brokers.lastWithin(catchUpMs, async () => await snapshotOf(log), isReady);
  if (typeof snapshot === 'string' || !isReady(snapshot)) return [];
  log.wasAsked = false;
  return await checkDerived(workload, log, snapshot, derivations);
}

/**
 * Runs the derivations, unless this leader has already answered them, and reports their comparisons.
 * Differences count only if the log has stayed the same. Returns the derivations that have compared
 * something.
 */
async function checkDerived(
  workload: Workload,
  log: KnownLog,
  snapshot: Snapshot,
  derivations: readonly Derivation[],
): Promise<Derivation[]> {
  const { leader, leaderEpoch } = snapshot;
  const wasAsked = log.wasAsked && isDeepStrictEqual(log.lastLeader, { leader, leaderEpoch });
  if (log.isRetired || wasAsked || derivations.length === 0) return [];

  const answers: Comparison[][] = [];
  for (const each of derivations) answers.push(await derivedAnswers(workload, log, snapshot, each));
  const comparisons = answers.flat();
  const differences = comparisons.filter(([, , actual, expected]) => !isDeepStrictEqual(actual, expected));
  if (differences.length > 0 && !(await staysTheSame(log, snapshot))) return [];

  for (const comparison of comparisons) log.advise(...comparison);
  for (const difference of differences) workload.violated.add(requirementOf(difference));
  log.lastLeader = { leader, leaderEpoch };
  log.wasAsked = true;
  return derivations.filter((_, at) => answers[at]!.length > 0);
}

/**
 * Whether the snapshot's high watermark and last stable offset have reached their expected values.
 * `stableFrom` is the lowest last stable offset that the open transactions explain, if there are any.
 */
const hasCaughtUp = (log: KnownLog, found: Snapshot | string, stableFrom: bigint | undefined): boolean =>
  typeof found !== 'string' && found.end >= log.end && found.stable >= (stableFrom ?? found.end);

/**
 * Reads snapshots until one has caught up or the time is over, and returns the last, or why none could be
 * read. After two seconds it writes a record, which moves a late high watermark, unless the partition is
 * idle.
 */
async function awaitCaughtUpSnapshot(
  { context, plain, hasLostRecords }: Workload,
  log: KnownLog,
  stableFrom: bigint | undefined,
  view: PartitionView | undefined,
): Promise<Snapshot | string> {
  const read = async (): Promise<Snapshot | string> => await snapshotOf(log);
  const isDone = (found: Snapshot | string): boolean => log.isRetired || hasCaughtUp(log, found, stableFrom);
  const first = view && (await snapshotOf(log, view));
  if (first !== undefined && isDone(first)) return first;

  const early = await context.client.within(quietMs, read, isDone, { intervalMs: 200 });
  // A long wait would only delay the report of a loss in another partition.
  log.isRetired ||= hasLostRecords && !isDone(early);
  if (isDone(early)) return early;
  if (!log.state.isIdle) await plain.write(log, 1);
  return await context.eventually(read, isDone);
}

/**
 * Whether a new snapshot after a short pause equals the earlier one. The pause lets records and markers that
 * the leader already had get below the high watermark.
 */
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

/**
 * Checks that the log start offset lies within the bounds that deletions and retention explain. It sets
 * `log.wasCleaned` if retention has moved the start.
 */
function checkStart(log: KnownLog, { start }: Snapshot): void {
  // Retention by size leaves at least the last segment.
  const atMost = log.state.cleanup === 'retention' && log.end > 0n ? log.end : log.startAtMost;
  const allowed = start < log.startAtLeast ? log.startAtLeast : start > atMost ? atMost : start;
  const rule =
    log.rules === undisturbed || start < allowed
      ? startRules[log.state.cleanup]
      : log.rules.keepsAcknowledged;
  log.check(rule, `the log start offset of ${log.name}`, start, allowed, {
    compares: 'log-start',
    isVacuous: start === 0n,
  });
  log.wasCleaned ||= log.state.cleanup === 'retention' && start > 0n;
}

/**
 * Checks the records for wrong checksums, wrong order, duplicates, changes and losses. It sets
 * `log.wasCleaned` if compaction has removed a record.
 */
function checkRecords(log: KnownLog, { leader, start, batches, records }: Snapshot): void {
  const damaged = batches.filter(({ crcValid }) => !crcValid).map(({ baseOffset }) => baseOffset);
  log.advise('FET-015', `the batches of ${log.name} with a wrong checksum`, damaged, []);

  const unordered = records.filter(({ offset }, at) => at > 0 && offset <= records[at - 1]!.offset);
  log.check('PRD-007.1', `the records of ${log.name} that are out of order`, unordered, [], 'records');

  const offsets = new Map(records.map(({ value, offset }) => [value, offset]));
  const repeated = records.filter(({ value, offset }) => offsets.get(value) !== offset);
  // Finding no duplicate proves nothing without a retry of a batch, so the check is marked as vacuous.
  log.check(
    log.rules.knowsRetry,
    `the records that ${log.name} has twice`,
    repeated.map(({ value }) => value),
    [],
    { compares: 'records', isVacuous: true },
  );

  const changed = records.filter(({ key, value, timestamp }) => {
    const sent = log.sent.get(value ?? '')?.records.find((record) => record.value === value);
    return sent?.key !== key || (sent.timestamp !== timestamp && log.state.timestamps !== 'of-broker');
  });
  const rule = log.state.cleanup === 'compaction' ? 'CMP-002' : 'FET-015';
  log.advise(rule, `the records of ${log.name} with another key or timestamp than was sent`, changed, [], {
    compares: 'records',
    isVacuous: rule === 'CMP-002' && !log.wasCleaned,
  });

  const mayBeRemoved = removable(log, records);
  const lost = new Map<RequirementId, bigint[]>([[log.rules.keepsAcknowledged, []]]);
  for (const [offset, { value, requirement = log.rules.keepsAcknowledged }] of log.promised) {
    const isKept = offset < start || offsets.get(value) === offset || mayBeRemoved(offset, value);
    const isCleaned = log.state.cleanup === 'compaction' && offset < (records.at(-1)?.offset ?? 0n);
    log.wasCleaned ||= isCleaned && offsets.get(value) !== offset;
    const keptBy = isCleaned ? 'CMP-001' : requirement;
    lost.set(keptBy, [...(lost.get(keptBy) ?? []), ...(isKept ? [] : [offset])]);
  }

  for (const [keptBy, missing] of lost)
    log.check(keptBy, lossLabel(log, missing), missing, [], {
      compares: 'lost-records',
      isVacuous: keptBy === 'CMP-001' ? !log.wasCleaned : log.promised.size === 0,
      // The key is the signature of the known bug FAULT-25.
      ...(log.lostPower.has(leader) && isOneGap(missing, records) && { key: 'gap-after-power-loss' }),
    });
}

/**
 * Names the missing offsets. If only tombstones are missing, it says so, because that points to the cause.
 */
function lossLabel({ name, state, promised: kept }: KnownLog, missing: readonly bigint[]): string {
  const hasTombstone = (offset: bigint): boolean => isTombstone(state, kept.get(offset)!.value);
  return missing.length > 0 && missing.every(hasTombstone)
    ? `the offsets of the tombstones that ${name} has lost within delete.retention.ms`
    : `the offsets that ${name} has lost`;
}

/** Whether the log has no record between the missing offsets, and goes on after them. */
function isOneGap(missing: readonly bigint[], records: Snapshot['records']): boolean {
  const next = records.find(({ offset }) => missing.some((each) => each <= offset));
  return next !== undefined && missing.every((each) => each < next.offset);
}

/** Checks that the time which a leader has given a record is the same in each later snapshot. */
function checkAppendTimes(log: KnownLog, { records }: Snapshot): void {
  for (const { offset, value, timestamp } of log.state.timestamps === 'of-broker' ? records : []) {
    const earlier = log.appendTimes.get(`${offset} ${value}`) ?? timestamp;
    log.appendTimes.set(`${offset} ${value}`, timestamp);
    log.advise('FET-015', `the timestamp of offset ${offset} of ${log.name}`, timestamp, earlier, 'time');
  }
}

/**
 * Returns a predicate for the records that compaction may have removed: those that may be aborted, and those
 * whose key has a later committed record.
 */
function removable(log: KnownLog, records: Snapshot['records']): (offset: bigint, value: string) => boolean {
  if (log.state.cleanup !== 'compaction') return () => false;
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

/** Checks that the last stable offset passes no open transaction, and has passed all that have ended. */
function checkLastStableOffset(
  log: KnownLog,
  { stable, end, records }: Snapshot,
  stableFrom: bigint | undefined,
): void {
  const what = `the last stable offset of ${log.name}`;
  const atMost = records.find(({ value }) => log.outcomeOf(value) === 'open')?.offset ?? end;
  log.check.atMost(log.rules.keepsOpen, what, stable, atMost, { isVacuous: atMost === end });
  const atLeast = stableFrom ?? end;
  const hasEnded = records.some(
    ({ offset, value }) => offset < atLeast && log.sent.get(value ?? '')?.transaction,
  );
  log.check.atLeast(log.rules.endsTransaction, what, stable, atLeast, { isVacuous: !hasEnded });
}
