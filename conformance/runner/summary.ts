/** Summarises a run: verdicts by level and mechanism, and the state of every requirement. */

import { countBy } from '../driver/count-by.ts';
import type { Summary } from '../judging/report.ts';
import { type CaseResult, type Verdict, verdicts } from '../judging/result.ts';
import { assess, type RunFacts } from '../judging/verdict/assessment.ts';
import { challengesTo } from './challenges.ts';
import { mechanismOf } from './mechanisms.ts';

type Counts = Partial<Record<Verdict, number>>;

const countsOf = (results: readonly CaseResult[]): Counts => countBy(results, ({ verdict }) => verdict);

const countsBy = (all: readonly CaseResult[], keyOf: (one: CaseResult) => string): Record<string, Counts> =>
  Object.fromEntries([...Map.groupBy(all, keyOf)].map(([key, own]) => [key, countsOf(own)]));

/**
 * Builds the summary of a report: the counts of verdicts, the states of requirements, the slowest cases and
 * the exit code.
 */
export function summarise(
  results: readonly CaseResult[],
  leftovers: readonly string[],
  strict: boolean,
  run: Omit<RunFacts, 'cases'> = {},
): Summary {
  const { notRun, leftOut } = run.summary ?? {};
  const { requirements, exitCode, exitReason } = assess({ ...run, cases: results }, { strict });

  const none = Object.fromEntries(verdicts.map((verdict) => [verdict, 0])) as Record<Verdict, number>;
  const slowest = [...results]
    .sort((a, b) => b.durationMs - a.durationMs)
    .slice(0, 10)
    .map(({ caseId, durationMs }) => ({ caseId, durationMs }));
  const challenges = challengesTo(results);
  const knownFaults = results.filter(({ knownFault }) => knownFault !== undefined).length;

  return {
    counts: { ...none, ...countsOf(results) },
    byLevel: { MUST: {}, SHOULD: {}, MAY: {}, ...countsBy(results, ({ level }) => level) },
    byMechanism: countsBy(results, ({ caseId }) => mechanismOf(caseId)),
    requirements,
    slowest,
    leftovers,
    ...(notRun === undefined ? {} : { notRun }),
    ...(leftOut === undefined ? {} : { leftOut }),
    ...(challenges.length === 0 ? {} : { challenges }),
    ...(knownFaults === 0 ? {} : { knownFaults }),
    exitCode,
    ...(exitReason && { exitReason }),
  };
}

/** Returns a function that finds the items of a requirement. */
export function byRequirement<Item>(
  items: readonly Item[],
  idsOf: (item: Item) => readonly string[],
): (id: string) => Item[] {
  const pairs = items.flatMap((item) => [...new Set(idsOf(item))].map((id) => ({ id, item })));
  const byId = Map.groupBy(pairs, ({ id }) => id);
  return (id) => (byId.get(id) ?? []).map(({ item }) => item);
}
