/**
 * Decides for `ktck verify` whether an entry of a report is fixed. It runs the quickest test of each
 * requirement first, and asks for further tests and repetitions until a race is ruled out.
 * `judging/verdict/comparison.ts` decides about each single test.
 */

import { asTyped } from '../driver/as-typed.ts';
import { hasRequiredGap, isIntermittent } from '../judging/attempts.ts';
import { readableResponse } from '../judging/diagnosis/checks.ts';
import { isOutcome } from '../judging/problem.ts';
import type { ClientCell } from '../judging/report.ts';
import { type CaseResult, type CheckResult, nameOf, testsToRepeat } from '../judging/result.ts';
import {
  type Change,
  changeOf,
  type Expected,
  fewestPasses,
  needsOtherCases,
  passesIn,
  passesNeeded,
  type State,
  stillFails,
  worstState,
} from '../judging/verdict/comparison.ts';
import { isSkipped } from '../judging/verdict/first-tests.ts';
import { replacedCases } from '../runner/replaced-cases.ts';
import { accountLines } from './account-text.ts';
import type { EntrySource } from './entries.ts';
import type { Entry } from './entry.ts';
import { type Failure, failuresOf, failuresOfCell } from './failures.ts';
import { idOfFailure } from './listed-failures.ts';
import { someOf } from './phrases.ts';
import { isLoss } from './severity.ts';

/** What a verifying run says about one requirement, outcome or client of an entry. */
export interface Part {
  /** The id of the requirement. */
  readonly requirement?: string | undefined;
  readonly state: State;
  readonly detail: string;
  readonly account?: Failure['account'];
  /** The tests that a further run needs in order to decide it. */
  readonly next?: readonly string[];
  /** Its tests have passed every time, but not often enough. */
  readonly needsRepetition?: true;
}

export interface Verification {
  /** The worst state of the parts. */
  readonly state: State;
  readonly parts: readonly Part[];
}

/** One requirement of an entry, with one test that has shown its violation. `before` is that result. */
interface Shown extends Expected {
  readonly before: CaseResult;
  readonly member: Failure;
  /** The tests that a run selects to repeat it. */
  readonly select: readonly string[];
}

/** Tests that take at most this long run beside the longer ones. */
const negligibleMs = 1_000;

const usualBudgetMs = 60_000;

/**
 * Returns the default time budget of `ktck verify`. The first entry always fits: it matters most, and a case
 * that waited for a timeout is quick after the fix.
 */
export function defaultBudgetMs([first]: readonly Entry[]): number {
  const firstMs = first?.sample?.result.durationMs ?? 0;
  return usualBudgetMs + (firstMs > usualBudgetMs ? firstMs : 0);
}

/** The entries whose quickest tests take at most this time together; the first entries are preferred. */
export function entriesWithin<Kind extends Entry>(entries: readonly Kind[], budgetMs: number): Kind[] {
  const taken = new Set<CaseResult>();
  let leftMs = budgetMs;
  return entries.filter(({ sample }) => {
    if (sample === undefined || taken.has(sample.result)) return true;
    const { durationMs } = sample.result;
    if (durationMs > Math.max(leftMs, negligibleMs)) return false;
    taken.add(sample.result);
    leftMs -= durationMs;
    return true;
  });
}

/** Returns the tests with which the verification of an entry begins: the quickest for each requirement. */
export const firstTestsOf = (entry: Entry): string[] => [
  ...new Set(shownIn(entry).flatMap(([quickest]) => quickest!.select)),
];

/** Returns the broken cells of an entry that no test stands for. A *cell* is one feature of one client. */
export const cellsWithoutTest = ({ members }: Entry): ClientCell[] =>
  members.flatMap(({ cell, result }) => (cell && !result ? cell : []));

/** Groups the failed tests of an entry by requirement. In each group a quick fixed test comes first. */
function shownIn({ members }: Entry): Shown[][] {
  const all = members.flatMap((member): Shown[] => {
    const { result: before, alsoViolates = [] } = member;
    if (before === undefined) return [];
    const cell = replacedCases.get(before.caseId)?.cell;
    const common = {
      before,
      member,
      test: cell ?? nameOf(before),
      select: cell ? [cell] : testsToRepeat(before),
    };
    return [...new Set([idOfFailure(member), ...alsoViolates])].map((id) => ({
      ...common,
      id,
      passes: isIntermittent(before) ? passesNeeded(id, before) : 1,
      isOwn: id === member.requirement ? ownChecksOf(member) : undefined,
    }));
  });

  const isGenerated = ({ before }: Shown): number => Number(before.isDrawn ?? false);
  const sorted = all.toSorted(
    (a, b) => isGenerated(a) - isGenerated(b) || a.before.durationMs - b.before.durationMs,
  );
  return [...Map.groupBy(sorted, ({ id }) => id).values()];
}

/**
 * Selects the checks of a failure where its requirement has several entries. PIPE-011 holds for every
 * request, and the requirement of a client has one entry for each symptom.
 */
function ownChecksOf({ requirement, symptom, exchange }: Failure): Expected['isOwn'] {
  if (symptom !== undefined) return (check) => check.symptom === symptom;
  if (requirement !== readableResponse) return undefined;
  return (check) => check.exchange?.api === exchange?.api && check.exchange?.error === exchange?.error;
}

/**
 * Decides whether an entry is fixed, by the report of the verifying run. `repetitions` are the results of
 * further runs.
 */
export function verificationOf(
  entry: Entry,
  { cases, summary }: EntrySource,
  repetitions: readonly CaseResult[] = [],
): Verification {
  const runs = Map.groupBy([...cases, ...repetitions], nameOf);
  const parts = [
    ...shownIn(entry).map((group) => ({
      requirement: isOutcome(group[0]!.id) ? undefined : group[0]!.id,
      ...partOf(group, (test) => runs.get(test) ?? []),
    })),
    ...cellsWithoutTest(entry).map((cell) => partOfCell(cell, entry.cells, summary?.clients ?? [])),
  ];
  return { state: worstState(parts), parts };
}

/** Decides about one requirement. It is fixed only if every test that has shown it has run again. */
function partOf(group: readonly Shown[], runsOf: (test: string) => readonly CaseResult[]): Part {
  // Any of the tests that ran beside a crash may have caused it.
  const suspects = group.flatMap(({ id, before }) => (id === 'crash' && before.ending?.suspects) || []);
  const all = [...group, ...suspects.map((test) => ({ ...group[0]!, test, select: [test] }))];
  const changes = all.map((shown) => ({ shown, ...changeOf(shown, runsOf(shown.test)) }));
  const having = (cause: Change['cause']): typeof changes => changes.filter((each) => each.cause === cause);
  const testsOf = (some: typeof changes): string => someOf([...new Set(some.map(({ test }) => test))], 2);
  const selecting = (some: typeof changes): string[] => some.flatMap(({ shown }) => shown.select);

  const failing = changes.find(({ state }) => state === 'still failing');
  if (failing) return failingPart(failing.shown, runsOf(failing.test));

  const notRun = having('not run');
  const fixedTests = notRun.filter(({ shown }) => !shown.before.isDrawn);
  if (notRun[0]) {
    const next = selecting(fixedTests[0] ? fixedTests : notRun);
    return { state: 'not tested', detail: `${testsOf(notRun)} did not run`, next };
  }

  // A test that has met the failure only on its way may now end at another bug, or get as far as something
  // that the broker does not offer. Then the other tests decide, except about a loss.
  const isIncidental = ({ id, test, before }: Shown): boolean =>
    before.isDrawn ||
    before.endedEarly ||
    runsOf(test).every((now) => isSkipped(now) && !hasRequiredGap(now)) ||
    (!isOutcome(id) && runsOf(test).every(({ reqs }) => !reqs.includes(id)));
  const passed = changes.filter(({ cause }) => cause !== 'not checked');
  const blocked = having('not checked').find(
    ({ shown }) => passed.length === 0 || isLoss(shown.member) || !isIncidental(shown),
  );
  if (blocked) return { state: 'not tested', detail: `${blocked.test}: ${blocked.why}` };

  const ended =
    passed.length < changes.length
      ? ` (${testsOf(having('not checked'))} is left out, because it did not get to the check)`
      : '';
  const held = `it holds in ${testsOf(passed)}${ended}`;
  if (all.some(({ before }) => needsOtherCases(before)))
    return {
      state: 'not tested',
      detail: `${held}, but it needed other tests, so only ${asTyped('ktck run')} can decide`,
    };

  const tests = [...new Set(passed.map(({ test }) => test))];
  const runs = tests.flatMap(runsOf);
  const needed = Math.min(fewestPasses, Math.max(...all.map(({ id, before }) => passesNeeded(id, before))));
  const tooFew = having('too few passes');
  if (tooFew.length === 0 && passesIn(all[0]!.id, runs) >= needed)
    return { state: 'fixed', detail: runs.length > tests.length ? `${held}, in ${runs.length} runs` : held };
  const next = selecting(tooFew[0] ? tooFew : passed.slice(0, 1));
  return {
    state: 'not tested',
    detail: `${held}, but too seldom to rule out a race`,
    next,
    needsRepetition: true,
  };
}

/** Describes how a test still fails. */
function failingPart(shown: Shown, runs: readonly CaseResult[]): Part {
  const failed = runs.filter((result) => stillFails(shown, result));
  const result = failed[0]!;
  const isOwn = (check: CheckResult): boolean => check.req === shown.id && (shown.isOwn?.(check) ?? true);
  const checks = isOutcome(shown.id) ? [] : result.checks.filter(isOwn);
  const same = failuresOf({ ...result, checks }).find((each) => idOfFailure(each) === shown.id);

  const found = same?.found ?? checks[0]?.message ?? result.whyUnread ?? result.reason;
  const times = runs.length > 1 ? ` (in ${failed.length} of ${runs.length} runs)` : '';
  return {
    state: 'still failing',
    detail: `${shown.test}${times}: ${found}`,
    account: same?.account ?? accountLines(result),
  };
}

export const isSameCell = (one: Pick<ClientCell, 'client' | 'feature'>, other: ClientCell): boolean =>
  one.client === other.client && one.feature === other.feature;

/**
 * Judges a broken cell by the cells of a new run. If it now breaks for another cause, it is fixed only if the
 * same client has repeated the failed step in a cell of `entry` that works now.
 */
function partOfCell(before: ClientCell, entry: readonly ClientCell[], cells: readonly ClientCell[]): Part {
  const name = `${before.feature} with ${before.client}`;
  const nowOf = (cell: ClientCell): ClientCell | undefined => cells.find((each) => isSameCell(each, cell));
  const keyOf = (cell: ClientCell): string | undefined => failuresOfCell(cell)[0]?.key;
  const now = nowOf(before);
  if (now === undefined) return { state: 'not tested', detail: `${name} was not emulated` };
  if (now.state === 'works') return { state: 'fixed', detail: `${name} works` };
  if (keyOf(now) === keyOf(before)) return { state: 'still failing', detail: `${name}: ${now.cause}` };

  const hasHeld = entry.some(
    (each) =>
      each.client === before.client && keyOf(each) === keyOf(before) && nowOf(each)?.state === 'works',
  );
  return {
    state: hasHeld ? 'fixed' : 'not tested',
    detail: `${name} now ends for another cause: ${now.cause}`,
  };
}
