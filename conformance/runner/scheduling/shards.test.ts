/**
 * Goal    all shards together are the whole selection, whatever their number, and take about the same time.
 * Method  the suite with its recorded durations, and a few cases with durations made here.
 */
import { expect, test } from 'vitest';
import type { CaseDefinition, CaseFacts } from '../../case.ts';
import { groupCases } from '../case-groups.ts';
import { durationsIn, durationsOf, plannedMs, recordedDurations } from '../durations.ts';
import { outlineSuite } from '../suite.ts';
import { casesOfShard, parseShard } from './shards.ts';

const suite = await outlineSuite();
const sum = (cases: readonly CaseDefinition[]): number =>
  groupCases(cases, undefined, true).reduce((total, group) => {
    const times = group.cases.map((each) => plannedMs(each, recordedDurations));
    return total + (group.sharesFaults ? Math.max(...times) : times.reduce((a, b) => a + b));
  }, 0);

test.each([1, 3, 7])('%i shards are the whole suite', (count) => {
  const shards = Array.from({ length: count }, (_, i) =>
    casesOfShard(suite, { index: i + 1, count }, recordedDurations),
  );
  const ids = shards.flat().map(({ id }) => id);
  expect(ids.sort()).toEqual(suite.map(({ id }) => id));
  const longest = Math.max(...suite.map((each) => plannedMs(each, recordedDurations)));
  const loads = shards.map(sum);
  expect(Math.max(...loads) - Math.min(...loads)).toBeLessThanOrEqual(longest);
});

test('a long case is as much as several short ones; an unknown case has the median', () => {
  const cases = ['a', 'b', 'c', 'd', 'new'].map((id) => ({ id }) as CaseFacts);
  const durations = durationsIn({ a: 10, b: 40, c: 10, d: 10 });
  const ids = (index: number): string[] =>
    casesOfShard(cases, { index, count: 2 }, durations).map(({ id }) => id);
  expect([ids(1), ids(2)]).toEqual([['b'], ['a', 'c', 'd', 'new']]);
});

test('a case with a cluster of its own counts with the start of its nodes', () => {
  const cases = [{ id: 'a' }, { id: 'b' }, { id: 'own', destructive: true, nodes: 3 }];
  const durations = durationsIn({ a: 9_000, b: 9_000, own: 1 });
  expect(casesOfShard(cases, { index: 1, count: 2 }, durations)).toEqual([cases[2]]);
  expect(plannedMs(cases[2], { ...durations, nodeMs: 20 })).toBe(61);
});

test('cases that share faults on one kind of cluster are in one shard', () => {
  const more = [{}, { nodes: 3 }, {}, { nodes: 3 }];
  const cases = more.map((facts, at) => ({ id: `${at}`, sharesFaults: true, ...facts }));
  const ids = (index: number): string[] =>
    casesOfShard(cases, { index, count: 2 }, durationsIn({ 0: 9, 1: 3, 2: 8, 3: 2 })).map(({ id }) => id);
  expect([ids(1), ids(2)]).toEqual([
    ['0', '2'],
    ['1', '3'],
  ]);
});

test('a report has the durations of all axis values', () => {
  const run = (durationMs: number, caseId = 'a/b') => ({ caseId, durationMs, checks: [] }) as never;
  const durations = durationsOf({ cases: [run(3), run(4), run(0, 'a/refused')] });
  expect(durations.of('a/b')).toBe(7);
  expect(durations.of('a/refused')).toBeGreaterThan(0);
});

test.each(['0/3', '4/3', '1', '1/0', 'a/b', '1/3/4', '-1/3'])('%s is no shard', (text) => {
  expect(parseShard(text)).toBeUndefined();
});
