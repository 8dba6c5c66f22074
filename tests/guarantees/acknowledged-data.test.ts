/** The checker of acknowledged data, on a simulated broker whose disk or responses change at a restart. */
import { expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { durabilityOf } from '../../conformance/reports/durability.ts';
import { foundIn } from '../../conformance/reports/found-text.ts';
import { exitCodeOf } from '../../conformance/runner/judging/verdicts.ts';
import { timeIsUp } from '../../conformance/runner/scheduling/run-record.ts';
import { withRows } from '../../conformance/self/limited/limitation.ts';
import { withLimitations } from '../../conformance/self/limited/limited-subject.ts';
import { deleteRecords } from '../../conformance/testkit/admin/delete-records.ts';
import { storeOffsets } from '../../conformance/testkit/groups/committed-offsets.ts';
import { wallClock } from '../../conformance/testkit/records/appends.ts';
import { batch, records } from '../../conformance/testkit/records/batches.ts';
import { allProfiles, simRun } from '../support/sim-run.ts';

const writing = (id, { checks = [], ...facts } = {}) => ({
  id,
  why: '',
  checks: ['PRD-007', ...checks],
  ...facts,
  async run({ client, cluster, topicName, expect: check }) {
    const topic = topicName();
    await client.createTopic(topic);
    await client.store(topic, 0, batch(records(3, await wallClock(client))));
    await storeOffsets(client, topic, [{ topic, offset: 2n }]);
    check('PRD-007', 0n).equals(0n);
    if (facts.destructive) await cluster.stop(1, 'kill');
  },
});

/** `afterStop` acts on the stopped broker, unseen by the runner. `answer` may replace the answer to an operation. */
async function run(cases, { afterStop, answer, ...facts } = {}) {
  const inner = await openSimulated(allProfiles);
  const stops = [];
  const call = async (operation, args) => {
    const answered = answer?.(operation, args, stops) ?? (await inner.call(operation, args));
    if (operation !== 'node.stop') return answered;
    stops.push(args.how);
    await afterStop?.(inner, args.how);
    return answered;
  };
  const { results, leftovers } = await simRun({ ...inner, ...facts, call }, cases);
  const verdicts = results.map(({ verdict, checks }) =>
    [verdict, ...new Set(checks.filter((check) => check.verdict !== 'pass').map(({ req }) => req))].join(' '),
  );
  const found = results.flatMap(({ checks }) =>
    checks.filter(({ verdict }) => verdict === 'fail').map(foundIn),
  );
  return {
    verdicts,
    found,
    leftovers,
    exitCode: exitCodeOf(results, false),
    ...durabilityOf({ cases: results }),
  };
}

const wipe = async (subject) => await subject.call('node.wipe', { node: 1 });

test('ordinary cases are read back after a restart and a kill, and their topics are deleted then', async () => {
  expect(await run([writing('a/one'), writing('a/two')], { keepsTopics: true })).toMatchObject({
    verdicts: ['pass', 'pass'],
    leftovers: [],
    text: 'Acknowledged records survived. After kill and restart: 10 read back, 0 could not be read.',
  });
});

test.each(['clean', 'kill'])(
  'a loss at a stop (%s) fails only the case that has made the state',
  async (how) => {
    const afterStop = async (subject, performed) => {
      const { entries } = (await subject.call('disk.list', { node: 1, path: '' })).ok;
      const { name: path } = entries.find(({ name }) => name.endsWith('-two-0'));
      if (performed === how) await subject.call('disk.remove', { node: 1, path });
    };
    expect(await run([writing('a/one'), writing('a/two')], { afterStop })).toMatchObject({
      verdicts: ['fail ACK-002', 'pass'],
      found: expect.arrayContaining([
        expect.stringMatching(/^an acknowledged record is (missing|replaced) \(.*node 1/),
      ]),
      state: 'lost',
      exitCode: 1,
    });
  },
);

/** The clean restart removes the directories that match, and the run ends at the kill. */
async function endedAtKill(lost, reason) {
  const inner = await openSimulated(allProfiles);
  const limit = new AbortController();
  const call = async (operation, args) => {
    const answer = await inner.call(operation, args);
    if (args.how === 'kill') limit.abort(reason);
    if (args.how !== 'clean') return answer;
    const { entries } = (await inner.call('disk.list', { node: 1, path: '' })).ok;
    for (const { name: path } of entries)
      if (lost.test(path)) await inner.call('disk.remove', { node: 1, path });
    return answer;
  };
  const options = { signal: limit.signal, ...(reason && { plan: (cases) => [{ cases, isBrief: false }] }) };
  const { results, partly } = await simRun(
    { ...inner, call },
    [writing('a/one'), writing('a/two')],
    {},
    options,
  );
  return [results.map(({ caseId, verdict }) => `${caseId} ${verdict}`), partly];
}

test('a run that ends during the restarts reports the losses so far, and leaves the other cases open', async () => {
  expect(await endedAtKill(/-two-0$/, timeIsUp)).toEqual([['a/two fail', 'a/one pass'], ['a/one']]);
  expect(await endedAtKill(/-two-0$/)).toEqual([['a/two fail'], undefined]);
  expect(await endedAtKill(/^__consumer_offsets/)).toEqual([['a/one fail', 'a/two fail'], undefined]);
});

test.each([
  [['a'], []],
  [[], ['fail']],
])(
  'a case that has read %j when the time is up gives %j, and its topic is deleted',
  async (read, verdicts) => {
    const inner = await openSimulated(allProfiles);
    const limit = new AbortController();
    const deletions = [];
    const watched = withLimitations(inner, [
      { apis: ['DeleteTopics'], response: (body) => deletions.push(...body.responses) && body },
    ]);
    const endless = {
      ...writing('a/one', { checks: ['LOG-012'] }),
      async run(context) {
        await writing('a/one').run(context);
        context.expect('LOG-012', read, 'the records', 'log').equals(['a']);
        limit.abort(timeIsUp);
        await new Promise(() => undefined);
      },
    };
    const subject = { ...watched, clock: 'real', keepsTopics: true };
    const { results } = await simRun(subject, [endless], {}, { signal: limit.signal });
    expect(results.map(({ verdict }) => verdict)).toEqual(verdicts);
    expect(deletions.at(-1)).toMatchObject({ name: expect.stringMatching(/-one$/), errorCode: 0 });
  },
);

test('a subject without restart and kill is not stopped', async () => {
  const capabilities = new Set(['wire', 'time', 'lifecycle']);
  expect(
    (await run([writing('a/one')], { afterStop: wipe, refusesRestart: true, capabilities })).verdicts,
  ).toEqual(['pass']);
});

test.each([
  ['a/one', {}, 'fail ACK-001'],
  ['a/one', { mayLoseData: 'the disk is volatile' }, 'pass'],
  ['own/one', {}, 'warn ACK-001'],
  ['own/one', { checks: ['ACK-001'] }, 'fail ACK-001'],
])(
  'a topic of %s %j that is gone after the case has left its node down gives %s',
  async (id, facts, verdict) => {
    expect((await run([writing(id, { destructive: true, ...facts })], { afterStop: wipe })).verdicts).toEqual(
      [verdict],
    );
  },
);

test('records that get no answer are neither lost nor have they survived', async () => {
  const answer = (operation, { bytes }, stops) =>
    stops.length > 0 && operation === 'wire.send' && Buffer.from(bytes, 'base64')[5] === 1
      ? { ok: {} }
      : undefined;
  const { verdicts, exitCode, text } = await run([writing('a/one', { destructive: true })], { answer });
  expect([verdicts, exitCode]).toEqual([['inconclusive'], 2]);
  expect(text).toMatch(/^It is unknown.* 0 read back, 3 could not be read/);
});

test.each([
  ['Produce', 'responses.partitionResponses', () => ({ baseOffset: 0n })],
  ['Produce', 'responses.partitionResponses', ({ baseOffset }) => ({ baseOffset: baseOffset + 1n })],
  ['Fetch', 'responses.partitions', ({ highWatermark }) => ({ highWatermark: highWatermark - 1n })],
  ['Fetch', 'responses.partitions', () => ({ records: null })],
  ['OffsetFetch', 'topics.partitions', () => ({ committedOffset: -1n })],
])('a wrong response to %s that needs no fault is no loss (%#)', async (api, path, change) => {
  const response = (body) => withRows(body, path, (row) => ({ ...row, ...change(row) }));
  const subject = withLimitations(await openSimulated(allProfiles), [{ apis: [api], response }]);
  const { results } = await simRun(subject, [writing('a/one'), writing('a/two', { destructive: true })]);
  expect(results[1].readBack.lost).toBe(0);
  expect(durabilityOf({ cases: results }).state).not.toBe('lost');
});

test.each([1n, 3n])('an earliest offset of %s after a deletion below 2 is no loss', async (offset) => {
  const response = (body) =>
    withRows(body, 'topics.partitions', (row) => (row.offset === 2n ? { ...row, offset } : row));
  const subject = withLimitations(await openSimulated(allProfiles), [{ apis: ['ListOffsets'], response }]);
  const deleting = {
    ...writing('a/one', { destructive: true }),
    async run(context) {
      await writing('a/one').run(context);
      await deleteRecords(context.client, context.topicName(), 2n);
      await context.cluster.stop(1, 'clean');
    },
  };
  expect((await simRun(subject, [deleting])).results).toMatchObject([
    { verdict: 'pass', readBack: { found: 1, lost: 0 } },
  ]);
});

test('a node that does not start with the data of the cases is one crash', async () => {
  const answer = (operation) =>
    operation === 'node.start' ? { error: { code: 'START_REFUSED', message: 'panic' } } : undefined;
  expect(await run([writing('a/one'), writing('a/two')], { answer })).toMatchObject({
    verdicts: ['crash', 'pass'],
    state: 'unclear',
  });
});
