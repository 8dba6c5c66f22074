/**
 * After the tests, ktck restarts their clusters and reads their data again. A loss there fails one test,
 * `restart/after-tests`, whichever tests wrote the records. This file joins the parts of that result, of
 * which each is about the data of one test, one shard, or an earlier run.
 */

import { distinctShown } from '../acknowledged/state/effects.ts';
import { totalReadBack } from '../attempts.ts';
import { consequenceOfCheck, isViolation } from '../diagnosis/checks.ts';
import { type CaseResult, type CheckResult, restartTest, type Verdict } from '../result.ts';
import { withGaps } from './change-result.ts';

/** The ranks of the verdicts, from the worst. */
const ranks: Readonly<Record<Verdict, number>> = {
  crash: 0,
  timeout: 1,
  fail: 2,
  'kit-fault': 3,
  'harness-fault': 4,
  inconclusive: 5,
  warn: 6,
  pass: 7,
  untestable: 8,
  inapplicable: 9,
};

const rankOf = ({ verdict }: CaseResult): number => ranks[verdict];

const hasGoneWrong = (part: CaseResult): boolean => rankOf(part) < ranks.pass;

/** Is equal for two failed checks that show the same harm in different topics. */
export const kindOfHarm = (check: CheckResult): string =>
  `${check.req} ${check.key} ${consequenceOfCheck(check)}`;

const firstOfEach = <Item>(items: readonly Item[], keyOf: (item: Item) => string): Item[] =>
  [...Map.groupBy(items, keyOf).values()].map(([first]) => first!);

/**
 * Joins the parts, of which there is at least one. The result has the verdict and the command of the worst
 * part, and one failed check with its evidence for each kind of harm and each fault.
 */
export function joinedRestart(parts: readonly CaseResult[]): CaseResult {
  // The order in which the reads have ended must not choose the examples.
  const sorted = parts.toSorted(
    (a, b) => rankOf(a) - rankOf(b) || String(a.writers).localeCompare(String(b.writers), 'en'),
  );
  const worst = sorted[0]!;
  const all = sorted.flatMap(({ checks }) => checks);
  const failed = firstOfEach(all.filter(isViolation), (check) => `${kindOfHarm(check)} ${check.lastFault}`);
  const held = all.filter(
    ({ req, verdict }) => verdict === 'pass' && !failed.some((each) => each.req === req),
  );
  const examples = sorted.filter(
    (part) => part === worst || part.checks.some((each) => failed.includes(each)),
  );

  const writers = hasGoneWrong(worst) ? [...examples, ...sorted.filter(hasGoneWrong)] : sorted;
  const readBack = totalReadBack(sorted);
  const whyUnread = sorted.find((part) => part.whyUnread)?.whyUnread;
  const startedAt = Math.min(...parts.map((part) => part.startedAt));
  const joined: CaseResult = {
    ...worst,
    checks: [...failed, ...firstOfEach(held, ({ req }) => req)],
    ...(worst.held && { held: Object.assign({}, ...sorted.map((part) => part.held)) }),
    evidence: firstOfEach(
      examples.flatMap(({ evidence }) => evidence),
      ({ of, path }) => of ?? path,
    ),
    writers: [...new Set(writers.flatMap((part) => part.writers ?? []))],
    faults: [...new Set(sorted.flatMap(({ faults = [] }) => faults))],
    shown: distinctShown(sorted.flatMap(({ shown = [] }) => shown)),
    ...(readBack && { readBack }),
    ...(whyUnread && { whyUnread }),
    startedAt,
    durationMs: Math.max(...parts.map(({ durationMs }) => durationMs)),
  };
  return withGaps(
    joined,
    sorted.flatMap(({ gaps = [] }) => gaps),
  );
}

/** Replaces the results of the restart, of which each shard or part of a run has its own, by one. */
export function withOneRestart(results: readonly CaseResult[]): CaseResult[] {
  const parts = results.filter(({ caseId }) => caseId === restartTest);
  if (parts.length < 2) return [...results];
  return [...results.filter(({ caseId }) => caseId !== restartTest), joinedRestart(parts)];
}
