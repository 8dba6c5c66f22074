/**
 * Goal    a broker that does next to nothing passes next to nothing, and causes no fault of the kit.
 * Method  the brokers of `builtin:self` run through the whole suite.
 */
import { describe, expect, test } from 'vitest';
import { selfTestAdapter } from '../../adapters/reference/limited-adapter.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import type { CaseResult } from '../../conformance/judging/result.ts';
import { assess } from '../../conformance/judging/verdict/assessment.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { briefSuite, lineOf, simRun } from '../support/sim-run.ts';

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

const idsWith = (results: readonly CaseResult[], wanted: string): string[] =>
  results.filter(({ verdict }) => verdict === wanted).map(({ caseId }) => caseId);

describe('a subject that does not start is unavailable, not failed', () => {
  test.each([
    ['mute', 'did not answer ApiVersions'],
    ['parrot', 'cannot be read'],
  ])('%s', async (name, why) => {
    await expect(judged(name)).rejects.toThrow(SubjectUnavailable);
    await expect(judged(name)).rejects.toThrow(why);
  });
});

/** These cases need nothing but responses to ApiVersions. */
const mayPass = ['metadata/versions-of-common-clients', 'protocol/joined-frames'];
const mustFail = [
  'metadata/advertised-is-served',
  'metadata/describe-cluster',
  'metadata/usable-versions',
  'produce/known-clients',
  'protocol/correlation-ids',
  'protocol/request-headers',
];

test.each([
  ['null', mayPass],
  ['echo', [...mayPass, 'metadata/unsupported-apiversions']],
  ['lying-apiversions', mayPass],
])('the broker %s passes only the cases of ApiVersions', async (name, passing) => {
  const results = await judged(name);
  expect(results.filter(({ verdict }) => verdict === 'kit-fault').map(lineOf)).toEqual([]);
  expect(new Set(idsWith(results, 'pass'))).toEqual(new Set(passing));
  expect(idsWith(results, 'fail')).toEqual(expect.arrayContaining(mustFail));
  expect(assess({ cases: results }).exitCode).toBe(1);
});

test('a broker that answers out of order fails only the cases that send several requests at once', async () => {
  const results = await judged('out-of-order');
  const others = results.filter(
    ({ verdict }) => !['pass', 'fail', 'untestable', 'inapplicable'].includes(verdict),
  );
  expect(others.map(lineOf)).toEqual([]);
  expect(idsWith(results, 'fail').sort()).toEqual([
    'protocol/answers-in-order',
    'protocol/joined-frames',
    'requests/does-not-read',
    'requests/one-at-a-time',
    'requests/pipelined-sequences',
  ]);
  expect(assess({ cases: results }).exitCode).toBe(1);
});
