/**
 * Starts the two brokers of the benchmark as processes with new directories: the reference broker, and Apache
 * Kafka with its normal JIT settings.
 *
 * Shape   `startReference` and `startApache` return a `BenchBroker`, and the time from the start of the
 *         process to the first acknowledged record.
 * Units   seconds.
 * Errors  `SubjectUnavailable` if a toolchain is missing; a broker that ends early throws with the end of its
 *         output.
 */
import { existsSync, globSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { ApacheBroker } from '../../adapters/apache-kafka/broker.ts';
import { resolveToolchain } from '../../adapters/apache-kafka/toolchain.ts';
import { freePorts, ManagedProcess } from '../../adapters/common/processes.ts';
import { type ListenerPorts, protocolsIn, withListeners } from '../../adapters/common/secured-cluster.ts';
import { RawClient } from '../../conformance/wire/raw-client.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { acknowledged, produceFrame } from './frames.ts';

export interface BenchBroker {
  readonly name: string;
  readonly pid: number;
  readonly port: number;
  readonly bootstrap: string;
  /** The ports of the listeners with TLS or SASL that the settings name. */
  readonly securedPorts: ListenerPorts;
  readonly secondsToFirstAck: number;
  stop(): Promise<void>;
}

type Settings = Readonly<Record<string, string>>;

const root = join(import.meta.dirname, '../..');
const bundle = join(root, 'dist/ktck.js');
const config = { 'auto.create.topics.enable': 'false' };
const release = newestRelease;

/** The program of the reference broker: the bundle if it is up to date, otherwise the sources. */
export const referenceCommand = isFresh(bundle) ? 'dist/ktck.js' : 'cli/ktck.ts';

/** Whether the bundle is newer than all sources. */
function isFresh(file: string): boolean {
  if (!existsSync(file)) return false;
  const builtMs = statSync(file).mtimeMs;
  const sources = globSync('{reference,cli}/**/*.ts', { cwd: root }).filter(
    (path) => !path.endsWith('.test.ts'),
  );
  return sources.every((path) => statSync(join(root, path)).mtimeMs <= builtMs);
}

/**
 * Starts `ktck reference` with a port and a directory. With `profileInto` it writes a CPU profile to that
 * folder.
 */
export async function startReference(profileInto?: string, more: Settings = {}): Promise<BenchBroker> {
  const home = mkdtempSync(join(tmpdir(), 'ktck-bench-'));
  const protocols = protocolsIn(more);
  const [port, ...others] = await freePorts(1 + protocols.length);
  const securedPorts = Object.fromEntries(protocols.map((protocol, at) => [protocol, others[at]]));
  const listeners = withListeners({ listeners: `PLAINTEXT://127.0.0.1:${port}` }, securedPorts);
  const settings = Object.entries({ ...config, ...more, ...listeners }).flatMap(([key, value]) => [
    '--config',
    `${key}=${value}`,
  ]);
  const profile = profileInto === undefined ? [] : ['--cpu-prof', '--cpu-prof-dir', profileInto];
  const where = ['--data', join(home, 'data')];
  const began = performance.now();
  const args = [...profile, join(root, referenceCommand), 'reference', ...where, ...settings];
  const node = new ManagedProcess(process.execPath, args);
  await node.firstLine(60_000);
  const stop = async (): Promise<void> => {
    await node.stop('clean', 30_000);
    rmSync(home, { recursive: true, force: true });
  };
  const bootstrap = `127.0.0.1:${port}`;
  await firstAck(bootstrap);
  const secondsToFirstAck = (performance.now() - began) / 1_000;
  return {
    name: 'reference',
    pid: node.child.pid!,
    port: port!,
    bootstrap,
    securedPorts,
    secondsToFirstAck,
    stop,
  };
}

/** Starts Apache Kafka with the C2 compiler and 1 GB of heap, as in production. */
export async function startApache(more: Settings = {}): Promise<BenchBroker> {
  const home = mkdtempSync(join(tmpdir(), 'ktck-bench-'));
  const toolchain = resolveToolchain(release, (line) => void process.stderr.write(`${line}\n`));
  const broker = new ApacheBroker(home, release, toolchain, ['-Xmx1g', '-XX:TieredStopAtLevel=4']);
  await broker.format();
  const began = performance.now();
  await broker.start({ ...config, ...more });
  const { securedPorts } = broker;
  const { host, port } = broker.address;
  const bootstrap = `${host}:${port}`;
  await firstAck(bootstrap);
  const secondsToFirstAck = (performance.now() - began) / 1_000;
  const stop = (): Promise<void> => broker.discard();
  return {
    name: `Apache Kafka ${release}`,
    pid: broker.pid!,
    port,
    bootstrap,
    securedPorts,
    secondsToFirstAck,
    stop,
  };
}

/** Creates a topic and waits until a record is acknowledged. */
async function firstAck(bootstrap: string): Promise<void> {
  const client = await untilConnected(bootstrap);
  try {
    await client.createTopic('first');
    await acknowledged(client, produceFrame('first', { partitions: 1, recordsEach: 1 }));
  } finally {
    client.close();
  }
}

async function untilConnected(bootstrap: string): Promise<RawClient> {
  const deadline = performance.now() + 60_000;
  for (;;) {
    try {
      return await RawClient.connect(bootstrap);
    } catch (error) {
      if (performance.now() > deadline) throw error;
      await pause(5);
    }
  }
}
