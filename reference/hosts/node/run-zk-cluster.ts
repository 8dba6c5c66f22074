/**
 * Runs a cluster in ZooKeeper mode: `ktck reference --mode zk`.
 *
 * Shape   `runZkBroker` is one broker and `runZooKeeper` one ZooKeeper server in this process. `runZkCluster` starts both kinds as processes
 *         of their own and stays until it is asked to stop, also when a node was killed.
 * Errors  `StartRefused`; a later failure is the value `{ failed }`.
 */
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import { awaitReady } from './await-ready.ts';
import { type ChildNode, commandAgain, endChild, startChild } from './child-node.ts';
import { checkZkDirectory } from './cluster-directory.ts';
import { nodeDirectory } from './node-directory.ts';
import { keepYoungGenerationSmall } from './small-young-generation.ts';
import { StartRefused } from './start-refused.ts';
import { startTogether } from './start-together.ts';
import { startZkBroker, type ZkBrokerPlace } from './start-zk-broker.ts';
import { startZooKeeper } from './start-zookeeper.ts';
import type { StartedNode } from './started-cluster.ts';
import { type End, untilAsked } from './until-asked.ts';
import { askWord } from './zookeeper-word.ts';

type Write = (line: string) => void;

const HOST = '127.0.0.1';
/** Shorter than in production, where the server stands on another machine: a session can be as short as 1 s. */
const TICK_MS = 500;
const SESSION_TIMEOUT = 'zookeeper.session.timeout.ms';
/** One broker waits so long for a controller. It serves without one, too: the controller may be a node that is down. */
const CONTROLLER_WAIT_MS = 2_000;

/** The server grants what its brokers ask for. */
const longestSessionMs = (config: BrokerConfig): number =>
  Math.max(20 * TICK_MS, config.number(SESSION_TIMEOUT));

/** One broker in this process. */
export async function runZkBroker(place: ZkBrokerPlace, write: Write): Promise<End> {
  keepYoungGenerationSmall();
  return await untilAsked(async (signal) => {
    const broker = await startZkBroker(place, signal);
    const { nodeId: id, port, dataDirectory: dataDir } = broker;
    const nodes = [{ id, port, pid: process.pid, dataDir }];
    await awaitReady(nodes, { timeoutMs: CONTROLLER_WAIT_MS }).catch((error: unknown) => {
      if (!(error instanceof StartRefused)) throw error;
    });
    write(readyLine({ bootstrap: [`${HOST}:${port}`], nodes, zookeeper: place.zookeeper }));
    return broker;
  });
}

/** The ZooKeeper server alone. */
export async function runZooKeeper(
  { dataDirectory, port, config }: Pick<ZkClusterOptions, 'dataDirectory' | 'port' | 'config'>,
  write: Write,
): Promise<End> {
  return await untilAsked(async () => {
    const server = await startZooKeeper({
      dataDirectory,
      port,
      tickMs: TICK_MS,
      maxSessionTimeoutMs: longestSessionMs(config),
    });
    write(readyLine({ bootstrap: [], nodes: [], zookeeper: server.address }));
    return { failed: server.failed, stop: server.close };
  });
}

interface Ready {
  readonly bootstrap: readonly string[];
  readonly nodes: readonly StartedNode[];
  readonly zookeeper: string;
}
const readyLine = (ready: Ready): string => `${JSON.stringify({ ready: true, ...ready })}\n`;

export interface ZkClusterOptions {
  readonly brokers: number;
  readonly dataDirectory: string;
  /** Of broker 1; 0 takes free ones. */
  readonly port: number;
  readonly clusterId?: string;
  /** A ZooKeeper that runs already. Without it the cluster has one of its own. */
  readonly zookeeper?: string | undefined;
  /** The settings that `shared` gives every broker. */
  readonly config: BrokerConfig;
  /** `ktck reference --mode zk`, as program and arguments. */
  readonly command: readonly string[];
  /** Arguments that every broker gets. */
  readonly shared: readonly string[];
}

export const runZkCluster = (options: ZkClusterOptions, write: Write): Promise<End> =>
  untilAsked(async (signal) => {
    checkZkDirectory(options.dataDirectory);
    const server = options.zookeeper === undefined ? await startOwnZooKeeper(options, signal) : undefined;
    const zookeeper = options.zookeeper ?? server!.line.zookeeper;
    const brokers: RunningBroker[] = [];
    const stop = async (): Promise<void> => {
      for (const { child } of brokers.toReversed()) await endChild(child.process);
      if (server !== undefined) await endChild(server.process);
    };
    try {
      if (server !== undefined) await lastSessionsEnded(zookeeper, options, signal);
      const starts = Array.from(
        { length: options.brokers },
        (_, at) => (either: AbortSignal) => startBroker(options, at + 1, zookeeper, either),
      );
      await startTogether(starts, brokers, signal);
      const nodes = brokers.map(({ node }) => node);
      await awaitReady(nodes, { signal });
      write(readyLine({ bootstrap: nodes.map(({ port }) => `${HOST}:${port}`), nodes, zookeeper }));
      return { stop };
    } catch (error) {
      await stop();
      throw error;
    }
  });

function startOwnZooKeeper(
  { command, dataDirectory, port, brokers, config }: ZkClusterOptions,
  signal: AbortSignal,
): Promise<ChildNode<Ready>> {
  const directory = join(resolve(dataDirectory), 'zookeeper');
  const own = ['--brokers', '0', '--data', directory, '--port', String(port === 0 ? 0 : port + brokers)];
  return startChild<Ready>(
    command,
    [...own, '--config', `${SESSION_TIMEOUT}=${config.number(SESSION_TIMEOUT)}`],
    signal,
  );
}

/** After a kill of the whole cluster its brokers are still registered, but no longer than their sessions last. */
async function lastSessionsEnded(
  zookeeper: string,
  { brokers, config }: ZkClusterOptions,
  signal: AbortSignal,
): Promise<void> {
  const deadline = performance.now() + longestSessionMs(config) + 2 * TICK_MS;
  const isRegistered = async (): Promise<boolean> =>
    [...(await askWord(zookeeper, 'dump')).matchAll(/\/brokers\/ids\/(\d+)$/gm)].some(
      ([, id]) => Number(id) <= brokers,
    );
  if (!(await isRegistered())) return;
  process.stderr.write(
    `Note: the brokers were not stopped. They start when their sessions have ended (${SESSION_TIMEOUT}).\n`,
  );
  while (performance.now() < deadline && (await isRegistered())) await sleep(100, undefined, { signal });
}

interface RunningBroker {
  readonly child: ChildNode<Ready>;
  readonly node: StartedNode & { readonly start: string };
}

async function startBroker(
  { command, dataDirectory, port, clusterId, shared }: ZkClusterOptions,
  id: number,
  zookeeper: string,
  signal: AbortSignal,
): Promise<RunningBroker> {
  const args = [
    ...['--data', nodeDirectory(resolve(dataDirectory), id), '--node-id', String(id)],
    ...['--port', String(port === 0 ? 0 : port + id - 1), '--zookeeper', zookeeper],
    ...(clusterId === undefined ? [] : ['--cluster-id', clusterId]),
    ...shared,
  ];
  const child = await startChild<Ready>(command, args, signal);
  const node = child.line.nodes[0]!;
  return { child, node: { ...node, start: commandAgain(command, args, node.port) } };
}
