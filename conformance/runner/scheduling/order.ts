/**
 * Ranks cases and their tests by the bugs that they find, so that a run which ends early has run the most
 * productive ones. `finds.json` has, for each case or test, the number of listed bugs
 * (`conformance/mutants/source`) and of mutants (the reference broker with one deliberate bug) that it finds.
 * `npm run update` writes it.
 */
import { featureOfCase } from '../../../spec/features/index.ts';
import type { CaseFacts, CaseOutline } from '../../case.ts';
import { coreMechanisms } from '../../judging/verdict/core-faults.ts';
import { clientFeatureOf } from '../../testkit/emulated-clients/client-features.ts';
import type { AxisValues } from '../parameters.ts';
import { parsePatterns, wantsAxis } from '../selection.ts';
import finds from './finds.json' with { type: 'json' };

/**
 * A mutant was written for its case, so it says less about unknown bugs than a bug that was written without
 * one.
 */
const mutantsPerBug = 10;
const coreWeight = 4;
/** A case that runs the emulated clients says more about ordinary applications than any other case. */
const worthOfClientFeature = 1_000;

const findsByCase = Map.groupBy(Object.entries(finds), ([name]) => name.split('[')[0]!);

const isOfCoreMechanism = ({ checks }: Pick<CaseFacts, 'checks'>): boolean =>
  coreMechanisms.some((id) => id === featureOfCase(checks)?.id);

/**
 * Scores a case by the listed bugs and mutants that it finds, and higher if it tests a core mechanism. A
 * case that runs the emulated clients has a high fixed score.
 */
export function worthOf(definition: CaseFacts): number {
  if (clientFeatureOf(definition.id)) return worthOfClientFeature;
  const rows = findsByCase.get(definition.id) ?? [];
  const finds = rows.reduce((sum, [, { bugs, mutants }]) => sum + mutantsPerBug * bugs + mutants, 0);
  return Math.max(1, finds) * (isOfCoreMechanism(definition) ? coreWeight : 1);
}

/** Whether the case finds one of the bugs that `conformance/mutants/source` lists. */
export const findsListedBug = ({ id }: Pick<CaseFacts, 'id'>): boolean =>
  (findsByCase.get(id) ?? []).some(([, { bugs }]) => bugs > 0);

/** Returns the patterns for the tests of the case that find listed bugs. */
export const productiveTests = ({ id }: Pick<CaseFacts, 'id'>): string[] =>
  (findsByCase.get(id) ?? []).map(([name]) => name).filter((name) => name !== id);

/**
 * Returns the values that find listed bugs, or else the first one in its newest version. A case that runs the
 * emulated clients keeps all its values.
 */
export function bestValues(definition: CaseOutline, values: readonly AxisValues[]): AxisValues[] {
  if (clientFeatureOf(definition.id)) return [...values];
  const patterns = parsePatterns(productiveTests(definition));
  const productive = values.filter((axis) => wantsAxis(patterns, definition.id, axis));
  if (productive.length > 0) return productive;
  return values.filter((axis) => isOtherVersion(definition, values[0]!, axis)).slice(-1);
}

/** Whether the two sets of parameter values are equal except, at most, for versions of APIs. */
const isOtherVersion = ({ axes = {} }: CaseOutline, a: AxisValues, b: AxisValues): boolean =>
  Object.entries(axes).every(([name, axis]) => 'api' in axis || name === 'version' || a[name] === b[name]);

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
