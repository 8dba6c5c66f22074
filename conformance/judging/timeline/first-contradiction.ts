/**
 * Chooses the two contradicting responses that a failure of one partition or group is about. A correct
 * replica may lag, and some faults permit a loss, so the earliest disagreement between two responses often
 * has nothing to do with the failure.
 *
 * In a `Contradiction`, `event` is the later response and `earlier` the one that it contradicts. An *absence*
 * is a record that a response lacks, which a lag may explain.
 */
import {
  type Conditions,
  mayLoseCommit,
  mayLoseRecords,
  whyAnythingMayBeLost,
} from '../acknowledged/permitted-losses.ts';
import { CoordinatedScope } from '../acknowledged/state/coordinated-scope.ts';
import type { Contradiction } from '../acknowledged/state/events.ts';
import { PartitionScope } from '../acknowledged/state/partition-scope.ts';
import type { DecodedExchange, Scope } from '../acknowledged/state/scope.ts';

export interface Search {
  readonly requirement: string | undefined;
  /** The failure concerns records or offsets. */
  readonly isOfData: boolean;
  /** The check has compared one offset in a response, so no other response is its evidence. */
  readonly isOfOneOffset: boolean;
  /** The value that the failed check has expected. */
  readonly expected: string | undefined;
  /** The exchange that was checked. */
  readonly decoded: DecodedExchange | undefined;
  readonly conditions: Conditions;
}

export interface Explanation {
  readonly contradiction: Contradiction;
  /** If the contradiction is only an absence: a later response that shows the record to be lost. */
  readonly confirmation: Contradiction | undefined;
  /** The failed check has expected this record. */
  readonly hasValue: boolean;
}

/** Finds the record or value of the failure, and returns the first wrong response about it. */
export function firstContradictionIn(scope: Scope, search: Search): Explanation | undefined {
  const { requirement, isOfData, isOfOneOffset, expected, decoded, conditions } = search;
  const checkedMs = decoded?.atMs ?? Infinity;
  const isChecked = ({ event }: Contradiction): boolean => event.atMs === checkedMs;
  const hasValue = ({ value }: Contradiction): boolean => Boolean(value && expected?.includes(value));
  const isWrong = (each: Contradiction): boolean => !mayBeLagging(each, scope);

  const known = [
    ...scope.allContradictions,
    ...(decoded?.events ?? []).flatMap(({ event }) => scope.contradictionIn(event) ?? []),
  ].sort((a, b) => a.event.atMs - b.event.atMs);
  const fitting = known
    .filter(({ onlyFor = requirement }) => onlyFor === requirement)
    .filter((each) =>
      each.about === 'data' ? isOfData || (isChecked(each) && isWrong(each)) : each.about === decoded?.api,
    )
    // A requirement of the case may forbid a loss that the general rules permit.
    .filter((each) => hasValue(each) || !isPermittedLoss(each, scope, conditions));

  // The most telling contradiction comes first.
  const preferences: ((each: Contradiction) => unknown)[] = [
    (each) => isChecked(each) && each.violates,
    (each) => hasValue(each) && (isWrong(each) || isChecked(each)),
    (each) => isChecked(each) && !each.isAbsence,
    (each) => each.event.atMs < checkedMs && isWrong(each),
    isChecked,
    // The final read has decided it after the case.
    (each) => each.violates,
  ];
  const own = isOfOneOffset ? fitting.filter(isChecked) : fitting;
  const chosen = preferences.map((isPreferred) => own.find(isPreferred)).find(Boolean);
  if (chosen === undefined) return undefined;

  const ofRecord = fitting.filter(isWrong).flatMap((each) => aboutRecordOf(chosen, each) ?? []);
  const contradiction = ofRecord[0] ?? chosen;
  const confirmation = contradiction.isAbsence ? ofRecord.find(({ isAbsence }) => !isAbsence) : undefined;
  return { contradiction, confirmation, hasValue: hasValue(chosen) };
}

/**
 * Returns the other contradiction if it concerns the same record. An early end of the log concerns all later
 * ones.
 */
function aboutRecordOf(
  { offset, value, earlier }: Contradiction,
  other: Contradiction,
): Contradiction | undefined {
  if (offset === undefined || other.offset === undefined) return undefined;
  if (other.offset === offset) return other.value === value ? other : undefined;

  const { isAbsence, isSkipped, event } = other;
  const endsBefore = isAbsence && !isSkipped && other.offset < offset && earlier.atMs < event.atMs;
  return endsBefore
    ? { ...other, offset, value, earlier, text: `${event.text}: offset ${offset} is missing` }
    : undefined;
}

/**
 * Whether a correct node may give this response from an old state. A Fetch may end early at any replica, also
 * at a new leader. Only the current leader or coordinator must know the latest or the committed offset.
 */
function mayBeLagging(contradiction: Contradiction, scope: Scope): boolean {
  const { event, earlier, about, violates, isAbsence, isSkipped } = contradiction;
  if (violates || isSkipped) return false;
  if (isAbsence && event.kind !== 'other') return true;
  if (scope instanceof PartitionScope ? !isAbsence && about !== 'ListOffsets' : about !== 'data')
    return false;
  if (event.node === earlier.node) return false;

  const holder = scope.events.findLast(({ kind, atMs }) => kind === 'role' && atMs <= event.atMs);
  return !(holder?.role && holder.node === event.node && holder.atMs > earlier.atMs);
}

/** Whether the faults between the two responses permit the cluster to lose this data. */
function isPermittedLoss(
  { about, violates, earlier, event }: Contradiction,
  scope: Scope,
  all: Conditions,
): boolean {
  if (about !== 'data' || violates === 'topic' || violates === 'disputed') return false;
  // The final read asks only for commits that the cluster must have.
  if (violates === 'commit') return false;

  const calls = all.calls.filter(({ atMs, doneMs = atMs }) => earlier.atMs < doneMs && atMs < event.atMs);
  const conditions = { ...all, calls, hasFakeNode: false, elapsedMs: 0 };
  if (scope instanceof CoordinatedScope)
    return mayLoseCommit({ ...all, elapsedMs: 0 }, [scope.holders], earlier.atMs, event.atMs);
  return (
    scope instanceof PartitionScope &&
    (mayLoseRecords(conditions, scope) || whyAnythingMayBeLost(conditions, [scope]) !== undefined)
  );
}
