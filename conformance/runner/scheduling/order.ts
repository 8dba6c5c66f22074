/**
 * The order of a run: what finds most bugs in the least time comes first.
 *
 * Shape   pure functions. `finds.json` has, for each case or result, the number of known bugs and of mutants
 *         that it finds; `npm run update` writes it. Cases that share a cluster are ranked together.
 * Units   milliseconds.
 */

import { featureOfCase } from '../../../spec/features/index.ts';
import type { CaseDefinition, CaseFacts } from '../../case.ts';
import { grouped } from '../../driver/grouped.ts';
import { coreMechanisms } from '../../judging/verdict/core-faults.ts';
import { isFirstTest } from '../../judging/verdict/first-tests.ts';
import { columnOf } from '../../testkit/emulated-clients/columns.ts';
import { type AxisValues, type Group, sizeOf } from '../plan.ts';
import { parsePatterns, wantsAxis } from '../selection.ts';
import finds from './finds.json' with { type: 'json' };
import { isOtherVersion } from './long-waits.ts';

/**
 * A mutant was written for its case, so it says less about unknown bugs than a bug that was written without
 * one.
 */
const mutantsPerBug = 10;
const coreWeight = 4;
/** What a node adds to the time of a group, by its start and its stop. */
const nodeMs = 1_000;
/** A column of the table of clients says more about ordinary applications than any other case. */
const worthOfColumn = 1_000;
const rebalanceMs = 60_000;

const findsByCase = grouped(Object.entries(finds), ([name]) => name.split('[')[0]!);

/** The generator of quick faults, on a cluster. */
export const faultRounds = 'properties/fault-rounds';
const firstRestart = 'guarantees/whole-restart';
export const firstFailover = 'guarantees/killed-leader';
const firstWipe = 'guarantees/empty-disk';

/**
 * Quick faults, a restart of all nodes, and a failover after each kind of fault. No result matters more, so
 * they run first.
 */
export const firstCases: readonly string[] = [
  faultRounds,
  firstRestart,
  firstFailover,
  firstWipe,
  'guarantees/paused-leader',
  'guarantees/acknowledged-data',
  'properties/fault-rounds-on-one-broker',
];

/** Whether the case is one of `firstCases`. */
export const isFirst = ({ id }: CaseFacts): boolean => firstCases.includes(id);

/**
 * Whether the case is the first restart of all nodes, or the first wipe. These cases find a loss even on a
 * cluster that has no failover.
 */
export const isRestartOrWipe = ({ id }: CaseFacts): boolean => id === firstRestart || id === firstWipe;

export type TimeOf = (definition: CaseDefinition) => number;

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

export const isOfCoreMechanism = ({ checks }: CaseFacts): boolean =>
  coreMechanisms.some((id) => id === featureOfCase(checks)?.id);

/**
 * Scores a case by the known bugs and mutants that it finds, and higher if it tests a core mechanism. A
 * column of the table of clients has a high fixed score.
 */
function worthOf(definition: CaseFacts): number {
  if (columnOf(definition.id)) return worthOfColumn;
  const rows = findsByCase.get(definition.id) ?? [];
  const finds = Math.max(1, sum(rows.map(([, { bugs, mutants }]) => mutantsPerBug * bugs + mutants)));
  return isOfCoreMechanism(definition) ? coreWeight * finds : finds;
}

export const knownBugsOf = ({ id }: CaseFacts): number =>
  sum((findsByCase.get(id) ?? []).map(([, { bugs }]) => bugs));

/** The results of the case that find known bugs, as patterns. */
export const productiveResults = ({ id }: CaseFacts): string[] =>
  (findsByCase.get(id) ?? []).map(([name]) => name).filter((name) => name !== id);

/**
 * The values that find known bugs, or else the first one in its newest version. A column of the table of
 * clients keeps all its values.
 */
export function bestValues(definition: CaseDefinition, values: readonly AxisValues[]): AxisValues[] {
  if (columnOf(definition.id)) return [...values];
  const patterns = parsePatterns(productiveResults(definition));
  const productive = values.filter((axis) => wantsAxis(patterns, definition.id, axis));
  if (productive.length > 0) return productive;
  return values.filter((axis) => isOtherVersion(definition, values[0]!, axis)).slice(-1);
}

/** Sorts cases by the bugs that they find for their time, after the first tests of the features. */
export function casesInOrder(cases: readonly CaseDefinition[], msOf: TimeOf): CaseDefinition[] {
  return firstTestsFirst(descending(cases, (each) => worthOf(each) / Math.max(1, msOf(each))));
}

/**
 * Sorts cases by falling duration, after the first tests, and takes those that join a group to be long. Where
 * waits overlap, a cluster ends with its longest case. A faulty coordinator keeps the members of a group
 * waiting for their timeouts.
 */
export function longestFirst(cases: readonly CaseDefinition[], msOf: TimeOf): CaseDefinition[] {
  return firstTestsFirst(
    descending(cases, (each) => msOf(each) + (each.apis?.JoinGroup === undefined ? 0 : rebalanceMs)),
  );
}

const firstTestsFirst = (cases: readonly CaseDefinition[]): CaseDefinition[] =>
  descending(cases, ({ id }) => Number(isFirstTest(id)));

/**
 * Estimates the duration of a group with the start of its nodes, if `jobs` cases of a shared cluster run at a
 * time.
 */
function timeOfGroup(group: Group, msOf: TimeOf, jobs: number): number {
  const { cases, shared, sharesFaults } = group;
  const times = cases.map(msOf);
  return nodeMs * sizeOf(group) + Math.max(...times, sum(times) / (shared || sharesFaults ? jobs : 1));
}

const mayDamage = ({ cases }: Group): boolean => cases.some((each) => each.mayDamage);

/**
 * Sorts groups by the bugs that they find for their time. Those with `firstCases` come first, and those that
 * may damage their cluster last.
 */
export function groupsInOrder(groups: readonly Group[], msOf: TimeOf, jobs: number): Group[] {
  return descending(groups, (group) => {
    const first = group.cases.find(isFirst);
    if (first) return Number.MAX_SAFE_INTEGER - firstCases.indexOf(first.id);
    return mayDamage(group) ? 0 : sum(group.cases.map(worthOf)) / timeOfGroup(group, msOf, jobs);
  });
}

/** Whether the group needs no settings, separate controllers or security. */
export const isOrdinary = ({ config, controllers, secured }: Group): boolean =>
  Object.keys(config).length === 0 && controllers === undefined && !secured;

/**
 * Moves the groups to the front that matter most in a short run. With a time limit, two clusters may be all
 * that start. So a failover comes first, and then the many cases that share an ordinary cluster. On the only
 * cluster nothing can run beside a failover that never comes, so there the restart precedes it.
 */
export function withQuickStart(ordered: readonly Group[], hasSeveralClusters: boolean): Group[] {
  const wanted = hasSeveralClusters ? [firstFailover] : [firstRestart, firstFailover];
  const faults = ordered.filter(({ cases }) => cases.some(({ id }) => wanted.includes(id)));
  const quick = ordered.find((group) => group.shared && isOrdinary(group) && !mayDamage(group));
  return faults.length > 0 && quick ? [...new Set([...faults, quick, ...ordered])] : [...ordered];
}

/**
 * For a whole run on several clusters: the less productive half starts with its longest groups, so that none
 * of them runs alone at the end.
 */
export function withShortEnd(ordered: readonly Group[], msOf: TimeOf, jobs: number): Group[] {
  const half = Math.max(
    ordered.filter(({ cases }) => cases.some(isFirst)).length,
    Math.ceil(ordered.length / 2),
  );
  const rankOf = (group: Group): number => (mayDamage(group) ? 0 : timeOfGroup(group, msOf, jobs));
  return [...ordered.slice(0, half), ...descending(ordered.slice(half), rankOf)];
}

function descending<Item>(items: readonly Item[], rankOf: (item: Item) => number): Item[] {
  const ranks = new Map(items.map((item) => [item, rankOf(item)]));
  return items.toSorted((a, b) => ranks.get(b)! - ranks.get(a)!);
}
