/**
 * Chooses ports and directories for the nodes of one cluster, and tells each node about itself and the others.
 *
 * Shape   a node gets its `NodeContract` as KTCK_… variables; docs/guides/test-your-cluster.md lists them. With proxies, each node is told
 *         other ports for the other nodes, so that the proxy knows the sender whatever the protocol is. A node that advertises an address
 *         to all others gets one more proxy, which finds the sender in the client id of Kafka's request header.
 */
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { directoryNames } from '../common/files.ts';
import type { Links } from '../common/links.ts';
import { freePorts } from '../common/processes.ts';
import { hostAndPort, type TcpAddress } from '../tcp/tcp-address.ts';
import type { Config } from './launch-options.ts';

const loopback = '127.0.0.1';

/** Ports by their names. That of KTCK_LISTEN is `client`. */
type Ports = Readonly<Record<string, number>>;

/** Another node, as one node reaches it. */
interface Peer {
  readonly nodeId: number;
  /** Where clients reach it. */
  readonly listen: string;
  readonly host: string;
  readonly ports: Ports;
}

/** The place of one node in its cluster. */
export interface NodePlan {
  readonly nodeId: number;
  readonly listen: TcpAddress;
  readonly dataDir: string;
  readonly ports: Ports;
  /** The ports that it may advertise to other nodes: its own, or those of proxies before them. */
  readonly advertisedPorts: Ports;
  readonly peers: readonly Peer[];
  readonly clusterId: string;
  readonly runId: string;
}

export interface PlanRequest {
  readonly size: number;
  /** The addresses of the first nodes; the others get free ports. */
  readonly addresses: readonly TcpAddress[];
  readonly portNames: readonly string[];
  /** A directory for this cluster alone. */
  readonly directory: string;
  readonly runId: string;
  readonly links: Links | undefined;
}

export async function planCluster(request: PlanRequest): Promise<NodePlan[]> {
  const { size, addresses, portNames, directory, runId, links } = request;
  const clusterId = randomBytes(16).toString('base64url').replace(/^[-_]/, 'A');
  const nodes: Peer[] = [];
  for (let at = 0; at < size; at++) {
    const [free, ...others] = await freePorts(1 + portNames.length);
    const { host, port } = addresses[at] ?? { host: loopback, port: free! };
    const named = Object.fromEntries(portNames.map((name, index) => [name, others[index]!]));
    nodes.push({
      nodeId: at + 1,
      listen: hostAndPort({ host, port }),
      host,
      ports: { client: port, ...named },
    });
  }
  const planned = nodes.map(async (node): Promise<NodePlan> => {
    const { nodeId, host, ports } = node;
    const others = nodes.filter((other) => other !== node);
    const peers = others.map(async (peer) => ({ ...peer, ports: await proxied(links, peer, nodeId) }));
    return {
      nodeId,
      listen: { host, port: ports.client! },
      dataDir: join(directory, `node-${nodeId}`),
      ports,
      advertisedPorts: await proxied(links, node),
      peers: await Promise.all(peers),
      clusterId,
      runId,
    };
  });
  return await Promise.all(planned);
}

/** The ports of proxies before the ports of a node, for one sender or for all. */
async function proxied(links: Links | undefined, { nodeId, ports }: Peer, sender?: number): Promise<Ports> {
  if (!links) return ports;
  const entries = Object.entries(ports).map(
    async ([name, port]) => [name, await links.before(nodeId, port, sender)] as const,
  );
  return Object.fromEntries(await Promise.all(entries));
}

/** What a node is told at its start: as one line of JSON, and as variables. */
export interface NodeContract {
  readonly line: string;
  readonly variables: Readonly<Record<string, string>>;
}

export function contractOf(plan: NodePlan, config: Config): NodeContract {
  const { nodeId, peers, dataDir, runId, clusterId, ports, advertisedPorts } = plan;
  const listen = hostAndPort(plan.listen);
  const values = { protocol: 1, nodeId, peers, listen, dataDir, config, runId, clusterId };
  const plain = Object.entries(values).map(([name, value]) => [
    variableOf(name),
    typeof value === 'object' ? JSON.stringify(value) : String(value),
  ]);
  const all = [...peers, { nodeId, host: plan.listen.host, ports }].sort((a, b) => a.nodeId - b.nodeId);
  const ofPorts = Object.keys(ports).flatMap((name) => {
    const members = all.map((node) => `${node.nodeId}@${hostAndPort({ ...node, port: node.ports[name]! })}`);
    return [
      [variableOf(`port_${name}`), String(ports[name])],
      [variableOf(`advertisedPort_${name}`), String(advertisedPorts[name])],
      [variableOf(`nodes_${name}`), members.join()],
    ];
  });
  return {
    line: JSON.stringify({ ...values, ports, advertisedPorts }),
    variables: Object.fromEntries([...plain, ...ofPorts]),
  };
}

const variableOf = (name: string): string => `KTCK_${name.replace(/[A-Z]/g, '_$&').toUpperCase()}`;

/** Cases name log directories relative to the directory of the node. */
export function withAbsolutePaths(config: Config, { dataDir }: NodePlan): Config {
  const { 'log.dirs': logs, 'metadata.log.dir': metadata } = config;
  const directories = directoryNames(config).map((name) => join(dataDir, name));
  return {
    ...config,
    ...(logs === undefined ? {} : { 'log.dirs': directories.join() }),
    ...(metadata === undefined ? {} : { 'metadata.log.dir': join(dataDir, metadata) }),
  };
}
