/**
 * Tests `--adapter FILE`: the examples, and files that throw, hang, answer in another form, or are no
 * adapters. A fault of the file never counts against the subject.
 */
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { loadAdapter } from '../../adapters/plug-in/load-adapter.ts';
import { exitCodeOfError, sentenceOf } from '../../cli/exit.ts';
import { runSubject } from '../../cli/run/run-subject.ts';
import { Progress } from '../../conformance/reports/progress.ts';
import { standardScreen } from '../../conformance/reports/terminal.ts';
import { endAll, start, startReference } from '../support/children.ts';
import { folderOfFile } from '../support/temporary-folder.ts';

const folder = folderOfFile('ktck-plug-ins-');
const examples = join(import.meta.dirname, '../../examples/typescript');
const limits = { timeout: 120_000 };
let port = 0;
beforeAll(async () => {
  ({ port } = await startReference(join(folder, 'data')));
}, limits.timeout);
afterAll(endAll);

test('the example for a library is loaded by the command', limits, async () => {
  const words = ['--adapter', join(examples, 'library-adapter.ts'), '--out', join(folder, 'report')];
  const { status, stdout } = await start(['run', ...words]).ended;
  expect(status, stdout).toBe(0);
  expect(stdout).toContain('2 passed, ');
});

async function run(file: string, select: string, timeoutScale = 1): ReturnType<typeof runSubject> {
  return await runSubject({
    address: `x:${port}`,
    adapter: await loadAdapter(file),
    selection: { select: [select], skip: [], reqs: [], levels: [] },
    out: join(folder, 'report'),
    jobs: 1,
    timeoutScale,
    progress: new Progress({ ...standardScreen(), write: () => undefined }),
    argv: [],
  });
}

/**
 * Vitest resolves imports itself: `kafka-tck` is replaced by the sources, as the command does with a hook of
 * Node.js.
 */
const resolved = (text: string): string =>
  text.replace("'kafka-tck'", `'${pathToFileURL(join(import.meta.dirname, '../../index.ts')).href}'`);

function written(name: string, text: string): string {
  const file = join(folder, name);
  writeFileSync(file, resolved(text));
  return file;
}

const oneCase = 'produce/invalid-acks[version=9]';

test('the example for a broker passes', limits, async () => {
  const text = readFileSync(join(examples, 'broker-adapter.ts'), 'utf8');
  const { report, exitCode } = await run(written('broker-adapter.mts', text), oneCase);
  expect(report!.cases).toMatchObject([{ caseId: 'produce/invalid-acks', verdict: 'pass' }]);
  expect(exitCode).toBe(0);
});

test('repro takes an address and an adapter, as run does', limits, async () => {
  const words = ['repro', oneCase, `my-broker:${port}`, '--adapter', join(examples, 'broker-adapter.ts')];
  const { status, stdout, stderr } = await start(words).ended;
  expect([status, stdout], stderr).toEqual([0, expect.stringContaining('ProduceResponse')]);
});

/**
 * An adapter that does this instead of opening connections, after it has opened those that the runner needs
 * before the first case.
 */
const broker = (fault: string): string =>
  `import { defineAdapter, socketOperations, subjectOf } from 'kafka-tck';
   const node = { id: 1, host: '127.0.0.1', port: ${port} };
   const { handlers, closeAll } = socketOperations(() => node);
   let opened = 0;
   export default defineAdapter({ scheme: 'x', open: async (address) => {
     const subject = subjectOf({ name: 'x', version: '1', address, capabilities: ['wire', 'time'], clock: 'real',
       handlers: { ...handlers, 'cluster.start': async () => ({ nodes: [node] }), 'cluster.stop': async () => ({}) },
       diagnostics: () => '', stop: async () => closeAll() });
     return { ...subject, call: async (operation, args) => {
       if (operation === 'wire.open' && ++opened > 8) { ${fault} }
       return await subject.call(operation, args);
     } };
   } });`;

const library = (operations: string, more = ''): string =>
  `import { defineLibrary } from 'kafka-tck';
   export default { ...defineLibrary({ name: 'x', version: '1', operations: { ${operations} } }), ${more} };`;

const otherForm =
  'answered wire.open in the wrong format: {"ok":{"handle":1}}; expected {"ok": {"connection"}}';

test('an interrupted run does not wait for what an adapter left behind', limits, async () => {
  const fault = "process.stderr.write('a case runs'); setInterval(() => undefined, 1_000);";
  const file = written('timer.mts', broker(fault));
  const { child, ended } = start(['run', `x:${port}`, '--adapter', file, '--out', join(folder, 'timer')]);
  await once(child.stderr!, 'data');
  child.kill('SIGINT');
  expect((await ended).status).toBe(130);
});

test.each<[string, string, () => string, string]>([
  ['broker-throws', oneCase, () => broker('throw new Error("no route");'), 'threw in wire.open: no route'],
  ['broker-lies', oneCase, () => broker('return { ok: { handle: 1 } };'), otherForm],
  [
    'broker-says-nothing',
    oneCase,
    () => broker('return undefined;'),
    'answered wire.open in the wrong format',
  ],
  [
    'library-throws',
    'records/checksum',
    () => library("'checksum.crc32c': () => { throw new Error('not ready'); }"),
    'threw in checksum.crc32c: not ready',
  ],
  [
    'library-hangs',
    'records/checksum',
    () => library("'checksum.crc32c': () => new Promise(() => {})"),
    'did not finish checksum.crc32c within 0.6 s',
  ],
  [
    'library-lies',
    'records/checksum',
    () => library("'checksum.crc32c': () => 7"),
    'answered checksum.crc32c with {"ok":7}: "ok" must be object',
  ],
])('%s: the file is at fault', limits, async (name, select, text, sentence) => {
  const file = written(`${name}.mjs`, text());
  const { report, exitCode } = await run(file, select, name === 'library-hangs' ? 0.01 : 1);
  expect(report!.cases).toMatchObject([{ verdict: 'harness-fault', problems: [{ kind: 'adapter-error' }] }]);
  expect(report!.cases[0]!.reason).toContain(`${file} ${sentence}`);
  expect(exitCode).toBe(2);
});

test.each<[string, string | undefined, number, string]>([
  ['is missing', undefined, 65, 'There is no adapter at '],
  ['has a syntax error', 'export default {', 65, 'does not load: '],
  ['throws while it loads', 'throw new Error("no key");', 65, 'does not load: no key.'],
  [
    'exports nothing',
    'export const open = 1;',
    65,
    'is not an adapter: expected `export default defineAdapter(',
  ],
  [
    'is for another version',
    library('', 'adapterVersion: 0'),
    65,
    'was written for version 0 of the adapter interface; this ktck has version 1.',
  ],
  [
    'opens nothing',
    library('', 'open: async () => undefined'),
    69,
    'did not open a subject: it returned undefined.',
  ],
  [
    'cannot open',
    library('', 'open: async () => { throw new Error("no key"); }'),
    69,
    'threw in open: no key.',
  ],
])('a file that %s is refused', async (name, text, code, sentence) => {
  const file = join(folder, `${name.replaceAll(' ', '-')}.mjs`);
  if (text !== undefined) written(basename(file), text);
  const error: unknown = await run(file, 'records/checksum').catch((reason: unknown) => reason);
  expect(sentenceOf(error)).toContain(sentence);
  expect(sentenceOf(error)).toContain(file);
  expect(sentenceOf(error)).not.toContain('\n');
  expect(exitCodeOfError(error)).toBe(code);
});

test('the optional properties of a subject reach the runner, also from a class', async () => {
  const file = join(folder, 'facts.mjs');
  const facts = {
    mostBrokers: 3,
    controllerCounts: [1],
    hasOwnControllers: true,
    linksCarryMetadata: false,
    limits: { prefix: 'a-' },
  };
  writeFileSync(
    file,
    `class Broker {
      name = 'a'; version = '1'; clock = 'real'; capabilities = new Set(); #nodes = [];
      call() {} diagnostics() {} stop() {} describeNodes() { return this.#nodes; }
    }
    export default { adapterVersion: 1, scheme: 'x', open: () => Object.assign(new Broker(), ${JSON.stringify(facts)}) };`,
  );
  const subject = await (await loadAdapter(file)).open('x:', {});
  expect(subject).toMatchObject(facts);
  expect(subject.describeNodes()).toEqual([]);
});
