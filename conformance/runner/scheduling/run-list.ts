/**
 * Puts all tests of a run into one list of groups, each for one cluster.
 *
 * The list follows from the selection and from what the subject offers and claims, and never from the clock
 * or the load. So `--quick` has the same tests on every machine, and `--budget` ends the same list at an
 * earlier place. The faults come early, so that even a short run tests the core mechanisms. The list begins
 * with the tests of quick-tests.ts, and has each test once.
 */
import { type CaseDefinition, isOwnCase } from '../../case.ts';
import { sequencesWithIsr } from '../../faults/rounds/short-sequences.ts';
import { isClaimed } from '../../judging/claims.ts';
import { idOf } from '../../judging/result.ts';
import { isFirstTest } from '../../judging/verdict/first-tests.ts';
import { configOf } from '../background-work.ts';
import { type CaseGroup, groupCases, hasSettingsOfKind, isOrdinary, sizeOf } from '../case-groups.ts';
import { originalOf } from '../case-needs.ts';
import { recordedDurations } from '../durations.ts';
import type { RunOptions } from '../execution/run-options.ts';
import { type AxisValues, listedValuesOf, valuesOf } from '../parameters.ts';
import { parsePattern, parsePatterns, selectedAxes, wantsAxis } from '../selection.ts';
import { bestValues, worthOf } from './order.ts';
import { quickPatterns, sharesOrdinaryCluster, stepPatterns } from './quick-tests.ts';

/** Some tests of one case. */
export interface CasePart {
  readonly definition: CaseDefinition;
  /** Picks its tests from the selected values of the case. */
  pick(selected: readonly AxisValues[]): AxisValues[];
}

/** Tests that run on the same cluster. */
export interface TestGroup extends CaseGroup {
  /** Its tests, in the order in which they begin. */
  readonly parts: readonly CasePart[];
  /** Its tests are steps, which follow each other on the same topics. */
  readonly areSteps?: true;
}

export interface ListFacts
  extends Pick<RunOptions, 'subject' | 'claims' | 'select' | 'skip' | 'scope' | 'durations'> {
  /** Whether cases can run at the same time, so that they can share a fault. */
  readonly isConcurrent: boolean;
  /** Some subjects have several brokers even if one is asked for. */
  readonly leastNodes: number;
}

/** The time that the start and the stop of a node add to a group. */
const nodeMs = 1_000;
/** The usual number of tests that run at the same time on a shared cluster. */
const usualJobs = 8;
/** A coordinator with a bug keeps the members of a group waiting for their timeouts. */
const rebalanceMs = 60_000;

/**
 * Returns the list for these cases, in this order:
 *
 * 1. A failover, and the first tests of the claimed features. A run cannot pass without them.
 * 2. The first sequence of steps, which are situations that follow each other on the same topics.
 * 3. The short tests, each with the values that find most bugs, and then the other sequences of the first
 *    steps.
 * 4. The core faults that are no steps.
 * 5. The rounds of faults.
 * 6. The tests that aim at one requirement or bug, and the user's own cases. With the scope `quick` the list
 *    ends here.
 * 7. The further steps.
 * 8. All other tests, by the bugs that they find in a second, and grouped by their kind of cluster.
 *
 * Where several clusters can run, the list begins with most short tests, which take the cluster that runs
 * already. The groups that take longest follow item 1: all sequences of steps, and each sequence of rounds on
 * its own cluster. Within item 6 the longest tests come first too, so that no test runs alone at the end.
 *
 * Without a scope, as under `--select`, each case runs in full at the place of its first test.
 */
export function listOf(cases: readonly CaseDefinition[], facts: ListFacts): TestGroup[] {
  const { claims, scope, subject } = facts;
  const originals = cases.map((each) => originalOf(each) as CaseDefinition);
  const patterns = quickPatterns(originals, claims);
  const list = new GroupMaker(cases, facts);

  const failover = list.groupsOf(list.take(patterns.failover));
  const claimed = list.groupsOf(list.take(patterns.claimed));
  const sequences = sequencesOf(withFallbacks(patterns.steps, cases), facts);
  const [steps = [], ...laterSteps] = sequences.map((some) => list.stepsOf(some));

  // The aimed tests that can share the ordinary cluster run with the short ones. Under `--select` all such
  // cases do, because the rest of them would need a second cluster.
  const sharedIds = new Set(cases.filter(sharesOrdinaryCluster).map(({ id }) => id));
  const besideShort = scope ? patterns.aimed.filter((pattern) => sharedIds.has(idOf(pattern))) : sharedIds;
  const short = list.take([...besideShort, ...patterns.short]);
  // These tests wait for background work, such as retention. On a subject with only one cluster they would
  // hold up the faults, so they run later.
  const hasOneCluster = subject.capabilities.has('restart') && !subject.openAnother;
  const waiting = short.filter(({ definition }) => scope && hasOneCluster && definition.waitsFor);

  const shortGroups = list.groupsOf(short.filter((part) => !waiting.includes(part)));
  const coreFaults = list.groupsOf(list.take(patterns.coreFaults));
  const isSideBySide = scope !== undefined && facts.isConcurrent && subject.openAnother !== undefined;
  const roundPatterns = patterns.rounds.filter(
    (pattern) => !isClaimed('isr', claims) || runsWithIsr(pattern),
  );
  const rounds = (isSideBySide ? roundPatterns.map((pattern) => [pattern]) : [roundPatterns]).flatMap(
    (some) => list.groupsOf(list.take(some)),
  );
  const aimed = list.groupsOf([...list.take(patterns.aimed), ...waiting]);

  const [largest] = descending(shortGroups, ({ parts }) => parts.length);
  const quick = isSideBySide
    ? [
        ...shortGroups.filter((group) => group === largest),
        ...[failover, claimed, steps, ...laterSteps, rounds].flat(),
        ...shortGroups.filter((group) => group !== largest),
        ...coreFaults,
        ...byCluster(
          descending(aimed, (group) => longestTestMs(group, facts)),
          facts,
        ),
      ]
    : [
        failover,
        claimed,
        steps,
        shortGroups,
        ...laterSteps,
        coreFaults,
        rounds,
        byCluster(aimed, facts),
      ].flat();
  if (scope === 'quick') return quick;

  const furtherSteps = stepPatterns.slice(1).flatMap((each) => list.stepsOf(each));
  const rest = descending(list.groupsOf(list.takeRest()), (group) => findsPerMs(group, facts));
  return [...quick, ...furtherSteps, ...byCluster(rest, facts)];
}

const runsWithIsr = (pattern: string): boolean =>
  pattern === idOf(pattern) || sequencesWithIsr.some((each) => pattern.endsWith(`[sequence=${each}]`));

/**
 * A case runs as its *fallback*, a less demanding form, if the subject lacks what it needs. That has a
 * situation of its own, so this replaces the steps of such a case by its id. So a subject without failover
 * also gets each fault that it offers.
 */
function withFallbacks(steps: readonly string[], cases: readonly CaseDefinition[]): string[] {
  const ids = cases.filter((each) => originalOf(each) !== each).map(({ id }) => id);
  return steps.map((pattern) => (ids.includes(idOf(pattern)) ? idOf(pattern) : pattern));
}

/**
 * Divides the first steps into sequences. The power losses get new topics, because after the earlier steps
 * they have missed a loss of records. Where several clusters can run, the others are divided too, so that
 * they do not outlast all other quick tests.
 */
function sequencesOf(steps: readonly string[], { subject }: ListFacts): string[][] {
  const powerLosses = steps.filter((pattern) => idOf(pattern) === 'situations/power');
  const others = steps.filter((pattern) => !powerLosses.includes(pattern));
  const half = subject.openAnother ? Math.ceil(steps.length / 2) : others.length;
  return [others.slice(0, half), powerLosses, others.slice(half)];
}

/** Returns the list of a run. A simulation needs no special order, unless it may end before its last case. */
export function listOfRun(
  cases: readonly CaseDefinition[],
  facts: ListFacts & Pick<RunOptions, 'plan'>,
): TestGroup[] {
  const { subject, plan, scope } = facts;
  if (subject.clock === 'virtual' && !plan && !scope) return inOrderOfSuite(cases, facts);
  return (plan?.(cases) ?? [{ cases }]).flatMap((pass) => listOf(pass.cases, facts));
}

/** Returns the list of a simulation, which has the order of the suite, so that a seed keeps its events. */
const inOrderOfSuite = (cases: readonly CaseDefinition[], { subject }: ListFacts): TestGroup[] =>
  groupCases(cases, subject).map((group) => ({
    ...group,
    parts: group.cases.map((definition) => ({ definition, pick: (selected) => [...selected] })),
  }));

/**
 * Divides a group so that each case gets only its own broker settings, and not those of similar cases. It
 * returns no groups if that changes nothing.
 */
export function withOwnSettings(group: TestGroup, { subject }: Pick<RunOptions, 'subject'>): TestGroup[] {
  if (!hasSettingsOfKind(group, subject)) return [];
  const sets = Map.groupBy(group.parts, ({ definition }) => JSON.stringify(configOf(definition, subject)));
  return [...sets.values()].map((parts) => ({
    ...group,
    config: configOf(parts[0]!.definition, subject),
    cases: [...new Set(parts.map(({ definition }) => definition))],
    parts,
  }));
}

/** Returns those of the values that `--select` and `--skip` leave. */
export function selectedValues(
  definition: CaseDefinition,
  values: readonly AxisValues[],
  { select, skip = [] }: Pick<RunOptions, 'select' | 'skip'>,
): AxisValues[] {
  const skipped = parsePatterns(skip);
  return selectedAxes(parsePatterns(select), definition, values).filter(
    (axis) => !wantsAxis(skipped, definition.id, axis),
  );
}

/** Makes groups of patterns, and leaves out the tests that earlier patterns have taken. */
class GroupMaker {
  readonly #cases: ReadonlyMap<string, CaseDefinition>;
  readonly #facts: ListFacts;
  readonly #taken = new Map<string, CasePart[]>();
  /** The cases of which no test is left. */
  readonly #exhausted = new Set<string>();

  constructor(cases: readonly CaseDefinition[], facts: ListFacts) {
    this.#cases = new Map(cases.map((each) => [each.id, each]));
    this.#facts = facts;
  }

  /**
   * Returns a part for each pattern that may have a test. A selection takes all tests of the pattern's case.
   */
  take(patterns: readonly string[]): CasePart[] {
    return patterns.flatMap((pattern) => {
      const definition = this.#cases.get(idOf(pattern));
      if (!definition) return [];
      const { scope } = this.#facts;
      const { axes } = parsePattern(pattern);
      const isShortened = [...axes.keys()].some((name) => definition.optionalAxes?.[name]);

      if (!scope || isOwnCase(pattern) || (isShortened && scope !== 'quick')) return this.#part(definition);
      if (axes.size === 0) return this.#part(definition, (values) => bestValues(definition, values));
      const { skip } = this.#facts;
      const options = { select: [pattern], ...(skip && { skip }) };
      return this.#part(definition, (values) => selectedValues(definition, values, options));
    });
  }

  /** Returns a part for each case that may have further tests. */
  takeRest(): CasePart[] {
    return [...this.#cases.values()].flatMap((definition) => this.#part(definition));
  }

  /**
   * Returns the group that runs these patterns as steps, if any is left. In a selection each of their cases
   * has its own group, and runs in full.
   */
  stepsOf(patterns: readonly string[]): TestGroup[] {
    const parts = this.take(patterns);
    const cases = [...new Set(parts.map(({ definition }) => definition))];
    if (!this.#facts.scope || parts.length === 0) return this.groupsOf(parts);

    const [group] = groupCases(
      [cases.find(({ destructive }) => destructive) ?? cases[0]!],
      this.#facts.subject,
    );
    return [{ ...group!, cases, parts, shared: false, areSteps: true }];
  }

  /** Divides the parts among clusters. The groups have the order of their first parts. */
  groupsOf(parts: readonly CasePart[]): TestGroup[] {
    const { subject, isConcurrent, leastNodes } = this.#facts;
    const byCase = Map.groupBy(parts, ({ definition }) => definition);
    const places = new Map([...byCase.keys()].map((definition, at) => [definition, at]));

    // Generated scenarios are long. On a cluster of their own, a crash in another case does not make them
    // begin again.
    const sets = Map.groupBy([...byCase.keys()], ({ isDrawn }) => Boolean(isDrawn && subject.openAnother));
    const groups = [...sets.values()].flatMap((cases) =>
      withSharedClusters(groupCases(cases, subject, isConcurrent), leastNodes),
    );
    return descending(groups, ({ cases }) => -Math.min(...cases.map((each) => places.get(each)!))).map(
      (group) => {
        const cases = group.shared ? longestFirst(group.cases, this.#facts) : group.cases;
        return { ...group, cases, parts: cases.flatMap((each) => byCase.get(each)!) };
      },
    );
  }

  /**
   * Makes the part with the chosen tests that no earlier part has, by default all. It makes none if these are
   * known to be none. Versions are known only once the cluster of the case runs.
   */
  #part(definition: CaseDefinition, choose?: CasePart['pick']): CasePart[] {
    const { id } = definition;
    if (this.#exhausted.has(id)) return [];
    const earlier = this.#taken.get(id) ?? [];
    const pick: CasePart['pick'] = (selected) => {
      const taken = new Set(earlier.flatMap((part) => part.pick(selected)).map(keyOfValues));
      return (choose?.(selected) ?? selected).filter((axis) => !taken.has(keyOfValues(axis)));
    };

    const listed = listedValuesOf(definition);
    if (listed && pick(selectedValues(definition, listed, this.#facts)).length === 0) return [];
    const part = { definition, pick: memoized(pick) };
    this.#taken.set(id, [...earlier, part]);
    if (!choose) this.#exhausted.add(id);
    return [part];
  }
}

const keyOfValues = (axis: AxisValues): string => JSON.stringify(axis);

/** Remembers the results of `pick`, which each later part of the case asks for again. */
function memoized(pick: CasePart['pick']): CasePart['pick'] {
  const results = new WeakMap<readonly AxisValues[], AxisValues[]>();
  return (selected) => {
    if (!results.has(selected)) results.set(selected, pick(selected));
    return results.get(selected)!;
  };
}

/** Returns a key that is equal for groups that get the same cluster from this subject. */
const clusterKey = ({ config, nodes, controllers, secured }: CaseGroup, leastNodes: number): string =>
  JSON.stringify([Object.entries(config).sort(), Math.max(nodes, leastNodes), controllers, secured]);

const mayDamage = ({ cases }: CaseGroup): boolean => cases.some((each) => each.mayDamage);

/** Joins the shared groups that differ only in a number of brokers which the subject exceeds anyway. */
function withSharedClusters(groups: readonly CaseGroup[], leastNodes: number): CaseGroup[] {
  const alike = Map.groupBy(groups, (group) =>
    group.shared && !mayDamage(group) ? clusterKey(group, leastNodes) : group,
  );
  return [...alike.values()].map((some) => ({ ...some.at(-1)!, cases: some.flatMap(({ cases }) => cases) }));
}

/**
 * Puts the groups for one kind of cluster behind each other, so that they can reuse it. The ordinary cluster
 * comes first, and groups that may damage their cluster come last.
 */
function byCluster(groups: readonly TestGroup[], { leastNodes }: ListFacts): TestGroup[] {
  const together = [...Map.groupBy(groups, (group) => clusterKey(group, leastNodes)).values()].flat();
  return descending(together, (group) => (mayDamage(group) ? -1 : Number(isOrdinary(group))));
}

const longestTestMs = ({ cases }: CaseGroup, { claims, durations = recordedDurations }: ListFacts): number =>
  Math.max(...cases.map((each) => durations.of(each.id) / valuesOf(each, claims.release)));

/** Estimates how many bugs the cases of a group find for their time, with the start of their nodes. */
function findsPerMs(group: CaseGroup, { durations = recordedDurations }: ListFacts): number {
  const { cases, shared, sharesFaults } = group;
  const times = cases.map(({ id }) => durations.of(id));
  const ms = Math.max(...times, sum(times) / (shared || sharesFaults ? usualJobs : 1));
  return sum(cases.map(worthOf)) / (nodeMs * sizeOf(group) + ms);
}

/**
 * Sorts cases by falling duration, after the first tests of the features. Where waits overlap, a cluster ends
 * with its longest case.
 */
function longestFirst(cases: readonly CaseDefinition[], facts: ListFacts): CaseDefinition[] {
  const { durations = recordedDurations } = facts;
  const msOf = ({ id, apis }: CaseDefinition): number =>
    durations.of(id) + (apis?.JoinGroup === undefined ? 0 : rebalanceMs);
  return descending(descending(cases, msOf), ({ id }) => Number(isFirstTest(id)));
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

/** Sorts by falling rank. Items of one rank keep their order. */
function descending<Item>(items: readonly Item[], rankOf: (item: Item) => number): Item[] {
  const ranks = new Map(items.map((item) => [item, rankOf(item)]));
  return items.toSorted((a, b) => ranks.get(b)! - ranks.get(a)!);
}
