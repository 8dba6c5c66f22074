/**
 * Hides one serious mutant among ten small faults, and checks that a report still shows it.
 *
 * Shape   a draw runs the same cases without and with the mutant: the mutant's own, the quickest for each
 *         small fault, so that these compete for the first entries, and some others. The first run is the
 *         baseline of the second.
 */

import type { CaseDefinition } from '../../../conformance/case.ts';
import { chanceOf } from '../../../conformance/driver/chance.ts';
import { isAboutData } from '../../../conformance/driver/checks/consequences.ts';
import { emptyBaseline } from '../../../conformance/judging/baseline.ts';
import type { CaseResult } from '../../../conformance/judging/result.ts';
import { withProblems } from '../../../conformance/judging/verdict/problems/problems.ts';
import { smallBugs } from '../../../conformance/mutants/messages/bugs.ts';
import type { Mutant } from '../../../conformance/mutants/source/format.ts';
import { changed } from '../../../conformance/reports/baseline/changed-baseline.ts';
import { entriesOf } from '../../../conformance/reports/entries.ts';
import type { Entry } from '../../../conformance/reports/entry.ts';
import { isLoss } from '../../../conformance/reports/severity.ts';
import { outcomeOf as outcomeOfTest } from '../../../conformance/reports/verdict-words.ts';
import { plannedMs, recordedDurations } from '../../../conformance/runner/durations.ts';
import { briefly, type LimitedBroker, runLimited } from './limited-run.ts';
import { seriousMutants } from './serious-mutants.ts';

const [faultCount, otherCases, firstEntries] = [10, 3, 3];

export interface Draw extends LimitedBroker {
  readonly mutant: Mutant;
  readonly cases: readonly CaseDefinition[];
}

export interface DrawOutcome {
  /** The position of the first entry that the mutant causes, from 1; 0 if there is none. */
  readonly place: number;
  readonly entries: number;
  /** Why the mutant counts as hidden. */
  readonly miss: string | undefined;
  /** The losses that are reported without the mutant. */
  readonly falseLosses: readonly string[];
}

/** `runnable`: see `runnableCases`. */
export function drawOf(
  seed: number,
  brokers: number,
  runnable: readonly CaseDefinition[],
  mutants: readonly Mutant[],
): Draw {
  const random = chanceOf(seed, 'many faults');
  const some = <Item>(count: number, [...items]: readonly Item[]): Item[] =>
    Array.from({ length: Math.min(count, items.length) }, () => items.splice(random(items.length), 1)[0]!);
  const fitting = runnable.filter(({ nodes = 1 }) => nodes <= brokers);
  const caseOf = ({ killedBy }: Mutant): CaseDefinition | undefined =>
    fitting.find(({ id }) => id === killedBy);
  const mutant = some(
    1,
    mutants.filter((each) => seriousMutants.includes(each.id) && caseOf(each)),
  )[0]!;
  const own = caseOf(mutant)!;
  // A cleaner or a retention that never runs has no bug to find.
  const faults = some(
    faultCount,
    Object.entries(smallBugs).filter(([, { config }]) => !(config && own.waitsFor)),
  );
  const names = faults.map(([name]) => `fault:${name}`).sort();
  const costOf = (each: CaseDefinition): number => plannedMs(each, recordedDurations);
  const others = fitting.filter((each) => each !== own).sort((a, b) => costOf(a) - costOf(b));
  const showing = faults.flatMap(
    ([, { violates }]) => others.find(({ checks }) => checks.includes(violates)) ?? [],
  );
  const rest = [
    ...new Set([
      ...showing,
      ...some(
        otherCases,
        others.filter(({ waitsFor }) => !waitsFor),
      ),
    ]),
  ];
  return { names, brokers, mutant, cases: [own, ...rest.map((each) => briefly(each, names))] };
}

export async function tryDraw(draw: Draw): Promise<DrawOutcome> {
  const without = await runLimited(draw, draw.cases);
  const withMutant = await runLimited(draw, draw.cases, { mutant: draw.mutant });
  return outcomeOf(without, withMutant);
}

export function outcomeOf(without: readonly CaseResult[], withMutant: readonly CaseResult[]): DrawOutcome {
  const [known, entries] = [entriesOf({ cases: without }), entriesOf({ cases: withMutant })];
  const isOfMutant = ({ title, consequence }: Entry): boolean =>
    isAboutData(consequence) &&
    !known.some((each) => each.title === title && each.consequence === consequence);
  const place = entries.findIndex(isOfMutant) + 1;
  const result = entries[place - 1]?.sample?.result;
  const baseline = changed(emptyBaseline, { results: without, exists: () => true, reason: 'small' });
  const missOf = (): string | undefined => {
    if (!result) return 'it has no entry';
    if (place > firstEntries)
      return `it comes after ${entries
        .slice(0, place - 1)
        .map(({ requirement, title }) => requirement ?? title)
        .join(', ')}`;
    const outcome = outcomeOfTest(withProblems(result, { baseline: { content: baseline } }));
    return outcome === 'failed' ? undefined : `with the baseline ${result.caseId} has ${outcome}`;
  };
  const falseLosses = known
    .filter(isLoss)
    .map(({ name, cases, found }) => `${name} in ${cases[0]?.id}: ${found}`);
  return { place, entries: entries.length, miss: missOf(), falseLosses };
}
