/**
 * The test of a real server: the contract of remote tiers, the mistakes that stop a start, and a cluster from
 * which kcat reads every record after the local segments are gone and the leader was killed.
 *
 * Errors  an error with a sentence; `SubjectUnavailable` for a missing tool.
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { globSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { ManagedProcess } from '../../../adapters/common/processes.ts';
import { SubjectUnavailable } from '../../../conformance/driver/subject/subject.ts';
import { RawClient } from '../../../conformance/wire/raw-client.ts';
import type { Tree } from '../../../conformance/wire/tree.ts';
import type { StartedNode } from '../../../reference/hosts/node/launch/started-cluster.ts';
import { openRemoteStore } from '../../../reference/hosts/node/remote/open-remote-store.ts';
import { CREDENTIALS } from '../../../reference/hosts/node/remote/remote-settings.ts';
import { remoteStoreContract, StoreCalls } from '../../../reference/testing/remote-store-contract.ts';
import { hasKcat } from '../../real-clients/kcat.ts';
import { SECRET, type TierServer } from './servers.ts';

const ktck = join(import.meta.dirname, '../../../cli/ktck.ts');
const topic = 'tiered';
/** With values of 1 kB: two closed segments, each a multipart upload. */
const RECORDS = 25_000;
const WAIT_MS = 180_000;
const topicSettings = {
  'remote.storage.enable': 'true',
  'segment.bytes': String(10 * 1024 * 1024),
  'local.retention.bytes': '1',
  'retention.ms': '-1',
};
const brokerSettings = [
  'rlmm.config.remote.log.metadata.topic.num.partitions=3',
  'remote.log.manager.task.interval.ms=200',
  'log.retention.check.interval.ms=200',
  'log.initial.task.delay.ms=0',
  'log.segment.delete.delay.ms=0',
].flatMap((setting) => ['--config', setting]);

const addressOf = ({ port }: StartedNode): string => `127.0.0.1:${port}`;
const lineOf = (offset: number): string =>
  `${offset} ${createHash('sha256').update(String(offset)).digest('hex').repeat(15)}`;

export async function testTier(name: string, start: (home: string) => Promise<TierServer>): Promise<string> {
  if (!hasKcat()) throw new SubjectUnavailable('There is no kcat (apt install kcat).');
  // No endpoint and no credentials of the user may be used.
  for (const variable of Object.keys(process.env))
    if (variable.startsWith('AWS_')) delete process.env[variable];
  const home = mkdtempSync(join(tmpdir(), 'ktck-tier-'));
  let server: TierServer | undefined;
  try {
    server = await start(join(home, 'server'));
    Object.assign(process.env, server.environment);
    await runContract(server);
    await makeMistakes(server, home);
    const remoteRecords = await readAfterKill(server, home);
    return `${name} keeps the contract, and kcat reads ${RECORDS} records, ${remoteRecords} of them from it, after the leader was killed`;
  } finally {
    await server?.process.stop('kill', 0);
    rmSync(home, { recursive: true, force: true });
  }
}

async function runContract({ remote }: TierServer): Promise<void> {
  const store = await openRemoteStore({ 'rsm.config.url': remote });
  try {
    for (const [title, check] of Object.entries(remoteStoreContract)) {
      process.stdout.write(`${title}\n`);
      await check(new StoreCalls(store));
    }
  } finally {
    await store.close();
  }
}

async function makeMistakes(server: TierServer, home: string): Promise<void> {
  for (const { remote = server.remote, environment, sentence } of server.mistakes) {
    process.stdout.write(`stops the start with ${sentence}\n`);
    const args = [ktck, 'reference', '--data', join(home, 'refused'), '--remote', remote];
    const node = new ManagedProcess(process.execPath, args, { env: { ...process.env, ...environment } });
    await assert.rejects(
      node.firstLine(WAIT_MS).finally(() => node.stop('kill', 0)),
      /ended with code 64/,
    );
    const said = node.takeOutput();
    assert.match(said, sentence);
    assert.ok(!said.includes(SECRET), 'the message has the secret');
  }
}

/** Returns the number of records that no broker had any more. */
async function readAfterKill({ remote }: TierServer, home: string): Promise<number> {
  process.stdout.write('three brokers copy their segments, and the leader is killed\n');
  const where = ['--data', join(home, 'cluster'), '--brokers', '3', '--remote', remote];
  const { env, settings } = credentialsAsSettings();
  const args = [ktck, 'reference', ...where, ...brokerSettings, ...settings];
  const cluster = new ManagedProcess(process.execPath, args, { env });
  try {
    const ready = await cluster.firstLine(WAIT_MS);
    assert.ok(!ready.includes(SECRET), 'the arguments of a node have the secret');
    const { nodes } = JSON.parse(ready) as { nodes: StartedNode[] };
    const [leader, ...followers] = nodes as [StartedNode, ...StartedNode[]];
    const lines = Array.from({ length: RECORDS }, (_, offset) => lineOf(offset));
    await createTopic(nodes);
    await kcat([leader], ['-P', '-X', 'enable.idempotence=true'], `${lines.join('\n')}\n`);
    const localStart = await untilRemote(nodes);
    process.kill(leader.pid, 'SIGKILL');
    const read = await kcat(followers, [
      '-C',
      '-q',
      '-e',
      '-o',
      'beginning',
      '-X',
      'check.crcs=true',
      '-f',
      '%o:%s\n',
    ]);
    const records = read.split('\n').slice(0, -1);
    assert.equal(records.length, RECORDS, `kcat has read ${records.length} of ${RECORDS} records`);
    const wrong = records.findIndex((record, offset) => record !== `${offset}:${lines[offset]}`);
    assert.equal(wrong, -1, `the record at ${wrong} differs`);
    return localStart;
  } catch (error) {
    throw new Error(`${(error as Error).message} The cluster said: ${cluster.tail}`);
  } finally {
    await cluster.stop('clean', WAIT_MS);
  }
}

/** The cluster must pass these settings to its nodes by their environment. */
function credentialsAsSettings(): { env: NodeJS.ProcessEnv; settings: string[] } {
  const env = { ...process.env };
  const settings: string[] = [];
  for (const [name, variable] of Object.entries(CREDENTIALS)) {
    if (env[variable] !== undefined) settings.push('--config', `rsm.config.${name}=${env[variable]}`);
    delete env[variable];
  }
  return { env, settings };
}

/** The first broker leads. */
async function createTopic(nodes: readonly StartedNode[]): Promise<void> {
  const client = await RawClient.connect(addressOf(nodes[0]!));
  const assignments = [{ partitionIndex: 0, brokerIds: nodes.map(({ id }) => id) }];
  const configs = Object.entries(topicSettings).map(([name, value]) => ({ name, value }));
  const made = { name: topic, numPartitions: -1, replicationFactor: -1, assignments, configs };
  try {
    const { topics } = await client.call('CreateTopics', 5, {
      topics: [made],
      timeoutMs: WAIT_MS,
      validateOnly: false,
    });
    const { errorCode, errorMessage } = (topics as Tree[])[0]!;
    assert.equal(errorCode, 0, `CreateTopics: ${errorMessage}`);
    await client.endOffset(topic);
  } finally {
    client.close();
  }
}

/** Waits until every broker has only its active segment, and returns the lowest local offset. */
async function untilRemote(nodes: readonly StartedNode[]): Promise<number> {
  const deadline = performance.now() + WAIT_MS;
  const segmentsOf = ({ dataDir }: StartedNode): number[] =>
    globSync('*.log', { cwd: join(dataDir, `${topic}-0`) }).map((file) => Number.parseInt(file, 10));
  for (;;) {
    const segments = nodes.map(segmentsOf);
    if (segments.every((own) => own.length === 1 && own[0]! > RECORDS / 2))
      return Math.min(...segments.flat());
    assert.ok(performance.now() < deadline, `the local segments stay: ${JSON.stringify(segments)}.`);
    await pause(100);
  }
}

async function kcat(nodes: readonly StartedNode[], args: readonly string[], input = ''): Promise<string> {
  const where = ['-b', nodes.map(addressOf).join(), '-t', topic, '-p', '0', '-m', '60'];
  const running = promisify(execFile)('kcat', [...where, ...args], { maxBuffer: 2 ** 27, timeout: WAIT_MS });
  running.child.stdin!.on('error', () => undefined).end(input); // Its exit code tells of an early end.
  return (await running).stdout;
}
