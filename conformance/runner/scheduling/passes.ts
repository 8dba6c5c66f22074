/**
 * The passes of a run that may end at any moment.
 *
 * Shape   pure functions. First each case runs with its best axis values, and the last pass has all other
 *         values. Quick cases have a pass of their own, so that their cluster is restarted in time.
 *         Within a pass, order.ts decides.
 * Units   milliseconds
 */

import { featureOfCase } from '../../../spec/features/index.ts';
import type { Axis, CaseDefinition, CaseFacts } from '../../case.ts';
import { specifiedRange } from '../../driver/subject/ranges.ts';
import { isFirstTest } from '../../judging/verdict/first-tests.ts';
import type { Durations } from '../durations.ts';
import type { Pass } from '../execution/run-options.ts';
import { hasOnlyLowest } from '../plan.ts';
import {
  faultRounds,
  firstFailover,
  isFirst,
  isOfCoreMechanism,
  knownBugsOf,
  productiveResults,
} from './order.ts';

const quickMs = 1_000;
/** Enough for a few cleanings. A case that needs its own cluster gets it for each known bug that it finds. */
const shortMs = 12_000;

/**
 * Divides the cases into the passes of a run with a time limit: the quick cases, and then the slow ones, each
 * with their best values. On a cluster the quick cases open the run together with the short tests of the core
 * mechanisms, a failover and the rounds of faults. Quotas and all other values come last.
 */
export function passesOf(
  cases: readonly CaseDefinition[],
  durations: Durations,
  release: string,
  provesClaim: (caseId: string) => boolean = () => false,
): readonly Pass[] {
  const isLast = (each: CaseDefinition): boolean =>
    each.mayDamage === true || (featureOfCase(each.checks)?.id === 'quotas' && !provesClaim(each.id));
  const brief = cases.filter((each) => !isLast(each));
  const takesLessThan = (ms: number, each: CaseDefinition): boolean =>
    !needsStart(each) && briefMsOf(each, durations, release) < ms;

  const isOfFeature = (each: CaseDefinition): boolean =>
    provesClaim(each.id) || (isFirstTest(each.id) && !needsStart(each));
  const isQuick = (each: CaseDefinition): boolean => isOfFeature(each) || takesLessThan(quickMs, each);
  const opens = (each: CaseDefinition): boolean =>
    isQuick(each) ||
    [faultRounds, firstFailover].includes(each.id) ||
    (isOfCoreMechanism(each) && takesLessThan(shortMs, each)) ||
    (isOfCoreMechanism(each) && briefMsOf(each, durations, release) < shortMs * knownBugsOf(each));
  const opening = cases.some(({ id }) => id === faultRounds) ? brief.filter(opens) : [];

  const isEarly = (each: CaseDefinition): boolean => isFirst(each) || isQuick(each);
  const harmless = brief.filter((each) => !opening.includes(each));

  return [
    ...(opening.length > 0 ? [{ cases: opening, isBrief: true, isOpening: true }] : []),
    { cases: harmless.filter(isEarly), isBrief: true },
    { cases: harmless.filter((each) => !isEarly(each)), isBrief: true },
    { cases, isBrief: false },
  ];
}

/** The time of the case with its best values. */
export const briefMsOf = (definition: CaseDefinition, durations: Durations, release: string): number =>
  (durations.of(definition.id) * Math.max(1, productiveResults(definition).length)) /
  valuesOf(definition, release);

/**
 * Orders the cases of a library or client greedily: next comes the one that checks most new requirements for
 * its time, and when all are checked, the shortest.
 */
export function mostRequirementsFirst<Case extends CaseFacts>(
  cases: readonly Case[],
  costOf: (definition: Case) => number,
): Case[] {
  const rest = new Set([...cases].sort((a, b) => costOf(a) - costOf(b) || (a.id < b.id ? -1 : 1)));
  const checked = new Set<string>();
  const ordered: Case[] = [];

  while (rest.size > 0) {
    let [best] = rest;
    let most = 0;
    for (const definition of rest) {
      const gain = new Set(definition.checks.filter((id) => !checked.has(id))).size;
      const value = gain / Math.max(1, costOf(definition));
      if (value > most) [best, most] = [definition, value];
    }
    ordered.push(best!);
    rest.delete(best!);
    for (const id of best!.checks) checked.add(id);
  }
  return ordered;
}

/** Whether the case needs another cluster than the shared default broker. */
const needsStart = ({ config, destructive, mayCrash, nodes = 1, controllers = 0 }: CaseDefinition): boolean =>
  destructive === true ||
  mayCrash === true ||
  nodes + controllers > 1 ||
  Object.keys(config ?? {}).length > 0;

/** How often the case runs on a broker with all versions. */
export const valuesOf = ({ axes = {} }: CaseDefinition, release: string): number =>
  Object.values(axes).reduce((product, axis) => product * Math.max(1, lengthOf(axis, release)), 1);

/** Counts the values of an axis on a broker with all versions of this release. */
function lengthOf(axis: Axis, release: string): number {
  if (!('api' in axis)) return axis.length;
  const range = specifiedRange(axis.api, release);
  if (range === undefined) return 0;
  if (hasOnlyLowest(axis)) return 1;
  return Math.min(range.max, axis.to ?? range.max) - Math.max(range.min, axis.from ?? range.min) + 1;
}
