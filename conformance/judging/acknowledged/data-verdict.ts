/**
 * Turns the data that a test has read back into checks of the requirements ACK-001 to ACK-005 (`dataRules`),
 * and into a verdict on the acknowledged data of one attempt: kept, violated or unread. No other attempt
 * changes this verdict.
 */

import type { Observation } from '../../driver/checks/expectations.ts';
import type { AcknowledgedData, Violation } from './acknowledged-data.ts';
import type { CaseData } from './case-data.ts';
import { reachedLimitIn } from './reached-limit.ts';
import type { ControlCall } from './state/cluster-watch.ts';
import type { ViolationKind } from './state/events.ts';
import { lastFaultIn } from './state/faults.ts';
import { PartitionScope } from './state/partition-scope.ts';
import { type Unreadable, unreadableKey } from './unreadable.ts';

export interface DataVerdict {
  readonly outcome: 'kept' | 'violated' | 'unread';
  /**
   * A failed check for each kind of violation and for each fault with a loss, and a passed one for each other
   * kind of data that has survived a fault.
   */
  readonly observations: readonly Observation[];
  /** Describes the limit of the journal that has ended a check. The data then counts as unread. */
  readonly reachedLimit?: string;
}

const dataRules = {
  topic: {
    requirement: 'ACK-001',
    at: 'an acknowledged topic or partition',
    actual: 'gone',
    expected: 'it to remain',
  },
  disputed: {
    requirement: 'ACK-001',
    at: 'an acknowledged topic',
    actual: 'unknown to most brokers, although another one describes it',
    expected: 'the brokers to agree',
  },
  missing: {
    requirement: 'ACK-002',
    at: 'an acknowledged record',
    actual: 'missing',
    expected: 'it at its offset',
  },
  replaced: {
    requirement: 'ACK-002',
    at: 'an acknowledged record',
    actual: 'replaced',
    expected: 'it at its offset',
  },
  repeated: { requirement: 'ACK-003', at: 'a record', actual: 'stored twice', expected: 'it once' },
  commit: {
    requirement: 'ACK-004',
    at: 'a committed offset',
    actual: 'lost',
    expected: 'the last acknowledged one',
  },
  outcome: {
    requirement: 'ACK-005',
    at: 'the outcome of a transaction',
    actual: 'wrong',
    expected: 'that of EndTxn',
  },
} as const satisfies Record<ViolationKind, Pick<Observation, 'requirement' | 'at' | 'actual' | 'expected'>>;

const recordCounts = {
  missing: { missing: 1, extra: 0, changed: 0 },
  replaced: { missing: 1, extra: 1, changed: 0 },
  repeated: { missing: 0, extra: 1, changed: 0, repeated: 1 },
} as const;

/**
 * Judges the acknowledged data of an attempt, and states the result as checks of ACK-001 to ACK-005. In
 * rounds of faults it adds the checks of the answers.
 */
export function dataVerdict({
  acknowledged,
  readBack,
  whyUnread,
  unreadable,
  journal,
}: Pick<CaseData, 'acknowledged' | 'journal'> &
  Partial<Pick<CaseData, 'readBack' | 'whyUnread' | 'unreadable'>>): DataVerdict {
  const byKind = new Map<string, Observation>();
  for (const violation of acknowledged.violations) {
    const lastFault = lastFaultBefore(violation, journal.calls);
    const kind = `${violation.violates} ${violation.isLoss && lastFault}`;
    byKind.getOrInsertComputed(kind, () => ({ ...observationOf(violation), lastFault }));
  }
  const answers = acknowledged.answers?.() ?? [];
  const failed = [...byKind.values(), ...answers.filter(({ passed }) => !passed)];
  if (unreadable) {
    const lastFault = lastFaultIn(journal.calls);
    failed.push({ ...observationOfUnreadable(unreadable, journal.calls.length > 0), lastFault });
  }

  const reachedLimit = reachedLimitIn(acknowledged, journal, failed.length > 0);
  const isRead = whyUnread === undefined && reachedLimit === undefined;
  const hasSurvived = isRead && Boolean(readBack?.faults.length);
  const held = (hasSurvived ? rulesThatApplyTo(acknowledged) : [])
    .filter(({ requirement }) => !failed.some((each) => each.requirement === requirement))
    .map((rule) => ({ ...rule, passed: true, diagnosis: 'equals' }));
  const otherwise = isRead ? 'kept' : 'unread';
  return {
    outcome: failed.length > 0 ? 'violated' : otherwise,
    observations: [...failed, ...held, ...answers.filter(({ passed }) => passed)],
    ...(reachedLimit !== undefined && { reachedLimit }),
  };
}

/** Names the last fault before a violation was seen. If ktck has injected none, a leader has moved. */
function lastFaultBefore({ event, isAfterFault }: Violation, calls: readonly ControlCall[]): string {
  return lastFaultIn(calls.filter(({ atMs }) => atMs <= event.atMs)) ?? (isAfterFault ? 'election' : 'none');
}

/**
 * Returns the rules that the data has tested: those for which it has topics, or records or commits that were
 * read back.
 */
function rulesThatApplyTo({
  topics,
  partitions,
  groups,
}: AcknowledgedData): (typeof dataRules)[ViolationKind][] {
  const records = partitions
    .flatMap(({ log, isUnreadable }) => (isUnreadable ? [] : log.acknowledgedRecords))
    .filter(({ readAtMs }) => readAtMs !== undefined);
  return [
    ...(topics.length > 0 ? [dataRules.topic] : []),
    ...(records.length > 0 ? [dataRules.missing, dataRules.repeated] : []),
    ...(groups.some(({ offsets }) => offsets.some(({ wasReturned }) => wasReturned))
      ? [dataRules.commit]
      : []),
    ...(records.some(({ transaction }) => transaction?.end) ? [dataRules.outcome] : []),
  ];
}

/**
 * Turns a Fetch that keeps failing into a failed check of ACK-002. It counts as a loss, because an
 * application cannot read the records.
 */
function observationOfUnreadable({ scope, why, after }: Unreadable, isAfterFault: boolean): Observation {
  const rule = dataRules.missing;
  return {
    ...rule,
    passed: false,
    diagnosis: 'equals',
    key: unreadableKey,
    actual: `unreadable (${scope.name}: ${why})`,
    difference: { kind: 'log', actual: 'unreadable', expected: rule.expected },
    consequence: 'lost',
    trigger: isAfterFault ? 'node-loss' : 'ordinary',
    isAfterFault,
    after,
    partition: `${scope.topic.name}-${scope.index}`,
  };
}

/** Turns a violation into a failed check of the requirement that it violates. */
function observationOf({ violates, scope, event, text, isLoss, isAfterFault }: Violation): Observation {
  const rule = dataRules[violates!];
  const records = recordCounts[violates as keyof typeof recordCounts];
  // Unless the log lacks the record, the response to Produce has named a wrong offset.
  const otherwise = violates === 'replaced' || violates === 'missing' ? 'offset' : 'records';
  return {
    ...rule,
    passed: false,
    diagnosis: 'equals',
    key: violates!,
    actual: `${rule.actual} (${scope.name}: node ${event.node} ${text})`,
    difference: { kind: 'log', actual: rule.actual, expected: rule.expected, ...(records && { records }) },
    consequence: violates === 'disputed' ? 'stall' : isLoss ? 'lost' : otherwise,
    trigger: isAfterFault ? 'node-loss' : 'ordinary',
    isAfterFault,
    after: event.frames ? [event.frames] : [],
    ...(scope instanceof PartitionScope && { partition: `${scope.topic.name}-${scope.index}` }),
  };
}
