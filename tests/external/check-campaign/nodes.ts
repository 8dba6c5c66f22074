/**
 * A cluster of Apache Kafka whose nodes leave every kind of log directory: node 1 is broker and controller
 * with two log directories, node 2 is a broker, node 3 is a controller.
 *
 * Shape   nodes are started and stopped one by one. The quorum is nodes 1 and 3: both must run before a
 *         broker can start, and a broker that is to stop cleanly needs both.
 * Units   times are real milliseconds.
 * Errors  a node that ends before it answers, or does not answer in time, is an error with the end of its
 *         log.
 */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { BrokerJvms, type BrokerRun } from '../../../adapters/apache-kafka/broker-jvm.ts';
import { prepareClassArchive } from '../../../adapters/apache-kafka/class-archive.ts';
import { ask } from '../../../adapters/apache-kafka/raw-request.ts';
import { resolveToolchain } from '../../../adapters/apache-kafka/toolchain.ts';
import { freshId } from '../../../adapters/common/fresh-id.ts';
import { freePorts } from '../../../adapters/common/processes.ts';
import type { NodeAddress } from '../../../conformance/driver/subject/operations.ts';
import { remoteStorage, remoteStorageJar } from './remote-storage.ts';

/** `marker` is a kill as soon as the node has written that it stops cleanly. */
export type Ending = 'clean' | 'kill' | 'marker';
export type NodeId = 1 | 2 | 3;
type Config = Readonly<Record<string, string>>;

const host = '127.0.0.1';
const readyMs = 60_000;
const graceMs = 30_000;
const markerFile = '.kafka_cleanshutdown';

const roles: Readonly<Record<NodeId, string>> = { 1: 'broker,controller', 2: 'broker', 3: 'controller' };
const disks: Readonly<Record<NodeId, readonly string[]>> = {
  1: ['disk-1', 'disk-2'],
  2: ['disk-1'],
  3: ['disk-1'],
};
export const brokers = [1, 2] as const;

/** The cluster. */
export class Nodes {
  readonly home: string;
  readonly #release: string;
  readonly #jvms: BrokerJvms;
  readonly #ports: readonly number[];
  readonly #runs = new Map<NodeId, BrokerRun>();

  private constructor(home: string, release: string, jvms: BrokerJvms, ports: readonly number[]) {
    this.home = home;
    this.#release = release;
    this.#jvms = jvms;
    this.#ports = ports;
  }

  /** Writes the directories of a new cluster. */
  static async format(release: string, folder: string, progress: (line: string) => void): Promise<Nodes> {
    const found = resolveToolchain(release, progress);
    await prepareClassArchive(found, release, join(folder, 'archive'), progress);
    mkdirSync(join(folder, 'remote'), { recursive: true });
    const jar = remoteStorageJar(found);
    const toolchain = { ...found, classPath: `${found.classPath}${delimiter}${jar}` };
    const jvms = new BrokerJvms({ toolchain, release, directory: join(folder, 'jvms'), reuse: true });
    const nodes = new Nodes(join(folder, 'nodes'), release, jvms, await freePorts(4));
    const clusterId = freshId();
    for (const id of [1, 2, 3] as const) {
      for (const directory of nodes.directories(id)) {
        mkdirSync(directory, { recursive: true });
        const lines = ['version=1', `node.id=${id}`, `cluster.id=${clusterId}`, `directory.id=${freshId()}`];
        writeFileSync(join(directory, 'meta.properties'), `${lines.join('\n')}\n`);
      }
    }
    // A disk of its own has this directory. Brokers refuse it, controllers do not look.
    mkdirSync(join(nodes.directories(3)[0]!, 'lost+found'));
    return nodes;
  }

  /** The log directories of a node. */
  directories(id: NodeId): string[] {
    return disks[id].map((disk) => join(this.folder(id), disk));
  }

  /** The folder that holds the log directories of a node. */
  folder(id: NodeId): string {
    return join(this.home, `node-${id}`);
  }

  /** Where the brokers listen. */
  get addresses(): NodeAddress[] {
    return brokers.map((id) => ({ id, host, port: this.#port(id) }));
  }

  /** Starts these nodes side by side and waits until they answer. */
  async start(ids: readonly NodeId[], configOf: (id: NodeId) => Config): Promise<void> {
    const started = ids.map((id) => {
      const properties = join(this.folder(id), 'server.properties');
      writeFileSync(properties, this.#properties(id, configOf(id)));
      const run = this.#jvms.start(properties);
      this.#runs.set(id, run);
      return this.#untilAnswering(id, run);
    });
    await Promise.all(started);
  }

  async stop(id: NodeId, how: Ending): Promise<void> {
    const run = this.#runs.get(id);
    if (run === undefined) return;
    this.#runs.delete(id);
    const stopped = run.stop(how === 'kill' ? 'kill' : 'clean', graceMs);
    if (how === 'marker') await this.#killAfterMarker(id, run);
    const { bySignal } = await stopped;
    if (how === 'clean' && bySignal)
      throw new Error(`node ${id} did not stop within ${graceMs / 1_000} s: ${run.log().slice(-2_000)}`);
  }

  /** Ends all nodes and their processes. */
  async close(): Promise<void> {
    for (const run of this.#runs.values()) await run.stop('kill', 0);
    this.#runs.clear();
    await this.#jvms.close();
  }

  async #killAfterMarker(id: NodeId, run: BrokerRun): Promise<void> {
    const markers = this.directories(id).map((directory) => join(directory, markerFile));
    const deadline = performance.now() + graceMs;
    while (run.exit === undefined && performance.now() < deadline) {
      if (markers.every((file) => existsSync(file))) {
        process.kill(run.pid!, 'SIGKILL');
        return;
      }
      await sleep(1);
    }
  }

  /** The port for clients of a broker; that of the controller for node 3. */
  #port(id: NodeId): number {
    return this.#ports[id - 1]!;
  }

  #properties(id: NodeId, config: Config): string {
    const role = roles[id];
    const controllerPort = { 1: this.#ports[3]!, 3: this.#port(3) };
    const listeners = [
      ...(role.includes('broker') ? [`PLAINTEXT://${host}:${this.#port(id)}`] : []),
      ...(id === 2 ? [] : [`CONTROLLER://${host}:${controllerPort[id]}`]),
    ];
    const own = {
      'process.roles': role,
      'node.id': String(id),
      'controller.quorum.voters': `1@${host}:${controllerPort[1]},3@${host}:${controllerPort[3]}`,
      'controller.listener.names': 'CONTROLLER',
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
      ...(role.includes('broker') ? { 'inter.broker.listener.name': 'PLAINTEXT' } : {}),
      listeners: listeners.join(','),
      'log.dirs': this.directories(id).join(','),
    };
    const remote = remoteStorage(join(dirname(this.home), 'remote'));
    return Object.entries({ ...remote, ...config, ...own })
      .map(([key, value]) => `${key}=${value}\n`)
      .join('');
  }

  async #untilAnswering(id: NodeId, run: BrokerRun): Promise<void> {
    const deadline = performance.now() + readyMs;
    while (performance.now() < deadline && run.exit === undefined) {
      const answer = await ask(this.#port(id), apiVersions, (got) => got.byteLength >= 10);
      if (answer?.readInt16BE(8) === 0) return;
      await sleep(40);
    }
    const why = run.exit ?? `did not answer within ${readyMs / 1_000} s`;
    throw new Error(`node ${id} of Apache Kafka ${this.#release} ${why}: ${run.log().slice(-3_000)}`);
  }
}

/** ApiVersions v0 as a whole frame: key 18, version 0, correlation id 1, client id "ktck". */
const apiVersions = Buffer.from('0000000e001200000000000100046b74636b', 'hex');
