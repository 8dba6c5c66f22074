/**
 * Goal    the reference says the same as Apache Kafka between its nodes, apart from differences with a
 *         reason.
 * Method  the committed recordings of both are compared; `npm run recordings` makes new ones.
 */
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { differencesOf, reasonFor } from './compare.ts';
import { knownDifferences } from './known-differences.ts';
import { readRecordings, withDiagrams, zkRecordingsFolder } from './page.ts';
import { scenarios } from './scenarios.ts';
import { zkScenarios } from './zk-scenarios.ts';

const root = join(import.meta.dirname, '../../..');
const recordings = readRecordings(root);
const inZkMode = readRecordings(root, zkRecordingsFolder);
const committed = [...recordings, ...[...inZkMode].map(([name, one]) => [`zk/${name}`, one] as const)];
const told = (what: string, from = 'broker 2', to = 'broker 1') => ({ from, to, what });
const recorded = (apache: readonly string[], reference: readonly string[]) => ({
  title: '',
  apache: [{ step: 'a step', events: apache.map((what) => told(what)), notes: [] }],
  reference: [{ step: 'a step', events: reference.map((what) => told(what)), notes: [] }],
});

describe('the committed recordings', () => {
  test('contain all scenarios, with the same steps on both products', () => {
    expect([...recordings.keys()].sort()).toEqual(Object.keys(scenarios).sort());
    expect(Object.keys(zkScenarios)).toEqual(expect.arrayContaining([...inZkMode.keys()]));
    for (const [, { apache, reference }] of committed)
      expect(reference.map(({ step }) => step)).toEqual(apache.map(({ step }) => step));
  });

  test.each(committed)('%s: each difference has a reason', (_, one) =>
    expect(differencesOf(one).filter((difference) => reasonFor(difference) === undefined)).toEqual([]),
  );

  test('each known difference occurs', () => {
    const found = new Set(committed.flatMap(([, one]) => differencesOf(one)).map(reasonFor));
    expect(knownDifferences.filter((known) => !found.has(known))).toEqual([]);
  });
});

test('a missing, an additional and a moved event are differences', () => {
  expect(differencesOf(recorded(['a', 'b'], ['a', 'b']))).toEqual([]);
  expect(differencesOf(recorded(['a', 'b'], ['a']))).toMatchObject([{ only: 'Apache Kafka', what: 'b' }]);
  expect(differencesOf(recorded(['a'], ['b', 'a']))).toMatchObject([{ only: 'reference', what: 'b' }]);
  expect(differencesOf(recorded(['a', 'b'], ['b', 'a']))).toHaveLength(2);
});

test('a diagram takes the place of what stood in its block', () => {
  const events = [told('Fetch from 1 ⇒ record 1'), told('broker 1 is fenced', 'controller', 'brokers')];
  const steps = [{ step: 'a record is written', events, notes: ['it is acknowledged'] }];
  const all = new Map([['a-scenario', { title: '', apache: steps, reference: steps }]]);
  const chapter = 'Before.\n<!-- recording: a-scenario -->\n<!-- end -->\nAfter.\n';
  const filled = withDiagrams(chapter, all);
  expect(filled.split('\n')).toEqual([
    'Before.',
    '<!-- recording: a-scenario -->',
    '```text',
    'broker 1    broker 2    broker 3    controller',
    '── a record is written',
    '   │◀──────────┤           │           │  Fetch from 1 ⇒ record 1',
    '   │◀──────────│◀──────────│◀──────────┤  broker 1 is fenced',
    '   it is acknowledged',
    '```',
    '<!-- end -->',
    'After.',
    '',
  ]);
  expect(withDiagrams(filled, all)).toBe(filled);
  expect(() => withDiagrams(chapter.replace('<!-- end -->\n', ''), all)).toThrow('has no <!-- end -->');
  expect(() => withDiagrams(chapter, new Map())).toThrow('there is no recording of a-scenario');
});
