/**
 * Goal    a bug that strikes only once is not cleared by a retry, a missing response fails one MUST, and a
 *         loss is told from a wrong offset.
 * Method  real cases on the simulated reference with changed messages. disturbed-mutants.long.test.ts has the
 *         bugs that strike every time.
 */

import { describe, expect, test } from 'vitest';
import { loadMutants, openMutant } from '../../adapters/reference/mutant-adapter.ts';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { attemptsOf, failedChecks, hasFailed } from '../../conformance/judging/attempts.ts';
import { assess } from '../../conformance/judging/verdict/assessment.ts';
import { checkedState } from '../../conformance/judging/verdict/case-outcomes.ts';
import { resultAcrossRuns } from '../../conformance/judging/verdict/result-of.ts';
import { limitationNamed } from '../../conformance/mutants/messages/catalogue.ts';
import { asReal, withLateRequests, withStall } from '../../conformance/mutants/messages/disturbed-subject.ts';
import { withNumbers, withRows } from '../../conformance/mutants/messages/limitation.ts';
import { acknowledgedFencedWrite, lostCommit } from '../../conformance/mutants/messages/wrong-data.ts';
import { loadCases } from '../../conformance/runner/suite.ts';
import { withBaseline } from '../../conformance/runner/testing/made-results.ts';
import { buildBatch, readBatches, specOf } from '../../conformance/wire/batch.ts';
import { joinBytes } from '../../conformance/wire/bytes.ts';
import { isrClaims, openEqualNodes } from '../support/equal-nodes.ts';
import { runCase } from '../support/one-case.ts';
import { allProfiles, briefSuite, everyNth, lineOf, repeating, seed, simRun } from '../support/sim-run.ts';

const again = repeating('tests/guarantees/retries.long.test.ts');
const brief = { skipsRestarts: true };
const oneBroker = async () => await openSimulated(isrClaims);
const once =
  (count = { left: 1 }) =>
  () =>
    count.left-- > 0;

const inFetches = (isOn, change) => ({
  apis: ['Fetch'],
  response: (body) =>
    withRows(body, 'responses.partitions', (row) => {
      if (!row.records?.length || !isOn()) return row;
      const batches = readBatches(row.records).batches.map(specOf);
      return {
        ...row,
        records: joinBytes(batches.map((each) => buildBatch({ ...each, records: each.records.map(change) }))),
      };
    }),
});

describe('a wrong answer fails although the retry passes', () => {
  test.each([
    ['validation/headers', (record) => ({ ...record, headers: [] })],
    ['records/codecs', (record) => ({ ...record, headers: [{ key: 'h', value: 'x' }] })],
  ])('%s, with changed records after an election', async (caseId, change) => {
    const inner = await openEqualNodes(seed);
    const elect = async (name, count) => {
      if (name !== 'Fetch' || count !== 1) return;
      await inner.call('node.pause', { node: 1 });
      await inner.call('time.advance', { ms: 9_000 });
      await inner.call('node.resume', { node: 1 });
      await inner.call('time.advance', { ms: 3_000 });
    };
    const result = await runCase(caseId, inner, [inFetches(once(), change)], elect, brief);
    expect(result, again).toMatchObject({ exitCode: 1, disturbance: expect.any(String) });
  });

  test('a commit that is not returned, before the coordinator moves', async () => {
    let commits = 0;
    const moved = {
      apis: ['FindCoordinator'],
      response: (body) => withNumbers(body, /^nodeId$/, (id) => (commits === 4 ? (id % 3) + 1 : id)),
    };
    const count = (name, times) => {
      if (name === 'OffsetCommit') commits = times;
    };
    const limitations = [limitationNamed('max:OffsetFetch:7'), moved, ...lostCommit(() => commits === 1)];
    const result = await runCase(
      'committed-offsets/last-commit',
      await openEqualNodes(seed),
      limitations,
      count,
      brief,
    );
    expect(result, again).toMatchObject({
      exitCode: 1,
      failed: ['GOF-004'],
      disturbance: expect.any(String),
    });
  });

  test('an assignment in a late response', async () => {
    const inner = await oneBroker();
    const isOn = once();
    const empty = {
      apis: ['SyncGroup'],
      response: (body) => (isOn() ? { ...body, assignment: new Uint8Array() } : body),
    };
    const late = async (name, count) =>
      name === 'SyncGroup' && count === 3 && (await inner.call('time.advance', { ms: 2_100 }));
    const result = await runCase('groups/generations', inner, [empty], late, brief);
    expect(result, again).toMatchObject({
      exitCode: 1,
      failed: ['GRP-015'],
      disturbance: expect.any(String),
    });
  });

  test('a fenced write, also with --continue', async () => {
    const earlier = await runCase('idempotence/epochs', await oneBroker(), acknowledgedFencedWrite(once()));
    const later = await runCase('idempotence/epochs', await oneBroker(), []);
    expect([later.verdict, resultAcrossRuns(earlier, later).verdict]).toEqual(['pass', 'fail']);
  });
});

describe('a missing or unreadable response fails PIPE-011, and leaves the requirements of its case undecided', () => {
  test.each([
    ['closes:Produce:10', 'produce/leader-hint', 'PRD-033'],
    ['drops:Produce:10', 'produce/leader-hint', 'PRD-033'],
    ['truncates:Produce:10', 'produce/leader-hint', 'PRD-033'],
    ['closes:Heartbeat:0', 'groups/generations', 'GRP-004'],
  ])('%s in %s', async (name, caseId, requirement) => {
    const result = await runCase(
      caseId,
      await openEqualNodes(seed),
      [limitationNamed(name)],
      undefined,
      brief,
    );
    expect([result.exitCode, result.failed, checkedState(requirement, [result])], again).toEqual([
      1,
      ['PIPE-011'],
      'untestable',
    ]);
    const baseline = { schemaVersion: 2, failures: [{ requirement, reason: 'x' }] };
    expect(assess({ cases: [withBaseline(baseline, result)] }).exitCode).toBe(1);
  });

  test('also after a kill', async () => {
    let wasKilled = false;
    const cut = { apis: ['Produce'], frame: (payload) => (wasKilled ? payload.subarray(0, -1) : payload) };
    const watch = (name) => {
      wasKilled ||= name === 'node.stop';
    };
    const result = await runCase('guarantees/every-broker', await openEqualNodes(seed), [cut], watch, brief);
    expect(result, again).toMatchObject({ exitCode: 1, failed: ['PIPE-011'] });
  });
});

describe('the log decides whether a record is lost', () => {
  const acknowledging = (change) => ({
    apis: ['Produce'],
    response: (body) =>
      withRows(body, 'responses.partitionResponses', (row) =>
        row.errorCode ? row : { ...row, baseOffset: change(row.baseOffset) },
      ),
  });

  test('a retry that is answered with offset 0 is a wrong offset', async () => {
    const mutant = {
      id: 'retry',
      file: 'reference/storage/log/log.ts',
      from: 'const { firstOffset, lastOffset, timestampMs } = verdict.duplicate;',
      to: 'const { firstOffset, lastOffset, timestampMs } = { ...verdict.duplicate, firstOffset: 0 };',
    };
    const subject = await openMutant(mutant, 'builtin:mutant/retry', seed);
    const result = await runCase('properties/idempotence-with-faults', subject, []).finally(subject.stop);
    expect(result.failed.join(), again).toMatch(/IDM-00[17]/);
    expect([result.state, result.readBack?.lost ?? 0], `${result.text}; ${again}`).toEqual([
      expect.not.stringMatching('lost'),
      0,
    ]);
  });

  test('records that are all acknowledged at offset 0 have wrong offsets', async () => {
    const result = await runCase('produce/offsets-in-order', await oneBroker(), [acknowledging(() => 0n)]);
    expect([result.exitCode, result.text]).toEqual([1, expect.stringContaining('served incorrectly')]);
  });

  test('a record that is acknowledged and not appended is lost, without any fault', async () => {
    let writes = 0;
    const answer = ({
      body: {
        topicData: [{ name, topicId }],
      },
    }) =>
      ++writes === 3
        ? { responses: [{ name, topicId, partitionResponses: [{ index: 0, baseOffset: 0n }] }] }
        : undefined;
    const result = await runCase(
      'produce/offsets-in-order',
      await oneBroker(),
      [{ apis: ['Produce'], answer }],
      undefined,
      brief,
    );
    expect(result).toMatchObject({ exitCode: 1, state: 'lost' });
  });
});

const suite = await briefSuite();
const named = (id) => suite.filter((each) => each.id === id);

test.each([
  ['PURG-006-a', 'Fetch'],
  ['PURG-008-a', 'Fetch'],
  ['GRP-009-a', 'SyncGroup'],
  ['GRP-041-a', 'JoinGroup'],
])('%s fails although each %s arrives late', async (id, api) => {
  const mutant = (await loadMutants()).find((each) => each.id === id);
  const subject = await openMutant(mutant, `builtin:mutant/${id}`, seed);
  const cases = await loadCases([mutant.killedBy]);
  for (const ms of [80, 150, 1_000]) {
    const stateOn = async (inner) =>
      checkedState(
        mutant.requirement,
        (await simRun(withLateRequests(inner, api, ms), cases, {}, brief)).results,
      );
    expect([await stateOn(subject), await stateOn(await oneBroker())], `${ms} ms`).toEqual([
      'covered-fail',
      'covered-pass',
    ]);
  }
  await subject.stop();
});

test.each(['groups/slow-members', 'groups/other-broker', 'groups/generations', 'isr/not-the-leader'])(
  'a stall of 7 s at any request of %s fails no correct cluster',
  async (id) => {
    const run = async (at, node) => {
      const { subject, seen } = withStall(await openEqualNodes(seed), at, node, 7_000);
      const { results } = await simRun(asReal(subject), named(id), {}, { claims: isrClaims, ...brief });
      return {
        seen,
        failures: results.filter(hasFailed).map((each) => `node ${node}, request ${at}: ${lineOf(each)}`),
      };
    };
    const moments = (await run(-1, 1)).seen.flatMap((_, at) => [1, 2, 3].map((node) => [at, node]));
    const failures = [];
    for (const [at, node] of everyNth(41, moments)) failures.push(...(await run(at, node)).failures);
    expect(failures, again).toEqual([]);
  },
  3_600_000,
);

test('a broker that closes new connections for 100 ms has not crashed', async () => {
  const inner = await oneBroker();
  let [fromMs, isBegun] = [undefined, false];
  const closed = new Set();
  const call = async (operation, args) => {
    if (operation === 'wire.receive' && closed.has(args.connection)) return { ok: { closed: true } };
    const answer = await inner.call(operation, args);
    if (operation === 'wire.open' && isBegun) {
      fromMs ??= inner.virtualMs();
      if (inner.virtualMs() < fromMs + 100) closed.add(answer.ok.connection);
    }
    return answer;
  };
  const started = () => {
    isBegun = true;
  };
  const { results } = await simRun(
    asReal({ ...inner, call }),
    named('protocol/client-ids'),
    { started },
    brief,
  );
  expect([closed.size > 0, results[0].verdict]).toEqual([true, 'pass']);
});

test.each([
  ['in one attempt', false, 0],
  ['for good', true, 1],
])('a node that is fenced %s, and lists no broker', async (_, staysFenced, exitCode) => {
  let isFenced = false;
  const before = (name, count) => {
    if (name === 'CreateTopics') isFenced = count === 1 || staysFenced;
  };
  const response = (body) => (isFenced ? { ...body, brokers: [], controllerId: -1, topics: [] } : body);
  const limitations = [{ apis: ['Metadata'], response }];
  const result = await runCase('guarantees/one-log', await openEqualNodes(seed), limitations, before, brief);
  expect(result, lineOf(result)).toMatchObject({ exitCode, otherAttempts: [expect.anything()] });
});

test.each([
  ['in one attempt', false, 0],
  ['in each attempt', true, 1],
])('a situation in which all brokers are fenced %s', async (_, recurs, exitCode) => {
  let isFenced = false;
  const before = (name, count) => {
    if (name === 'cluster.start') isFenced = false;
    if (name === 'CreateTopics') isFenced ||= count === 1 || recurs;
  };
  const response = (body) => (isFenced ? { ...body, brokers: [], controllerId: -1, topics: [] } : body);
  const subject = { ...(await openSimulated(allProfiles)), mostBrokers: 3 };
  const result = await runCase('situations/late', subject, [{ apis: ['Metadata'], response }], before, brief);
  const failed = attemptsOf(result).flatMap(failedChecks);
  expect(failed.map(({ req }) => req)).toContain('META-017');
  expect(result.exitCode, lineOf(result)).toBe(exitCode);
});

test.each([
  [{}, 'pass'],
  [{ 'log.cleaner.io.max.bytes.per.second': '1000000000' }, 'untestable'],
  [{ 'log.cleaner.enable': 'false' }, 'untestable'],
])('with %o, the deletion during a cleaning gets the verdict %s', async (changes, verdict) => {
  const [definition] = named('compaction/deleted-while-cleaned');
  const config = { ...definition.config, ...changes };
  const { results } = await simRun(await oneBroker(), [{ ...definition, config }], {}, brief);
  expect(results[0].verdict, lineOf(results[0])).toBe(verdict);
});
