import { expect, test } from 'vitest';
import { scoreOf } from './score.ts';

const claims = { release: '4.3.1', profiles: ['protocol'] };
const result = (caseId, verdict, more = {}) => ({ caseId, verdict, ...more });
const score = (cases, subject = {}) => scoreOf({ header: { subject: { claims, ...subject } }, cases });

const passing = [result('produce/invalid-acks', 'pass'), result('produce/invalid-acks', 'warn')];
const { total } = score([]);
const withOneMore = (...words) => score([...passing, result('produce/read-your-write', ...words)]);

test('rises when a test passes, also one of several variants of a case', () => {
  expect(withOneMore('pass')).toEqual({ passed: 3, total });
  expect(withOneMore('pass', { gaps: [{ cause: 'not-offered' }] }).passed).toBe(3);
  expect(score([...passing, result('produce/invalid-acks', 'fail')])).toEqual({ passed: 2, total });
});

test.each([
  ['fails', 'fail'],
  ['fails as the baseline says', 'fail', { problems: [{ kind: 'violation', excuse: { by: 'baseline' } }] }],
  ['is skipped', 'untestable'],
  ['does not apply, because its API is hidden', 'inapplicable'],
  ['leaves a wrong answer undecided', 'pass', { gaps: [{ cause: 'undecided' }] }],
  ['ends at a warning', 'warn', { endedEarly: true }],
])('is the same as without a test if it %s', (_, ...words) => {
  expect(withOneMore(...words.slice(0, 2))).toEqual(score(passing));
});

test('has a total that follows the profiles, but not the claimed features', () => {
  expect(score([], { claims: { ...claims, features: ['records'] } }).total).toBe(total);
  expect(score([], { claims: { ...claims, profiles: ['protocol', 'isr'] } }).total).toBeGreaterThan(total);
});

test("does not count the user's own cases, or repetitions of a random test", () => {
  const repeated = Array.from({ length: 5 }, () => result('properties/fault-rounds', 'pass'));
  expect(score([result('own/mine', 'pass'), ...repeated])).toEqual({ passed: 1, total });
});

test.each([
  ['library', ['protocol']],
  ['client', ['client']],
  ['directory', ['disk']],
])('of a %s counts the tests of that kind of subject', (kind, profiles) => {
  const own = score(passing, { kind, claims: { ...claims, profiles } });
  expect([own.passed, own.total > 0]).toEqual([0, true]);
});
