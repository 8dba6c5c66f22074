/**
 * Goal: the runner reports exactly the expected failures. Method: the brokers of `builtin:self` run through
 * the whole suite, and the table of verdicts by case is compared with the committed one (`self-tests/`;
 * `vitest -u` after a change that can be explained).
 */
import { describe, expect, test } from 'vitest';
import { selfTestAdapter } from '../../adapters/reference/limited-adapter.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/operations.ts';
import type { CaseResult } from '../../conformance/result.ts';
import { canonicalPretty } from '../../conformance/runner/canonical.ts';
import { assess } from '../../conformance/verdict/assessment.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { briefSuite, simRun } from '../support/sim-run.ts';

const claims = { profiles: ['protocol'] as const, release: newestRelease };

async function judged(name: string): Promise<readonly CaseResult[]> {
  const subject = await selfTestAdapter.open(`builtin:self/${name}`, { seed: 1 });
  // Few other cases send several requests at once.
  const cases = (await briefSuite()).filter(
    ({ id }) => name !== 'out-of-order' || /^(protocol|requests)\//.test(id),
  );
  return (await simRun(subject, cases, {}, { claims, allowCrash: false, seed: 1, openReference: undefined }))
    .results;
}

/** The verdict of each case that ran. */
const tableOf = (results: readonly CaseResult[]): Record<string, string> =>
  Object.fromEntries(
    results
      .filter(({ verdict }) => verdict !== 'untestable' && verdict !== 'inapplicable')
      .map(({ caseId, verdict }) => [caseId, verdict]),
  );

describe('a subject that does not start is unavailable, not failed', () => {
  test.each([
    ['mute', 'did not answer ApiVersions'],
    ['parrot', 'cannot be read'],
  ])('%s', async (name, why) => {
    await expect(judged(name)).rejects.toThrow(SubjectUnavailable);
    await expect(judged(name)).rejects.toThrow(why);
  });
});

describe('faulty brokers get the expected verdicts', () => {
  test.each(['null', 'echo', 'lying-apiversions', 'out-of-order'])('%s', async (name) => {
    const results = await judged(name);
    expect(results.filter((result) => result.verdict === 'kit-fault').map((result) => result.reason)).toEqual(
      [],
    );
    expect(assess({ cases: results }).exitCode).toBe(1);
    await expect(canonicalPretty(tableOf(results))).toMatchFileSnapshot(`./self-tests/${name}.json`);
  });
});
