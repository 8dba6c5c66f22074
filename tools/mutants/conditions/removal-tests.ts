/** The tests on which the removals of conditions run. */
import type { CaseDefinition } from '../../../conformance/case.ts';
import { caseName } from '../../../conformance/judging/result.ts';
import { listedValuesOf } from '../../../conformance/runner/plan.ts';
import { newestRelease } from '../../../spec/protocol/releases.ts';
import { candidateOf } from '../score/generated-mutants.ts';
import { progress } from '../score/journal.ts';
import type { SampledMutation } from '../score/sample.ts';
import type { Target } from '../score/trial.ts';
import type { Baseline, Trials } from '../score/trials.ts';
import { tryBugs } from '../try-bugs.ts';

export interface Test extends Baseline {
  readonly definition: CaseDefinition;
}

/** Runs each test of the cases without removals, and returns those that pass. */
export async function passingTests(trials: Trials, cases: readonly CaseDefinition[]): Promise<Test[]> {
  const targets = cases.flatMap((definition) =>
    (listedValuesOf(definition) ?? [{}]).flatMap((values) =>
      targetsOf(definition, caseName(definition.id, values)).map((target) => ({ target, definition })),
    ),
  );
  const tests = await tryBugs(
    targets,
    async ({ target, definition }): Promise<Test[]> => {
      const { verdict, reached, cpuMs } = await trials.record(target);
      return verdict === 'pass' ? [{ ...target, definition, cpuMs, reached: new Set(reached) }] : [];
    },
    {
      jobs: trials.jobs,
      lines: (_result, _item, done) =>
        done % 50 === 0 || done === targets.length
          ? [`tests without removals: ${done}/${targets.length}`]
          : [],
      print: progress,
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
export function testsFor(removal: SampledMutation, tests: readonly Test[]): Test[] {
  const { relevance, mode } = candidateOf(removal, true);
  const costOf = (test: Test): number => test.cpuMs / relevance(test.definition, test);
  const reaching = tests.filter((test) => test.reached.has(removal.id));
  const inMode = reaching.filter((test) => test.mode === mode);
  return (inMode.length > 0 ? inMode : reaching).sort((a, b) => costOf(a) - costOf(b));
}
