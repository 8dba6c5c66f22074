/**
 * Tests that `verify`, `diff`, a baseline, `prune` and the open entries agree on what is fixed, new and
 * undecided.
 */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { changed, linesOf } from '../../reports/baseline/changed-baseline.ts';
import { baselineChanges } from '../../reports/baseline/comparison-text.ts';
import { marked } from '../../reports/baseline/marked-result.ts';
import { differencesOf, exitCodeOfDifferences } from '../../reports/diff/differences.ts';
import { differencesText } from '../../reports/diff/differences-text.ts';
import { findingsOf } from '../../reports/findings.ts';
import { openIn } from '../../reports/open-entries.ts';
import { verificationOf } from '../../reports/verification.ts';
import { checked, ended } from '../../runner/testing/made-results.ts';
import { assess } from './assessment.ts';
import { resultOf } from './result-of.ts';

const exists = () => true;
const record = (results) => changed({ schemaVersion: 1, failures: [] }, { results, exists, reason: 'r' });
const pruned = (before, results) => linesOf(changed(record(before), { results, exists }));
const report = (cases) => ({
  header: {
    subject: { claims: { release: '4.3.1', profiles: [] }, identity: { apiVersions: {} } },
    suite: {},
    invocation: { argv: ['run'], select: [], skip: [] },
  },
  cases,
  summary: { requirements: [] },
  footer: { complete: true },
});
const diff = (before, now) => differencesOf(report(before), report(now));
const diffLines = (before, now) => differencesText(diff(before, now), ['a', 'b']).split('\n');
const verified = (before, ...runs) =>
  verificationOf(findingsOf({ cases: [before] })[0], { cases: runs.slice(0, 1) }, runs.slice(1));

/** Each step is a requirement, a label, and whether the check holds. */
const made = (steps, more = {}, consequence = undefined) =>
  checked(
    (check) => steps.map(([id, label, holds]) => check(id, holds, label, { consequence }).equals(true)),
    more,
  );
const [kill, power] = ['after the kill', 'after the power loss'].map((label) => (holds) => [
  'RCV-001',
  label,
  holds,
]);
const noPower = { leftOut: ['a power loss'] };
const noTopic = { kind: 'inconclusive', cause: 'no-topic', reason: 'x' };
const refusal = { exchange: { api: 'CreateTopics', version: 7, error: 'UNKNOWN_SERVER_ERROR' } };
const closed = { kind: 'unexpected', diagnosis: 'closed', message: 'x' };
const readBack = (holds, ...faults) => ({
  ...made([['ACK-002', 'a record', holds]]),
  readBack: { found: 1, lost: 0, unread: 0, faults },
});
const other = (holds) => ['FET-004', 'x', holds];

test.each([
  ['the fault is left out', false, made([kill(true), power(false)]), made([kill(true)], noPower)],
  ['the same check is made less often', false, made([kill(true), kill(false)]), made([kill(true)], noPower)],
  ['records are read back after another fault', false, readBack(false, 'power loss'), readBack(true, 'kill')],
  [
    'records are read back after the same fault',
    true,
    readBack(false, 'kill'),
    readBack(true, 'kill', 'pause'),
  ],
  [
    'a power loss now finds nothing to remove',
    true,
    readBack(false, 'power loss'),
    { ...readBack(true), readBack: { faults: ['kill'], withoutEffect: ['power loss'] } },
  ],
  [
    'the restart after the case is left out',
    true,
    made([other(false)]),
    { ...made([other(true)]), leftOut: ['x'] },
  ],
  ['both runs leave out the same', true, made([kill(false)], noPower), made([kill(true)], noPower)],
  ['a part after the check is left out', true, made([kill(false)]), made([kill(true)], noPower)],
  ['the preparation fails', false, made([kill(false)]), ended(noTopic, { checks: ['RCV-001'] })],
  ['the connection is closed before', false, made([kill(false)]), ended(closed, { checks: ['RCV-001'] })],
  [
    'the connection is closed afterwards',
    true,
    made([kill(false)]),
    made([kill(true)], { ending: { ...closed, requirement: 'FET-004' } }),
  ],
  ['a later preparation fails', true, made([kill(false)]), made([kill(true)], { ending: noTopic })],
  ['a later check fails', true, made([kill(false)]), made([kill(true), other(false)])],
  [
    'an earlier check stops the case',
    false,
    made([kill(true), other(true), power(false)]),
    made([kill(true), other(false)], { ending: { kind: 'stopped' } }),
  ],
])('if %s, the failure is fixed: %s', (_, isFixed, before, now) => {
  const id = findingsOf({ cases: [before] })[0].requirement;
  expect({
    verify: verified(before, now, now, now).state,
    diff: diff([before], [now]).fixed.includes(id),
    baseline: baselineChanges(record([before]), [now]).some((line) => line.startsWith(`Fixed: ${id}`)),
    isPruned: !pruned([before], [now]).some((line) => line.startsWith(id)),
    isClosed: openIn(report([before]), report([now])).length === 0,
  }).toEqual({
    verify: isFixed ? 'fixed' : 'undecided',
    diff: isFixed,
    baseline: isFixed,
    isPruned: isFixed,
    isClosed: isFixed,
  });
});

test('a row whose fault is left out is undecided, also after an update', () => {
  const [before, now] = [made([kill(true), power(false)]), made([kill(true)], noPower)];
  const baseline = changed(record([before]), { results: [now], exists, reason: 'r' });
  expect(baseline).toEqual(record([before]));
  expect(assess({ cases: [marked(baseline, now)] }).exitCode).toBe(0);
  expect(baselineChanges(baseline, [now])).toEqual(['Undecided: RCV-001: it skipped a power loss']);
});

test('a failed preparation gets one line, and violates nothing', () => {
  const [before, now] = [made([['IDM-011', 'x', true]]), ended(noTopic, { checks: ['IDM-011'], ...refusal })];
  const line = 'Undecided: IDM-011: CreateTopics is answered with UNKNOWN_SERVER_ERROR';
  expect(diffLines([before], [now]).slice(0, 2)).toEqual([
    line,
    'Failures: 0 new, 0 with a changed cause, 0 gone',
  ]);
  expect(exitCodeOfDifferences(diff([before], [now]))).toBe(2);
  expect(baselineChanges(record([before]), [now])).toEqual([line]);
});

test('a response that ends a case is new under its own name', () => {
  const now = ended(closed, { checks: ['FET-004'], ...refusal });
  const line = 'New:   the connection was closed instead of answering CreateTopics';
  expect(diffLines([made([other(true)])], [now])[0]).toBe(line);
  expect(baselineChanges(record([]), [now])).toEqual([line]);
});

const [loss, pass] = [made([kill(false)], {}, 'lost'), made([kill(true)])];
const attempts = (...results) => resultOf(results.map((each, at) => ({ own: { ...each, attempt: at + 1 } })));

test.each([
  ['one loss', loss, 3],
  ['a loss in 1 of 2 attempts', attempts(loss, pass), 5],
  ['a loss in 1 of 3 attempts', attempts(loss, pass, pass), 8],
])('%s is fixed only after several passes, and stays visible until then', (_, before, needed) => {
  const passes = (count) => Array(count).fill(pass);
  expect(verified(before, ...passes(needed - 1))).toMatchObject({
    state: 'undecided',
    needsRepetition: true,
  });
  expect(verified(before, ...passes(needed))).toMatchObject({
    state: 'fixed',
    detail: expect.stringContaining(`${needed} of ${needed} runs`),
  });
  expect(verified(before, pass, pass, loss)).toMatchObject({
    state: 'not fixed',
    detail: expect.stringContaining('1 of 3 runs'),
  });
  expect(diff([before], [pass]).fixed).toEqual([]);
  expect(diffLines([before], [pass])).toContain('Lost records that are not shown to be fixed: RCV-001');
  expect(openIn(report([before]), report([pass]))).toHaveLength(1);
  expect(diff([before], [attempts(...passes(needed))]).fixed).toEqual(['RCV-001']);
});

test('a failure in the rounds of faults is fixed only after as many rounds', () => {
  const after = (rounds, result) => ({ ...result, isDrawn: true, vacuity: { got: { rounds } } });
  const stateAfter = (rounds) => verified(after(40, loss), ...Array(3).fill(after(rounds, pass))).state;
  expect([39, 40].map(stateAfter)).toEqual(['undecided', 'fixed']);
});

test('a wrong value in one of two attempts is new, and one pass does not show that it is fixed', () => {
  const [good, flaky] = [made([other(true)]), made([['META-008', 'x', false]])];
  const race = attempts(flaky, good);
  expect(diff([good], [race])).toMatchObject({ failures: [{ kind: 'new' }] });
  expect(diff([race], [good])).toMatchObject({ fixed: [], failures: [{ kind: 'intermittent' }] });
});

const ids = ['FET-004', 'FET-005', 'PRD-009', 'GRP-007', 'RCV-001'];

/** A check is named by its requirement and label, and so is the bug that fails it. */
const step = fc.record({
  id: fc.constantFrom(...ids),
  label: fc.constantFrom('a', 'b'),
  stops: fc.boolean(),
});
const script = fc.record({
  plain: fc.array(step, { minLength: 1, maxLength: 3 }),
  afterFault: fc.array(step, { maxLength: 2 }),
});
const circumstances = fc.record({
  isSelected: fc.integer({ min: 0, max: 4 }).map(Boolean),
  hasFault: fc.integer({ min: 0, max: 2 }).map(Boolean),
  failsAt: fc.integer({ min: 0, max: 12 }),
  ending: fc.constantFrom(noTopic, closed),
});
const undisturbed = { isSelected: true, hasFault: true, failsAt: -1 };

function runOf(cases, bugs, circumstancesOf) {
  const results = cases.flatMap(({ plain, afterFault }, at) => {
    const { isSelected, hasFault, failsAt, ending } = circumstancesOf(cases[at]);
    const steps = [];
    const more = { id: `a/case-${at}`, checks: [...new Set([...plain, ...afterFault].map(({ id }) => id))] };
    for (const [place, { id, label, stops }] of [...plain, ...afterFault].entries()) {
      const isAfterFault = place >= plain.length;
      if (isAfterFault && !hasFault) {
        Object.assign(more, noPower, { checks: [...new Set(steps.map(([each]) => each))] });
        break;
      }
      const holds = !bugs.includes(`${id} ${label} ${isAfterFault}`);
      if (place === failsAt) more.ending = ending;
      else steps.push([id, label, holds]);
      if (!holds && stops) more.ending ??= { kind: 'stopped' };
      if (more.ending) break;
    }
    return isSelected ? [made(steps, more)] : [];
  });
  // The broker is known to close connections at random.
  return [...results, ended(closed, { id: 'a/closes' })];
}

test('between runs with other selections, faults and failed preparations, only the fix is fixed and nothing is new', () => {
  const bug = fc
    .tuple(fc.constantFrom(...ids), fc.constantFrom('a', 'b'), fc.boolean())
    .map((parts) => parts.join(' '));
  const drawn = fc
    .record({ plain: script, first: circumstances, second: circumstances })
    .map(({ plain, ...rest }) => ({ ...plain, ...rest }));
  let recognised = 0;
  fc.assert(
    fc.property(
      fc.array(drawn, { minLength: 2, maxLength: 5 }),
      fc.array(bug, { minLength: 3, maxLength: 8 }),
      (cases, bugs) => {
        const [fix] = bugs[0].split(' ');
        const rest = bugs.filter((each) => !each.startsWith(fix));
        const before = runOf(cases, bugs, ({ first }) => first);
        const now = runOf(cases, rest, ({ second }) => second);
        const isOther = (id) => id !== fix;

        const { fixed, failures } = diff(before, now);
        const wrong = failures.filter(
          ({ kind, requirement, cause }) =>
            ['new', 'changed'].includes(kind) ||
            (['gone', 'better'].includes(kind) && !cause && isOther(requirement)),
        );
        expect([fixed.filter(isOther), wrong]).toEqual([[], []]);
        recognised += fixed.length;

        const entries = findingsOf({ cases: before }).filter(({ sample }) => sample.endedBy === undefined);
        const states = entries.map((entry) => [
          entry.sample.requirement,
          verificationOf(entry, { cases: now }).state,
        ]);
        expect(states.filter(([id, state]) => state === (isOther(id) ? 'fixed' : 'not fixed'))).toEqual([]);

        const whole = runOf(cases, bugs, () => undisturbed);
        const kept = pruned(whole, now);
        expect(
          linesOf(record(whole)).filter((line) => !kept.includes(line) && !line.startsWith(fix)),
        ).toEqual([]);
        const named = baselineChanges(record(whole), now).filter((line) => line.startsWith('Fixed:'));
        expect(named.filter((line) => !line.startsWith(`Fixed: ${fix} `))).toEqual([]);

        const after = runOf(cases, rest, () => undisturbed);
        const wasReached = whole.filter(({ checks }) =>
          checks.some((each) => each.req === fix && each.verdict === 'fail'),
        );
        expect(diff(whole, after).fixed).toEqual(wasReached.length > 0 ? [fix] : []);
      },
    ),
    { numRuns: 300 },
  );
  expect(recognised).toBeGreaterThan(20);
});
