/** Runs one case on a simulated subject, which the runner takes for real processes. */

import type { Subject } from '../../conformance/driver/subject/subject.ts';
import { failedChecks } from '../../conformance/judging/attempts.ts';
import type { CaseResult } from '../../conformance/judging/result.ts';
import { assess } from '../../conformance/judging/verdict/assessment.ts';
import { asReal, nameOfCall } from '../../conformance/mutants/messages/disturbed-subject.ts';
import type { Limitation } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import { durabilityOf } from '../../conformance/reports/durability.ts';
import type { RunOptions } from '../../conformance/runner/execution/run-options.ts';
import { isrClaims } from './equal-nodes.ts';
import { briefSuite, simRun } from './sim-run.ts';

const suite = await briefSuite();

/** Gets the name of each operation or API of the case, and how often it has occurred. */
type Before = (name: string, count: number | undefined) => unknown;

/**
 * The result, its exit code, the requirements that it or the restart fails, and the line about acknowledged
 * data.
 */
type Outcome = CaseResult & { exitCode: number; failed: string[]; state?: string; text?: string };

export async function runCase(
  caseId: string,
  inner: Subject,
  limitations: readonly Limitation[],
  before?: Before,
  options: Partial<RunOptions> = {},
): Promise<Outcome> {
  const limited = withLimitations(inner, limitations, inner.mostBrokers === 3 ? 3 : 1);
  const counts: Record<string, number> = {};
  let hasBegun = false;
  const call: Subject['call'] = async (operation, args) => {
    const name = nameOfCall(operation, args as object) ?? operation;
    if (hasBegun) counts[name] = (counts[name] ?? 0) + 1;
    await before?.(name, counts[name]);
    return await limited.call(operation, args);
  };
  const started = (): void => {
    hasBegun = true;
  };
  const cases = suite.filter(({ id }) => id === caseId);
  const { results, restart } = await simRun(
    asReal({ ...inner, call }),
    cases,
    { started },
    { claims: isrClaims, ...options },
  );
  const failed = results.flatMap(failedChecks).map(({ req }) => req);
  return {
    ...results[0]!,
    exitCode: assess({ cases: results }).exitCode,
    failed: [...new Set(failed)],
    ...durabilityOf({ cases: [...new Set([...results, restart ?? []].flat())] }),
  };
}
