import { expect, test } from 'vitest';
import { makeExpect } from '../../driver/checks/expectations.ts';
import { unmetSetting } from '../../runner/execution/unmet-preconditions.ts';
import { judge } from './attempt.ts';
import { withUnmetPrecondition } from './preconditions.ts';

const log = (actual) => (check) => check(actual, 'log').equals(['a', 'b']);
const failures = {
  error: (check) => check(87).isError('NONE'),
  fewer: log(['a']),
  offset: (check) => check(1n).equals(2n),
  repeated: log(['a', 'b', 'b']),
  accepted: (check) => check(0).isError('INVALID_PRODUCER_EPOCH'),
};

const ending = { kind: 'untestable', cause: 'setting', reason: '' };

function judged(fail, unmet, { id = 'GUA-014', ...facts } = {}) {
  const observations = [];
  const check = makeExpect([id], (each) => observations.push(each));
  fail((actual, meaning) => check(id, actual, 'the value', meaning));
  const trace = withUnmetPrecondition(
    { observations, counters: {}, ...facts },
    { label: 'setting', ending, ...unmet },
  );
  return judge({ id: 'a/b', checks: [id] }, trace, { profiles: ['protocol'], release: '4.3.1' });
}

test.each([
  [{}, 'error'],
  [{ changesLog: true }, 'error fewer offset'],
  [{ isConditionOf: () => true }, 'error fewer offset accepted'],
  [{ changesLog: true, spares: () => true }, ''],
  [{ changesLog: true, checksBefore: 1 }, ''],
])('without the precondition %o these are untestable: %s', (unmet, dependent) => {
  for (const [name, fail] of Object.entries(failures)) {
    const verdict = dependent.includes(name) ? 'untestable' : 'fail';
    expect(judged(fail, unmet), name).toMatchObject({ verdict, checks: [{ verdict }] });
  }
});

test.each([
  ['retention.ms', false, 'GUA-014', 'untestable'],
  ['min.insync.replicas', false, 'GUA-014', 'fail'],
  ['flush.messages', false, 'RCV-001', 'fail'],
  ['flush.messages', true, 'RCV-001', 'untestable'],
])('without %s (refused: %s), fewer records under %s give %s', (name, isRefused, id, verdict) => {
  expect(judged(failures.fewer, unmetSetting({ name, isRefused }), { id }).verdict).toBe(verdict);
});

test('a loss at which the case has ended counts beside an outage', () => {
  const loss = { kind: 'unexpected', diagnosis: 'missing', message: '', consequence: 'lost' };
  const outage = { ending: { kind: 'gone', how: 'timeout', message: '' } };
  expect(judged(() => undefined, outage, { ending: loss })).toMatchObject({
    verdict: 'timeout',
    checks: [{ verdict: 'fail', consequence: 'lost' }],
  });
});
