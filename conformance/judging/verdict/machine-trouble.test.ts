/** A test whose fault has missed its moment passes only on a machine without trouble. */
import { expect, test } from 'vitest';
import { checked } from '../../runner/testing/made-results.ts';
import { assess } from './assessment.ts';
import { withProblems } from './problems/problems.ts';
import { needsRetry, resultOf } from './result-of.ts';

const passed = checked((check) => check('META-002', 0, 'a constant').equals(0));
const gaps = [{ cause: 'not-occurred', text: 'a return before the failover', requirements: [] }];
const trouble = { kind: 'blocked', cause: 'the runner was blocked' };

const attempts = {
  missed: { own: { ...passed, gaps } },
  busy: { own: passed, trouble },
  'missed while busy': { own: { ...passed, gaps }, trouble },
};

test.each([
  [['missed'], 0],
  [['busy'], 0],
  [['missed while busy', 'busy'], 0],
  [['missed while busy', 'missed while busy'], 2],
])('the attempts %j give exit code %i', (names, exitCode) => {
  const facts = names.map((name, at) => ({
    ...attempts[name],
    own: { ...attempts[name].own, attempt: at + 1 },
  }));

  expect(needsRetry(facts.slice(0, 1))).toBe(names.length > 1);
  expect(needsRetry(facts)).toBe(false);
  expect(assess({ cases: [withProblems(resultOf(facts))] }).exitCode).toBe(exitCode);
});
