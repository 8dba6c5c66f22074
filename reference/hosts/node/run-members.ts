/**
 * Runs brokers and their controllers, each in a process of its own: `ktck reference --brokers 3 --controllers 3`.
 *
 * Shape   starts `ktck reference` once for each node, waits until all brokers know each other, and prints one with all of them. It stays as long as
 *         it is not asked to stop, also when a node was killed: its line has the command that starts it again.
 * Units   none of its own.
 * Errors  `StartRefused` if a node does not start; the node has said why on standard error.
 */
import type { ChildProcess } from 'node:child_process';
import { resolve } from 'node:path';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import { clusterIdOf } from '../../node/server/identity.ts';
import { awaitReady } from './await-ready.ts';
import { commandAgain, endChild, startChild } from './child-node.ts';
import { checkKRaftDirectory } from './cluster-directory.ts';
import { freePort } from './free-port.ts';
import { nodeDirectory, nodeIds } from './node-directory.ts';
import { nodeDisk } from './node-disk.ts';
import { nodeRandom } from './node-random.ts';
import { startTogether } from './start-together.ts';
import type { StartedNode } from './started-cluster.ts';
import { type End, untilAsked } from './until-asked.ts';

export interface RunMembersOptions {
  readonly brokers: number;
  readonly controllers: number;
  /** The first brokers are the controllers, too. */
  readonly isCombined: boolean;
  readonly dataDirectory: string;
  /** Of broker 1; 0 takes free ones. */
  readonly port: number;
  readonly clusterId?: string;
  /** The settings that `shared` gives every node. */
  readonly config: BrokerConfig;
  /** `ktck reference`, as program and arguments. */
  readonly command: readonly string[];
  /** Arguments that every node gets. */
  readonly shared: readonly string[];
}

interface Running {
  readonly process: ChildProcess;
  readonly node: StartedNode & { readonly start: string };
}

const HOST = '127.0.0.1';

export const runMembers = (options: RunMembersOptions, write: (line: string) => void): Promise<End> =>
  untilAsked(async (signal) => {
    const voters = await voterPorts(options);
    const running: Running[] = [];
    const stop = (): Promise<void> => stopAll(running, options);
    try {
      const starts = nodeArguments(options, voters).map(
        (args) => (either: AbortSignal) => startOne(options.command, args, either),
      );
      await startTogether(starts, running, signal);
      const nodes = running.map(({ node }) => node);
      const brokers = nodes.slice(0, options.brokers);
      await awaitReady(brokers, { signal });
      const controllers = [...voters].map(([id, port]) => ({ ...nodes[id - 1]!, port }));
      const bootstrap = brokers.map(({ port }) => `${HOST}:${port}`);
      const line = { ready: true, bootstrap, nodes: brokers, controller: controllers[0], controllers };
      write(`${JSON.stringify(line)}\n`);
      return { stop };
    } catch (error) {
      await stop();
      throw error;
    }
  });

/** Brokers ask the controllers before they stop. Nodes that are both stop together, and the other controllers at the end. */
async function stopAll(
  running: readonly Running[],
  { brokers, controllers, isCombined }: RunMembersOptions,
): Promise<void> {
  const both = isCombined ? Math.min(brokers, controllers) : 0;
  const between = (after: number, last: number): ChildProcess[] =>
    running.filter(({ node }) => node.id > after && node.id <= last).map(({ process: child }) => child);
  for (const child of between(both, brokers)) await endChild(child);
  await Promise.all(between(0, both).map(endChild));
  for (const child of between(brokers, Number.POSITIVE_INFINITY)) await endChild(child);
}

/** The port of each controller, by its id. */
async function voterPorts(options: RunMembersOptions): Promise<ReadonlyMap<number, number>> {
  const { brokers, controllers, isCombined, port, dataDirectory, config } = options;
  const ids = nodeIds(controllers, isCombined ? 0 : brokers);
  const stored = checkKRaftDirectory(dataDirectory, ids, config);
  const portOf = async (id: number, at: number): Promise<[number, number]> => [
    id,
    stored.get(id) ?? (port === 0 ? await freePort(HOST) : port + brokers + at),
  ];
  return new Map(await Promise.all(ids.map(portOf)));
}

/** Those of each node, in the order of the ids. */
function nodeArguments(options: RunMembersOptions, voters: ReadonlyMap<number, number>): string[][] {
  const { brokers, controllers, isCombined, port, shared } = options;
  const ids = nodeIds(isCombined ? Math.max(brokers, controllers) : brokers + controllers);
  const directories = ids.map((id) => nodeDirectory(resolve(options.dataDirectory), id));
  const clusterId = options.clusterId ?? clusterIdOf(nodeDisk('/'), directories, nodeRandom());
  const quorum = [...voters].flatMap(([id, voterPort]) => ['--controller', `${id}@${HOST}:${voterPort}`]);
  return ids.map((id) => {
    const isBroker = id <= brokers;
    const own = ['--node-id', String(id), '--port', String(port === 0 || !isBroker ? 0 : port + id - 1)];
    const cluster = [...quorum, ...(isCombined && isBroker ? ['--combined'] : []), '--cluster-id', clusterId];
    return ['--data', directories[id - 1]!, ...own, ...cluster, ...shared];
  });
}

/** Starts one node, and remembers how it can be started again. */
async function startOne(
  command: readonly string[],
  args: readonly string[],
  signal: AbortSignal,
): Promise<Running> {
  interface ReadyLine {
    readonly nodes: readonly StartedNode[];
    readonly controller?: StartedNode;
  }
  const { process: child, line } = await startChild<ReadyLine>(command, args, signal);
  const node = line.nodes[0] ?? line.controller!;
  return { process: child, node: { ...node, start: commandAgain(command, args, node.port) } };
}
