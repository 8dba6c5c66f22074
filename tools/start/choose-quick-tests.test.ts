/** Tests the rule that chooses the quick tests, with invented cases for real requirements. */
import { expect, test } from 'vitest';
import { chooseQuickTests } from './choose-quick-tests.ts';

/** Chooses among cases that all check the requirement, and that each kill one of its mutants. */
const chosenFor = (requirement, cases, recorded = {}) =>
  Object.keys(
    chooseQuickTests({
      cases: cases.map((each) => ({ ...each, checks: [requirement] })),
      mutants: cases.map(({ id }) => ({ id, requirement, killedBy: id })),
      recorded,
      deciding: {},
    }),
  );

test('takes the cheapest test that a usual subject can run', () => {
  const cases = [
    { id: 'a/five', nodes: 5, destructive: true },
    { id: 'a/three', nodes: 3, destructive: true },
    { id: 'a/files', needs: ['dataDir'] },
  ];
  expect(chosenFor('ELE-001', cases)).toEqual(['a/three']);
});

test('gives a requirement a test in each of its modes', () => {
  const cases = [
    { id: 'a/kraft', controllers: 1 },
    { id: 'a/zk', needs: ['zookeeper'] },
  ];
  expect(chosenFor('ELE-001', cases)).toEqual(['a/kraft', 'a/zk']);
});

test('names the parameters that kill the mutant, except for versions', () => {
  const axes = { how: ['kill', 'stop'], version: { api: 'Fetch' } };
  const recorded = { 'a/b': 'a/b[how=stop,version=4]' };
  expect(chosenFor('ELE-001', [{ id: 'a/b', axes }], recorded)).toEqual(['a/b[how=stop]']);
});

test.each([
  ['RET-011', 'loses data in ordinary traffic', ['a/shared'], []],
  ['RET-008', 'loses data in a race', ['a/shared'], []],
  ['GRP-008', 'stalls a client in ordinary traffic', ['a/shared'], []],
  ['GRP-024', 'stalls a client only in rare cases', [], []],
  ['BAT-002', 'needs invalid input', [], []],
  ['PRD-002', 'harms no data and no client', [], []],
  ['ELE-001', 'is in a core mechanism', ['a/shared'], ['a/own']],
])('chooses by harm and cost for %s, whose violation %s', (id, _, ifShared, ifOwn) => {
  expect(chosenFor(id, [{ id: 'a/shared' }])).toEqual(ifShared);
  expect(chosenFor(id, [{ id: 'a/own', destructive: true }])).toEqual(ifOwn);
});

test('names a requirement whose cases kill no mutant', () => {
  const sources = { cases: [{ id: 'a/b', checks: ['MEM-004'] }], mutants: [], recorded: {}, deciding: {} };
  expect(() => chooseQuickTests(sources)).toThrow('--quick has no test for MEM-004');
});
