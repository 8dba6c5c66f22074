/**
 * Starts the nodes of a layout inside this process, on real sockets and files.
 *
 *     const cluster = await startCluster();
 *     cluster.bootstrap;   // ['127.0.0.1:40123']: a free port, and a temporary directory that `stop` removes
 *     await cluster.stop();
 *
 *     const topics = [{ name: 'orders', partitions: 3 }];
 *     await startCluster({ dataDirectory: '/var/lib/kafka', brokers: 3, port: 9092, topics });
 *
 *     const acls = [{ user: 'ann', operations: ['All'], topic: 'orders' }];
 *     await startCluster({ users: { ann: 'secret' }, acls, tls: true });
 *
 * Shape   several nodes talk to each other over sockets, as if each had a process of its own. Their files are
 *         in `node-1`, `node-2` … of one directory.
 * Errors  `StartRefused` with a sentence; nodes that run are stopped first. A node that fails later stops
 *         serving, and `failed` resolves with the reason.
 */
import { addressText } from '../../../core/config/listeners.ts';
import { clusterLayout } from '../../cluster-layout.ts';
import { nodeDisk } from '../ports/node-disk.ts';
import { processDisk } from '../ports/process-disk.ts';
import { type CheckedOptions, checkedOptions } from './cluster-options.ts';
import { EmbeddedBrokers } from './embedded-brokers.ts';
import { createTopics } from './initial-topics.ts';
import { type NodePlace, placeNodes } from './place-nodes.ts';
import { clientSettings } from './secured/client-settings.ts';
import { isSecured } from './secured/security-options.ts';
import { parseClusterConfig } from './settings.ts';
import { type HostedNode, type HostedNodeOptions, startNode } from './start-node.ts';
import { StartRefused } from './start-refused.ts';
import { startTogether } from './start-together.ts';
import type { ClusterOptions, StartedCluster, StartedNode, TopicOption } from './started-cluster.ts';
import { temporaryDirectory } from './temporary-directory.ts';

export type { ClusterOptions, StartedCluster, StartedNode, TopicOption };

/**
 * Where the symbol is missing, as in the sandbox of an older Jest, compilers use the second one for
 * `await using`.
 */
const asyncDispose: typeof Symbol.asyncDispose = Symbol.asyncDispose ?? Symbol.for('Symbol.asyncDispose');

/**
 * Starts one node, which is broker and controller in one, or several brokers with a controller.
 *
 * @example
 * ```ts
 * await using cluster = await startCluster({ topics: ['orders'] });
 * const kafka = new Kafka({ brokers: cluster.bootstrap }); // kafkajs, or any other client
 * cluster.faults.failRequest('Produce', 'NOT_LEADER_OR_FOLLOWER');
 * ```
 */
export async function startCluster(given: ClusterOptions = {}): Promise<StartedCluster> {
  const options = checkedOptions(given);
  if (options.dataDirectory !== undefined) return await startIn([options.dataDirectory].flat(), options);
  const { path, remove } = temporaryDirectory('kafka-tck-');
  try {
    return await startIn([path], options, remove);
  } catch (error) {
    await remove();
    throw error;
  }
}

async function placesOf(directories: readonly string[], options: CheckedOptions): Promise<NodePlace[]> {
  const { brokers, controllers, nodeId, port, clusterId, config, release } = options;
  if (brokers === 1 && controllers === 1) return [{ nodeId: nodeId ?? 1, port, directories, clusterId }];
  if (directories.length > 1 || nodeId !== undefined)
    throw new StartRefused('config', 'Several brokers take one directory, and their node ids count from 1.');
  const cluster = { ...options, directory: directories[0]!, config: parseClusterConfig(config, release) };
  return await placeNodes(clusterLayout({ brokers, controllers }), cluster);
}

async function startIn(
  directories: readonly string[],
  given: CheckedOptions,
  afterStop?: () => Promise<void>,
): Promise<StartedCluster> {
  const secured = isSecured(given)
    ? await (await import('./secured/secured-cluster.ts')).securedCluster(given)
    : undefined;
  const options = { ...given, config: secured?.config ?? given.config };
  const { host, config, release } = options;
  const places = await placesOf(directories, options);
  const brokers = new EmbeddedBrokers();
  const ofBrokers = {
    isAsked: secured !== undefined,
    clock: brokers.clock,
    intercept: brokers.faults.intercept.bind(brokers.faults),
  };
  const start = (place: NodePlace, signal: AbortSignal): Promise<HostedNode> => {
    const isBroker = places.indexOf(place) < options.brokers;
    // A temporary directory is removed at the end, so no record in it has to survive a power failure.
    const isSynced = options.dataDirectory !== undefined;
    return startEmbedded({ ...place, ...(isBroker && ofBrokers), host, config, release, signal }, isSynced);
  };
  const members: HostedNode[] = [];
  const stop = async (): Promise<void> => {
    await brokers.stopAll();
    for (const member of members) await member.stop();
  };
  try {
    const starts = places.map((place) => (signal: AbortSignal) => start(place, signal));
    await startTogether(starts, members);
    for (const [at, member] of members.slice(0, options.brokers).entries()) {
      places[at] = { ...places[at]!, port: member.port };
      brokers.add(member, (signal) => start(places[at]!, signal));
    }
    await brokers.ready();
    const peers = members.slice(0, options.brokers).map(({ peer }) => peer.bound);
    await secured?.store(peers);
    await createTopics(peers, options.topics);
  } catch (error) {
    await stop();
    throw error;
  }
  const controllers = members.slice(options.brokers).map(described);
  const bootstrap = members.slice(0, options.brokers).map(({ address }) => addressText(address));
  let stopped: Promise<void> | undefined;
  const stopOnce = (): Promise<void> => {
    stopped ??= stop().finally(afterStop);
    return stopped;
  };
  return {
    bootstrap: [...bootstrap],
    clientSettings: (user, mechanism) => clientSettings(bootstrap, secured ?? {}, user, mechanism),
    clusterId: members[0]!.clusterId,
    nodes: members.slice(0, options.brokers).map(described),
    ...(controllers.length > 0 && { controller: controllers[0]!, controllers }),
    faults: brokers.faults,
    failed: Promise.race([brokers.failed, ...members.map(({ failed }) => failed)]),
    ...brokers.controls,
    stop: stopOnce,
    [asyncDispose]: stopOnce,
  };
}

/** A node that is killed or fails to start leaves its files open, so that they are closed here. */
async function startEmbedded(options: HostedNodeOptions, synced: boolean): Promise<HostedNode> {
  const disk = processDisk(nodeDisk('/', { synced }));
  try {
    const node = await startNode({ ...options, disk });
    return { ...node, kill: () => node.kill().finally(disk.abandon) };
  } catch (error) {
    disk.abandon();
    throw error;
  }
}

export const described = ({ nodeId, port, dataDirectory, listeners }: HostedNode): StartedNode => ({
  id: nodeId,
  port,
  pid: process.pid,
  dataDir: dataDirectory,
  ...(listeners.length > 1 && {
    listeners: Object.fromEntries(listeners.map((listener) => [listener.name, addressText(listener)])),
  }),
});
