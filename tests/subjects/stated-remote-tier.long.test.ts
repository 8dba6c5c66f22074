/**
 * Tests the cases of tiered storage on brokers that a subject file describes. The simulated reference stands
 * in for them.
 */
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { stepsFor } from '../../cli/subjects/additions.ts';
import { withStatedFacts } from '../../cli/subjects/stated-facts.ts';
import { parseSubjectFile } from '../../cli/subjects/subject-file.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { allProfiles, briefSuite, isThorough, limits, lineOf, simRun } from '../support/sim-run.ts';
import { folderOfFile } from '../support/temporary-folder.ts';

const home = folderOfFile('ktck-remote-tier-');
const claims = { profiles: ['protocol'], release: newestRelease } as const;

const tiered = (await briefSuite()).filter(({ needs = [] }) => needs.includes('remote'));
const some = tiered.filter(
  ({ id }) => isThorough || /\/(read-across-tiers|delete-records|boundaries)$/.test(id),
);
const frequent = { 'log.retention.check.interval.ms': '200', 'log.initial.task.delay.ms': '200' };
const withTier = {
  ...frequent,
  'remote.log.storage.system.enable': 'true',
  'remote.log.manager.task.interval.ms': '200',
};

/** A broker that runs with settings of its own, and takes none from the runner. */
async function described(keys, settings = {}) {
  const inner = await openSimulated(allProfiles);
  const capabilities = [...inner.capabilities].filter(
    (each) => !['config', 'remote', 'objects'].includes(each),
  );
  const call = async (operation, args) =>
    await inner.call(operation, operation === 'cluster.start' ? { ...args, config: settings } : args);
  const subject = { ...inner, call, capabilities: new Set(capabilities), openAnother: async () => subject };
  const file = parseSubjectFile(
    join(home, 'ktck.subject.yaml'),
    `schemaVersion: 1\nname: b\nversion: 1\nkind: broker\n${keys}`,
  );
  return await withStatedFacts({ scheme: 'b', open: async () => subject }, file).open('b', { progress() {} });
}

async function resultsOf(subject, cases = some) {
  const { results } = await simRun(subject, cases, {}, { claims });
  return results.filter(({ verdict }) => verdict !== 'inapplicable');
}

const waits = 'waits: { tieringMs: 2000 }';

test.each([
  ['is visible', 'remoteTier: {}', withTier],
  ['is hidden', 'remoteTier: { boundary: hidden }', withTier],
  ['does not exist', 'remoteTier: { boundary: none, topicConfig: {} }', frequent],
])('no case fails a correct broker whose boundary %s', limits, async (_, tier, settings) => {
  const results = await resultsOf(await described(`${tier}\n${waits}`, settings));
  expect(results.filter(({ verdict }) => verdict !== 'pass' && verdict !== 'untestable').map(lineOf)).toEqual(
    [],
  );
  expect(results.filter(({ verdict }) => verdict === 'pass').length).toBeGreaterThan(results.length / 2);
});

test.each([
  ['', /add remoteTier to the subject file/],
  ['remoteTier: {}', /add waits\.tieringMs to the subject file/],
  [
    `remoteTier: { topicConfig: {} }\n${waits}`,
    /check waits\.tieringMs and remoteTier.*the last value was 0/,
  ],
])('with "%s" the cases are untestable, and say what to add', limits, async (keys, reason) => {
  const results = await resultsOf(
    await described(keys),
    tiered.filter(({ id }) => id === 'tiered/delete-records'),
  );
  expect(results).toMatchObject([{ verdict: 'untestable', reason: expect.stringMatching(reason) }]);
});

test('ktck doctor names the keys of the remote tier', async () => {
  const steps = stepsFor(tiered, await described(''), claims).map(({ text }) => text);
  expect(steps.slice(0, 1)).toEqual([expect.stringMatching(/^remoteTier: .* and waits: \{tieringMs/)]);
  expect(steps).toContainEqual(expect.stringMatching(/^remoteTier: \{directory/));
});

describe('the directory of the remote objects', () => {
  const directory = join(home, 'bucket');
  mkdirSync(join(directory, 'a'), { recursive: true });
  writeFileSync(join(directory, 'a', 'one'), 'abc');
  const open = async () => await described('remoteTier: { directory: bucket }');

  test('is found beside the subject file, and serves one cluster at a time', async () => {
    const subject = await open();
    expect(await subject.call('remote.list', { prefix: 'a/o' })).toEqual({
      ok: { objects: [{ key: 'a/one', sizeBytes: 3 }] },
    });
    expect(await subject.call('remote.list', { prefix: 'b' })).toEqual({ ok: { objects: [] } });
    expect(subject.openAnother).toBeUndefined();
  });

  test('refuses a key that leaves it', async () => {
    const answer = await (await open()).call('remote.write', { key: 'a/../../outside', bytes: '' });
    expect([answer.error?.code, existsSync(join(home, 'outside'))]).toEqual(['BAD_PATH', false]);
  });

  test('is put back when a run ends during an outage', async () => {
    const subject = await open();
    await subject.call('remote.set', { isDown: true });
    expect(statSync(directory).isFile()).toBe(true);
    await subject.stop();
    expect(readFileSync(join(directory, 'a', 'one'), 'utf8')).toBe('abc');
  });
});
