/**
 * The list that gives the order of a run. Each entry is a group of tests for one cluster.
 *
 * Shape   pure functions of the cases and of what the subject offers and claims. They read neither a clock
 *         nor the load. The list begins with the tests of quick-tests.ts, and has each test once.
 * Units   milliseconds.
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
import { quickRows, sharesOrdinaryCluster, stepRows } from './quick-tests.ts';

/** Some tests of one case. */
export interface Part {
  readonly definition: CaseDefinition;
  /** Picks its tests from the selected values of the case. */
  pick(selected: readonly AxisValues[]): AxisValues[];
}

export interface Entry extends CaseGroup {
  /** In the order in which they begin. */
  readonly parts: readonly Part[];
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

/** What a node adds to the time of a group, by its start and its stop. */
const nodeMs = 1_000;
/** About so many cases of a shared cluster run at a time. */
const usualJobs = 8;
/** A faulty coordinator keeps the members of a group waiting for their timeouts. */
const rebalanceMs = 60_000;

/**
 * Returns the list for these cases, in this order:
 *
 * 1. A failover, and the first tests of the claimed features. A run cannot pass without them.
 * 2. The first sequence of steps.
 * 3. The short tests, each with its best values, and then the other sequences of the first steps.
 * 4. The core faults that are no steps.
 * 5. The rounds of faults.
 * 6. The aimed tests and the user's own cases. With the scope `quick` the list ends here.
 * 7. The further steps.
 * 8. All other tests, by the bugs that they find in a second, and grouped by their kind of cluster.
 *
 * Where several clusters can run, the list begins with most short tests, which take the cluster that runs
 * already. The longest chains follow the first item: all sequences of steps, and each sequence of rounds on
 * its own cluster. The longest of the aimed tests come first too, so that no test runs alone at the end.
 *
 * Without a scope, as under `--select`, each case runs in full at the place of its first test.
 */
export function listOf(cases: readonly CaseDefinition[], facts: ListFacts): Entry[] {
  const { claims, scope, subject } = facts;
  const originals = cases.map((each) => originalOf(each) as CaseDefinition);
  const rows = quickRows(originals, claims);
  const list = new EntryMaker(cases, facts);

  const failover = list.entriesOf(list.take(rows.failover));
  const claimed = list.entriesOf(list.take(rows.claimed));
  const sequences = sequencesOf(withFallbacks(rows.steps, cases), facts);
  const [steps = [], ...laterSteps] = sequences.map((some) => list.stepsOf(some));

  // A selection is not divided, because it would need a second cluster for its other tests.
  const isShared = new Set(cases.filter(sharesOrdinaryCluster).map(({ id }) => id));
  const beside = scope ? rows.aimed.filter((row) => isShared.has(idOf(row))) : isShared;
  const short = list.take([...beside, ...rows.short]);
  // On the only cluster of a subject, the faults would have to wait with these.
  const hasOneCluster = subject.capabilities.has('restart') && !subject.openAnother;
  const waiting = short.filter(({ definition }) => scope && hasOneCluster && definition.waitsFor);

  const shortEntries = list.entriesOf(short.filter((part) => !waiting.includes(part)));
  const coreFaults = list.entriesOf(list.take(rows.coreFaults));
  const isSideBySide = scope !== undefined && facts.isConcurrent && subject.openAnother !== undefined;
  const ofRounds = rows.rounds.filter((row) => !isClaimed('isr', claims) || isPlayedWithIsr(row));
  const rounds = (isSideBySide ? ofRounds.map((row) => [row]) : [ofRounds]).flatMap((some) =>
    list.entriesOf(list.take(some)),
  );
  const aimed = list.entriesOf([...list.take(rows.aimed), ...waiting]);

  const [largest] = descending(shortEntries, ({ parts }) => parts.length);
  const quick = isSideBySide
    ? [
        ...shortEntries.filter((entry) => entry === largest),
        ...[failover, claimed, steps, ...laterSteps, rounds].flat(),
        ...shortEntries.filter((entry) => entry !== largest),
        ...coreFaults,
        ...byCluster(
          descending(aimed, (entry) => longestTestMs(entry, facts)),
          facts,
        ),
      ]
    : [
        failover,
        claimed,
        steps,
        shortEntries,
        ...laterSteps,
        coreFaults,
        rounds,
        byCluster(aimed, facts),
      ].flat();
  if (scope === 'quick') return quick;

  const furtherSteps = stepRows.slice(1).flatMap((each) => list.stepsOf(each));
  const rest = descending(list.entriesOf(list.takeRest()), (entry) => findsPerMs(entry, facts));
  return [...quick, ...furtherSteps, ...byCluster(rest, facts)];
}

const isPlayedWithIsr = (row: string): boolean =>
  row === idOf(row) || sequencesWithIsr.some((each) => row.endsWith(`[sequence=${each}]`));

/**
 * Replaces the steps of each case that runs as its fallback, which has a situation of its own. So a subject
 * without failover also gets each fault that it offers.
 */
function withFallbacks(steps: readonly string[], cases: readonly CaseDefinition[]): string[] {
  const ids = cases.filter((each) => originalOf(each) !== each).map(({ id }) => id);
  return steps.map((row) => (ids.includes(idOf(row)) ? idOf(row) : row));
}

/**
 * Divides the first steps into sequences. The power losses get new topics, because after the earlier steps
 * they have missed a loss of records. Where several clusters can run, the others are divided too, so that
 * they do not outlast all other quick tests.
 */
function sequencesOf(steps: readonly string[], { subject }: ListFacts): string[][] {
  const ofPower = steps.filter((row) => idOf(row) === 'situations/power');
  const others = steps.filter((row) => !ofPower.includes(row));
  const half = subject.openAnother ? Math.ceil(steps.length / 2) : others.length;
  return [others.slice(0, half), ofPower, others.slice(half)];
}

/** Returns the list of a simulation, which has the order of the suite, so that a seed keeps its events. */
export const inOrderOfSuite = (cases: readonly CaseDefinition[], { subject }: ListFacts): Entry[] =>
  groupCases(cases, subject).map((group) => ({
    ...group,
    parts: group.cases.map((definition) => ({ definition, pick: (selected) => [...selected] })),
  }));

/**
 * Divides an entry so that each case gets only its own settings, without the others of its kind. It returns
 * no entries if that changes nothing.
 */
export function withOwnSettings(entry: Entry, { subject }: Pick<RunOptions, 'subject'>): Entry[] {
  if (!hasSettingsOfKind(entry, subject)) return [];
  const sets = Map.groupBy(entry.parts, ({ definition }) => JSON.stringify(configOf(definition, subject)));
  return [...sets.values()].map((parts) => ({
    ...entry,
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

/** Makes entries of rows, and leaves out the tests that earlier rows have taken. */
class EntryMaker {
  readonly #cases: ReadonlyMap<string, CaseDefinition>;
  readonly #facts: ListFacts;
  readonly #taken = new Map<string, Part[]>();
  /** The cases of which no test is left. */
  readonly #exhausted = new Set<string>();

  constructor(cases: readonly CaseDefinition[], facts: ListFacts) {
    this.#cases = new Map(cases.map((each) => [each.id, each]));
    this.#facts = facts;
  }

  /** Returns a part for each row that may have a test. A selection takes all tests of the row's case. */
  take(rows: readonly string[]): Part[] {
    return rows.flatMap((row) => {
      const definition = this.#cases.get(idOf(row));
      if (!definition) return [];
      const { scope } = this.#facts;
      const { axes } = parsePattern(row);
      const isShortened = [...axes.keys()].some((name) => definition.optionalAxes?.[name]);

      if (!scope || isOwnCase(row) || (isShortened && scope !== 'quick')) return this.#part(definition);
      if (axes.size === 0) return this.#part(definition, (values) => bestValues(definition, values));
      const { skip } = this.#facts;
      const options = { select: [row], ...(skip && { skip }) };
      return this.#part(definition, (values) => selectedValues(definition, values, options));
    });
  }

  /** Returns a part for each case that may have further tests. */
  takeRest(): Part[] {
    return [...this.#cases.values()].flatMap((definition) => this.#part(definition));
  }

  /**
   * Returns the entry that plays these rows as steps, if any is left. In a selection each of their cases has
   * its own entry, and is played in full.
   */
  stepsOf(rows: readonly string[]): Entry[] {
    const parts = this.take(rows);
    const cases = [...new Set(parts.map(({ definition }) => definition))];
    if (!this.#facts.scope || parts.length === 0) return this.entriesOf(parts);

    const [group] = groupCases(
      [cases.find(({ destructive }) => destructive) ?? cases[0]!],
      this.#facts.subject,
    );
    return [{ ...group!, cases, parts, shared: false, areSteps: true }];
  }

  /** Divides the parts among clusters. The entries have the order of their first parts. */
  entriesOf(parts: readonly Part[]): Entry[] {
    const { subject, isConcurrent, leastNodes } = this.#facts;
    const byCase = Map.groupBy(parts, ({ definition }) => definition);
    const places = new Map([...byCase.keys()].map((definition, at) => [definition, at]));

    // Histories are long. On a cluster of their own, a crash in another case does not make them begin again.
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
  #part(definition: CaseDefinition, choose?: Part['pick']): Part[] {
    const { id } = definition;
    if (this.#exhausted.has(id)) return [];
    const earlier = this.#taken.get(id) ?? [];
    const pick: Part['pick'] = (selected) => {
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
function memoized(pick: Part['pick']): Part['pick'] {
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
 * Puts the entries for one kind of cluster behind each other, so that they can reuse it. The ordinary cluster
 * comes first, and entries that may damage their cluster come last.
 */
function byCluster(entries: readonly Entry[], { leastNodes }: ListFacts): Entry[] {
  const together = [...Map.groupBy(entries, (entry) => clusterKey(entry, leastNodes)).values()].flat();
  return descending(together, (entry) => (mayDamage(entry) ? -1 : Number(isOrdinary(entry))));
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
