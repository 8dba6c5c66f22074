/**
 * Goal    generated mutants change what they say, and the search counts only a mutant that fails a case
 *         alone.
 * Method  a small source text; a search over invented trials; one search with a real process.
 */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { refusalOf } from '../../../conformance/runner/case-needs.ts';
import { loadCases } from '../../../conformance/runner/suite.ts';
import { newestRelease } from '../../../spec/protocol/releases.ts';
import { folderOfTest } from '../../../tests/support/temporary-folder.ts';
import { openLikeExample } from './example-cluster.ts';
import { instrument, Switches } from './instrument.ts';
import { mutationsOf } from './mutations.ts';
import { Search } from './search.ts';
import { Trials } from './trials.ts';

const text = `function check(size, seen) {
  assert(size >= 0, 'a size is not negative');
  seen.push(size);
  return size > 10 && size < 20 ? errorCodes.MESSAGE_TOO_LARGE : 0;
}`;

const mutations = await mutationsOf('example.ts', text);
const idOf = (to) => mutations.find((mutation) => mutation.to === to).id;

function run(size, on = []) {
  const switches = Object.assign(new Switches(), { on: new Set(on) });
  const errorCodes = { MESSAGE_TOO_LARGE: 10, UNKNOWN_SERVER_ERROR: -1 };
  const make = new Function(
    'mutantSwitches',
    'errorCodes',
    'assert',
    `return ${instrument(text, mutations)}`,
  );
  const seen = [];
  const result = make(switches, errorCodes, () => {})(size, seen);
  return { result, seen, reached: switches.reached };
}

test('changes bounds, statements and error codes, each only while it is on, and no assertion', () => {
  expect(mutations.filter(({ line }) => line === 2)).toEqual([]);
  expect(run(10)).toMatchObject({ result: 0, seen: [10] });
  expect(run(10, [idOf('size >= 10')]).result).toBe(10);
  expect(run(10, [idOf('undefined')]).seen).toEqual([]);
  expect(run(15, [idOf('errorCodes.UNKNOWN_SERVER_ERROR')]).result).toBe(-1);
});

test('notes a mutant that is off only where it would give another value', () => {
  expect(run(10).reached).toContain(idOf('size >= 10'));
  expect(run(11).reached).not.toContain(idOf('size >= 10'));
});

const candidates = (ids) => ids.map((id) => ({ id, relevance: () => 1 }));
const results = (findings) => Object.fromEntries([...findings].map(([id, { result }]) => [id, result]));

test('finds a mutant on the last case, but not one that warns or fails only beside another', async () => {
  const cases = [1, 2, 3, 4, 5].map((id) => ({ id: String(id) }));
  const reached = ['late', 'warns', 'left', 'right'];
  const verdictOf = (caseId, on) => {
    if (caseId === '5' && on.includes('late')) return 'fail';
    if (on.includes('left') && on.includes('right')) return 'fail';
    return on.includes('warns') ? 'warn' : 'pass';
  };
  const trials = {
    jobs: 2,
    atLoad: new Set(),
    findMutantsAtLoad: async () => {},
    record: async ({ caseId }) => ({ verdict: 'pass', reached, cpuMs: Number(caseId) }),
    run: async ({ caseId }, on) => ({ verdict: verdictOf(caseId, on), reached: on }),
    stop: () => {},
  };
  const findings = await new Search(trials, cases, () => {}).run(candidates([...reached, 'dead']));
  expect(results(findings)).toEqual({
    late: 'fail',
    warns: 'warn',
    left: 'pass',
    right: 'pass',
    dead: 'unreached',
  });
});

test('a real case fails on a field that it checks, and a continued search runs nothing again', async () => {
  const folder = folderOfTest('ktck-score-');
  const cases = await loadCases(['produce/invalid-acks']);
  const expected = {
    'Produce.responses.partitionResponses.errorCode': 'fail',
    'Produce.throttleTimeMs': 'pass',
    'Heartbeat.errorCode': 'unreached',
  };
  const search = async () => {
    const running = new Search(new Trials({ journal: join(folder, 'journal'), jobs: 1 }), cases, () => {});
    return { found: results(await running.run(candidates(Object.keys(expected)))), runs: running.baselines };
  };
  const first = await search();
  expect(first.found).toEqual(expected);
  // The measured processor times are the same only if they come from the journal.
  expect(await search()).toEqual(first);
});

test.for(['kraft', 'zk'])(
  'the subject like examples/cluster offers only brokers to a case: %s',
  async (mode) => {
    const release = mode === 'zk' ? '3.9.2' : newestRelease;
    const subject = await openLikeExample({ profiles: ['protocol'], release, mode });
    const { ok } = await subject.call('cluster.start', { config: {} });
    expect(ok.nodes).toHaveLength(3);
    expect(await subject.call('wire.open', { node: 3 })).toHaveProperty('ok');
    expect(await subject.call('wire.open', { node: 4 })).toHaveProperty('unsupported');
    expect(await subject.call('wire.listen', {})).toHaveProperty('unsupported');
    expect(await subject.call('disk.list', { node: 1, path: '' })).toHaveProperty('unsupported');
    expect([...subject.capabilities].filter((name) => /dataDir|listen|remote|accounts/.test(name))).toEqual(
      [],
    );
  },
);

test('it runs the cases that lose one of three controllers', async () => {
  const claims = { profiles: ['protocol', 'isr'], release: newestRelease, allowCrash: false };
  const subject = await openLikeExample(claims);
  const cases = await loadCases(['guarantees/lost-controllers', 'membership/new-controller']);
  expect(cases.map((each) => refusalOf(each, subject, claims))).toEqual([undefined, undefined]);
});
