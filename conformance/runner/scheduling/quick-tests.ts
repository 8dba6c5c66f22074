/**
 * Chooses the tests with which every run begins, and which `--quick` runs alone. They follow from the cases
 * and from what the subject claims, so every machine has the same ones.
 *
 * The more a test costs, by its recorded time, the more harm it must prevent:
 *
 * - Under 1 s on the shared cluster it is always quick. So are the tests with emulated clients, and the first
 *   test of each feature.
 * - Under 12 s there, it must check a MUST that protects data in ordinary traffic, or find a listed bug. Or
 *   it is the cheapest test of a MUST that protects data against valid requests, or clients in ordinary
 *   traffic.
 * - If it takes longer or needs its own cluster, it must be the cheapest test of a MUST of a core mechanism
 *   or of the controllers that protects data, a client or the broker.
 *
 * The cheapest test of a MUST is one that a mutant of it fails, in each of its modes. `npm run update` writes
 * these tests to `required-tests.json` (tools/start/choose-quick-tests.ts), and fails for a MUST of the last
 * kind whose cases kill no mutant. This file adds the other short tests, the faults, and a test for each
 * listed bug that the rule misses. `npm run mutants -- --bugs known --quick` scores the choice.
 *
 * The work of `--quick` has a ceiling. The limit of a run is the runner's one thread, whose time follows the
 * number of requests. `tests/guarantees/quick-work.long.test.ts` counts the requests, connections and starts
 * of nodes in the simulator. It fails if a new quick test exceeds the ceiling, and names the most expensive
 * tests.
 *
 * A *listed bug* is one of `conformance/mutants/source`, and a *step* is a situation that reuses the topics
 * of the one before it. Tests are named by patterns as for `--select`. One without parameters stands for the
 * best values (order.ts) of its case.
 */
import { featureOfCase } from '../../../spec/features/index.ts';
import { newestRelease } from '../../../spec/protocol/releases.ts';
import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import { type CaseOutline, isOwnCase } from '../../case.ts';
import { shortSequences } from '../../faults/rounds/short-sequences.ts';
import { stepSequences } from '../../faults/step-table.ts';
import { type Claims, isClaimed } from '../../judging/claims.ts';
import { idOf } from '../../judging/result.ts';
import { coreFaults } from '../../judging/verdict/core-faults.ts';
import { isFirstTest, provesClaim } from '../../judging/verdict/first-tests.ts';
import { clientFeatureOf } from '../../testkit/emulated-clients/client-features.ts';
import { isSecured } from '../case-groups.ts';
import { type Durations, recordedDurations } from '../durations.ts';
import { valuesOf } from '../parameters.ts';
import { findsListedBug, productiveTests } from './order.ts';
import requiredTests from './required-tests.json' with { type: 'json' };

const firstFailover = 'guarantees/killed-leader';
export const faultRounds = 'properties/fault-rounds';
const roundsOnOneBroker = 'properties/fault-rounds-on-one-broker';

/**
 * The tests for bugs that the rule of `required-tests.json` misses, each with such a bug: the id of a mutant
 * in `conformance/mutants/source`, or its symptom. The verdict of such a test must not depend on the speed of
 * the machine.
 */
const furtherTests: Readonly<Record<string, string>> = {
  // Without faults
  'properties/mixed[history=1]': 'public-fixes-08',
  'fetch/backlog[closedBy=size]': 'FET-047-a',
  'fetch/backlog[closedBy=age]': 'a limited Fetch skips the rest of a segment that was closed by its age',

  // Replication and the ISR
  'isr/uncommitted-records': 'isr-refused-fetch-counts',
  'isr/unanswered-addition': 'ISR-004-b',
  'isr/joining-too-early': 'ISR-001-2012d2bd',
  'replication/truncated-abort': 'idx-txn-index-not-truncated',
  'replication/unknown-high-watermark': 'isr-truncate-to-hw',
  'offsets/after-an-election': 'GUA-003-b3a0b808',

  // Membership, controllers and elections
  'guarantees/paused-controller': 'ctl-channel-stays-at-old-controller',
  'guarantees/killed-coordinator': 'grp-loads-to-watermark',
  'groups/moved-coordinator': 'fen-removed-coordinator-stays',
  'guarantees/lost-power': 'yng-metadata-log-not-synced',
  'membership/unregistration': 'mem-unregister-keeps-leaders',
  'metadata/stopped-leader': 'mem-dead-broker-as-controller',
  'election/no-replica-left': 'public-fixes-19',
  'election/lagging-replica[occasion=controlled-shutdown]': 'ELE-001-b',
  'election/lagging-at-last-stop': 'ELE-001-f',

  // Storage
  'guarantees/whole-restart': 'GUA-014-b',
  'markers/restarts[how=clean]': 'MARK-019-a',
  'markers/restarts[how=kill]': 'MARK-019-b',
  'retention/start-persists': 'sto-log-start-forgotten',

  // The cheapest amounts
  'guarantees/many-of-each[of=batches]': 'a broker fails only after many batches',
  'guarantees/many-of-each[of=producers]': 'a broker fails only with many producers',
  'guarantees/many-of-each[of=groups]': 'a broker fails only with many groups',
};

/**
 * Returns, by case, the least number of rounds of faults in a run of all tests. It is also the most that a
 * quick test runs. Without an ISR few of the tests for one requirement apply, and the rounds find most bugs.
 */
export const quickRounds = (claims: Claims): Readonly<Record<string, number>> => ({
  [faultRounds]: isClaimed('isr', claims) ? 12 : 24,
  [roundsOnOneBroker]: 4,
});

const shortMs = 1_000;
/** The limit for a test on the shared cluster that prevents harm. It is enough for a few cleanings. */
export const cheapMs = 12_000;
/** About the time of a step on the reference. */
const stepMs = 10_000;

/** The patterns of each sequence of steps. A quick run has only the first sequence. */
export const stepPatterns: readonly (readonly string[])[] = stepSequences.map((steps) =>
  steps.map(({ caseId, situation }) => `${caseId}[situation=${situation}]`),
);

/** Whether the case runs on ordinary brokers, and beside other cases. */
export function sharesOrdinaryCluster(definition: CaseOutline): boolean {
  const { config = {}, destructive, mayCrash, mayDamage, controllers, needs = [] } = definition;
  const isHarmless = !destructive && !mayCrash && !mayDamage;
  const isSpecial = controllers !== undefined || isSecured(definition) || needs.includes('remote');
  return isHarmless && !isSpecial && Object.keys(config).length === 0;
}

/** Whether it is a MUST of the specification that protects data in ordinary traffic. */
function protectsOrdinaryData(id: RequirementId): boolean {
  const { level, harm, trigger } = requirements[id] ?? {};
  return level === 'MUST' && harm === 'data' && trigger === 'ordinary';
}

/** Returns the recorded time of the case with its best values. */
const bestValuesMs = (definition: CaseOutline, durations: Durations): number =>
  (durations.of(definition.id) * Math.max(1, productiveTests(definition).length)) /
  valuesOf(definition, newestRelease);

/**
 * Whether the case is one of the short tests. They include all tests with emulated clients. Quotas are left
 * out, because they slow other cases down.
 */
function isShort(definition: CaseOutline): boolean {
  if (!sharesOrdinaryCluster(definition) || featureOfCase(definition.checks)?.id === 'quotas') return false;
  if (definition.id.startsWith('situations/')) return false;
  if (clientFeatureOf(definition.id)) return true;
  const limitMs =
    definition.checks.some(protectsOrdinaryData) || findsListedBug(definition) ? cheapMs : shortMs;
  return isFirstTest(definition.id) || bestValuesMs(definition, recordedDurations) < limitMs;
}

/** The patterns of the quick tests. */
export interface QuickPatterns {
  /** A run cannot pass without a failover, or without the first test of a claimed feature. */
  readonly failover: readonly string[];
  readonly claimed: readonly string[];
  readonly steps: readonly string[];
  readonly short: readonly string[];
  /** The core faults that are no steps. */
  readonly coreFaults: readonly string[];
  readonly rounds: readonly string[];
  /** The tests that aim at one requirement or bug, and all cases of the user. */
  readonly aimed: readonly string[];
}

/** Returns the patterns of the quick tests. The fixed ones may name other cases than these. */
export function quickPatterns(
  cases: readonly CaseOutline[],
  claims: Pick<Claims, 'features'>,
): QuickPatterns {
  const ids = cases.map(({ id }) => id);
  return {
    failover: [firstFailover],
    claimed: ids.filter((id) => provesClaim(id, claims)),
    steps: stepPatterns[0]!,
    short: cases.filter(isShort).map(({ id }) => id),
    coreFaults: coreFaults.flatMap(({ caseId, situation }) => (situation ? [] : caseId)),
    rounds: [...shortSequences.map((each) => `${faultRounds}[sequence=${each}]`), roundsOnOneBroker],
    aimed: [...Object.keys(furtherTests), ...Object.keys(requiredTests), ...ids.filter(isOwnCase)],
  };
}

/** Returns the cases that have a quick test. */
export function quickCases<Case extends CaseOutline>(
  cases: readonly Case[],
  claims: Pick<Claims, 'features'>,
): Case[] {
  const ids = new Set(Object.values(quickPatterns(cases, claims)).flat().map(idOf));
  return cases.filter(({ id }) => ids.has(id));
}

/** Estimates the time that each of these cases takes with only its quick tests. */
export function quickDurations(cases: readonly CaseOutline[], durations: Durations): Durations {
  const msOf = (definition: CaseOutline): number => {
    const steps = stepPatterns[0]!.filter((pattern) => idOf(pattern) === definition.id);
    return steps.length > 0 ? steps.length * stepMs : bestValuesMs(definition, durations);
  };
  const known = new Map(cases.map((each) => [each.id, Math.round(msOf(each))]));
  return { ...durations, of: (caseId) => known.get(caseId) ?? durations.of(caseId) };
}
