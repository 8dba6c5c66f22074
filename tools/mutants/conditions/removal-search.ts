/**
 * Looks for a test in which the removal of a condition does harm.
 *
 * Shape   1. Each test of a harmful violation runs without removals, and notes those that would make a
 *         difference in it.
 *         2. In each round, every remaining removal runs alone on its next most promising test. One that
 *         ends or hangs a node is not tried again: such a condition guards the program, and not the data.
 */
import type { CaseDefinition } from '../../../conformance/case.ts';
import { caseName } from '../../../conformance/judging/result.ts';
import { listedValuesOf } from '../../../conformance/runner/plan.ts';
import { newestRelease } from '../../../spec/protocol/releases.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { candidateOf } from '../score/generated-mutants.ts';
import { progress } from '../score/journal.ts';
import type { SampledMutation } from '../score/sample.ts';
import type { Target } from '../score/trial.ts';
import type { Baseline, Trials } from '../score/trials.ts';
import { tryBugs } from '../try-bugs.ts';
import { isHarmful } from './harm.ts';

export interface Harm {
  readonly removal: SampledMutation;
  readonly test: Target;
  readonly requirement: RequirementId;
}

interface Test extends Baseline {
  readonly definition: CaseDefinition;
}

export interface Outcome {
  readonly harms: readonly Harm[];
  /** The number of removals that make no difference in any of the tests. */
  readonly unreached: number;
}

export async function searchHarms(
  trials: Trials,
  removals: readonly SampledMutation[],
  cases: readonly CaseDefinition[],
  rounds: number,
): Promise<Outcome> {
  await trials.findMutantsAtLoad();
  const tests = await passingTests(trials, cases);
  const open = new Map(removals.map((removal) => [removal, testsFor(removal, tests)]));
  const unreached = [...open.values()].filter((reaching) => reaching.length === 0).length;

  const harms: Harm[] = [];
  for (let round = 1; round <= rounds; round++) {
    const tried = [...open].filter(([, reaching]) => reaching.length >= round);
    await withProgress(trials, `round ${round}`, tried, async ([removal, reaching]) => {
      const test = reaching[round - 1]!;
      const { verdict, violated = [] } = await trials.run(test, [removal.id]);
      const requirement = verdict === 'fail' ? nearestHarm(removal, violated) : undefined;
      if (requirement) harms.push({ removal, test, requirement });
      if (requirement || verdict === 'crash' || verdict === 'endless') open.delete(removal);
    });
  }
  return { harms, unreached };
}

/** Returns the harmful violation that the code names nearest to the condition, or else the first one. */
function nearestHarm(
  removal: SampledMutation,
  violated: readonly RequirementId[],
): RequirementId | undefined {
  const harmful = violated.filter(isHarmful);
  return removal.requirements.flatMap((named) => harmful.filter((id) => id === named))[0] ?? harmful[0];
}

async function passingTests(trials: Trials, cases: readonly CaseDefinition[]): Promise<Test[]> {
  const named = cases.flatMap((definition) =>
    (listedValuesOf(definition) ?? [{}]).map((values) => ({
      definition,
      caseId: caseName(definition.id, values),
    })),
  );
  const tests = await withProgress(
    trials,
    'tests without removals',
    named,
    async ({ definition, caseId }) => {
      const passing: Test[] = [];
      for (const target of targetsOf(definition, caseId)) {
        const { verdict, reached, cpuMs } = await trials.record(target);
        if (verdict === 'pass') passing.push({ ...target, definition, cpuMs, reached: new Set(reached) });
      }
      return passing;
    },
  );
  return tests.flat();
}

/** A case for one broker reaches little code of ZooKeeper mode, so it runs in KRaft mode only. */
function targetsOf({ nodes = 1, needs = [] }: CaseDefinition, caseId: string): Target[] {
  const kraft: Target = { caseId, release: newestRelease, mode: 'kraft' };
  const hasZooKeeperCode = nodes > 1 || needs.includes('zookeeper');
  return hasZooKeeperCode ? [kraft, { caseId, release: '3.9.2', mode: 'zk' }] : [kraft];
}

/** Returns the tests in which the removal makes a difference, the most promising first. */
function testsFor(removal: SampledMutation, tests: readonly Test[]): Test[] {
  const { relevance, mode } = candidateOf(removal, true);
  const costOf = (test: Test): number => test.cpuMs / relevance(test.definition, test);
  const reaching = tests.filter((test) => test.reached.has(removal.id));
  const inMode = reaching.filter((test) => test.mode === mode);
  return (inMode.length > 0 ? inMode : reaching).sort((a, b) => costOf(a) - costOf(b));
}

const withProgress = <Item, Result>(
  { jobs }: Trials,
  step: string,
  items: readonly Item[],
  trial: (item: Item) => Promise<Result>,
): Promise<Result[]> =>
  tryBugs(items, trial, {
    jobs,
    lines: (_result, _item, done) =>
      done % 100 === 0 || done === items.length ? [`${step}: ${done}/${items.length}`] : [],
    print: progress,
  });
