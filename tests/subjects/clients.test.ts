/** Tests `client:` with a client from npm, with the example client, and with adapters that are broken. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { runSubject } from '../../cli/run/run-subject.ts';
import { clientCases } from '../../conformance/client/client-cases.ts';
import { Progress } from '../../conformance/reports/terminal.ts';
import { requirements } from '../../spec/requirements/index.ts';

const root = join(import.meta.dirname, '../..');
const folder = mkdtempSync(join(tmpdir(), 'ktck-clients-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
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
  expect(checks.filter(({ verdict }) => verdict === 'fail')).toMatchObject([{ req: 'CLT-045' }]);
  expect(evidence.map(({ label }) => label)).toContainEqual(expect.stringMatching(/^FetchResponse v11/));
  expect(repro.command).toContain("--select 'clients/empty-batch'");
  expect(outcome.exitCode).toBe(1);
});

test('the example client passes every case', { timeout: 300_000 }, async () => {
  const { report } = await run(join(root, 'conformance/client/example/adapter.ts'), [], { timeoutScale: 2 });
  const others = report.cases.filter(({ verdict }) => verdict !== 'pass');
  expect(others.map(({ repro, reason, checks }) => [repro.command, reason, checks])).toEqual([]);
});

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

test('a client that reports an error and never meets the fault gets no pass', async () => {
  const adapter = adapterThat("answer({ events: [{ event: 'ended', message: 'no' }] })");
  expect(
    verdictsOf(
      await run(adapter, [
        'offset-fetch-while-loading',
        'list-offsets-error',
        'committed-offset',
        'refused-record',
      ]),
    ),
  ).toEqual({
    'offset-fetch-while-loading': 'inconclusive',
    'list-offsets-error': 'inconclusive',
    'committed-offset': 'inconclusive',
    'refused-record': 'inapplicable',
  });
});

test('every requirement for clients has a case, and the Java client meets each one', () => {
  const ids = Object.keys(requirements).filter((id) => requirements[id].profile === 'client');
  expect([...new Set(clientCases.flatMap(({ checks }) => checks))].sort()).toEqual(ids);
  const java = JSON.parse(readFileSync(join(root, 'docs/generated/client-verdicts/java.json'), 'utf8'));
  expect(java.requirements).toEqual(Object.fromEntries(ids.map((id) => [id, 'covered-pass'])));
});
