/** Tests the reference and the cases on a volume that ignores letter case. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { pathToFileURL } from 'node:url';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { ignoresLetterCase } from '../../adapters/common/letter-case.ts';
import { ownCommand } from '../../adapters/common/own-command.ts';
import { tcpAdapter } from '../../adapters/tcp/tcp-adapter.ts';
import { runSubject } from '../../cli/run/run-subject.ts';
import { Progress } from '../../conformance/reports/progress.ts';
import { startCluster } from '../../reference/hosts/node/launch/start-cluster.ts';
import { nodeDisk } from '../../reference/hosts/node/ports/node-disk.ts';
import { at, logConfig, openLog, startManager } from '../../reference/testing/disk-log.ts';
import { WireClient } from '../../reference/testing/wire-client.ts';
import { ignoreLetterCaseBelow } from '../support/case-insensitive-files.ts';
import { folderOfFile } from '../support/temporary-folder.ts';

const root = folderOfFile('ktck-case-');
const restore = ignoreLetterCaseBelow(root);
afterAll(() => restore());
const newDirectory = (): string => mkdtempSync(join(root, 'data-'));

const preload = join(root, 'preload.mjs');
const emulation = new URL('../support/case-insensitive-files.ts', import.meta.url);
writeFileSync(preload, `(await import('${emulation}')).ignoreLetterCaseBelow(${JSON.stringify(root)});`);

/** Starts the reference, creates the topics in one request, stops it, and returns the error codes. */
async function createTopics(flags: readonly string[], ...names: string[]): Promise<number[]> {
  const env = { ...process.env, NODE_OPTIONS: `--import ${pathToFileURL(preload)}` };
  const child = spawn(process.execPath, [ownCommand, 'reference', '--port', '0', ...flags], { env });
  onTestFinished(() => void child.kill());
  const [ready] = await once(createInterface(child.stdout), 'line');
  const client = await WireClient.connect(Number(JSON.parse(ready).bootstrap[0].split(':')[1]));
  try {
    const shape = { numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
    const topics = names.map((name) => ({ name, ...shape }));
    const response = await client.call('CreateTopics', 7, { topics, timeoutMs: 30_000 });
    return names.map((name) => response.topics.find((topic) => topic.name === name).errorCode);
  } finally {
    client.close();
    child.kill();
    await once(child, 'exit');
  }
}

test.each(['kraft', 'zk'])(
  '%s: refuses a second spelling, also in one request and after a restart',
  async (mode) => {
    const options = ['--mode', mode, '--data', newDirectory()];
    expect(
      await createTopics(options, 'Orders', 'orders', '__Cluster_metadata', '__Consumer_offsets'),
    ).toEqual([0, 17, 17, 17]);
    expect(await createTopics(options, 'ORDERS', 'Orders', 'Other')).toEqual([17, 36, 0]);
  },
  120_000,
);

test('a broker gives no second log the same directory, whatever its controller has accepted', () => {
  const manager = startManager(nodeDisk(newDirectory()));
  onTestFinished(() => manager.abandon());
  const create = (topic: string) => manager.getOrCreate(topic, 0, { config: logConfig() }, at(), true);
  openLog(manager, logConfig(), 'Orders');
  expect(create('orders').reason).toContain('ignores letter case');

  manager.deleteLog('Orders', 0, at());
  expect(create('orders').topic).toBe('orders');
});

test('the runner finds out that a directory ignores letter case', () =>
  expect(ignoresLetterCase(newDirectory())).toBe(true));

test.each([
  [false, /orders-10, which the broker refuses as invalid \(.*ignores letter case/],
  [true, /the topic name with lower case, because TMPDIR/],
])(
  'the case passes and says what it has left out, if the runner knows the volume: %s',
  async (isKnown, note) => {
    const cluster = await startCluster({ dataDirectory: newDirectory() });
    onTestFinished(() => cluster.stop());
    const open = async (address, options) => ({
      ...(await tcpAdapter.open(address, options)),
      hasCaseInsensitiveFiles: isKnown,
    });
    const { report } = await runSubject({
      address: `tcp:127.0.0.1:${cluster.nodes[0].port}`,
      adapter: { scheme: 'tcp', open },
      selection: { select: ['protocol/similar-topics'], skip: [], reqs: [], levels: [] },
      allowCrash: true,
      out: newDirectory(),
      progress: new Progress({ isTTY: false, write: () => undefined }),
      argv: [],
    });
    expect(report.cases).toMatchObject([{ verdict: 'pass' }]);
    expect(JSON.stringify(report.cases)).toMatch(note);
  },
  60_000,
);
