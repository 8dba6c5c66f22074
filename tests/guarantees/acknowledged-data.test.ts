/** The checker of acknowledged data, on a simulated broker whose disk or responses change at a restart. */
import { expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { CaseEnded } from '../../conformance/driver/endings.ts';
import { leftOutOf } from '../../conformance/judging/attempts.ts';
import { assess } from '../../conformance/judging/verdict/assessment.ts';
import { withRows } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import { durabilityOf } from '../../conformance/reports/durability.ts';
import { foundIn } from '../../conformance/reports/found-text.ts';
import { leftOutText } from '../../conformance/reports/not-run.ts';
import { timeIsUp } from '../../conformance/runner/execution/run-stop.ts';
import { endedInTime } from '../../conformance/runner/scheduling/run-outcome.ts';
import { summarise } from '../../conformance/runner/summary.ts';
import { deleteRecords } from '../../conformance/testkit/admin/delete-records.ts';
import { storeOffsets } from '../../conformance/testkit/groups/committed-offsets.ts';
import { wallClock } from '../../conformance/testkit/records/appends.ts';
import { batch, records } from '../../conformance/testkit/records/batches.ts';
import { openEqualNodes } from '../support/equal-nodes.ts';
import { allProfiles, simRun } from '../support/sim-run.ts';

const writing = (id, { checks = [], ...facts } = {}) => ({
  id,
  why: '',
  checks: ['PRD-007', ...checks],
  ...facts,
  async run({ client, cluster, topicName, expect: check }) {
    const topic = topicName();
    await client.createTopic(topic, { configs: { 'flush.messages': '1' } });
    await client.store(topic, 0, batch(records(3, await wallClock(client))));
    await storeOffsets(client, topic, [{ topic, offset: 2n }]);
    check('PRD-007', 0n).equals(0n);
    if (facts.destructive) await cluster.stop(1, 'kill');
  },
});

/**
 * `afterStop` acts on the stopped broker, unseen by the runner. `answer` may replace the answer to an
 * operation, and `limitations` change responses.
 */
async function run(cases, { afterStop, answer, limitations, claims = allProfiles, ...facts } = {}) {
  const inner = await openSimulated(allProfiles);
  const stops = [];
  const call = async (operation, args) => {
    const answered = answer?.(operation, args, stops) ?? (await inner.call(operation, args));
    if (operation !== 'node.stop') return answered;
    stops.push(args.how);
    await afterStop?.(inner, args.how);
    return answered;
  };
  const changing = limitations?.(stops, inner);
  const subject = { ...inner, ...facts, call };
  const {
    results: all,
    leftovers,
    restart,
  } = await simRun(changing ? withLimitations(subject, changing) : subject, cases, {}, { claims });
  const results = [...new Set([...all, restart ?? []].flat())].toSorted((a, b) =>
    a.caseId.localeCompare(b.caseId),
  );
  const verdicts = results.map(({ verdict, checks }) =>
    [verdict, ...new Set(checks.filter((check) => check.verdict !== 'pass').map(({ req }) => req))].join(' '),
  );
  const found = results.flatMap(({ checks }) =>
    checks.filter(({ verdict }) => verdict === 'fail').map(foundIn),
  );
  return {
    verdicts,
    found,
    writers: restart?.writers,
    leftovers,
    leftOut: results.flatMap(leftOutOf),
    exitCode: assess({ cases: results }).exitCode,
    ...durabilityOf({ cases: results }),
  };
}

const wipe = async (subject) => await subject.call('node.wipe', { node: 1 });

test('ordinary cases are read back after a restart and a kill, and their topics are deleted then', async () => {
  expect(await run([writing('a/one'), writing('a/two')], { keepsTopics: true })).toMatchObject({
    verdicts: ['pass', 'pass', 'pass'],
    writers: ['a/one', 'a/two'],
    leftovers: [],
    text: 'Acknowledged records survived. After kill and restart: 10 records read back.',
  });
});

test.each(['clean', 'kill'])(
  'a loss at a stop (%s) fails only the restart, which names the case that has made the state',
  async (how) => {
    const afterStop = async (subject, performed) => {
      const { entries } = (await subject.call('disk.list', { node: 1, path: '' })).ok;
      const { name: path } = entries.find(({ name }) => name.endsWith('-two-0'));
      if (performed === how) await subject.call('disk.remove', { node: 1, path });
    };
    expect(await run([writing('a/one'), writing('a/two')], { afterStop })).toMatchObject({
      verdicts: ['pass', 'pass', 'fail ACK-002'],
      writers: ['a/two'],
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
  const options = { signal: limit.signal, ...(reason && { plan: (cases) => [{ cases }] }) };
  const { results, partly } = await simRun(
    { ...inner, call },
    [writing('a/one'), writing('a/two')],
    {},
    options,
  );
  return [results.map(({ caseId, verdict }) => `${caseId} ${verdict}`), partly];
}

test('a run that ends during the restarts reports the losses so far, and leaves the other cases open', async () => {
  const restart = 'restart/after-tests fail';
  expect(await endedAtKill(/-two-0$/, timeIsUp)).toEqual([
    ['a/one pass', 'a/two pass', restart],
    ['a/one', 'a/two'],
  ]);
  expect(await endedAtKill(/-two-0$/)).toEqual([[restart], undefined]);
  expect(await endedAtKill(/^__consumer_offsets/)).toEqual([[restart], undefined]);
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
  const capabilities = new Set(['wire', 'time', 'restart']);
  expect(
    (await run([writing('a/one')], { afterStop: wipe, refusesRestart: true, capabilities })).verdicts,
  ).toEqual(['pass']);
});

test.each([
  ['a/one', {}, 'fail ACK-001'],
  ['a/one', { mayLoseData: 'the disk is volatile' }, 'pass'],
  ['own/one', {}, 'fail ACK-001'],
  ['own/one', { mayLoseData: 'the case wipes the disk' }, 'pass'],
])(
  'a topic of %s %j that is gone after the case has left its node down gives %s',
  async (id, facts, verdict) => {
    expect((await run([writing(id, { destructive: true, ...facts })], { afterStop: wipe })).verdicts).toEqual(
      [verdict],
    );
  },
);

test.each(['a/one', 'own/one'])(
  'records of %s that get no answer are neither lost nor have they survived',
  async (id) => {
    const answer = (operation, { bytes }, stops) =>
      stops.length > 0 && operation === 'wire.send' && Buffer.from(bytes, 'base64')[5] === 1
        ? { ok: {} }
        : undefined;
    const { verdicts, exitCode, text } = await run([writing(id, { destructive: true })], { answer });
    expect([verdicts, exitCode]).toEqual([['inconclusive'], 2]);
    expect(text).toMatch(/^It is unknown.* 0 records read back, 3 could not be read/);
  },
);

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
  expect(results.find(({ caseId }) => caseId === 'a/two').readBack.lost).toBe(0);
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
    verdicts: ['pass', 'pass', 'crash'],
    writers: ['a/one', 'a/two'],
    state: 'unclear',
  });
});

test('records that a broker has acknowledged and never serves leave the restart undecided', async () => {
  const response = (body) => withRows(body, 'responses.partitions', (row) => ({ ...row, records: null }));
  expect(await run([writing('a/one')], { limitations: () => [{ apis: ['Fetch'], response }] })).toMatchObject(
    {
      verdicts: ['pass', 'inconclusive'],
      exitCode: 2,
    },
  );
});

test('a loss counts under every profile', async () => {
  const ofDisk = writing('a/one', { checks: ['LOG-005'], isDrawn: true, destructive: true });
  const claims = { ...allProfiles, profiles: ['disk'] };
  expect((await run([ofDisk], { afterStop: wipe, claims })).exitCode).toBe(1);
});

test('a case owns only its own topics, also if Metadata lists all', async () => {
  const listing = (id) => ({
    ...writing(id),
    async run(context) {
      await writing(id).run(context);
      await context.client.call('Metadata', 9, { topics: [] });
    },
  });
  const request = (sent) => ({
    ...sent,
    body: { ...sent.body, topics: sent.body.topics?.length ? sent.body.topics : null },
  });
  const limitations = () => [{ apis: ['Metadata'], request }];
  expect(await run(['a/one', 'a/two', 'a/three'].map(listing), { limitations })).toMatchObject({
    verdicts: ['pass', 'pass', 'pass', 'pass'],
    text: expect.stringContaining('survived. After kill and restart: 15 records read back'),
  });
});

test.each([
  ['served', {}, 4],
  ['never read', { destructive: true }, 3],
])(
  'a record that was %s and is gone after a restart is lost, whatever offsets Produce names',
  async (_, facts, lost) => {
    const afterStop = async (subject) => {
      const { entries } = (await subject.call('disk.list', { node: 1, path: '' })).ok;
      await subject.call('disk.remove', {
        node: 1,
        path: entries.find(({ name }) => name.endsWith('-one-0')).name,
      });
    };
    const raised = (api, path, field, stops) => ({
      apis: [api],
      response: (body) =>
        withRows(body, path, (row) => ({ ...row, [field]: row[field] + (stops.length > 0 ? 100n : 0n) })),
    });
    const limitations = (stops) => [
      raised('Produce', 'responses.partitionResponses', 'baseOffset', stops),
      raised('Fetch', 'responses.partitions', 'highWatermark', stops),
    ];
    expect((await run([writing('a/one', facts)], { afterStop, limitations })).text).toMatch(
      new RegExp(`LOST: ACK-002.* ${lost} missing[.]$`),
    );
  },
);

const unknown = (row) => ({ ...row, errorCode: 3, partitions: [] });

test('a topic is unavailable, and not lost, if the broker knows no new one either', async () => {
  const limitations = (stops) => [
    { apis: ['Metadata'], response: (body) => (stops.length > 0 ? withRows(body, 'topics', unknown) : body) },
  ];
  expect(await run([writing('a/one')], { limitations })).toMatchObject({
    verdicts: ['pass', 'inconclusive'],
    exitCode: 2,
    text: expect.stringContaining('unavailable'),
  });
});

test.each([
  [45_000, 'pass', /survived.* read back\.$/],
  [Infinity, 'fail', /incorrectly: ACK-001\. After kill: \d+ records? read back\.$/],
])(
  'two of three nodes that deny their topics for %s ms after a restart give %s',
  async (ms, verdict, text) => {
    const inner = await openEqualNodes(1);
    let untilMs = 0;
    const response = (body) =>
      inner.virtualMs() < untilMs
        ? withRows(body, 'topics', (row) => (row.name.endsWith('-one') ? unknown(row) : row))
        : body;
    const denying = withLimitations(inner, [{ apis: ['Metadata'], response }], 3);
    const subjects = new Map();
    const call = async (operation, args) => {
      if (operation === 'node.start') untilMs = inner.virtualMs() + ms;
      const subject =
        subjects.get(args.connection) ?? (operation === 'wire.open' && args.node === 1 ? inner : denying);
      const answer = await subject.call(operation, args);
      if (operation === 'wire.open' && answer.ok) subjects.set(answer.ok.connection, subject);
      return answer;
    };
    const { results } = await simRun({ ...inner, call }, [writing('a/one', { destructive: true })]);
    expect([results[0].verdict, durabilityOf({ cases: results })?.text ?? results[0].reason]).toEqual([
      verdict,
      expect.stringMatching(text),
    ]);
  },
);

test('after a clean stop that fails, the kill is still tried and the restart does not pass', async () => {
  const answer = (_, { how }) => (how === 'clean' ? { error: { code: 'FAILED', message: 'x' } } : undefined);
  expect(await run([writing('a/one')], { answer })).toMatchObject({
    verdicts: ['pass', 'inconclusive'],
    text: expect.stringMatching(/^It is unknown.* After kill: 0 records read back, 5 could not/),
  });
});

const stopping = (stop) => ({
  ...writing('a/one', { destructive: true }),
  async run(context) {
    await writing('a/one').run(context);
    await stop(context.cluster);
  },
});

/** The stop is performed as a kill, and gets this answer. */
async function answered(ok, stop) {
  const inner = await openSimulated(allProfiles);
  const call = async (operation, args) => {
    const answer = await inner.call(operation, args.powerLoss ? { node: args.node, how: 'kill' } : args);
    return operation === 'node.stop' ? { ok: { ...answer.ok, ...ok() } } : answer;
  };
  const { results } = await simRun({ ...inner, call }, [stopping(stop)]);
  return { ...results[0], leftOut: leftOutOf(results[0]), text: durabilityOf({ cases: results }).text };
}

test.each([
  [
    { noEffect: 'no files' },
    { verdict: 'untestable', leftOut: ['a power loss that removes data: no files'] },
  ],
  [
    { lost: [] },
    { verdict: 'pass', text: expect.stringMatching(/After kill: .* The power loss found nothing to remove/) },
  ],
  [{ skipped: ['topics'] }, { verdict: 'pass', leftOut: [expect.stringContaining('power loss of topics')] }],
])('a power loss with %j is not taken for a whole one', async (ok, wanted) => {
  expect(
    await answered(
      () => ok,
      (cluster) => cluster.stop(1, 'kill', 'cut'),
    ),
  ).toMatchObject(wanted);
});

test.each([
  [[true, false], 'timeout'],
  [[true, true], 'inconclusive'],
])('clean stops that hang (%j) give %s', async (hangs, verdict) => {
  const ok = () => ({ bySignal: hangs.shift() });
  expect(await answered(ok, (cluster) => cluster.stop(1, 'clean'))).toMatchObject({ verdict });
});

test.each([
  ['broker.rack', []],
  ['log.retention.ms', ['the check of acknowledged data: a node was started with another log.retention.ms']],
])('after a start with %s the result leaves out %j', async (name, leftOut) => {
  const restart = async (cluster) => {
    await cluster.stop(1, 'clean');
    await cluster.start(1, { [name]: '86400000' });
  };
  expect(await run([stopping(restart)])).toMatchObject({ verdicts: ['pass'], leftOut });
});

test('a case whose cluster another one has crashed runs again for its restart', async () => {
  const crash = { kind: 'gone', how: 'crash', message: 'x' };
  const crashing = { ...writing('a/two'), run: () => Promise.reject(new CaseEnded(crash)) };
  expect(await run([writing('a/one'), crashing], { afterStop: wipe })).toMatchObject({
    verdicts: ['pass', 'crash', 'fail ACK-001'],
  });
});

test.each([
  ['has seen nothing', () => undefined, [], 2],
  ['has seen a wrong value', (check) => check('GUA-013', 1, 'x', 'detail').equals(2), ['fail'], 1],
  ['has missed a deadline', (check) => check('GUA-013', 9, 'x', 'duration').atMost(5), ['inconclusive'], 2],
])('the summary names a failover case that %s when the time is up', async (_, act, verdicts, exitCode) => {
  const limit = new AbortController();
  const waiting = {
    ...writing('a/two', { checks: ['GUA-013'], destructive: true }),
    async run({ expect: check }) {
      act(check);
      limit.abort(timeIsUp);
      await new Promise(() => undefined);
    },
  };
  const cases = [writing('a/one'), waiting];
  const subject = { ...(await openSimulated(allProfiles)), clock: 'real' };
  const plan = () => cases.map((each) => ({ cases: [each] }));
  const { results, leftOut } = endedInTime(
    await simRun(subject, cases, {}, { signal: limit.signal, plan }),
    cases,
    1_000,
  );
  expect(results.slice(1).map(({ verdict }) => verdict)).toEqual(verdicts);
  const summary = summarise(results, [], false, { summary: { leftOut } });
  expect(summary.exitCode).toBe(exitCode);
  expect(leftOutText({ leftOut })).toContain('Started but not finished: a/two.');
  expect(/before any test had shown a failover|a.two remained inconclusive/.test(summary.exitReason)).toBe(
    exitCode === 2,
  );
});
