/**
 * Several brokers and their controllers inside this process: `startCluster({ brokers: 3 })`.
 *
 * Shape   the nodes talk to each other over sockets, as if each had a process of its own. Their files are in `node-1`, `node-2` …
 *         of one directory.
 * Errors  `StartRefused`; nodes that run are stopped first.
 */
import type { ControllerAddress } from '../../node/server/node.ts';
import { checkKRaftDirectory } from './cluster-directory.ts';
import type { CheckedOptions } from './cluster-options.ts';
import { type EmbeddedBroker, EmbeddedBrokers } from './embedded-brokers.ts';
import { freePort } from './free-port.ts';
import { nodeDirectory, nodeIds } from './node-directory.ts';
import { nodeDisk } from './node-disk.ts';
import { parseConfig } from './prepare-node.ts';
import { processDisk } from './process-disk.ts';
import { type Member, type MemberOptions, startMember } from './start-member.ts';
import { startTogether } from './start-together.ts';
import type { StartedCluster, StartedNode } from './started-cluster.ts';

type EmbeddedMember = Member & EmbeddedBroker;

/** The controllers have the ids and ports after those of the brokers. */
async function controllerAddresses(directory: string, options: CheckedOptions): Promise<ControllerAddress[]> {
  const { brokers, controllers, host, port, config, release } = options;
  const ids = nodeIds(controllers, brokers);
  const stored = checkKRaftDirectory(directory, ids, parseConfig(config, release));
  const portOf = async (id: number): Promise<number> =>
    stored.get(id) ?? (port === 0 ? await freePort(host) : port + id - 1);
  return await Promise.all(ids.map(async (id) => ({ id, host, port: await portOf(id) })));
}

async function startEmbedded(options: MemberOptions, synced: boolean): Promise<EmbeddedMember> {
  const disk = processDisk(nodeDisk('/', { synced }));
  const member = await startMember({ ...options, disk });
  return { ...member, groups: () => member.broker?.groups, kill: () => member.kill().finally(disk.abandon) };
}

export async function startMembers(directory: string, options: CheckedOptions): Promise<StartedCluster> {
  const { host, config, release } = options;
  const controllers = await controllerAddresses(directory, options);
  const brokers = new EmbeddedBrokers(host);
  const ofBrokers = { clock: brokers.clock, intercept: brokers.faults.intercept.bind(brokers.faults) };
  const isBroker = ({ nodeId }: { readonly nodeId: number }): boolean => nodeId <= options.brokers;
  let { clusterId } = options;
  const start = (nodeId: number, port: number, signal?: AbortSignal): Promise<EmbeddedMember> => {
    const member = {
      nodeId,
      controllers,
      host,
      port,
      config,
      release,
      signal,
      dataDirectory: nodeDirectory(directory, nodeId),
    };
    const identity = clusterId === undefined ? {} : { clusterId };
    return startEmbedded(
      { ...member, ...identity, ...(isBroker(member) && ofBrokers) },
      options.dataDirectory !== undefined,
    );
  };
  const [first, ...others] = controllers.map(({ id }) => id);
  const members = [await start(first!, 0)];
  clusterId = members[0]!.clusterId;
  const portOf = (nodeId: number): number =>
    options.port === 0 || !isBroker({ nodeId }) ? 0 : options.port + nodeId - 1;
  const starts = [...nodeIds(options.brokers), ...others].map(
    (id) => (signal: AbortSignal) => start(id, portOf(id), signal),
  );
  const stop = async (): Promise<void> => {
    await brokers.stopAll();
    for (const member of members) await member.stop();
  };
  try {
    await startTogether(starts, members).finally(() => members.sort((a, b) => a.nodeId - b.nodeId));
    for (const member of members.filter(isBroker))
      brokers.add(member, (signal) => start(member.nodeId, member.port, signal));
    await brokers.ready();
  } catch (error) {
    await stop();
    throw error;
  }
  const nodes = members.filter(isBroker).map(described);
  const controllerNodes = members.slice(nodes.length).map(described);
  let stopped: Promise<void> | undefined;
  return {
    bootstrap: nodes.map(({ port }) => `${host}:${port}`),
    clusterId,
    nodes,
    controller: controllerNodes[0]!,
    controllers: controllerNodes,
    faults: brokers.faults,
    failed: Promise.race([brokers.failed, ...members.map(({ failed }) => failed)]),
    ...brokers.controls,
    stop: () => {
      stopped ??= stop();
      return stopped;
    },
  };
}

const described = ({ nodeId, port, dataDirectory }: Member): StartedNode => ({
  id: nodeId,
  port,
  pid: process.pid,
  dataDir: dataDirectory,
});
