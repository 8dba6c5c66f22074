/**
 * The tests with which every run begins, and which `--quick` runs alone.
 *
 * Shape   pure functions of the cases and of what the subject claims, so that every machine has the same
 *         tests. A row is a pattern as for `--select`. A row without parameters stands for the best values of
 *         its case. `npm run mutants -- --bugs known --quick` scores these tables.
 * Units   milliseconds.
 */

import { featureOfCase } from '../../../spec/features/index.ts';
import { newestRelease } from '../../../spec/protocol/releases.ts';
import { type CaseOutline, isOwnCase } from '../../case.ts';
import { stepSequences } from '../../faults/step-table.ts';
import { type Claims, isClaimed } from '../../judging/claims.ts';
import { coreFaults } from '../../judging/verdict/core-faults.ts';
import { isFirstTest, provesClaim } from '../../judging/verdict/first-tests.ts';
import { type Durations, recordedDurations } from '../durations.ts';
import { isSecured, valuesOf } from '../plan.ts';
import { isOfCoreMechanism, productiveTests } from './order.ts';

const firstFailover = 'guarantees/killed-leader';
export const faultRounds = 'properties/fault-rounds';
const roundsOnOneBroker = 'properties/fault-rounds-on-one-broker';

/**
 * The cases that aim at one rule of a core mechanism, and are not among the short tests. Add a row for a case
 * that finds a bug which the other tests miss, unless its verdict depends on the speed of the machine.
 */
const aimedTests: readonly string[] = [
  // Without faults
  'properties/mixed[history=1]',
  'markers/aborted-list',
  'markers/wakes',
  'transactions/timeout',
  'isr/read-from-follower',
  'reassignment/cancelled',
  'isr/one-of-two-partitions',
  'leader-and-isr/leader-epochs',
  'leader-and-isr/stale-epochs',

  // Replication and the ISR
  'isr/last-replica',
  'isr/former-leader',
  'isr/uncommitted-records',
  'isr/below-minimum',
  'isr/unanswered-change',
  'isr/unanswered-addition',
  'isr/joining-too-early',
  'replication/alternating-leaders',
  'replication/behind-the-log-start',
  'replication/diverged-below-log-start',
  'replication/truncated-abort',
  'replication/unknown-high-watermark',
  'offsets/after-an-election',
  'guarantees/paused-leader',
  'guarantees/lone-leader',

  // Membership, controllers and elections
  'guarantees/lost-with-controller',
  'guarantees/paused-controller',
  'guarantees/killed-coordinator',
  'groups/moved-coordinator',
  'guarantees/empty-disk',
  'guarantees/lost-power',
  'membership/unregistration',
  'metadata/stopped-leader',
  'election/no-replica-left',
  'election/lagging-replica[occasion=controlled-shutdown]',

  // Storage
  'guarantees/whole-restart',
  'markers/restarts[how=clean]',
  'markers/restarts[how=kill]',
  'offsets/across-restarts',
  'retention/start-persists',

  // The cheapest amounts
  ...['batches', 'producers', 'groups', 'connections'].map((of) => `guarantees/many-of-each[of=${of}]`),
];

/**
 * Returns the number of rounds of faults by case. Without an ISR few of the aimed tests apply, and the rounds
 * find most bugs.
 */
export const quickRounds = (claims: Claims): Readonly<Record<string, number>> => ({
  [faultRounds]: isClaimed('isr', claims) ? 12 : 24,
  [roundsOnOneBroker]: 4,
});

const shortMs = 1_000;
/** Enough for a few cleanings. */
const shortMsOfCore = 12_000;
/** About the time of a step on the reference. */
const stepMs = 10_000;

export const caseOfRow = (row: string): string => row.split('[')[0]!;

/** The rows of each sequence of steps. A quick run has only the first sequence. */
export const stepRows: readonly (readonly string[])[] = stepSequences.map((steps) =>
  steps.map(({ caseId, situation }) => `${caseId}[situation=${situation}]`),
);

/** Whether the case runs on ordinary brokers, and beside other cases. */
export function sharesOrdinaryCluster(definition: CaseOutline): boolean {
  const { config = {}, destructive, mayCrash, mayDamage, controllers, needs = [] } = definition;
  const isHarmless = !destructive && !mayCrash && !mayDamage;
  const isSpecial = controllers !== undefined || isSecured(definition) || needs.includes('remote');
  return isHarmless && !isSpecial && Object.keys(config).length === 0;
}

/** The recorded time of the case with its best values. */
const bestValuesMs = (definition: CaseOutline, durations: Durations): number =>
  (durations.of(definition.id) * Math.max(1, productiveTests(definition).length)) /
  valuesOf(definition, newestRelease);

/** Whether the case is one of the short tests. Quotas are left out, because they slow other cases down. */
function isShort(definition: CaseOutline): boolean {
  if (!sharesOrdinaryCluster(definition) || featureOfCase(definition.checks)?.id === 'quotas') return false;
  if (definition.id.startsWith('situations/')) return false;
  const limitMs = isOfCoreMechanism(definition) ? shortMsOfCore : shortMs;
  return isFirstTest(definition.id) || bestValuesMs(definition, recordedDurations) < limitMs;
}

/** The rows of the quick tests. */
export interface QuickRows {
  /** A run cannot pass without a failover, or without the first test of a claimed feature. */
  readonly failover: readonly string[];
  readonly claimed: readonly string[];
  readonly steps: readonly string[];
  readonly short: readonly string[];
  /** The core faults that are no steps. */
  readonly coreFaults: readonly string[];
  readonly rounds: readonly string[];
  /** With all cases of the user. */
  readonly aimed: readonly string[];
}

/** Returns the rows of the quick tests. Those of the tables may name other cases than these. */
export function quickRows(cases: readonly CaseOutline[], claims: Pick<Claims, 'features'>): QuickRows {
  const ids = cases.map(({ id }) => id);
  return {
    failover: [firstFailover],
    claimed: ids.filter((id) => provesClaim(id, claims)),
    steps: stepRows[0]!,
    short: cases.filter(isShort).map(({ id }) => id),
    coreFaults: coreFaults.flatMap(({ caseId, situation }) => (situation ? [] : caseId)),
    rounds: [faultRounds, roundsOnOneBroker],
    aimed: [...aimedTests, ...ids.filter(isOwnCase)],
  };
}

/** Returns the cases that have a quick test. */
export function quickCases<Case extends CaseOutline>(
  cases: readonly Case[],
  claims: Pick<Claims, 'features'>,
): Case[] {
  const ids = new Set(Object.values(quickRows(cases, claims)).flat().map(caseOfRow));
  return cases.filter(({ id }) => ids.has(id));
}

/** Estimates the time that each of these cases takes with only its quick tests. */
export function quickDurations(cases: readonly CaseOutline[], durations: Durations): Durations {
  const msOf = (definition: CaseOutline): number => {
    const steps = stepRows[0]!.filter((row) => caseOfRow(row) === definition.id);
    return steps.length > 0 ? steps.length * stepMs : bestValuesMs(definition, durations);
  };
  const known = new Map(cases.map((each) => [each.id, Math.round(msOf(each))]));
  return { ...durations, of: (caseId) => known.get(caseId) ?? durations.of(caseId) };
}
