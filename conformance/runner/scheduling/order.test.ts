/**
 * Goal    a run that ends before all cases ran has run the most productive ones, and names the rest.
 * Method  the order for durations made here, and a run that is stopped after its second case.
 */
import { expect, test } from 'vitest';
import { type CaseDefinition, defineCase } from '../../case.ts';
import { timeIsUp } from '../execution/run-stop.ts';
import { parsePattern, wantsAxis } from '../selection.ts';
import { crashingSubject } from '../testing/crashing.ts';
import { runWithDefaults } from '../testing/scheduled-cases.ts';
import finds from './finds.json' with { type: 'json' };
import { bestValues, mostRequirementsFirst, worthOf } from './order.ts';
import { endedInTime } from './run-outcome.ts';

const make = (id: string, checks: string[], more: object = {}): CaseDefinition =>
  defineCase({ id, why: 'for this test', checks: checks as never, run: async () => undefined, ...more });

test('cases that check more in less time come first, repeated checks last', () => {
  const cases = [
    make('a/long', ['PRD-001', 'PRD-002']),
    make('a/again', ['PRD-003']),
    make('a/short', ['PRD-003']),
    make('a/both', ['PRD-001', 'PRD-003']),
  ];
  const ms = { 'a/long': 100, 'a/again': 5, 'a/short': 2, 'a/both': 40 };
  const ordered = mostRequirementsFirst(cases, ({ id }) => ms[id as keyof typeof ms]);
  expect(ordered.map(({ id }) => id)).toEqual(['a/short', 'a/both', 'a/long', 'a/again']);
});

test('a case that finds a listed bug is worth more than one that finds none', () => {
  const [id] = Object.entries(finds).find(([name, { bugs }]) => bugs > 0 && !name.includes('['));
  expect(worthOf(make(id, ['META-001']))).toBeGreaterThan(worthOf(make('a/none', ['META-001'])));
});

test('the best values are those that find listed bugs, or else the newest version', () => {
  const [, id, situation] = Object.keys(finds)
    .map((name) => /^(.*)\[situation=([^,]*)]$/.exec(name))
    .find(Boolean);
  expect(bestValues({ id }, [{ situation: 'other' }, { situation }])).toEqual([{ situation }]);
  const values = [1, 2].flatMap((size) => [3, 4].map((version) => ({ size, version })));
  const axes = { size: [1, 2], version: { api: 'Produce' } };
  expect(bestValues({ id: 'a/one', axes }, values)).toEqual([{ size: 1, version: 4 }]);
});

test('a run whose time is up says what it left out', async () => {
  const limit = new AbortController();
  const cases = [
    make('produce/read-your-write', ['META-001'], { axes: { size: [1, 2] } }),
    make('fetch/long-poll', ['META-003']),
    make('a/three', ['META-001', 'META-002'], { destructive: true }),
  ];
  let judged = 0;
  const outcome = await runWithDefaults(crashingSubject({ canRestart: true }), cases, {
    jobs: 1,
    scope: 'whole',
    plan: (some) => [{ cases: some }],
    signal: limit.signal,
    listener: { judged: () => void (++judged === 2 && limit.abort(timeIsUp)) },
  });
  const { results, leftOut, notRun, stoppedEarly } = endedInTime(outcome, cases, 60_000);
  expect(results.map(({ caseId, axes }) => [caseId, axes]).sort()).toEqual([
    ['fetch/long-poll', {}],
    ['produce/read-your-write', { size: 1 }],
  ]);
  expect(leftOut).toEqual({
    reason: '--budget 60s',
    cases: ['a/three'],
    partly: ['produce/read-your-write'],
    requirements: ['META-002'],
  });
  expect([notRun, stoppedEarly]).toEqual([undefined, undefined]);
});

test('a parameter value with commas can be selected', () => {
  const patterns = [parsePattern('a/b[how=kill, indexes lost,version=3]')];
  expect(wantsAxis(patterns, 'a/b', { how: 'kill, indexes lost', version: 3 })).toBe(true);
  expect(wantsAxis(patterns, 'a/b', { how: 'kill', version: 3 })).toBe(false);
});
