/**
 * Tests that `verify`, `diff`, a baseline, `prune` and the open entries agree on what is fixed, newly
 * failing and not tested.
 */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { changed, linesOf } from '../../reports/baseline/changed-baseline.ts';
import { baselineChanges } from '../../reports/baseline/comparison-text.ts';
import { byRequirement } from '../../reports/diff/changes-text.ts';
import { differencesOf, exitCodeOfDifferences } from '../../reports/diff/differences.ts';
import { entriesOf } from '../../reports/entries.ts';
import { openIn } from '../../reports/open-entries.ts';
import { verificationOf } from '../../reports/verification.ts';
import { checked, ended } from '../../runner/testing/made-results.ts';
import { emptyBaseline } from '../baseline.ts';
import { resultOf } from './result-of.ts';

const exists = () => true;
const record = (results) => changed(emptyBaseline, { results, exists, reason: 'r' });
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
const having = (state, changes) =>
  byRequirement(changes).flatMap((each) => (each.state === state ? each.id : []));
const fixedIn = (before, now) => having('fixed', diff(before, now).failures);
const attempts = (...results) => resultOf(results.map((each, at) => ({ own: { ...each, attempt: at + 1 } })));
const thrice = (result) => ({ ...result, otherAttempts: [result, result] });
const verified = (before, ...runs) =>
  verificationOf(entriesOf({ cases: [before] })[0], { cases: runs.slice(0, 1) }, runs.slice(1));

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
const skipping = (result, text, requirements = [], cause = 'not-occurred') => ({
  ...result,
  gaps: [{ cause, text, requirements }],
});
const situation = { caseId: 'situations/stop', isDrawn: true };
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
    'a generated test skips fewer checks than before',
    true,
    skipping({ ...made([kill(false)]), ...situation }, 'sessions, groups and cleaning', ['RCV-001']),
    skipping({ ...made([kill(true)]), ...situation, held: {} }, 'sessions and cleaning', ['RCV-001']),
  ],
  [
    'a generated test newly skips checks of the requirement',
    false,
    { ...made([kill(false)]), ...situation },
    skipping({ ...made([kill(true)]), ...situation, held: {} }, 'sessions', ['RCV-001']),
  ],
  [
    'other bugs end a situation early, as they did before',
    true,
    { ...made([kill(false), other(false)]), ...situation, endedEarly: true },
    { ...made([kill(true), other(false)]), ...situation, endedEarly: true, held: {} },
  ],
  [
    'a situation newly ends early',
    false,
    { ...made([kill(false)]), ...situation },
    { ...made([kill(true), other(false)]), ...situation, endedEarly: true, held: {} },
  ],
  [
    'the restart has only the data of other tests',
    false,
    { ...readBack(false, 'kill'), writers: ['a/b'] },
    { ...readBack(true, 'kill'), writers: ['a/c'] },
  ],
  ['both runs leave out the same', true, made([kill(false)], noPower), made([kill(true)], noPower)],
  ['a part after the check is left out', true, made([kill(false)]), made([kill(true)], noPower)],
  ['the preparation fails', false, made([kill(false)]), ended(noTopic, { checks: ['RCV-001'] })],
  [
    'the connection is closed before',
    false,
    made([kill(false)]),
    ended({ ...closed, after: [[]] }, { checks: ['RCV-001'] }),
  ],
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
  const id = entriesOf({ cases: [before] })[0].requirement;
  expect({
    verify: verified(before, now, now, now).state,
    diff: fixedIn([before], [now]).includes(id),
    isClosed: openIn(report([before]), report([thrice(now)])).length === 0,
  }).toEqual({ verify: isFixed ? 'fixed' : 'not tested', diff: isFixed, isClosed: isFixed });
});

test.each([
  ['passes', true, made([kill(true)])],
  ['fails only a later check', true, made([kill(true), other(false)])],
  ['newly skips what the broker does not offer', false, made([kill(true)], noPower)],
  ['skips a part for lack of time', false, skipping(made([kill(true)]), 'a half', [], 'time')],
  ['skips a check of the requirement', false, skipping(made([kill(true)]), 'x', ['RCV-001'], 'not-offered')],
  ['ends early', false, made([kill(true)], { ending: noTopic })],
])('if its test %s, a row of a baseline is fixed: %s', (_, isFixed, now) => {
  const before = [made([kill(false)])];
  expect(having('fixed', baselineChanges(record(before), [thrice(now)]))).toEqual(isFixed ? ['RCV-001'] : []);
  expect(pruned(before, [now])).toHaveLength(isFixed ? 0 : 1);
});

test('a failed preparation is not tested, and violates nothing', () => {
  const [before, now] = [made([['IDM-011', 'x', true]]), ended(noTopic, { checks: ['IDM-011'], ...refusal })];
  const changes = [{ id: 'undecided', test: 'a/b', state: 'not tested' }];
  expect(diff([before], [now]).failures).toMatchObject(changes);
  expect(exitCodeOfDifferences(diff([before], [now]))).toBe(2);
  expect(baselineChanges(record([before]), [now])).toMatchObject(changes);
});

const [loss, pass] = [made([kill(false)], {}, 'lost'), made([kill(true)])];

test.each([
  ['one loss', loss, 3],
  ['a loss in 1 of 2 attempts', attempts(loss, pass), 5],
  ['a loss in 1 of 3 attempts', attempts(loss, pass, pass), 8],
])('verify calls %s fixed only after several passes, and it stays open until then', (_, before, needed) => {
  const passes = (count) => Array(count).fill(pass);
  expect(verified(before, ...passes(needed - 1)).parts).toMatchObject([
    { state: 'not tested', needsRepetition: true },
  ]);
  expect(verified(before, ...passes(needed)).parts).toMatchObject([
    { state: 'fixed', detail: expect.stringContaining(`in ${needed} runs`) },
  ]);
  expect(verified(before, pass, pass, loss).parts).toMatchObject([
    { state: 'still failing', detail: expect.stringContaining('1 of 3 runs') },
  ]);
  expect(openIn(report([before]), report([pass]))).toHaveLength(1);
  expect(fixedIn([before], [attempts(...passes(needed))])).toEqual(['RCV-001']);
});

test('a failure in the rounds of faults is fixed only after as many rounds', () => {
  const after = (rounds, result) => ({ ...result, isDrawn: true, vacuity: { got: { rounds } } });
  const stateAfter = (rounds) => verified(after(40, loss), ...Array(3).fill(after(rounds, pass))).state;
  expect([39, 40].map(stateAfter)).toEqual(['not tested', 'fixed']);
});

test('a wrong value in one of two attempts is new, and one pass does not show that it is fixed', () => {
  const [good, flaky] = [made([['META-008', 'x', true]]), made([['META-008', 'x', false]])];
  const race = attempts(flaky, good);
  expect(diff([good], [race])).toMatchObject({ failures: [{ state: 'newly failing' }] });
  expect(diff([race], [good])).toMatchObject({ failures: [{ state: 'not tested' }] });
});

const ids = ['FET-004', 'CFG-003', 'PRD-009', 'GRP-007', 'RCV-001'];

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
});
const undisturbed = { isSelected: true, hasFault: true, failsAt: -1 };

function runOf(cases, bugs, circumstancesOf) {
  const results = cases.flatMap(({ plain, afterFault }, at) => {
    const { isSelected, hasFault, failsAt } = circumstancesOf(cases[at]);
    const steps = [];
    const more = { id: `a/case-${at}`, checks: [...new Set([...plain, ...afterFault].map(({ id }) => id))] };
    for (const [place, { id, label, stops }] of [...plain, ...afterFault].entries()) {
      const isAfterFault = place >= plain.length;
      if (isAfterFault && !hasFault) {
        Object.assign(more, noPower, { checks: [...new Set(steps.map(([each]) => each))] });
        break;
      }
      const holds = !bugs.includes(`${id} ${label} ${isAfterFault}`);
      if (place === failsAt) more.ending = noTopic;
      else steps.push([id, label, holds]);
      if (!holds && stops) more.ending ??= { kind: 'stopped' };
      if (more.ending) break;
    }
    return isSelected ? [made(steps, more)] : [];
  });
  return results;
}

test('between runs with other selections, faults and failed preparations, only the fix is fixed and nothing is new', async () => {
  const bug = fc
    .tuple(fc.constantFrom(...ids), fc.constantFrom('a', 'b'), fc.boolean())
    .map((parts) => parts.join(' '));
  const drawn = fc
    .record({ plain: script, first: circumstances, second: circumstances })
    .map(({ plain, ...rest }) => ({ ...plain, ...rest }));
  let recognised = 0;
  await fc.assert(
    fc.property(
      fc.array(drawn, { minLength: 2, maxLength: 5 }),
      fc.array(bug, { minLength: 3, maxLength: 8 }),
      (cases, bugs) => {
        const [fix] = bugs[0].split(' ');
        const rest = bugs.filter((each) => !each.startsWith(fix));
        const before = runOf(cases, bugs, ({ first }) => first);
        const now = runOf(cases, rest, ({ second }) => second);
        const isOther = (id) => id !== fix;

        const { failures } = diff(before, now);
        const wrong = failures.filter(
          ({ id, state }) => state === 'newly failing' || (state === 'fixed' && isOther(id)),
        );
        expect(wrong).toEqual([]);
        recognised += having('fixed', failures).length;

        const entries = entriesOf({ cases: before }).filter(({ sample }) => sample.endedBy === undefined);
        const states = entries
          .flatMap((entry) => verificationOf(entry, { cases: now }).parts)
          .flatMap(({ requirement, state }) => (requirement ? [[requirement, state]] : []));
        expect(states.filter(([id, state]) => state === (isOther(id) ? 'fixed' : 'still failing'))).toEqual(
          [],
        );

        const whole = runOf(cases, bugs, () => undisturbed);
        const after = runOf(cases, rest, () => undisturbed);
        const wasReached = whole.filter(({ checks }) =>
          checks.some((each) => each.req === fix && each.verdict === 'fail'),
        );
        expect(fixedIn(whole, after)).toEqual(wasReached.length > 0 ? [fix] : []);
        const others = (lines) => lines.filter((line) => !line.startsWith(fix));
        expect(others(pruned(whole, after))).toEqual(others(linesOf(record(whole))));
      },
    ),
    { numRuns: 300 },
  );
  expect(recognised).toBeGreaterThan(20);
});
