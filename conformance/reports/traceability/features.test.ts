/**
 * Goal    the features divide the requirements, and name only cases, chapters and APIs that exist.
 */
import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { featureOf, featureOfCase, features } from '../../../spec/features/index.ts';
import { requirementIds } from '../../../spec/requirements/index.ts';
import { specifiedRange } from '../../driver/subject/ranges.ts';
import { parsePatterns, selectCases, selectedAxes } from '../../runner/selection.ts';
import { outlineSuite } from '../../runner/suite.ts';

const suite = await outlineSuite();

test('every requirement has exactly one feature', () => {
  const named = features.flatMap(({ areas, also = [] }) => [...areas, ...also]);
  expect(
    named.filter((key, at) => named.indexOf(key) !== at),
    'named by two features',
  ).toEqual([]);
  expect(
    requirementIds.filter((id) => !featureOf(id)),
    'add them in spec/features/features.ts',
  ).toEqual([]);
});

test('every chapter has a feature, and no feature names another chapter', () => {
  const chapters = readdirSync('spec/text').flatMap((name) => /^\d+-(.*)\.md$/.exec(name)?.[1] ?? []);
  expect(new Set(features.flatMap((feature) => feature.chapters))).toEqual(new Set(chapters));
});

test.each(features)('$id has earlier prerequisites, known APIs, and a first test of its own', (feature) => {
  const { needs, apis, furtherApis, firstTest } = feature;
  const earlier = features.slice(0, features.indexOf(feature)).map(({ id }) => id);
  expect(earlier).toEqual(expect.arrayContaining([...needs]));
  for (const [api, version] of Object.entries({ ...apis, ...furtherApis }))
    expect(specifiedRange(api, '4.3.1')?.max, api).toBeGreaterThanOrEqual(version);
  if (feature.id === 'clients') return;
  const { checks = [] } = suite.find(({ id }) => id === firstTest?.case) ?? {};
  expect(checks).toContain(firstTest?.requirement);
  expect([featureOfCase(checks), featureOf(firstTest!.requirement)]).toEqual([feature, feature]);
});

test('a feature selects its cases in all suites, and the suite of the same name', () => {
  const idsOf = (pattern: string): string[] =>
    selectCases(suite, { select: [pattern], skip: [], reqs: [], levels: [] }).map(({ id }) => id);
  expect(idsOf('transactions')).toEqual(expect.arrayContaining([...idsOf('transactions/*'), 'markers/form']));
  expect(idsOf('transactions/*')).not.toContain('markers/form');
  expect(idsOf('indexing')).toContain('offsets/by-time');
  expect(idsOf('fencing')).not.toContain('situations/kill');
  const byTime = suite.find(({ id }) => id === 'offsets/by-time')!;
  expect(selectedAxes(parsePatterns(['indexing']), byTime, [{ version: 1 }])).toHaveLength(1);
});
