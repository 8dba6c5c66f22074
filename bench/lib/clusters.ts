/**
 * Starts clusters of three brokers and a controller as processes: the reference, and Apache Kafka with its
 * normal JIT settings.
 *
 * Shape   `startReferenceCluster` and `startApacheCluster` return a `BenchCluster`; its brokers have the ids
 *         1 to 3.
 * Errors  `SubjectUnavailable` if a toolchain is missing; a node that ends early throws with the end of its
 *         output.
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ApacheBroker } from '../../adapters/apache-kafka/broker.ts';
import { resolveToolchain, type Toolchain } from '../../adapters/apache-kafka/toolchain.ts';
import { freshId } from '../../adapters/common/fresh-id.ts';
import { ManagedProcess } from '../../adapters/common/processes.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { referenceCommand } from './brokers.ts';

export interface BenchCluster {
  readonly name: string;
  /** The ports of the brokers 1 to 3. */
  readonly ports: readonly number[];
  /** The processes of the brokers, without the controller. */
  pids(): number[];
  kill(id: number): Promise<void>;
  restart(id: number): Promise<void>;
  stop(): Promise<void>;
}

const root = join(import.meta.dirname, '../..');
const host = '127.0.0.1';
const release = newestRelease;
const brokers = 3;
const controller = brokers + 1;
/** How soon a killed broker is missed; the default is 9 s. */
export const sessionTimeoutMs = 3_000;
const config = {
  'auto.create.topics.enable': 'false',
  'min.insync.replicas': '2',
  'broker.session.timeout.ms': String(sessionTimeoutMs),
  'broker.heartbeat.interval.ms': '500',
};

/** One node in the line that `ktck reference` prints. */
interface ReadyNode {
  readonly port: number;
  readonly pid: number;
  readonly start: string;
}

export async function startReferenceCluster(): Promise<BenchCluster> {
  const home = mkdtempSync(join(tmpdir(), 'ktck-bench-'));
  const settings = Object.entries(config).flatMap(([key, value]) => ['--config', `${key}=${value}`]);
  const where = ['--brokers', String(brokers), '--data', join(home, 'data')];
  const args = [join(root, referenceCommand), 'reference', ...where, ...settings];
  const cluster = new ManagedProcess(process.execPath, args);
  const { nodes } = JSON.parse(await cluster.firstLine(60_000)) as { nodes: readonly ReadyNode[] };
  const pids = nodes.map(({ pid }) => pid);
  const restarted: ManagedProcess[] = [];
  return {
    name: 'reference',
    ports: nodes.map(({ port }) => port),
    pids: () => [...pids],
    kill: async (id) => void process.kill(pids[id - 1]!, 'SIGKILL'),
    async restart(id) {
      const again = new ManagedProcess('sh', ['-c', `exec ${nodes[id - 1]!.start}`]);
      restarted.push(again);
      await again.firstLine(60_000);
      pids[id - 1] = again.child.pid!;
    },
    async stop() {
      await Promise.all([cluster, ...restarted].map(async (each) => await each.stop('clean', 30_000)));
      rmSync(home, { recursive: true, force: true });
    },
  };
}

class ApacheNode extends ApacheBroker {
  override readonly id: number;
  /** The port of the controller, once it is known. */
  readonly #meeting: { controllerPort: number };

  constructor(id: number, home: string, toolchain: Toolchain, meeting: { controllerPort: number }) {
    super(join(home, `node-${id}`), release, toolchain, ['-Xmx512m', '-XX:TieredStopAtLevel=4']);
    mkdirSync(this.home);
    this.id = id;
    this.#meeting = meeting;
  }

  protected override role(): Record<string, string> {
    const isController = this.id === controller;
    const name = isController ? 'CONTROLLER' : 'PLAINTEXT';
    return {
      'node.id': String(this.id),
      'process.roles': isController ? 'controller' : 'broker',
      'controller.quorum.voters': `${controller}@${host}:${this.#meeting.controllerPort}`,
      'controller.listener.names': 'CONTROLLER',
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
      listeners: `${name}://${host}:${this.address.port}`,
      'advertised.listeners': `${name}://${host}:${this.address.port}`,
    };
  }

  protected override settings(): Record<string, string> {
    return {};
  }
}

/** Apache Kafka with the C2 compiler. */
export async function startApacheCluster(): Promise<BenchCluster> {
  const home = mkdtempSync(join(tmpdir(), 'ktck-bench-'));
  const toolchain = resolveToolchain(release, (line) => void process.stderr.write(`${line}\n`));
  const meeting = { controllerPort: 0 };
  const nodes = Array.from(
    { length: controller },
    (_, at) => new ApacheNode(at + 1, home, toolchain, meeting),
  );
  const clusterId = freshId();
  for (const node of nodes) await node.format(config, clusterId);
  const last = nodes[controller - 1]!;
  meeting.controllerPort = last.address.port;
  await last.start(config);
  const serving = nodes.slice(0, brokers);
  await Promise.all(serving.map(async (node) => await node.start(config)));
  return {
    name: `Apache Kafka ${release}`,
    ports: serving.map(({ address }) => address.port),
    pids: () => serving.map(({ pid }) => pid!),
    kill: async (id) => void (await nodes[id - 1]!.stop('kill')),
    restart: async (id) => await nodes[id - 1]!.start(config),
    async stop() {
      for (const node of nodes) await node.discard();
      rmSync(home, { recursive: true, force: true });
    },
  };
}
