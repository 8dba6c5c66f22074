/**
 * Goal    reports that are not all shards of one run are refused with a sentence that names them.
 * Method  reports made here; cli/shards.long.test.ts merges real ones.
 */
import { expect, test } from 'vitest';
import type { Report } from '../../judging/report.ts';
import { merged, type Part, whyNotOneRun } from './merge.ts';

interface Facts {
  readonly seed?: number;
  readonly version?: string;
  readonly casesDigest?: string;
  readonly shardPlan?: string;
  readonly caseId?: string;
  readonly release?: string;
  readonly apiVersions?: Readonly<Record<string, string>>;
}

function part(path: string, shard: string | undefined, facts: Facts = {}): Part {
  const { seed = 1, version = '1', casesDigest = 'x', shardPlan = 'p', release = '4.3.1' } = facts;
  const { apiVersions = { Fetch: '4-17' } } = facts;
  const header = {
    runId: path,
    startedAt: `2026-01-01T00:00:0${shard?.[0] ?? 0}Z`,
    suite: { casesDigest },
    subject: {
      name: 'mine',
      version,
      address: 'exec:x',
      identity: { apiVersions },
      claims: { release, profiles: [] },
    },
    invocation: { argv: ['run', 'x', '--shard', shard, '--strict'], seed, shard, shardPlan },
  };
  const cases = [{ caseId: facts.caseId ?? `a/${path}`, axes: {}, startedAt: 5 }];
  return { path, report: { header, cases, summary: { leftovers: [] }, footer: {} } as unknown as Report };
}
const first = part('one', '1/2');

test.each<[string, Part[]]>([
  [
    'two and one do not belong together: they differ in the suite.',
    [part('two', '2/2', { casesDigest: 'y' })],
  ],
  ['two and one do not belong together: they differ in the subject.', [part('two', '2/2', { version: '2' })]],
  ['two and one do not belong together: they differ in the seed.', [part('two', '2/2', { seed: 2 })]],
  [
    'two and one do not belong together: they differ in the release or the profiles.',
    [part('two', '2/2', { release: '3.9' })],
  ],
  [
    'two and one do not belong together: they differ in the API versions of the subject.',
    [part('two', '2/2', { apiVersions: { Fetch: '4-18' } })],
  ],
  ['two and one do not belong together: they differ in the number of shards.', [part('two', '2/3')]],
  [
    'two and one do not belong together: they differ in the selected cases, or the durations by which they were divided.',
    [part('two', '2/2', { shardPlan: 'q' })],
  ],
  ['one and two are both shard 1/2.', [part('two', '1/2'), part('three', '2/2')]],
  ['one and two both have the case a/one.', [part('two', '2/2', { caseId: 'a/one' })]],
  ['The report of shard 2/2 is missing beside one.', []],
  ['two is not a shard: expected the report of a run with --shard.', [part('two', undefined)]],
])('%s', (sentence, others) => {
  expect(whyNotOneRun([first, ...others])).toBe(sentence);
});

test('joins shards of which one began on a cluster with more APIs', () => {
  const apiVersions = { DescribeQuorum: '0-2', Fetch: '4-17' };
  expect(whyNotOneRun([first, part('two', '2/2', { apiVersions })])).toBeUndefined();
});

test('joins the shards in any order', () => {
  const parts = [part('two', '2/2'), first];
  expect(whyNotOneRun(parts)).toBeUndefined();
  const { header, results } = merged(parts);
  expect(header.startedAt).toBe('2026-01-01T00:00:01.000Z');
  expect(header.invocation.argv).toEqual(['run', 'x', '--strict']);
  expect(results.map(({ caseId, startedAt }) => [caseId, startedAt])).toEqual([
    ['a/one', 5],
    ['a/two', 1005],
  ]);
});

test('what the budget of a shard has left out is named, unless another shard has checked it', () => {
  const [one, two] = [part('one', '1/2'), part('two', '2/2')];
  const leftOut = {
    reason: '--budget 60s',
    cases: ['a/x'],
    partly: [],
    requirements: ['PRD-001', 'PRD-002'],
  };
  Object.assign(one.report.summary, { leftOut });
  Object.assign(one.report.cases[0], { verdict: 'untestable', reqs: ['PRD-002'] });
  Object.assign(two.report.cases[0], { verdict: 'pass', reqs: ['PRD-001'] });
  expect(merged([one, two]).leftOut).toEqual({ ...leftOut, requirements: ['PRD-002'] });
});
