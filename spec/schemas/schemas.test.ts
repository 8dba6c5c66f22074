/**
 * Goal    every schema is sound, and refuses what is broken. `npm run check` compares the committed files
 *         with their schemas.
 * Method  ajv in strict mode over samples of the data files, and of the objects that only exist while the kit
 *         runs; each schema is shown a broken sample too.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { Ajv2020, type ValidateFunction } from 'ajv/dist/2020.js';
import { describe, expect, test } from 'vitest';
import { parse as parseYaml } from 'yaml';

const here = import.meta.dirname;
const spec = join(here, '..');
const json = <Content = unknown>(path: string): Content =>
  JSON.parse(readFileSync(join(spec, path), 'utf8')) as Content;
const names = readdirSync(here).filter((file) => file.endsWith('.schema.json'));

const ajv = new Ajv2020({
  strict: true,
  strictRequired: false,
  inlineRefs: false,
  code: { optimize: false },
});
for (const name of names) ajv.addSchema(json<object>(`schemas/${name}`));

function schema(name: string): ValidateFunction {
  const found = ajv.getSchema(`kafka-tck:/schemas/${name}`);
  if (found === undefined) throw new TypeError(`no schema ${name}`);
  return found;
}

function expectValid(validate: ValidateFunction, value: unknown, what: string): void {
  if (!validate(value)) expect(validate.errors, what).toEqual([]);
}

/** A deep copy with one place changed; the path's last step may be new. */
function broken(value: unknown, path: readonly (string | number)[], replacement: unknown): unknown {
  const copy = structuredClone(value) as Record<string | number, unknown>;
  let at = copy;
  for (const step of path.slice(0, -1)) at = at[step] as Record<string | number, unknown>;
  const last = path.at(-1) as string;
  if (replacement === undefined) delete at[last];
  else at[last] = replacement;
  return copy;
}

const linesOf = (path: string): unknown[] =>
  gunzipSync(readFileSync(join(spec, path)))
    .toString('utf8')
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as unknown);

const filesUnder = (folder: string, ending: string): string[] =>
  readdirSync(join(spec, folder))
    .filter((file) => file.endsWith(ending))
    .map((file) => `${folder}/${file}`);

test('every schema compiles in strict mode', () => {
  for (const name of names) expect(schema(name), name).toBeTypeOf('function');
});

test('references to other schemas are absolute, since Python resolves no relative one against these ids', () => {
  const references = names.flatMap(
    (name) => readFileSync(join(here, name), 'utf8').match(/(?<="\$ref": ?")[^#"][^"]*/g) ?? [],
  );
  expect(references.length).toBeGreaterThan(0);
  expect(references.filter((target) => !target.startsWith('kafka-tck:/schemas/'))).toEqual([]);
});

/** Lists the fields without a description. A condition only narrows fields that are described elsewhere. */
function undescribed(node: unknown, path: string): string[] {
  if (typeof node !== 'object' || node === null) return [];
  const { properties = {}, ...rest } = node as { properties?: Record<string, { description?: string }> };
  const isCondition = /\/(if|then)$/.test(path);
  return [
    ...Object.entries(properties).flatMap(([name, field]) => [
      ...(field.description || isCondition ? [] : [`${path}/${name}`]),
      ...undescribed(field, `${path}/${name}`),
    ]),
    ...Object.entries(rest).flatMap(([key, inner]) => undescribed(inner, `${path}/${key}`)),
  ];
}

test.each(names.filter((name) => /fixture|vector|client-requests|library-example/.test(name)))(
  '%s describes each of its fields',
  (name) => {
    expect(undescribed(json(`schemas/${name}`), '')).toEqual([]);
  },
);

test('a field without a description is found at any depth', () => {
  const items = { anyOf: [{ properties: { b: { type: 'string' } } }] };
  expect(undescribed({ properties: { a: { description: 'A list.', items } } }, '')).toEqual([
    '/a/items/anyOf/0/b',
  ]);
});

test('message files are valid, and invalid ones are rejected', () => {
  const validate = schema('message.schema.json');
  const fetch = json('protocol/messages/FetchRequest.json');
  expectValid(validate, fetch, 'FetchRequest');
  expect(validate(broken(fetch, ['validVersions'], '0-'))).toBe(false);
  expect(validate(broken(fetch, ['fields', 0, 'typo'], true))).toBe(false);
  expect(validate(broken(fetch, ['fields', 7, 'fields'], undefined))).toBe(false);
  expect(validate(broken(fetch, ['fields', 0, 'tag'], 1))).toBe(false);
});

test('golden messages are valid, and invalid ones are rejected', () => {
  const validate = schema('wire-fixture.schema.json');
  const rows = linesOf('fixtures/wire/requests-3.9.2.ndjson.gz') as { id: string }[];
  const row = rows.find(({ id }) => id === 'LeaderAndIsrRequest-v7-full-1');
  expectValid(validate, row, 'LeaderAndIsr');
  for (const [path, value] of [
    [['hex'], '0'],
    [['version'], -1],
    [['case'], 'other'],
    [['value'], undefined],
    [['headerBytes'], undefined],
    [['value', 'controllerEpoch'], 'banana'],
    [['value', 'controllerEpoch'], 2 ** 31],
    [['value', 'controllerEpoch'], undefined],
    [['value', 'brokerEpoch'], 5],
    [['value', 'topicStates'], null],
    [['value', 'topicStates', 0, 'topicId'], 'short'],
    [['value', 'topicStates', 0, 'partitionStates', 0, 'isr'], ['1']],
    [['value', 'ungroupedPartitionStates'], []], // Only versions 0 and 1 have this field.
    [['header', 'correlationId'], 'banana'],
    [['version'], 6],
    [['version'], 99],
    [['message'], 'BananaRequest'],
  ] as const) {
    expect(validate(broken(row, path, value)), path.join('.')).toBe(false);
  }
});

test('golden batches are valid, and invalid ones are rejected', () => {
  const validate = schema('batch-fixture.schema.json');
  const rows = filesUnder('fixtures/batches', '.ndjson.gz').flatMap(linesOf);
  const good = rows.find((row) => 'batches' in (row as object));
  expectValid(validate, good, 'a batch');
  expect(validate(broken(good, ['batches', 0, 'magic'], 3))).toBe(false);
  expect(validate(broken(good, ['batches', 0, 'records', 0, 'offset'], 5))).toBe(false);
  expect(validate(broken(good, ['seen'], []))).toBe(false);
});

test('vectors and data directories', () => {
  const vector = schema('vector.schema.json');
  expectValid(vector, json('vectors/hashes/uuids.json'), 'uuids');
  expect(vector({ seed: 'A', rows: [] })).toBe(false);
  expect(vector({ seed: 'A', rows: [{ a: 1, b: 2 }] })).toBe(false);
  const directory = schema('data-dir-fixture.schema.json');
  const sample = {
    release: '4.3.1',
    image: 'clean',
    live: { topics: { t: { logStartOffset: '0', highWatermark: '3' } } },
    files: { 't-0/00000000000000000000.log': { bytes: 10, batches: [] } },
  };
  expectValid(directory, sample, 'sample');
  expect(directory(broken(sample, ['files'], {}))).toBe(false);
  expect(directory(broken(sample, ['release'], '9'))).toBe(false);
});

test('storage vectors match the schema of their kind', () => {
  const files = filesUnder('vectors/storage', '.json');
  expect(files.length).toBe(7);
  for (const file of files) {
    const kind = file.replace(/^.*\/|(-drawn)?\.json$/g, '');
    const validate = schema(`storage-vector.schema.json#/$defs/${kind}`);
    expectValid(validate, json(file), file);
    expect(validate(broken(json(file), ['rows', 0, 'more'], 1)), file).toBe(false);
  }
  const compaction = schema('storage-vector.schema.json#/$defs/compaction');
  const rounds = json('vectors/storage/compaction.json');
  expect(compaction(broken(rounds, ['rows', 0, 'before', 0, 'log'], '0'))).toBe(false);
  expect(compaction(broken(rounds, ['rows', 0, 'end'], 9))).toBe(false);
});

describe('operations and answers', () => {
  const good: readonly [string, object, object][] = [
    ['cluster.start', { config: { 'log.dirs': 'x' } }, { nodes: [{ id: 1, host: '127.0.0.1', port: 9092 }] }],
    ['cluster.start', { config: {}, nodes: 3 }, { nodes: [{ id: 1, host: 'h', port: 1 }], controller: 4 }],
    [
      'cluster.start',
      { config: {}, controllers: 3 },
      { nodes: [{ id: 1, host: 'h', port: 1 }], controller: 2, controllers: [2, 3, 4] },
    ],
    [
      'cluster.start',
      { config: {} },
      { nodes: [{ id: 1, host: 'h', port: 1 }], zookeeper: { id: 2, host: 'h', port: 2 } },
    ],
    ['cluster.stop', {}, {}],
    ['node.stop', { node: 1, how: 'kill' }, { bySignal: true }],
    ['node.start', { node: 1 }, { node: { id: 1, host: '::1', port: 1 } }],
    ['node.alive', { node: 1 }, { alive: false, exit: 'signal 9' }],
    ['node.pause', { node: 1 }, {}],
    ['node.resume', { node: 1 }, {}],
    ['node.wipe', { node: 1 }, {}],
    ['node.isolate', { node: 1, isCut: true }, {}],
    ['link.set', { from: 1, to: 2, isCut: true, delayMs: 5 }, {}],
    [
      'link.record',
      {},
      { frames: [{ from: 1, to: 2, connection: 1, isRequest: true, atMs: 0.5, frame: 'AA==' }] },
    ],
    ['wire.open', { node: 1 }, { connection: 1 }],
    ['wire.send', { connection: 1, bytes: 'AAA=' }, {}],
    ['wire.receive', { connection: 1, timeoutMs: 10 }, { timedOut: true }],
    ['wire.close', { connection: 1 }, {}],
    ['wire.listen', {}, { listener: 2, host: '127.0.0.1', port: 1 }],
    ['wire.accept', { listener: 2, timeoutMs: 10 }, { connection: 3 }],
    ['wire.accept', { listener: 2, timeoutMs: 0 }, { timedOut: true }],
    ['time.advance', { ms: 5 }, {}],
    ['time.now', {}, { monotonicMs: 1, wallMs: 2 }],
    ['disk.list', { node: 1, path: '' }, { entries: [{ name: 'a', directory: false, sizeBytes: 3 }] }],
    ['disk.read', { node: 1, path: 'a/b', position: 4 }, { bytes: '' }],
    ['disk.write', { node: 1, path: 'a/b', bytes: '' }, {}],
    ['disk.truncate', { node: 1, path: 'a/b', sizeBytes: 0 }, {}],
    ['disk.remove', { node: 1, path: 'a/b', directory: 1 }, {}],
    ['disk.fail', { node: 1, directory: 1 }, {}],
    ['disk.mend', { node: 1 }, {}],
    ['remote.list', { prefix: '' }, { objects: [{ key: 'a/b', sizeBytes: 3 }] }],
    ['remote.read', { key: 'a/b' }, { bytes: '' }],
    ['remote.write', { key: 'a/b', bytes: '' }, {}],
    ['remote.remove', { key: 'a/b' }, {}],
    ['remote.set', { isDown: true }, {}],
    ['fault.probe', { kind: 'file-event' }, { whyUnused: 'no files' }],
    ['fault.begin', { kind: 'held-bytes', node: 1, service: 'etcd', choice: 0 }, {}],
    ['fault.poll', { kind: 'file-event', node: 1, choice: 0 }, { hasStruck: true }],
    ['fault.end', { kind: 'file-event', node: 1, choice: 0 }, { effect: 'frozen' }],
  ];
  test.each(good)('%s', (op, args, ok) => {
    expectValid(schema('operation.schema.json'), { op, args }, op);
    const answer = schema(`answer.schema.json#/$defs/${op}`);
    expectValid(answer, { ok }, op);
    expectValid(answer, { error: { code: 'CLOSED', definite: true, message: '' } }, op);
    expectValid(answer, { unsupported: { feature: 'disk', reason: 'attached' } }, op);
    expect(schema('operation.schema.json')({ op, args: { ...args, more: 1 } })).toBe(false);
    expect(answer({ ok: { ...ok, more: 1 } })).toBe(false);
    expect(answer({ ok, error: { code: 'X', definite: true, message: '' } })).toBe(false);
  });
  test('rejects a path outside the log directory', () => {
    for (const path of ['/etc/passwd', '../x', 'a/../../b']) {
      expect(schema('operation.schema.json')({ op: 'disk.read', args: { node: 1, path } }), path).toBe(false);
    }
  });
});

test('inspections', () => {
  const validate = schema('inspection.schema.json');
  const finding = {
    requirement: 'IDX-001',
    severity: 'error',
    file: 'a-0/x.index',
    start: 4,
    end: 8,
    message: 'm',
  };
  const sample = { schemaVersion: 1, findings: [finding], leftOut: 0, logDirectories: [''], partitions: 1 };
  expectValid(validate, sample, 'sample');
  expect(validate(broken(sample, ['findings', 0, 'severity'], 'fatal'))).toBe(false);
  expect(validate(broken(sample, ['findings', 0, 'end'], undefined))).toBe(false);
});

test('subjects', () => {
  const validate = schema('subject.schema.json');
  const subject: unknown = parseYaml(`
schemaVersion: 1
name: my-broker
version: 1.2.3
language: rust
source: https://example.org/my-broker
kind: broker
launch: { argv: [./my-broker, --listen, "127.0.0.1:0"], readyTimeoutMs: 10000 }
topology: { nodes: [1, 3] }
config:
  log.retention.ms: retention_ms
  log.roll.ms: { unsupported: segments roll by size only }
control: [kill, restart]
claims: { release: 4.3.1, profiles: [protocol], apiVersions: auto }
limits: { maxTopics: 100 }
`);
  expectValid(validate, subject, 'sample');
  expect(validate(broken(subject, ['version'], 'main'))).toBe(false);
  expect(validate(broken(subject, ['claims', 'profiles'], ['all']))).toBe(false);
  expect(validate(broken(subject, ['launch', 'argv'], []))).toBe(false);
});

describe('results', () => {
  const digest = 'a'.repeat(64);
  const at = '2026-01-01T00:00:00.000Z';
  const header = {
    schemaVersion: 1,
    runId: 'r1',
    startedAt: at,
    tool: { name: 'ktck', version: '0.1.0', commit: 'abc', node: 'v24.0.0' },
    suite: { version: '0.1.0', revision: '4.3', requirementSetDigest: digest, casesDigest: digest },
    subject: {
      name: 'x',
      version: '1',
      kind: 'tcp',
      address: 'tcp:127.0.0.1:9092',
      claims: { profiles: ['protocol'], release: '4.3.1', capabilities: ['wire'] },
      identity: { apiVersionsDigest: digest, apiVersions: { Produce: '0-13' } },
    },
    environment: { os: 'linux', arch: 'x64', cpus: 2, ci: false },
    invocation: { argv: [], seed: 1, jobs: 1, select: [], skip: [], timeoutScale: 1, measuredRttMs: 0.2 },
    redactions: [],
  };
  const result = {
    caseId: 'produce/acks-zero',
    caseDigest: digest,
    reqs: ['PRD-002'],
    level: 'MUST',
    surface: 'wire',
    axes: { version: 9 },
    verdict: 'fail',
    expectation: 'unexpected',
    attempt: 1,
    startedAt: 3,
    durationMs: 4.5,
    checks: [
      {
        checkId: 'PRD-002#1',
        req: 'PRD-002',
        verdict: 'fail',
        diag: 'KT-EQ',
        message: 'm',
        expected: '0',
        actual: '1',
        path: 'a[0].b',
        specUrl: '#PRD-002',
      },
    ],
    vacuity: { need: { records: 1 }, got: {} },
    evidence: [
      {
        kind: 'frame',
        path: 'evidence/1.bin',
        sha256: digest,
        bytes: 4,
        range: { offset: 0, length: 2 },
        direction: 'received',
        at: 1,
      },
    ],
    repro: { command: 'ktck repro produce/acks-zero', env: {} },
    attribution: 'subject',
  };
  const summary = {
    counts: { pass: 0, fail: 1 },
    byLevel: { MUST: { fail: 1 } },
    byMechanism: { produce: { fail: 1 } },
    requirements: [{ id: 'PRD-002', level: 'MUST', profile: 'protocol', state: 'covered-fail' }],
    slowest: [{ caseId: 'produce/acks-zero', durationMs: 4.5 }],
    leftovers: [],
    exitCode: 1,
  };
  const footer = { complete: true, eventCount: 4, finishedAt: at, digest };

  test('a whole report', () => {
    const validate = schema('result.schema.json');
    const report = { header, cases: [result], summary, footer };
    expectValid(validate, report, 'sample');
    for (const [path, value] of [
      [['header', 'subject', 'claims', 'profiles'], ['everything']],
      [['cases', 0, 'verdict'], 'flaky'],
      [['cases', 0, 'reqs'], ['PRD-2']],
      [['cases', 0, 'durationMs'], '4'],
      [['summary', 'exitCode'], 5],
      [['footer'], undefined],
    ] as const) {
      expect(validate(broken(report, path, value)), path.join('.')).toBe(false);
    }
  });

  test('events', () => {
    const validate = schema('event.schema.json');
    for (const event of [
      { event: 'header', header },
      { event: 'case', case: result },
      { event: 'summary', summary },
      { event: 'footer', footer },
    ]) {
      expectValid(validate, event, event.event);
    }
    expect(validate({ event: 'case', header })).toBe(false);
    expect(validate({ event: 'progress' })).toBe(false);
  });

  test('decoded lines', () => {
    const validate = schema('decode-line.schema.json');
    expectValid(validate, { header: {}, value: {}, hex: '00' }, 'decoded');
    expectValid(validate, { error: 'the input ends' }, 'error');
    expect(validate({ value: {}, error: 'both' })).toBe(false);
  });
});

test('lines to a library are valid, and invalid ones are rejected', () => {
  const validate = schema('library-line.schema.json');
  const args = { baseOffset: '0', entries: [{ offset: '3', position: 70 }], offset: '5' };
  const line = { id: 1, operation: 'offsetIndex.lookup', args };
  expectValid(validate, line, 'a lookup');
  expect(validate(broken(line, ['args', 'offset'], 5))).toBe(false);
  expect(validate(broken(line, ['operation'], 'timeIndex.lookup'))).toBe(false);
  const answer = schema('library-line.schema.json#/$defs/offsetIndex.lookup');
  expectValid(answer, { offset: '3', position: 70 }, 'its answer');
  expect(answer({ offset: 3, position: 70 })).toBe(false);
});

test('operations of a history are valid, and invalid ones are rejected', () => {
  const validate = schema('history.schema.json');
  const send = { op: 'send', process: 'p', topic: 't', partition: 0, values: ['a'], result: 'ok', offset: 4 };
  const poll = { op: 'poll', process: 'c', topic: 't', partition: 0, records: [[4, 'a']], final: true };
  for (const operation of [send, poll, { op: 'end', transaction: 't1', result: 'aborted' }])
    expectValid(validate, operation, operation.op);
  expect(validate(broken(send, ['values'], []))).toBe(false);
  expect(validate(broken(send, ['result'], 'maybe'))).toBe(false);
  expect(validate(broken(poll, ['records', 0], [4]))).toBe(false);
  expect(validate(broken(poll, ['offset'], 4))).toBe(false);
});

test('saved simulations are valid, and invalid ones are rejected', () => {
  const validate = schema('simulation.schema.json');
  const folder = '../tests/replication/regressions';
  const files = filesUnder(folder, '.json');
  expect(files.length).toBeGreaterThan(0);
  for (const file of files) expectValid(validate, json(file), file);
  const saved = json(files[0]!);
  expect(validate(broken(saved, ['plan', 'brokers'], 2))).toBe(false);
  expect(validate(broken(saved, ['plan', 'clients', 0], 'nobody'))).toBe(false);
  expect(validate(broken(saved, ['trace'], 'x'))).toBe(false);
});
