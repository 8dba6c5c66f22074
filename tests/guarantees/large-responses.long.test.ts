/**
 * Goal    a response beyond a limit of ktck is not read into memory, and is not called a violation.
 * Method  the reference behind a proxy that announces a huge response, and a simulated one that returns
 *         batches which decompress to gigabytes.
 */
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import { tcpAdapter } from '../../adapters/tcp/tcp-adapter.ts';
import { defineCase } from '../../conformance/case.ts';
import { frameEvidence } from '../../conformance/runner/execution/evidence.ts';
import { buildBatch } from '../../conformance/wire/batch.ts';
import { startCluster } from '../../reference/hosts/node/launch/start-cluster.ts';
import { faultyBroker } from '../support/faulty-broker.ts';
import { simRun } from '../support/sim-run.ts';
import { folderOfTest } from '../support/temporary-folder.ts';

// The module remembers the largest Produce of this process, so the test of its limits needs its own instance.
const { raisedLimitOf } = await import('../../conformance/driver/client/response-limits.ts?unused');

const mebibyte = 2 ** 20;
const fetchKey = 1;

const fetches = defineCase({
  id: 'fetch/x',
  why: 'It reads a topic.',
  checks: ['FET-001'],
  async run({ client, expect, topicName }) {
    await client.createTopic(topicName());
    expect('FET-001', (await client.fetch(topicName(), 0, 0n, { maxWaitMs: 0 })).batches).equals([]);
  },
});

test('a response that is far larger than its request allows is refused by its length', async () => {
  const proxy = createServer().listen(0, '127.0.0.1');
  await once(proxy, 'listening');
  const address = `127.0.0.1:${proxy.address().port}`;
  const cluster = await startCluster({
    config: { listeners: 'PLAINTEXT://127.0.0.1:0', 'advertised.listeners': `PLAINTEXT://${address}` },
  });
  onTestFinished(() => Promise.all([cluster.stop(), proxy.close()]));
  proxy.on('connection', (client) => {
    const broker = connect(cluster.nodes[0].port, '127.0.0.1').on('error', () => client.destroy());
    broker.pipe(client);
    client.on('error', () => undefined).on('close', () => broker.destroy());
    // Only the length is sent, so a runner that waited for the rest would report a missing response.
    client.on('data', (request) =>
      request.readInt16BE(4) === fetchKey ? client.write(Buffer.of(5, 0, 0, 0)) : broker.write(request),
    );
  });

  const subject = await tcpAdapter.open(`tcp:${address}`, { allowRemote: [], progress: () => undefined });
  const { results } = await simRun(subject, [fetches]);
  expect(results).toMatchObject([
    {
      verdict: 'inconclusive',
      reason: expect.stringMatching(/announces 83,886,080 bytes.* at most 16,777,216/),
    },
  ]);
}, 60_000);

test('batches that together decompress to more than the limit are no violation', async () => {
  const header = Buffer.from(buildBatch({ records: [{ value: 'a' }], codec: 'gzip' })).subarray(0, 61);
  const batch = Buffer.concat([header, gzipSync(Buffer.alloc(32 * mebibyte))]);
  batch.writeInt32BE(batch.length - 12, 8);
  const records = Buffer.concat(Array(100).fill(batch));
  const subject = await faultyBroker([{ api: 'Fetch', response: (row) => 'records' in row && { records } }]);

  const { results } = await simRun(subject, [fetches]);
  expect(results).toMatchObject([
    {
      verdict: 'inconclusive',
      reason: expect.stringContaining('more than 64 MiB, which is the limit of ktck'),
    },
  ]);
}, 60_000);

/** Runs a case that keeps 200 responses with the batch of this source text, in a process with this flag. */
function resultOfCollecting(batchSpec, heapFlag) {
  const folder = folderOfTest('ktck-memory-');
  const program = join(folder, 'collects.mjs');
  const url = (path) => JSON.stringify(import.meta.resolve(path));
  writeFileSync(
    program,
    `import { defineCase } from ${url('../../conformance/case.ts')};
    import { buildBatch } from ${url('../../conformance/wire/batch.ts')};
    import { faultyBroker } from ${url('../support/faulty-broker.ts')};
    import { simRun } from ${url('../support/sim-run.ts')};
    const records = buildBatch(${batchSpec});
    const subject = await faultyBroker([{ api: 'Fetch', response: (row) => 'records' in row && { records } }]);
    const collects = defineCase({ id: 'fetch/x', why: 'It reads.', checks: ['FET-001'], async run({ client, topicName }) {
      await client.createTopic(topicName());
      const kept = [];
      while (kept.length < 200) kept.push((await client.fetch(topicName(), 0, 0n, { maxWaitMs: 0 })).batches);
    } });
    const [{ verdict, reason }] = (await simRun(subject, [collects])).results;
    console.log(verdict, reason);
    process.exit();`,
  );
  return spawnSync(process.execPath, [heapFlag, program], { encoding: 'utf8' });
}

test.each([
  ["{ codec: 'gzip', records: [{ value: new Uint8Array(8e6) }] }", '--max-heap-size=512'],
  ['{ records: Array(249_000).fill({ value: null }) }', '--max-old-space-size=160'],
  ["{ codec: 'zstd', records: Array(20_000).fill({ value: null }) }", '--max-old-space-size=160'],
])('a test that collects responses with %s ends before the memory of %s does', (batchSpec, heapFlag) => {
  const { stdout, stderr } = resultOfCollecting(batchSpec, heapFlag);
  expect(stdout, stderr).toMatch(/^inconclusive .*have filled \d+ MiB of memory, which is the limit of ktck/);
});

test('a heap that is too small for that is refused at the start', () => {
  const command = [
    '--max-old-space-size=100',
    join(import.meta.dirname, '../../cli/ktck.ts'),
    'run',
    'builtin:sim',
  ];
  expect(spawnSync(process.execPath, command, { encoding: 'utf8' })).toMatchObject({
    status: 69,
    stderr: expect.stringMatching(/^ktck needs a heap of 256 MiB.*--max-old-space-size/),
  });
});

const headers = Array(300_000).fill({ key: '', value: null });
const fetched = (records, codec) => {
  const bytes = buildBatch({ records, codec });
  return (row) => 'records' in row && { records: bytes };
};

test.each([
  ['records', () => fetched(Array(300_000).fill({ value: null }), 'none')],
  ['compressed records', () => fetched(Array(300_000).fill({ value: null }), 'gzip')],
  ['compressed headers', () => fetched([{ value: null, headers }], 'zstd')],
  ['topics', () => (row) => 'responses' in row && { responses: Array(300_000).fill({ partitions: [] }) }],
])('a small response with very many %s is no violation', async (_, change) => {
  const { results } = await simRun(await faultyBroker([{ api: 'Fetch', response: change() }]), [fetches]);
  expect(results).toMatchObject([
    { verdict: 'inconclusive', reason: expect.stringMatching(/more than 250,000 .* the limit of ktck/) },
  ]);
});

test.each([
  [{ maxBytes: 50 * mebibyte }, 1, undefined],
  [{ maxBytes: 50 * mebibyte }, 20, 28],
  [{ maxBytes: 50 * mebibyte }, 100, 58],
  [{ maxBytes: 50 * mebibyte, sessionEpoch: 1 }, 0, 58],
])('a Fetch with %j and %i partitions of 1 MiB raises the limit to %s MiB', (fields, count, expected) => {
  const topics = [{ partitions: Array(count).fill({ partitionMaxBytes: mebibyte }) }];
  const limit = raisedLimitOf({ api: 'Fetch', body: { ...fields, topics } });
  expect(limit && Math.floor(limit / mebibyte)).toBe(expected);
});

test('a report keeps large frames only up to its limit, and small ones always', () => {
  const store = { store: () => ({ path: 'p', sha256: 's' }) };
  const kindOf = (sizeBytes) =>
    frameEvidence({ direction: 'received', what: 'frame', bytes: new Uint8Array(sizeBytes) }, [], store)[0]
      .kind;
  expect(kindOf(10 * mebibyte)).toBe('log');
  expect(Array.from({ length: 66 }, () => kindOf(mebibyte)).indexOf('log')).toBe(64);
  expect(kindOf(1000)).toBe('frame');
});
