/**
 * Runs the nodes of a layout, each in a child process: `ktck reference --brokers 3`, in either mode.
 *
 * Shape   starts `ktck reference` once for each node, waits until all brokers know each other, and prints one
 *         line with all of them. It stays as long as it is not asked to stop, also when a node was killed:
 *         the line has the command that starts it again.
 * Errors  `StartRefused` if a node does not start; the node has said why on standard error.
 */
import type { ChildProcess } from 'node:child_process';
import { join, resolve } from 'node:path';
import { addressText } from '../../../core/config/listeners.ts';
import type { ClusterLayout } from '../../cluster-layout.ts';
import { LoadedKeySets } from '../ports/key-sets.ts';
import { awaitReady } from './await-ready.ts';
import { commandAgain, endChild, startChild } from './child-node.ts';
import { planListeners } from './listeners.ts';
import { type ClusterPlace, type NodePlace, placeNodes } from './place-nodes.ts';
import { lastSessionsEnded, SESSION_TIMEOUT } from './run-zookeeper.ts';
import { type SecuredNode, secureNode } from './secure-node.ts';
import { warnOnce } from './settings.ts';
import { startTogether } from './start-together.ts';
import type { StartedNode } from './started-cluster.ts';
import { type End, type Ready, readyLine, untilAsked } from './until-asked.ts';

export interface ChildOptions extends ClusterPlace {
  /** A ZooKeeper that runs already, in place of that of the layout. */
  readonly zookeeper?: string | undefined;
  /** `ktck reference` with the mode, as program and arguments. */
  readonly command: readonly string[];
  /** The arguments that give every node the settings. They have no secret: the ready line repeats them. */
  readonly shared: readonly string[];
}

interface Running {
  readonly process: ChildProcess;
  readonly node: StartedNode & { readonly start: string };
}

export const runCluster = (
  layout: ClusterLayout,
  options: ChildOptions,
  write: (line: string) => void,
): Promise<End> =>
  untilAsked(async (signal) => {
    const { host, command, shared, config } = options;
    const roles = {
      listeners: planListeners(config, { host, port: 0 }).bound.map(({ name }) => name),
      isController: false,
      reachesBrokers: true,
      reachesControllers: layout.controllers.length > 0,
    };
    const keySets = new LoadedKeySets(warnOnce); // Only to check them: this process accepts no login.
    const secured = await secureNode(config, roles, keySets).finally(() => keySets.close());
    const places = await placeNodes(layout, options);
    const needsServer = layout.zookeeper !== undefined && options.zookeeper === undefined;
    const server = needsServer
      ? await startChild<Ready>(command, zooKeeperArguments(layout, options), signal)
      : undefined;
    const zookeeper = server?.line.zookeeper ?? options.zookeeper;
    const running: Running[] = [];
    const stop = async (): Promise<void> => {
      await stopAll(running, layout);
      if (server !== undefined) await endChild(server.process);
    };
    try {
      if (server !== undefined) await lastSessionsEnded(zookeeper!, layout.brokers, config, signal);
      const start = (place: NodePlace) => (either: AbortSignal) =>
        startOne(options, [...nodeArguments(place, zookeeper), ...shared], either);
      await startTogether(places.map(start), running, signal);
      const all = running.map(({ node }) => node);
      const nodes = all.slice(0, layout.brokers.length);
      const brokers = nodes.map((node) => asked(node, host, secured));
      await awaitReady(brokers, { signal });
      const controllers = places[0]!.controllers?.map(({ id, port }) => ({ ...all[id - 1]!, port }));
      const bootstrap = brokers.map(({ address }) => addressText(address));
      write(readyLine({ bootstrap, nodes, controller: controllers?.[0], controllers, zookeeper }));
      return { stop };
    } catch (error) {
      await stop();
      throw error;
    }
  });

function asked({ id, port, listeners }: StartedNode, host: string, secured: SecuredNode) {
  const peerPort = listeners?.[secured.security.peerListener]?.split(':').at(-1);
  const address = { host, port: Number(peerPort ?? port) };
  return { nodeId: id, address: { host, port }, peer: { address, bound: { ...address, secured } } };
}

/**
 * Brokers ask the controllers before they stop. Nodes that are both stop together, and the other controllers
 * at the end.
 */
async function stopAll(running: readonly Running[], { brokers, controllers }: ClusterLayout): Promise<void> {
  const withRoles = (isBroker: boolean, isController: boolean): ChildProcess[] =>
    running
      .filter(
        ({ node }) =>
          brokers.includes(node.id) === isBroker && controllers.includes(node.id) === isController,
      )
      .map((child) => child.process);
  for (const child of withRoles(true, false).toReversed()) await endChild(child);
  await Promise.all(withRoles(true, true).map(endChild));
  for (const child of withRoles(false, true)) await endChild(child);
}

function zooKeeperArguments({ brokers }: ClusterLayout, { directory, port, config }: ChildOptions): string[] {
  const data = ['--data', join(resolve(directory), 'zookeeper')];
  const timeout = ['--config', `${SESSION_TIMEOUT}=${config.number(SESSION_TIMEOUT)}`];
  return ['--brokers', '0', ...data, '--port', String(port === 0 ? 0 : port + brokers.length), ...timeout];
}

function nodeArguments(place: NodePlace, zookeeper: string | undefined): string[] {
  const { nodeId, directories, port, controllers = [], isCombined, clusterId } = place;
  const args = ['--data', directories[0]!, '--node-id', String(nodeId), '--port', String(port)];
  for (const controller of controllers)
    args.push('--controller', `${controller.id}@${addressText(controller)}`);
  if (isCombined) args.push('--combined');
  if (zookeeper !== undefined) args.push('--zookeeper', zookeeper);
  if (clusterId !== undefined) args.push('--cluster-id', clusterId);
  return args;
}

/** Starts one node, and remembers how it can be started again. */
async function startOne(
  { command }: ChildOptions,
  args: readonly string[],
  signal: AbortSignal,
): Promise<Running> {
  const { process: child, line } = await startChild<Ready>(command, args, signal);
  const node = line.nodes[0] ?? line.controller!;
  return { process: child, node: { ...node, start: commandAgain(command, args, node.port) } };
}
