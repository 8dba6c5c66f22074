/** Tests `client:` with a client from npm, with the example client, and with adapters that are broken. */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { runSubject } from '../../cli/run/run-subject.ts';
import { clientFeatures } from '../../conformance/driver/subject/client-adapter.ts';
import { clientCases } from '../../conformance/other-subjects/client-cases/client-cases.ts';
import {
  distinctFaults,
  faultTable,
  isErrorOrOutage,
} from '../../conformance/other-subjects/client-cases/fuzz/fault-table.ts';
import { entriesOf } from '../../conformance/reports/entries.ts';
import { Progress } from '../../conformance/reports/progress.ts';
import { timeIsUp } from '../../conformance/runner/execution/run-stop.ts';
import { decodeResponse } from '../../conformance/wire/request.ts';
import { requirements } from '../../spec/requirements/index.ts';
import { everyNth, isInSample, isThorough, limits, lineOf } from '../support/sim-run.ts';
import { folderOfFile } from '../support/temporary-folder.ts';

const root = join(import.meta.dirname, '../..');
const folder = folderOfFile('ktck-clients-');
let runs = 0;

async function run(adapter, names, more = {}) {
  return await runSubject({
    address: `client:${process.execPath} ${adapter}`,
    selection: { select: names.map((name) => `clients/${name}`), skip: [], reqs: [], levels: [] },
    out: join(folder, `report-${++runs}`),
    progress: new Progress({ columns: 80, isTTY: false, colour: false, write() {} }),
    argv: [],
    ...more,
  });
}

const verdictsOf = ({ report }) =>
  Object.fromEntries(report.cases.map(({ caseId, verdict }) => [caseId.slice(8), verdict]));

/** An adapter that says hello and opens a consumer, and does this when it is asked for events. */
function adapterThat(does) {
  const path = join(folder, `adapter-${++runs}.mjs`);
  writeFileSync(
    path,
    `import { createInterface } from 'node:readline';
    const hello = { protocol: 1, name: 'broken', version: '1', operations: ['consumer.open', 'events'] };
    for await (const line of createInterface({ input: process.stdin })) {
      const { id, operation } = JSON.parse(line);
      const answer = (ok) => console.log(JSON.stringify({ id, ok }));
      if (operation === 'events') { ${does} } else answer(operation === 'hello' ? hello : {});
    }`,
  );
  return path;
}

test('kafkajs stalls on an empty batch, and passes the cases beside it', { timeout: 120_000 }, async () => {
  const names = ['empty-batch', 'cut-batch', 'stored-without-answer', 'fenced-producer', 'session-used'];
  const outcome = await run(join(root, 'examples/clients/kafkajs-adapter.mjs'), names);
  expect(verdictsOf(outcome)).toEqual({
    'empty-batch': 'fail',
    'cut-batch': 'pass',
    'stored-without-answer': 'pass',
    'fenced-producer': 'pass',
    'session-used': 'inapplicable',
  });
  const { checks, evidence, repro } = outcome.report.cases.find(({ verdict }) => verdict === 'fail');
  expect(checks.filter(({ verdict }) => verdict === 'fail')).toMatchObject([
    { req: 'CLT-045', exchange: { api: 'Fetch', version: 11 } },
  ]);
  expect(evidence.map(({ label }) => label)).toContainEqual(expect.stringMatching(/^FetchResponse v11/));
  expect(repro.command).toContain("--select 'clients/empty-batch'");
  expect(outcome.exitCode).toBe(1);
});

test('the example client passes a sample of the cases', limits, async () => {
  const names = everyNth(6, clientCases).map(({ id }) => id.replace('clients/', ''));
  const { report } = await run(example, names, { briefly: true, jobs: 16, timeoutScale: 2 });
  // The client sends no OffsetForLeaderEpoch.
  const applying = report.cases.filter(({ axes }) => !JSON.stringify(axes).includes('OffsetForLeaderEpoch'));
  expect(applying.filter(({ verdict }) => verdict !== 'pass').map(lineOf)).toEqual([]);
  expect(report.cases.length).toBeGreaterThanOrEqual(names.length);
});

// It takes minutes, so it runs only with KTCK_ALL_CASES=1.
test.runIf(isThorough)(
  'the example client passes every case, and meets every fault of its requests',
  limits,
  async () => {
    const skip = clientCases
      .filter(({ id }) => id.startsWith('clients/late-'))
      .flatMap(({ id, axes }) => axes.held.map((held) => `${id}[held=${held}]`))
      .filter((name) => name.includes('OffsetForLeaderEpoch'));
    const { report } = await run(example, [], {
      selection: { select: [], skip, reqs: [], levels: [] },
      jobs: 16,
      timeoutScale: 2,
    });
    const others = report.cases.filter(({ verdict }) => verdict !== 'pass');
    expect(others).toMatchObject([{ verdict: 'inapplicable', axes: { request: 'OffsetForLeaderEpoch' } }]);

    const met = report.cases.flatMap(({ vacuity }) => Object.keys(vacuity.got));
    const unmet = Object.keys(faultTable)
      .filter((api) => api !== 'OffsetForLeaderEpoch' && api !== 'LeaveGroup')
      .flatMap((api) =>
        distinctFaults(api).map((name) => `${api}: ${name} (${isErrorOrOutage(name) ? 'long' : 'brief'})`),
      )
      .filter((fault) => !met.includes(fault));
    // Its ListOffsets has no leader epoch.
    expect(unmet).toEqual([
      'ListOffsets: FENCED_LEADER_EPOCH (long)',
      'ListOffsets: UNKNOWN_LEADER_EPOCH (long)',
    ]);
  },
);

test.each([
  ['ends', 'process.exit(3)', /ended with code 3/],
  ['hangs', '', /wrote no line within/],
  ['writes half a line', 'process.stdout.write(\'{"id":\'); process.exit()', /in the middle of the line/],
  [
    'sends an event without its fields',
    "answer({ events: [{ event: 'record' }] })",
    /must have required property/,
  ],
])('an adapter that %s is named, and no requirement fails', async (_, does, reason) => {
  const { report, exitCode } = await run(adapterThat(does), ['committed-offset'], { timeoutScale: 0.3 });
  expect(report.cases).toMatchObject([
    { verdict: 'harness-fault', reason: expect.stringMatching(reason), checks: [] },
  ]);
  expect(exitCode).toBe(2);
});

const example = join(root, 'conformance/other-subjects/client-cases/example/adapter.ts');
// A run kills its adapters, and Node.js writes its compile cache only at a normal exit.
beforeAll(() => void spawnSync(process.execPath, [example]));

const allOperations = ['consumer.open', 'producer.open', 'producer.send', 'producer.transaction', 'events'];

/** An adapter with all operations and features. `does` runs for each operation, and may add to `events`. */
function clientThat(does) {
  const path = join(folder, `client-${++runs}.mjs`);
  const hello = {
    protocol: 1,
    name: 'idle',
    version: '1',
    operations: allOperations,
    features: clientFeatures,
  };
  writeFileSync(
    path,
    `import { once } from 'node:events';
    import { connect } from 'node:net';
    import { createInterface } from 'node:readline';
    const events = [];
    const apiVersions = Buffer.from('0000000a00120000000000010000', 'hex');
    async function askOnce({ bootstrap }) {
      const socket = connect(bootstrap.split(':').at(-1), '127.0.0.1');
      socket.write(apiVersions);
      await once(socket, 'data');
    }
    for await (const line of createInterface({ input: process.stdin })) {
      const { id, operation, args } = JSON.parse(line);
      ${does}
      const ok = { hello: ${JSON.stringify(hello)}, events: { events } }[operation] ?? {};
      console.log(JSON.stringify({ id, ok }));
      if (operation === 'events') events.length = 0;
    }`,
  );
  return path;
}

/** The example client, whose events go through this function. */
function exampleWith(change, features = clientFeatures) {
  const path = join(folder, `changed-${++runs}.mjs`);
  writeFileSync(
    path,
    `import { writeFileSync } from 'node:fs';
    const write = process.stdout.write.bind(process.stdout);
    const change = ${change};
    process.stdout.write = (line) => {
      const answer = JSON.parse(line);
      if (answer.ok.features) answer.ok.features = ${JSON.stringify(features)};
      if (answer.ok.events) answer.ok.events = answer.ok.events.flatMap(change);
      return write(JSON.stringify(answer) + '\\n');
    };
    await import(${JSON.stringify(example)});`,
  );
  return path;
}

test.each([
  ['does nothing', () => clientThat("if (operation.endsWith('.open')) await askOnce(args);")],
  [
    'gives up early',
    () =>
      clientThat(
        "if (operation.endsWith('.open')) await askOnce(args), events.push({ event: 'ended', message: 'no' });",
      ),
  ],
  [
    'reports an error for everything',
    () =>
      exampleWith(`({ event, value }) => event === 'sent' || event === 'failed'
        ? { event: 'failed', value, message: 'no' }
        : { event: 'ended', message: 'no' }`),
  ],
])('a client that %s meets no requirement', limits, async (name, adapter) => {
  const sample = clientCases.filter((each) => isThorough || (!each.axes && isInSample(each, name, 5)));
  const names = sample.map(({ id }) => id.replace('clients/', ''));
  const { report, exitCode } = await run(adapter(), names, {
    jobs: 16,
    timeoutScale: name === 'does nothing' ? 0.2 : 1,
  });
  const met = report.cases.flatMap(({ caseId, checks }) =>
    checks.filter(({ verdict }) => verdict === 'pass').map(({ req }) => `${caseId} ${req}`),
  );
  expect(met).toEqual([]);
  expect(report.cases.filter(({ verdict }) => verdict === 'kit-fault')).toEqual([]);
  expect(report.cases.filter(({ verdict }) => verdict === 'inconclusive').length).toBeGreaterThan(
    isThorough ? report.cases.length / 2 : 0,
  );
  expect(exitCode).not.toBe(0);
});

test.each([
  ['reset-latest', 'pass'],
  ['start-latest', 'inapplicable'],
])('with the feature %s, a reset from a deleted offset is %s', async (feature, verdict) => {
  const { report } = await run(exampleWith('(event) => event', [feature]), ['reset-to-latest']);
  expect(Object.fromEntries(report.cases.map((each) => [each.axes.committed, each.verdict]))).toEqual({
    none: 'pass',
    deleted: verdict,
  });
});

test('a case that a deadline has decided counts only after it has run alone', {
  timeout: 180_000,
}, async () => {
  // The first process that gets the record "before" delivers nothing.
  const adapter = exampleWith(`(event) => {
    if (event.value === 'before')
      try { writeFileSync(${JSON.stringify(join(folder, 'stalled'))}, '', { flag: 'wx' }); globalThis.isMute = true; } catch {}
    return globalThis.isMute ? [] : event;
  }`);
  const { report } = await run(adapter, ['committed-offset', 'null-and-empty-values'], { timeoutScale: 0.5 });
  expect(report.cases).toMatchObject([
    { verdict: 'pass' },
    { verdict: 'pass', attempt: 2, otherAttempts: [{ attempt: 1 }] },
  ]);
});

test('with a budget, a stall is repeated at once, and stays in the report if the run ends first', {
  timeout: 180_000,
}, async () => {
  const adapter = exampleWith("(event) => ((globalThis.isMute ||= event.value === 'before') ? [] : event)");
  const names = ['committed-offset', 'null-and-empty-values'];
  // A budget counts from the start of the process.
  const settings = { timeoutScale: 0.5, budget: performance.now() + 600_000 };
  expect(verdictsOf(await run(adapter, names, settings))).toMatchObject({ 'null-and-empty-values': 'fail' });

  const stop = new AbortController();
  const progress = new Progress({ columns: 80, isTTY: false, colour: false, write() {} });
  progress.started = () => setImmediate(() => stop.abort(timeIsUp));
  const { report } = await run(adapter, names, { ...settings, progress, signal: stop.signal });
  expect(report.cases.filter(({ verdict }) => verdict !== 'pass')).toMatchObject([
    { verdict: 'inconclusive', ending: { cause: 'not-repeated' } },
  ]);
});

test('a warning that waits for its retry stays in the report of an interrupted run', limits, async () => {
  const stop = new AbortController();
  const progress = new Progress({ columns: 80, isTTY: false, colour: false, write() {} });
  const notes = [];
  progress.note = (line) => line.includes('clients/commit-after-marker') && notes.push(line) && stop.abort();
  const outcome = await run('', ['commit-after-marker', 'committed-offset'], {
    address: 'builtin:mutant/CLT-101/commit-only-after-records',
    timeoutScale: 0.5,
    budget: performance.now() + 600_000,
    progress,
    signal: stop.signal,
  });
  expect(notes).toHaveLength(1);
  expect(verdictsOf(outcome)).toMatchObject({ 'commit-after-marker': 'warn' });
});

test.each([
  ['only after a closed connection fails', 'chunk === null', 'fail', 1],
  [
    'without a fault too has a faulty adapter',
    "chunk === null || chunk.includes('ktck')",
    'harness-fault',
    2,
  ],
])('a client that crashes %s', { timeout: 120_000 }, async (_, condition, verdict, exitCode) => {
  const adapter = join(folder, `crashing-${++runs}.mjs`);
  writeFileSync(
    adapter,
    `import { Socket } from 'node:net';
    const { push } = Socket.prototype;
    Socket.prototype.push = function (chunk) {
      if (this.remotePort && (${condition})) process.exit(139);
      return push.call(this, chunk);
    };
    await import(${JSON.stringify(example)});`,
  );
  const outcome = await run(adapter, ['stored-without-answer[answer=closed]']);
  expect(outcome).toMatchObject({ exitCode, report: { cases: [{ verdict }] } });
});

test.each([
  ['skips a record', '[]', { verdict: 'fail', checks: [{ consequence: 'lost' }] }],
  ['repeats a record', '[event, event]', { verdict: 'fail', checks: [{ consequence: 'records' }] }],
  ['changes a record', "{ ...event, value: 'x' }", { verdict: 'fail', checks: [{ consequence: 'records' }] }],
  ['crashes', 'process.exit(3)', { verdict: 'fail', checks: [{ consequence: 'crash' }] }],
])(
  'a client that %s only once is not excused by a blocked runner',
  { timeout: 180_000 },
  async (name, does, result) => {
    // The failed send looks like a timeout of the client, for which a delayed case is repeated.
    const adapter = exampleWith(`(event) => {
    if (event.value !== 'before') return event;
    try { writeFileSync(${JSON.stringify(join(folder, name))}, '', { flag: 'wx' }); } catch { return event; }
    return [{ event: 'failed', value: 'other', message: 'timed out' }, ${does}].flat();
  }`);
    const progress = new Progress({ columns: 80, isTTY: false, colour: false, write() {} });
    progress.started = () =>
      setImmediate(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2_200));
    const { report } = await run(adapter, ['null-and-empty-values'], { progress });
    expect(report.cases).toMatchObject([result]);
  },
);

// It takes about a minute, so it runs only with KTCK_ALL_CASES=1.
test.runIf(isThorough)(
  'a deadline does not count while the runner itself is blocked',
  { timeout: 180_000 },
  async () => {
    const block = setInterval(
      () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2_200),
      4_000,
    );
    const { report } = await run(exampleWith('() => []'), ['null-and-empty-values'], {
      timeoutScale: 0.5,
    }).finally(() => clearInterval(block));
    expect(report.cases).toMatchObject([
      { verdict: 'inconclusive', reason: expect.stringContaining('--jobs'), checks: [] },
    ]);
  },
);

test.each(
  everyNth(3, [
    ['CLT-048/marker-delivered', 'marker-alone', /^offset 2 is a transaction marker; it delivered "\\u0000/],
    ['CLT-049/list-ignored', 'aborted-records-without-marker', /^"v2" at offset 2 was aborted/],
    ['CLT-052/null-as-empty', 'null-and-empty-values', /^offset 1 has a null value; it delivered ""$/],
  ]),
)('the failure of %s is a plain sentence', async (mutant, name, sentence) => {
  const { report } = await run('', [name], { address: `builtin:mutant/${mutant}` });
  expect(report.cases[0].checks[0].message).toMatch(sentence);
});

test('the position is checked in a case that is about something else', async () => {
  const { report } = await run(exampleWith('(event) => [event, event]'), ['commit-after-last-record']);
  expect(entriesOf(report)).toMatchObject([{ requirement: 'CLT-097', consequence: 'records' }]);
});

test('a skip is named, and shown with the Fetch of its record', async () => {
  const adapter = exampleWith('(event) => (event.offset === 4 ? [] : event)');
  const { report } = await run(adapter, ['committed-offset']);
  const [{ title, exchange, account, timeline }] = entriesOf(report);
  expect([title, exchange.api]).toEqual(['A consumer skips records', 'Fetch']);
  expect(account.join('\n')).toMatch(/partition 0 at 3 .*offsets 3 to 5.*gets offset 5/s);
  expect(timeline.lines.findLast(({ mark }) => mark).text).toMatch(/^Fetch .*offsets 3 to 5/);
});

test('a reused sequence is shown beside its first use', async () => {
  const address = 'builtin:mutant/CLT-034/same-id-after-a-failure';
  const { report } = await run('', ['sequence-after-a-failure'], { address });
  const [{ account }] = entriesOf(report);
  expect(account.join('\n')).toMatch(
    /"v1"\] with producer epoch 0 and sequence 1.*"v2"\] with .* sequence 1/s,
  );

  // A warning comes after each violation of a MUST, whatever its consequence.
  const [result] = report.cases;
  const checks = [
    { ...result.checks[0], req: 'CLT-056', verdict: 'warn', symptom: 'CLT-056 lost' },
    { ...result.checks[0], consequence: 'stall', symptom: 'CLT-034 stall' },
  ];
  expect(entriesOf({ cases: [{ ...result, checks }] }).map(({ verdict }) => verdict)).toEqual([
    'fail',
    'warn',
  ]);
});

test('a late response is shown beside the call that it undoes', { timeout: 120_000 }, async () => {
  const address = 'builtin:mutant/CLT-098/late-response-undoes-the-seek';
  const { report } = await run('', ['seek-at-start[held=ListOffsets-response]'], { address });
  const [{ exchange, account }] = entriesOf(report);
  expect(exchange.api).toBe('ListOffsets');
  expect(account.join('\n')).toMatch(/response is held.*calls consumer.seek.*late response/s);
});

test('a late message is not blamed for what the event causes alone', { timeout: 180_000 }, async () => {
  const address = 'builtin:mutant/CLT-100/former-leader-taken-for-a-success';
  const { report } = await run('', ['late-message-under-plain-producer[held=Produce-request]'], { address });
  expect(report.cases[0].checks[0]).toMatchObject({ req: 'CLT-100', key: 'a follower becomes the leader' });

  // Each symptom of one requirement has its own entry.
  const [result] = report.cases;
  const stall = { ...result.checks[0], consequence: 'stall', symptom: 'CLT-100 stall' };
  expect(entriesOf({ cases: [{ ...result, checks: [result.checks[0], stall] }] })).toMatchObject([
    { requirement: 'CLT-100', consequence: 'lost', name: 'CLT-100' },
    { requirement: 'CLT-100', consequence: 'stall', name: '2' },
  ]);
});

test('--release changes the versions that the brokers advertise', async () => {
  const adapter = join(root, 'examples/clients/kafkajs-adapter.mjs');
  const { report, folder: out } = await run(adapter, ['committed-offset'], {
    release: '3.9',
    keepEveryFrame: true,
  });
  const { path } = report.cases[0].evidence.find(({ label }) => label.startsWith('ApiVersionsResponse'));
  const { body } = decodeResponse('ApiVersions', 2, readFileSync(join(out, path)));
  expect(body.apiKeys).toContainEqual({ apiKey: 1, minVersion: 0, maxVersion: 17 });
});

// It takes over a minute, so it runs only with KTCK_ALL_CASES=1.
test.runIf(isThorough)(
  'fuzzing shrinks a failure to a scenario that fails again',
  { timeout: 600_000 },
  async () => {
    const ktck = (...args) =>
      spawnSync(process.execPath, [join(root, 'cli/ktck.ts'), ...args], { cwd: folder, encoding: 'utf8' });
    const mutant = 'builtin:mutant/CLT-091/refused-batch-reported-as-sent';
    const { status, stderr } = ktck('fuzz', mutant, '--seed', '1');
    expect(status).toBe(1);
    const [, saved] = /Saved (\S+):/.exec(stderr);
    expect(JSON.parse(readFileSync(resolve(folder, saved), 'utf8')).steps.length).toBeLessThan(10);
    const replayed = ktck('run', mutant, '--cases', saved, '--select', 'own/*');
    expect([replayed.status, replayed.stdout]).toEqual([1, expect.stringContaining('CLT-091')]);
  },
);

test('every requirement for clients has a case, and the Java client meets all but an unconfirmed CLT-002', () => {
  const ids = Object.keys(requirements).filter((id) => requirements[id].profile === 'client');
  expect([...new Set(clientCases.flatMap(({ checks }) => checks))].sort()).toEqual(ids);
  const java = JSON.parse(readFileSync(join(root, 'docs/generated/client-verdicts/java.json'), 'utf8'));
  const unmet = ids.filter((id) => java.requirements[id] !== 'covered-pass');
  // In some runs a record expires after the fault.
  expect(unmet.filter((id) => id !== 'CLT-002' || java.requirements[id] !== 'unconfirmed')).toEqual([]);
});
