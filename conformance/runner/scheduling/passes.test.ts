/**
 * Goal    a run that ends before all cases ran has run the most productive ones, and names the rest.
 * Method  the order for durations made here, and a run that is stopped after its second case.
 */
import { expect, test } from 'vitest';
import { featureOfCase } from '../../../spec/features/index.ts';
import { type CaseDefinition, defineCase } from '../../case.ts';
import { durationsIn, recordedDurations } from '../durations.ts';
import { groupCases } from '../plan.ts';
import { parsePattern, wantsAxis } from '../selection.ts';
import { outlineSuite } from '../suite.ts';
import { crashingSubject } from '../testing/crashing.ts';
import finds from './finds.json' with { type: 'json' };
import { endedInTime } from './left-out.ts';
import { bestValues, faultRounds, firstCases, groupsInOrder, withShortEnd } from './order.ts';
import { mostRequirementsFirst, passesOf } from './passes.ts';
import { Run } from './run.ts';
import { timeIsUp } from './run-record.ts';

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

test('the first passes have each harmless case but those of quotas, and begin with quick faults and the first tests', async () => {
  const suite = await outlineSuite();
  const passes = passesOf(suite, recordedDurations, '4.3.1', (id) => id === 'guarantees/agreement');
  const brief = passes.filter(({ isBrief }) => isBrief).flatMap(({ cases }) => cases);
  expect(brief.map(({ id }) => id).sort()).toEqual(
    suite
      .filter(({ mayDamage, checks }) => !mayDamage && featureOfCase(checks)?.id !== 'quotas')
      .map(({ id }) => id),
  );
  expect(passes.at(-1)).toEqual({ cases: suite, isBrief: false });
  expect(passes[0].cases.map(({ id }) => id)).toEqual(
    expect.arrayContaining([
      faultRounds,
      'guarantees/agreement',
      'produce/read-your-write',
      'compaction/tombstones',
    ]),
  );
  const groups = groupsInOrder(groupCases(brief), ({ id }) => recordedDurations.of(id), 8);
  expect(groups.slice(0, firstCases.length).map(({ cases }) => cases[0].id)).toEqual(firstCases);
});

test('a case that finds a known bug comes before one that finds none, unless it is much longer', () => {
  const [id] = Object.entries(finds).find(([name, { bugs }]) => bugs > 0 && !name.includes('['));
  const groups = groupCases(['a/none', id].map((each) => make(each, ['META-001'], { destructive: true })));
  const firstWith = (ms) => groupsInOrder(groups, (each) => (each.id === id ? ms : 1), 8)[0].cases[0].id;
  expect([firstWith(1), firstWith(1e7)]).toEqual([id, 'a/none']);
});

test('a whole run keeps the order of its first half, and ends with the shortest groups', () => {
  const groups = groupCases([...'abcdefghijkl'].map((id) => make(id, ['META-001'], { destructive: true })));
  const ordered = withShortEnd(groups, ({ id }) => id.codePointAt(0), 8);
  expect(ordered.map(({ cases }) => cases[0].id).join('')).toBe('abcdeflkjihg');
});

test('a brief pass has the values that find known bugs, or else the newest version', () => {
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
    make('a/one', ['META-001'], { axes: { size: [1, 2] } }),
    make('a/two', ['META-003']),
    make('a/three', ['META-001', 'META-002']),
  ];
  let judged = 0;
  const run = new Run({
    subject: crashingSubject({ lifecycle: true }),
    cases,
    select: [],
    claims: { profiles: ['protocol'], release: '4.3.1' },
    allowCrash: false,
    jobs: 1,
    seed: 1,
    timeoutScale: 1,
    failFast: false,
    plan: (some) => passesOf(some, durationsIn({ 'a/one': 1, 'a/two': 2, 'a/three': 900 }), '4.3.1'),
    signal: limit.signal,
    listener: {
      opened: () => undefined,
      started: () => undefined,
      judged: () => void (++judged === 2 && limit.abort(timeIsUp)),
      note: () => undefined,
      keepEvidence: () => [],
    },
  });
  const { results, leftOut, notRun, stoppedEarly } = endedInTime(await run.go(), cases, 60_000);
  expect(results.map(({ caseId, axes }) => [caseId, axes])).toEqual([
    ['a/one', { size: 1 }],
    ['a/two', {}],
  ]);
  expect(leftOut).toEqual({
    reason: '--budget 60s',
    cases: ['a/three'],
    partly: ['a/one'],
    requirements: ['META-002'],
  });
  expect([notRun, stoppedEarly]).toEqual([undefined, undefined]);
});

test('an axis value with commas can be selected', () => {
  const patterns = [parsePattern('a/b[how=kill, indexes lost,version=3]')];
  expect(wantsAxis(patterns, 'a/b', { how: 'kill, indexes lost', version: 3 })).toBe(true);
  expect(wantsAxis(patterns, 'a/b', { how: 'kill', version: 3 })).toBe(false);
});
