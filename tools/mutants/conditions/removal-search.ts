/**
 * Looks for a test in which the removal of a condition does harm.
 *
 * Shape   1. Each test of a harmful violation runs without removals, and notes those that would make a
 *         difference in it.
 *         2. In each round, every remaining removal runs alone on its next most promising test.
 *         3. Every test runs with all remaining removals that make a difference in it. If it does not pass,
 *         a binary search finds a removal that matters. Only a run of that one alone shows its harm.
 *         4. A removal that has made several tests fail without harm would hide the others in step 3. It
 *         runs alone on further tests instead.
 */
import type { CaseDefinition } from '../../../conformance/case.ts';
import { grouped } from '../../../conformance/driver/grouped.ts';
import { progress } from '../score/journal.ts';
import type { SampledMutation } from '../score/sample.ts';
import type { Trials } from '../score/trials.ts';
import { tryBugs } from '../try-bugs.ts';
import { type Harm, harmOf } from './harm.ts';
import { passingTests, type Test, testsFor } from './removal-tests.ts';

/** A removal that has made so many tests fail without harm runs only alone. */
const mostDisturbedTests = 3;
/** The number of tests on which such a removal runs. */
const testsOfDisturbing = 20;
/**
 * A run that decides about one removal gets so many times as long, so that a slow one does not seem to hang.
 */
const patienceAlone = 4;

export interface Outcome {
  readonly harms: readonly Harm[];
  /** The removals that make no difference in any of the tests. */
  readonly unreached: readonly SampledMutation[];
  /**
   * The removals that make tests fail or leave them undecided, but did no harm in those on which they ran.
   */
  readonly disturbing: readonly SampledMutation[];
}

interface Candidate {
  readonly removal: SampledMutation;
  /** The tests in which it makes a difference, the most promising first. */
  readonly tests: readonly Test[];
  readonly untried: Set<Test>;
  disturbedTests: number;
  /** The removals with the same number run together. One that fails only beside others gets the next. */
  group: number;
  harm?: Harm | undefined;
}

const isDisturbing = ({ harm, disturbedTests }: Candidate): boolean =>
  harm === undefined && disturbedTests >= mostDisturbedTests;

export async function searchHarms(
  trials: Trials,
  removals: readonly SampledMutation[],
  cases: readonly CaseDefinition[],
  rounds: number,
): Promise<Outcome> {
  await trials.findMutantsAtLoad();
  const tests = await passingTests(trials, cases);
  const candidates = removals.map((removal): Candidate => {
    const reaching = testsFor(removal, tests);
    return { removal, tests: reaching, untried: new Set(reaching), disturbedTests: 0, group: 0 };
  });
  const step = async <Item>(
    name: string,
    items: readonly Item[],
    trial: (item: Item) => Promise<unknown>,
  ): Promise<void> => {
    const lines = (_result: unknown, _item: Item, done: number): string[] =>
      done % 50 === 0 || done === items.length ? [`${name}: ${done}/${items.length}`] : [];
    await tryBugs(items, trial, { jobs: trials.jobs, lines, print: progress });
  };

  await step('removals alone', candidates, (candidate) => tryAlone(trials, candidate, rounds));
  const fastestFirst = tests.toSorted((a, b) => a.cpuMs - b.cpuMs);
  await step('tests with the remaining removals', fastestFirst, (test) =>
    tryGroups(trials, test, candidates),
  );
  await step('removals that disturb tests', candidates.filter(isDisturbing), (candidate) =>
    tryAlone(trials, candidate, testsOfDisturbing),
  );

  return {
    harms: candidates.flatMap(({ harm }) => harm ?? []),
    unreached: candidates.filter((each) => each.tests.length === 0).map(({ removal }) => removal),
    disturbing: candidates.filter(isDisturbing).map(({ removal }) => removal),
  };
}

/** Runs the removal on so many of its most promising tests, until it does harm. */
async function tryAlone(trials: Trials, candidate: Candidate, count: number): Promise<void> {
  for (const test of candidate.tests.slice(0, count))
    if (candidate.harm === undefined && candidate.untried.has(test))
      await passesAlone(trials, test, candidate);
}

async function passesAlone(trials: Trials, test: Test, candidate: Candidate): Promise<boolean> {
  const result = await trials.run({ ...test, cpuMs: patienceAlone * test.cpuMs }, [candidate.removal.id]);
  candidate.untried.delete(test);
  candidate.harm ??= harmOf(candidate.removal, test, result);
  if (result.verdict !== 'pass') candidate.disturbedTests++;
  return result.verdict === 'pass';
}

/** Runs the test with all remaining removals that make a difference in it, one group after another. */
async function tryGroups(trials: Trials, test: Test, candidates: readonly Candidate[]): Promise<void> {
  const open = candidates.filter((each) => each.untried.has(test));
  for (const group of grouped(open, (each) => each.group).values()) await tryTogether(trials, test, group);
}

async function tryTogether(trials: Trials, test: Test, candidates: readonly Candidate[]): Promise<void> {
  const group = candidates.filter((each) => each.untried.has(test) && !each.harm && !isDisturbing(each));
  if (group.length === 0) return;
  if (group.length === 1) return void (await passesAlone(trials, test, group[0]!));

  const { verdict, reached } = await trials.run(test, idsOf(group));
  if (verdict === 'pass') {
    // One removal can skip the code of another.
    const skipped = group.filter(({ removal }) => !reached.includes(removal.id));
    if (skipped.length < group.length) await tryTogether(trials, test, skipped);
    return;
  }
  const suspect = await firstThatFails(trials, test, group);
  if (await passesAlone(trials, test, suspect)) suspect.group++;
  await tryTogether(trials, test, group);
}

/** Returns the last member of the shortest beginning of the group with which the test does not pass. */
async function firstThatFails(trials: Trials, test: Test, group: readonly Candidate[]): Promise<Candidate> {
  let [passing, failing] = [0, group.length];
  while (failing - passing > 1) {
    const middle = Math.floor((passing + failing) / 2);
    const { verdict } = await trials.run(test, idsOf(group.slice(0, middle)));
    if (verdict === 'pass') passing = middle;
    else failing = middle;
  }
  return group[failing - 1]!;
}

const idsOf = (group: readonly Candidate[]): string[] => group.map(({ removal }) => removal.id);
