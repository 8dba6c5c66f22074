/**
 * The order of a run that may end at any moment: the cases that check most requirements in the least time come first.
 *
 * Shape   pure functions. First each case runs with the first value of its axes, in rounds of which each is about as long as all before it;
 *         the last round has all other values. Within a round, cases share clusters as in any run.
 * Units   milliseconds
 */

import type { Axis, CaseDefinition, CaseFacts } from '../case.ts';
import { specifiedRange } from '../driver/ranges.ts';
import type { Durations } from './durations.ts';
import { hasOnlyLowest } from './plan.ts';

export interface Round {
  readonly cases: readonly CaseDefinition[];
  /** Only the first value of each axis. */
  readonly isBrief: boolean;
}

/** What a start adds to a case that needs a cluster of its own kind. */
const startMs = 500;
const firstRounds = 5;

/** Plans the rounds. */
export function roundsOf(
  cases: readonly CaseDefinition[],
  durations: Durations,
  release: string,
): readonly Round[] {
  const costOf = (definition: CaseDefinition): number =>
    durations.of(definition.id) / valuesOf(definition, release) + (needsStart(definition) ? startMs : 0);
  // A case that may damage the cluster waits for the last round.
  const ordered = mostRequirementsFirst(
    cases.filter(({ mayDamage }) => !mayDamage),
    costOf,
  );
  const total = ordered.reduce((sum, definition) => sum + costOf(definition), 0);
  const rounds: CaseDefinition[][] = Array.from({ length: firstRounds }, () => []);
  let sum = 0;
  for (const definition of ordered) {
    const share = sum / total;
    // The first round ends at 1/16 of the time, the next at 1/8, and so on.
    const at = share === 0 ? 0 : Math.max(0, firstRounds + Math.floor(Math.log2(share)));
    rounds[Math.min(at, firstRounds - 1)]!.push(definition);
    sum += costOf(definition);
  }
  const brief = rounds.filter((round) => round.length > 0).map((round) => ({ cases: round, isBrief: true }));
  return [...brief, { cases, isBrief: false }];
}

/** At each place the case that checks most new requirements for its time; when all are checked, the shortest. */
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

const needsStart = ({ config, destructive, mayCrash, nodes = 1, controllers = 0 }: CaseDefinition): boolean =>
  destructive === true ||
  mayCrash === true ||
  nodes + controllers > 1 ||
  Object.keys(config ?? {}).length > 0;

/** How often the case runs on a broker with all versions. */
export const valuesOf = ({ axes = {} }: CaseDefinition, release: string): number =>
  Object.values(axes).reduce((product, axis) => product * Math.max(1, lengthOf(axis, release)), 1);

function lengthOf(axis: Axis, release: string): number {
  if (!('api' in axis)) return axis.length;
  const range = specifiedRange(axis.api, release);
  if (range === undefined) return 0;
  if (hasOnlyLowest(axis)) return 1;
  return Math.min(range.max, axis.to ?? range.max) - Math.max(range.min, axis.from ?? range.min) + 1;
}
