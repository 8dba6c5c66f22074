/**
 * Gives each node of a layout its directory and its port, and all of them one cluster id and the addresses of
 * the controllers.
 *
 * Shape   ports count from that of broker 1, and those of the controllers follow the brokers'. Voters that
 *         are in the metadata log keep theirs.
 * Errors  `StartRefused` if the directory belongs to another cluster.
 */
import { resolve } from 'node:path';
import type { BrokerConfig } from '../../../core/config/broker-config.ts';
import { clusterIdOf } from '../../../node/broker/identity.ts';
import type { ControllerAddress } from '../../../node/broker/node.ts';
import type { ClusterLayout } from '../../cluster-layout.ts';
import { nodeDisk } from '../ports/node-disk.ts';
import { nodeRandom } from '../ports/node-random.ts';
import { checkKRaftDirectory, checkZkDirectory } from './cluster-directory.ts';
import { freePort } from './free-port.ts';
import { nodeDirectory } from './node-directory.ts';
import { checkRemoteDirectory } from './remote-directory.ts';
import type { HostedNodeOptions } from './start-node.ts';

export interface ClusterPlace {
  readonly directory: string;
  readonly host: string;
  /** The port of broker 1. With 0 the nodes get free ports. */
  readonly port: number;
  readonly clusterId?: string | undefined;
  /** The settings of every node. */
  readonly config: BrokerConfig;
}

export type NodePlace = Pick<
  HostedNodeOptions,
  'nodeId' | 'directories' | 'clusterId' | 'controllers' | 'isCombined'
> & {
  readonly port: number;
};

/** The brokers, then the nodes that are only controllers. */
export async function placeNodes(layout: ClusterLayout, place: ClusterPlace): Promise<NodePlace[]> {
  const { brokers, zookeeper } = layout;
  const directoryOf = (id: number): string => nodeDirectory(resolve(place.directory), id);
  const portOf = (id: number): number =>
    place.port === 0 || !brokers.includes(id) ? 0 : place.port + id - 1;
  const own = (nodeId: number) => ({ nodeId, port: portOf(nodeId), directories: [directoryOf(nodeId)] });
  checkRemoteDirectory(place.config, layout.servers.map(directoryOf));
  if (zookeeper !== undefined) {
    checkZkDirectory(place.directory);
    return brokers.map((id) => ({ ...own(id), clusterId: place.clusterId }));
  }
  const controllers = await controllerAddresses(layout, place);
  const clusterId =
    place.clusterId ?? clusterIdOf(nodeDisk('/'), layout.servers.map(directoryOf), nodeRandom());
  const isCombined = (id: number): boolean => brokers.includes(id) && layout.controllers.includes(id);
  return layout.servers.map((id) => ({ ...own(id), clusterId, controllers, isCombined: isCombined(id) }));
}

async function controllerAddresses(
  { brokers, controllers }: ClusterLayout,
  { directory, host, port, config }: ClusterPlace,
): Promise<ControllerAddress[]> {
  const stored = checkKRaftDirectory(directory, controllers, config);
  const addressOf = async (id: number, at: number): Promise<ControllerAddress> => ({
    id,
    host,
    port: stored.get(id) ?? (port === 0 ? await freePort(host) : port + brokers.length + at),
  });
  return await Promise.all(controllers.map(addressOf));
}
