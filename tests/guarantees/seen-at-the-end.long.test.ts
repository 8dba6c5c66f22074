/**
 * Goal    what a run has seen outlives its budget, and harm to acknowledged data comes first.
 * Method  the simulated reference, whose responses change at its first stop, is taken for real processes.
 */
import { describe, expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { CaseEnded, unexpected } from '../../conformance/driver/endings.ts';
import { asReal } from '../../conformance/mutants/messages/disturbed-subject.ts';
import { withRows } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import { entriesOf } from '../../conformance/reports/entries.ts';
import { headlineOf } from '../../conformance/reports/headline.ts';
import { timeIsUp } from '../../conformance/runner/execution/run-stop.ts';
import { endedInTime } from '../../conformance/runner/scheduling/run-outcome.ts';
import { summarise } from '../../conformance/runner/summary.ts';
import { Brokers } from '../../conformance/testkit/cluster/brokers.ts';
import { Partition } from '../../conformance/testkit/cluster/partition-requests.ts';
import { commitRequest, topicsToCommit } from '../../conformance/testkit/groups/commits.ts';
import { wallClock } from '../../conformance/testkit/records/appends.ts';
import { batch, records } from '../../conformance/testkit/records/batches.ts';
import { errorCodes } from '../../spec/protocol/errors.ts';
import { allProfiles, simRun } from '../support/sim-run.ts';

const quick = {
  id: 'a/quick',
  why: '',
  checks: ['PRD-007'],
  run: async ({ expect: check }) => void check('PRD-007', 0).equals(0),
};

const store = async ({ client, topicName }, text) =>
  await client.store(topicName(), 0, batch(records(3, await wallClock(client), text)));

/** A case that writes, restarts the broker, and goes on with `rest`. */
const restarting = (rest) => ({
  ...quick,
  id: 'a/restart',
  destructive: true,
  isOpenEnded: true,
  async run(context) {
    await context.client.createTopic(context.topicName(), { configs: { 'flush.messages': '1' } });
    await store(context, 'old');
    await quick.run(context);
    await context.cluster.restart(1, 'kill');
    await rest?.(context);
  },
});

/** From the stop on, Fetch gets `error` for `errorS` seconds, and the time ends after `budgetS` seconds. */
async function run({
  error,
  errorS = Infinity,
  leaderlessS = 0,
  budgetS = Infinity,
  topics = /^(?!.*control)/,
  rest,
  listener = {},
  troubleBetween,
  staleCommitsS = 0,
}) {
  const inner = await openSimulated(allProfiles);
  const budget = new AbortController();
  let stoppedMs = Infinity;
  const elapsedS = () => (inner.virtualMs() - stoppedMs) / 1000;

  const refuse = (row) => ({ ...row, errorCode: errorCodes[error], records: new Uint8Array() });
  const isRefused = ({ responses }) =>
    error && elapsedS() >= 0 && elapsedS() < errorS && topics.test(responses[0].topic);
  const response = (body) => (isRefused(body) ? withRows(body, 'responses.partitions', refuse) : body);
  const withoutLeader = (body) =>
    elapsedS() >= 0 && elapsedS() < leaderlessS
      ? withRows(body, 'topics.partitions', (row) => ({ ...row, leaderId: -1, errorCode: 5 }))
      : body;
  const withoutCommit = (body, sent) =>
    sent.body.groupId === 'g' && elapsedS() >= 0 && elapsedS() < staleCommitsS
      ? withRows(body, 'topics.partitions', (row) => ({ ...row, committedOffset: -1n }))
      : body;
  const limited = withLimitations(inner, [
    { apis: ['Fetch'], response },
    { apis: ['Metadata'], response: withoutLeader },
    // Without RequireStable, a new coordinator may answer from an old state.
    { apis: ['OffsetFetch'], versions: { OffsetFetch: { min: 1, max: 6 } }, response: withoutCommit },
  ]);
  const call = async (operation, args) => {
    if (operation === 'node.stop') stoppedMs = Math.min(stoppedMs, inner.virtualMs());
    if (operation === 'time.advance' && elapsedS() >= budgetS && !budget.signal.aborted)
      await new Promise(() => budget.abort(timeIsUp));
    return await limited.call(operation, args);
  };

  const selected = [quick, restarting(rest && ((context) => rest(context, inner)))];
  const plan = () => selected.map((each) => ({ cases: [each] }));
  const options = { signal: budget.signal, plan, skipsRestarts: true, failFast: true, troubleBetween };
  const outcome = await simRun(asReal({ ...inner, call }), selected, listener, options);
  const { results: cases, leftOut, stoppedEarly } = endedInTime(outcome, selected, 1_000);

  const summary = { ...summarise(cases, [], false, { summary: { leftOut } }), leftOut };
  const subject = { claims: allProfiles, identity: { apiVersions: { ApiVersions: '0' } } };
  const header = { startedAt: '', tool: {}, subject, invocation: { argv: [] } };
  const report = { header, cases, summary, footer: { complete: !stoppedEarly, stoppedEarly } };
  return {
    report,
    exitCode: summary.exitCode,
    result: cases[1],
    first: entriesOf({ cases, summary })[0],
    tookS: elapsedS(),
  };
}

const untilTheEnd = ({ client }) => client.within(Infinity, async () => false, Boolean);

describe.each(['KAFKA_STORAGE_ERROR', 'UNKNOWN_SERVER_ERROR', 'NOT_LEADER_OR_FOLLOWER'])(
  'a final read that gets %s',
  (error) => {
    const found = expect.stringMatching(`restart-0.*node 1 answers Fetch at offset 0 with ${error}`);

    test('fails with the error and the offset, and the headline says so', async () => {
      const { exitCode, first, report } = await run({ error });
      const answer = expect.stringMatching(/^Failed.* Acknowledged records stayed UNREADABLE: ACK-002/);
      expect([exitCode, first]).toMatchObject([1, { requirement: 'ACK-002', found }]);
      expect(headlineOf(report)).toMatchObject({ tone: 'bad', answer });
    });

    test('is the first entry if the time ends before that is certain', async () => {
      const { exitCode, first, report } = await run({ error, budgetS: 30 });
      expect([exitCode, first]).toMatchObject([2, { verdict: 'inconclusive', found }]);
      expect(headlineOf(report).answer).toMatch(
        /^Undecided.* It is unknown whether all acknowledged data was kept/,
      );
    });

    test('passes if the broker recovers in time', async () => {
      expect(await run({ error, errorS: 50 })).toMatchObject({ exitCode: 0, first: undefined });
    });
  },
);

test.each([
  ['the time ends during an election', { error: 'NOT_LEADER_OR_FOLLOWER', budgetS: 8 }, 0],
  ['the time ends soon after another error', { error: 'KAFKA_STORAGE_ERROR', budgetS: 8 }, 2],
  ['the disk is full', { error: 'KAFKA_STORAGE_ERROR', troubleBetween: () => ({ kind: 'disk' }) }, 2],
  ['the account may not read', { error: 'TOPIC_AUTHORIZATION_FAILED' }, 2],
  ['Fetch has never worked', { error: 'UNKNOWN_SERVER_ERROR', topics: /./ }, 2],
  [
    'an election comes long after the fault',
    { error: 'NOT_LEADER_OR_FOLLOWER', errorS: 100, rest: ({ client }) => client.sleep(70_000) },
    0,
  ],
])('no records are called unreadable if %s', async (_, how, exitCode) => {
  expect((await run(how)).exitCode).toBe(exitCode);
});

test.each([
  ['for good fails', { leaderlessS: Infinity }, 1],
  ['until the time ends is undecided', { leaderlessS: Infinity, budgetS: 25 }, 2],
  ['for a while passes', { leaderlessS: 50 }, 0],
])('a partition with records that has no leader %s', async (_, how, expected) => {
  const { exitCode, first } = await run(how);
  expect(exitCode).toBe(expected);
  if (expected === 1) expect(first.found).toMatch(/unreadable .* named no leader for \d+ s/);
});

test('a final read does not wait for a node that has ended', async () => {
  const rest = async (_, inner) => await inner.call('node.stop', { node: 1, how: 'kill' });
  const { exitCode, tookS } = await run({ rest });
  expect([exitCode > 0, tookS < 30]).toEqual([true, true]);
});

test.each([
  ['NOT_LEADER_OR_FOLLOWER', []],
  ['KAFKA_STORAGE_ERROR', ['unreadable']],
])('a final read after a crash in the rounds waits only for one failover, with %s', async (error, keys) => {
  const rest = () => {
    throw new CaseEnded({ kind: 'gone', how: 'crash', node: 1, exit: 'ended with code 2', message: 'x' });
  };
  const { result, tookS } = await run({ rest, error });
  const failed = result.checks.filter(({ verdict }) => verdict === 'fail');
  expect([result.verdict, failed.map(({ key }) => key)]).toEqual(['crash', keys]);
  expect(tookS).toBeLessThan(30);
});

test('a final read after a crash in the rounds does not call a late commit lost', async () => {
  const rest = async (context) => {
    const partition = new Partition(new Brokers(context), context.topicName());
    const request = commitRequest(context, 'g', topicsToCommit(partition.topic, 0, 1n));
    await partition.brokers.firstUse(() => partition.brokers.findCoordinator('group', 'g'));
    const isCommitted = ({ topics }) => topics[0].partitions[0].errorCode === 0;
    await context.client.within(20_000, () => context.client.call(...request), isCommitted);
    await context.cluster.restart(1, 'clean');
    throw new CaseEnded({ kind: 'gone', how: 'crash', node: 1, exit: 'ended with code 2', message: 'x' });
  };
  const { result } = await run({ rest, staleCommitsS: 50 });
  expect([result.verdict, result.checks.filter(({ verdict }) => verdict === 'fail')]).toEqual(['crash', []]);
  expect(result.whyUnread).toMatch(/group g/);
});

test('a final read after a crash in the rounds still finds lost records', async () => {
  const rest = async ({ cluster, topicName }, inner) => {
    await cluster.stop(1, 'kill');
    await inner.call('disk.remove', { node: 1, path: `${topicName()}-0` });
    await cluster.start(1);
    throw new CaseEnded({ kind: 'gone', how: 'crash', node: 1, exit: 'ended with code 2', message: 'x' });
  };
  const { report } = await run({ rest });
  expect(headlineOf(report).answer).toMatch(/^Failed.* Acknowledged records were LOST/);
});

describe('a case that is cut off keeps', () => {
  test('the failed request that has ended it before its final read', async () => {
    const rest = () => unexpected('undecodable', 'a response cannot be read');
    expect((await run({ error: 'NOT_LEADER_OR_FOLLOWER', budgetS: 8, rest })).exitCode).toBe(1);
  });

  test.each([
    ['a warning', ({ expect: check }) => check.undeclared('FET-020', 1).equals(2), 'warn', /during the case/],
    ['its rounds', ({ evidence }) => evidence('rounds', 29), 'pass', /after round 29/],
  ])('%s, and meets nothing', async (_, act, verdict, text) => {
    const rest = async (context) => {
      act(context);
      await untilTheEnd(context);
    };
    const { result, report, exitCode } = await run({ budgetS: 8, rest });
    expect(result).toMatchObject({
      verdict,
      endedEarly: true,
      gaps: [{ text: expect.stringMatching(text) }],
    });
    expect([exitCode, report.summary.leftOut.partly]).toEqual([0, ['a/restart']]);
  });

  test('a failed check, and says that its other checks were cut off', async () => {
    const rest = async (context) => {
      context.expect('PRD-007', 1).equals(2);
      await untilTheEnd(context);
    };
    expect((await run({ budgetS: 8, rest })).result).toMatchObject({ verdict: 'fail', endedEarly: true });
  });

  test('one entry for a late wait whose requirement has then failed', async () => {
    const rest = async (context) => {
      context.openEnded.noteLate({ requirement: 'GUA-003', text: 'has waited' });
      context.expect.undeclared('GUA-003', 1).equals(2);
      await untilTheEnd(context);
    };
    const { cases, summary } = (await run({ budgetS: 8, rest })).report;
    expect(entriesOf({ cases, summary })).toMatchObject([{ requirement: 'GUA-003' }]);
  });

  test('overwritten records, which are lost', async () => {
    const rest = async (context, inner) => {
      const { client, cluster, topicName } = context;
      await client.leaderOf(topicName());
      await client.fetch(topicName(), 0, 0n);
      await cluster.restart(1, 'kill', () =>
        inner.call('disk.remove', { node: 1, path: `${topicName()}-0` }),
      );
      await store(context, 'new');
      await client.fetch(topicName(), 0, 0n);
      await untilTheEnd(context);
    };
    expect(headlineOf((await run({ budgetS: 60, rest })).report).answer).toMatch(
      /^Failed.* Acknowledged records were LOST/,
    );
  });
});

test('rounds report a lost commit when they see it, and end under --fail-fast', async () => {
  const events = [];
  const rest = ({ expect: check, openEnded }) => {
    check.undeclared('GUA-030', 2, 'the committed offset', 'offset').equals(1);
    events.push(`must end: ${openEnded.mustEnd()}`);
  };
  const { report } = await run({ rest, listener: { failing: () => events.push('printed') } });
  expect(events.slice(0, 2)).toEqual(['printed', 'must end: true']);
  expect(Object.values(headlineOf(report)).join()).toMatch(
    /Acknowledged data was served incorrectly: GUA-030.*stopped early/,
  );
});
