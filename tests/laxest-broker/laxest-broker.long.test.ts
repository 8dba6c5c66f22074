/**
 * Goal    the laxest brokers pass the profile `protocol`, so that they take no freedom which it forbids.
 * Method  a sample of the cases for one broker; with KTCK_ALL_CASES=1 every case.
 */
import { expect, test } from 'vitest';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { requirements } from '../../spec/requirements/index.ts';
import { briefly, claimsOf } from '../../tools/mutants/limited/limited-run.ts';
import { isCheap, isInSample, isThorough, limits, lineOf, seed, simRun } from '../support/sim-run.ts';
import { laxestBrokers } from './freedoms.ts';
import { openSimulatedWith } from './open.ts';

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
    { claims: claimsOf(names), allowCrash: false },
  ).finally(() => subject.stop());

  const permitted = ['pass', 'warn', 'untestable', 'inapplicable'];
  expect(results.filter(({ verdict }) => !permitted.includes(verdict)).map(lineOf)).toEqual([]);
  expect(results.map(({ verdict }) => verdict)).toContain('pass');
});
