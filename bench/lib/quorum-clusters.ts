/**
 * Three controllers without brokers, of Apache Kafka with its normal JIT settings and of the reference.
 *
 * Shape   the controllers have the ids 1 to 3 and find each other by controller.quorum.voters. A fake broker
 *         of the benchmark has a session that does not end.
 * Errors  `SubjectUnavailable` if a toolchain is missing; a node that ends early throws with the end of its
 *         output.
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ApacheBroker } from '../../adapters/apache-kafka/broker.ts';
import { resolveToolchain, type Toolchain } from '../../adapters/apache-kafka/toolchain.ts';
import { freshId } from '../../adapters/common/fresh-id.ts';
import { freePorts, ManagedProcess } from '../../adapters/common/processes.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { referenceCommand } from './brokers.ts';

export interface QuorumCluster {
  readonly name: string;
  readonly clusterId: string;
  /** The ports of the controllers 1 to 3. */
  readonly ports: readonly number[];
  pid(id: number): number;
  stop(id: number, how: 'clean' | 'kill'): Promise<void>;
  restart(id: number): Promise<void>;
  end(): Promise<void>;
}

const root = join(import.meta.dirname, '../..');
const host = '127.0.0.1';
const release = newestRelease;
const ids = [1, 2, 3];
const config = { 'broker.session.timeout.ms': '3600000' };

export async function startReferenceQuorum(): Promise<QuorumCluster> {
  const home = mkdtempSync(join(tmpdir(), 'ktck-bench-'));
  const clusterId = freshId();
  const ports = await freePorts(ids.length);
  const voters = ids.flatMap((id, at) => ['--controller', `${id}@${host}:${ports[at]}`]);
  const settings = Object.entries(config).flatMap(([key, value]) => ['--config', `${key}=${value}`]);
  const nodes = new Map<number, ManagedProcess>();
  const start = async (id: number): Promise<void> => {
    const own = [
      '--node-id',
      String(id),
      '--port',
      String(ports[id - 1]),
      '--data',
      join(home, `node-${id}`),
    ];
    const shared = ['--mode', 'kraft', '--cluster-id', clusterId, ...voters, ...settings];
    const node = new ManagedProcess(process.execPath, [
      join(root, referenceCommand),
      'reference',
      ...own,
      ...shared,
    ]);
    nodes.set(id, node);
    await node.firstLine(60_000);
  };
  await Promise.all(ids.map(start));
  return {
    name: 'reference',
    clusterId,
    ports,
    pid: (id) => nodes.get(id)!.child.pid!,
    stop: async (id, how) => void (await nodes.get(id)!.stop(how, 30_000)),
    restart: start,
    async end() {
      for (const node of nodes.values()) await node.stop('kill', 1_000);
      rmSync(home, { recursive: true, force: true });
    },
  };
}

class ApacheController extends ApacheBroker {
  override readonly id: number;
  /** The nodes of the cluster, this one among them. */
  readonly #voters: readonly ApacheController[];

  constructor(id: number, home: string, toolchain: Toolchain, voters: readonly ApacheController[]) {
    super(join(home, `node-${id}`), release, toolchain, ['-Xmx768m', '-XX:TieredStopAtLevel=4']);
    mkdirSync(this.home);
    this.id = id;
    this.#voters = voters;
  }

  protected override role(): Record<string, string> {
    const listener = `CONTROLLER://${host}:${this.address.port}`;
    return {
      'node.id': String(this.id),
      'process.roles': 'controller',
      'controller.quorum.voters': this.#voters
        .map(({ id, address }) => `${id}@${host}:${address.port}`)
        .join(),
      'controller.listener.names': 'CONTROLLER',
      'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT',
      listeners: listener,
      'advertised.listeners': listener,
    };
  }

  protected override settings(): Record<string, string> {
    return {};
  }
}

export async function startApacheQuorum(): Promise<QuorumCluster> {
  const home = mkdtempSync(join(tmpdir(), 'ktck-bench-'));
  const toolchain = resolveToolchain(release, (line) => void process.stderr.write(`${line}\n`));
  const clusterId = freshId();
  const nodes: ApacheController[] = [];
  for (const id of ids) nodes.push(new ApacheController(id, home, toolchain, nodes));
  for (const node of nodes) await node.format(config, clusterId);
  await Promise.all(nodes.map(async (node) => await node.start(config)));
  return {
    name: `Apache Kafka ${release}`,
    clusterId,
    ports: nodes.map(({ address }) => address.port),
    pid: (id) => nodes[id - 1]!.pid!,
    stop: async (id, how) => void (await nodes[id - 1]!.stop(how)),
    restart: async (id) => await nodes[id - 1]!.start(config),
    async end() {
      for (const node of nodes) await node.discard();
      rmSync(home, { recursive: true, force: true });
    },
  };
}
