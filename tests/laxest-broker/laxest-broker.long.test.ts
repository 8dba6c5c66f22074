/**
 * Goal    the laxest brokers pass the profile `protocol`, so that they take no freedom which it forbids.
 * Method  a sample of the cases for one broker; with KTCK_ALL_CASES=1 every case.
 */
import { expect, test } from 'vitest';
import { isViolation } from '../../conformance/judging/diagnosis/checks.ts';
import { loadCases, loadSuite } from '../../conformance/runner/suite.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { requirements } from '../../spec/requirements/index.ts';
import { briefly } from '../../tools/mutants/limited/limited-run.ts';
import { isCheap, isInSample, isThorough, limits, lineOf, seed, simRun } from '../support/sim-run.ts';
import { freedomNamed, laxestBrokers } from './freedoms.ts';
import { openSimulatedWith } from './open.ts';

const claims = { profiles: ['protocol'], release: newestRelease, mode: 'kraft' };
const cases = (await loadSuite()).filter(
  (one) =>
    one.checks.some((id) => requirements[id].profile === 'protocol') &&
    (isThorough || (isCheap(one) && !one.isDrawn && isInSample(one, 'laxest broker', 10))),
);

test.each(Object.keys(laxestBrokers))('with the %s versions it fails no case', limits, async (versions) => {
  const names = laxestBrokers[versions].map(({ name }) => name);
  const limitsOfVersions = names.filter((name) => /^(max|hides):/.test(name));
  const subject = await openSimulatedWith(laxestBrokers[versions], seed);
  const { results } = await simRun(
    subject,
    cases.map((one) => briefly(one, limitsOfVersions)),
    {},
    { claims, allowCrash: false },
  ).finally(() => subject.stop());

  const permitted = ['pass', 'warn', 'untestable', 'inapplicable'];
  expect(results.filter(({ verdict }) => !permitted.includes(verdict)).map(lineOf)).toEqual([]);
  expect(results.map(({ verdict }) => verdict)).toContain('pass');
});

test('with the oldest versions another first leader epoch violates META-038', limits, async () => {
  const subject = await openSimulatedWith([...laxestBrokers.oldest, freedomNamed('TOP-029-a')], seed);
  const selected = await loadCases(['metadata/without-leader-epochs']);
  const { results } = await simRun(subject, selected, {}, { claims }).finally(() => subject.stop());
  expect(results[0].checks.filter(isViolation).map(({ req }) => req)).toEqual(['META-038']);
});

test('a broker that asks static members for an id only gets a warning', limits, async () => {
  const asking = laxestBrokers.newest.filter(({ departsFrom }) => departsFrom?.includes('GRP-049'));
  const subject = await openSimulatedWith(asking, seed);
  const selected = await loadCases([
    'groups/new-static-member',
    'groups/absent-static-member',
    'groups/state-after-a-kill',
    'properties/classic-groups',
  ]);
  const { results } = await simRun(subject, selected, {}, { claims }).finally(() => subject.stop());
  const others = results.filter(({ verdict }) => verdict !== 'pass');
  expect(others.map(({ caseId, verdict }) => [caseId, verdict])).toEqual([
    ['groups/new-static-member', 'warn'],
  ]);
});
