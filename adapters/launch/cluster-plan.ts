/**
 * Chooses ports and directories for the nodes of one cluster, and tells each node about itself and the
 * others.
 *
 * Shape   a node gets its `NodeContract` as KTCK_… variables; docs/subject-file.md lists them. With proxies,
 *         each node is told other ports for the other nodes, so that the proxy knows the sender whatever the
 *         protocol is. A node that advertises an address to all others gets one more proxy, which finds the
 *         sender in the client id of Kafka's request header. Nodes in KRaft mode pass addresses on, so they
 *         all get those proxies. Unless the file states their ids, brokers have 1 to N, and ZooKeeper and the
 *         controllers follow.
 */
import { join } from 'node:path';
import { directoryNames } from '../common/files.ts';
import { freshId } from '../common/fresh-id.ts';
import { Links } from '../common/links.ts';
import { freePorts } from '../common/processes.ts';
import { objectsBelow } from '../common/remote-tier.ts';
import { hostAndPort, parseTcpAddress, type TcpAddress } from '../tcp/tcp-address.ts';
import { serviceEnd } from './faults/connection-faults.ts';
import {
  type Config,
  type LaunchOptions,
  type Starter,
  type StatedNode,
  settingsOf,
  statedNodes,
} from './launch-options.ts';

const loopback = '127.0.0.1';

/** Ports by their names. The port of KTCK_LISTEN has the name `client`. */
type Ports = Readonly<Record<string, number>>;

type Role = 'broker' | 'controller' | 'zookeeper' | 'service';

/** Another node, as one node reaches it. */
interface Peer {
  readonly nodeId: number;
  readonly roles: readonly Role[];
  /** Where clients reach it. */
  readonly listen: string;
  readonly host: string;
  readonly ports: Ports;
}

/** The place of one node or service in its cluster. */
export interface NodePlan {
  /** The id of the node, or 0 for a service. */
  readonly nodeId: number;
  /** The name of the node, if the subject file states one. */
  readonly nodeName?: string | undefined;
  readonly roles: readonly Role[];
  readonly listen: TcpAddress;
  /** The address that it advertises to clients in place of `listen`, if the file states one. */
  readonly advertised?: TcpAddress | undefined;
  readonly dataDir: string;
  readonly ports: Ports;
  /** The ports that it may advertise to other nodes: its own, or those of proxies before them. */
  readonly advertisedPorts: Ports;
  /** Its ports in the lists of all nodes. */
  readonly listedPorts: Ports;
  readonly peers: readonly Peer[];
  readonly clusterId: string;
  readonly runId: string;
  /** The address of each service. */
  readonly services: Readonly<Record<string, string>>;
  /** The address at which it reaches ZooKeeper. */
  readonly zookeeper?: string;
  readonly remoteDir?: string;
}

export interface PlanRequest {
  readonly options: LaunchOptions;
  /** The number of brokers. */
  readonly size: number;
  /** The number of nodes that are only controllers. */
  readonly controllers: number;
  /** The addresses of the first brokers; the other nodes get free ports. */
  readonly addresses: readonly TcpAddress[];
  /** A directory for this cluster alone. */
  readonly directory: string;
  readonly runId: string;
}

export interface ClusterPlan {
  /** The brokers, then the controllers. */
  readonly nodes: readonly NodePlan[];
  readonly zookeeper: NodePlan | undefined;
  readonly services: Readonly<Record<string, NodePlan>>;
  /** By name, the proxies through which the nodes reach a service. */
  readonly serviceLinks: ReadonlyMap<string, Links>;
}

type ClusterWideFields = Pick<NodePlan, 'clusterId' | 'runId' | 'services' | 'remoteDir'>;

/**
 * Chooses the id, the ports and the directory of each node and service. With `links`, it also opens the
 * proxies through which the nodes reach each other.
 */
export async function planCluster(request: PlanRequest, links: Links | undefined): Promise<ClusterPlan> {
  const { options, directory, runId } = request;
  const services: [name: string, Peer][] = [];
  for (const [name, starter] of Object.entries(options.services ?? {}))
    services.push([name, await placeService(0, 'service', starter)]);
  const shared: ClusterWideFields = {
    clusterId: freshId(),
    runId,
    services: Object.fromEntries(services.map(([name, { listen }]) => [name, listen])),
    ...(options.control.includes('remoteDir') && { remoteDir: objectsBelow(directory) }),
  };

  const serviceLinks = new Map<string, Links>();
  for (const [name, { host }] of services)
    if (options.control.includes('partition') && host === loopback)
      serviceLinks.set(name, new Links('any protocol'));

  const { nodes, statements, server } = await placeNodes(request);
  const advertised = await Promise.all(nodes.map(async (node) => await proxyPorts(links, node)));
  const planned = nodes.map(async (node, at): Promise<NodePlan> => {
    const withProxyPorts = async (peer: Peer): Promise<Peer> => ({
      ...peer,
      ports: options.kraft ? advertised[nodes.indexOf(peer)]! : await proxyPorts(links, peer, node.nodeId),
    });
    return {
      ...planWithoutPeers(node, join(directory, `node-${node.nodeId}`), shared),
      nodeName: statements[at]!.name,
      advertised: parseStatedAddress(statements[at]!.advertised),
      services: await serviceAddresses(services, serviceLinks, node.nodeId),
      advertisedPorts: advertised[at]!,
      listedPorts: options.kraft ? advertised[at]! : node.ports,
      peers: await Promise.all(nodes.filter((other) => other !== node).map(withProxyPorts)),
      ...(server && {
        zookeeper: links
          ? `${loopback}:${(await proxyPorts(links, server, node.nodeId)).client}`
          : server.listen,
      }),
    };
  });

  return {
    nodes: await Promise.all(planned),
    serviceLinks,
    zookeeper: server && planWithoutPeers(server, join(directory, 'zookeeper'), shared),
    services: Object.fromEntries(
      services.map(([name, place]) => [
        name,
        planWithoutPeers(place, join(directory, `service-${name}`), shared),
      ]),
    ),
  };
}

/** Returns the address at which the node reaches each service, and opens a proxy for each that has links. */
async function serviceAddresses(
  services: readonly [name: string, Peer][],
  serviceLinks: ClusterPlan['serviceLinks'],
  nodeId: number,
): Promise<NodePlan['services']> {
  const addresses: Record<string, string> = {};
  for (const [name, { listen, ports }] of services) {
    const port = await serviceLinks.get(name)?.before(serviceEnd, ports.client!, nodeId);
    addresses[name] = port === undefined ? listen : `${loopback}:${port}`;
  }
  return addresses;
}

/** Takes the lowest id from 1 on that is not taken yet. */
export function takeFreeId(taken: Set<number>): number {
  let id = 1;
  while (taken.has(id)) id++;
  taken.add(id);
  return id;
}

interface PlacedNodes {
  readonly nodes: readonly Peer[];
  /** The id, name and addresses that the subject file states for each node. */
  readonly statements: readonly StatedNode[];
  /** The ZooKeeper server, if the cluster has one. */
  readonly server: Peer | undefined;
}

/**
 * Gives the brokers, ZooKeeper and the controllers their ids, roles and ports, where the file states none.
 */
async function placeNodes({ options, size, controllers, addresses }: PlanRequest): Promise<PlacedNodes> {
  const { members, zookeeper } = options;
  const { ports } = settingsOf(options);
  const isCombined = controllers === 0 && !options.zookeeper && !options.externalMetadata;
  const roles: Role[] = isCombined ? ['broker', 'controller'] : ['broker'];

  const ids = new Set(statedNodes(members).flatMap(({ id }) => id ?? []));
  const nodes: Peer[] = [];
  const statements: StatedNode[] = [];
  const add = async (own: Role[], stated: StatedNode = {}, given?: TcpAddress): Promise<void> => {
    nodes.push(
      await placeNode(stated.id ?? takeFreeId(ids), own, ports, parseStatedAddress(stated.address) ?? given),
    );
    statements.push(stated);
  };

  for (let at = 0; at < size; at++) await add(roles, members?.brokers?.[at], addresses[at]);
  const server = zookeeper && (await placeService(takeFreeId(ids), 'zookeeper', zookeeper));
  for (let at = 0; at < controllers; at++) await add(['controller'], members?.controllers?.[at]);
  return { nodes, statements, server };
}

/** Gives a service its stated address or a free port, and a free port for each of its port names. */
async function placeService(nodeId: number, role: Role, starter: Starter): Promise<Peer> {
  const { ports, addresses } = settingsOf(starter);
  return await placeNode(nodeId, [role], ports, parseStatedAddress(addresses?.[0]));
}

const parseStatedAddress = (stated: string | undefined): TcpAddress | undefined =>
  stated === undefined ? undefined : parseTcpAddress(`tcp:${stated}`);

/** Gives a node a free port for each port name, and one for clients unless `address` is given. */
async function placeNode(
  nodeId: number,
  roles: readonly Role[],
  portNames: readonly string[] = [],
  address?: TcpAddress,
): Promise<Peer> {
  const [free, ...others] = await freePorts(1 + portNames.length);
  const { host, port } = address ?? { host: loopback, port: free! };
  const named = Object.fromEntries(portNames.map((name, index) => [name, others[index]!]));
  return { nodeId, roles, listen: hostAndPort({ host, port }), host, ports: { client: port, ...named } };
}

/** Builds the plan of a node that has no peers and no proxies. */
const planWithoutPeers = (
  { nodeId, roles, host, ports }: Peer,
  dataDir: string,
  shared: ClusterWideFields,
): NodePlan => ({
  ...shared,
  nodeId,
  roles,
  listen: { host, port: ports.client! },
  dataDir,
  ports,
  advertisedPorts: ports,
  listedPorts: ports,
  peers: [],
});

/**
 * Opens a proxy before each port of a node, for one sender or for all, and returns the ports of the proxies.
 * Without `links` it returns the node's own ports.
 */
async function proxyPorts(
  links: Links | undefined,
  { nodeId, ports }: Peer,
  sender?: number,
): Promise<Ports> {
  if (!links) return ports;
  const entries = Object.entries(ports).map(
    async ([name, port]) => [name, await links.before(nodeId, port, sender)] as const,
  );
  return Object.fromEntries(await Promise.all(entries));
}

/** The facts that a node gets at its start, both as one line of JSON and as variables. */
export interface NodeContract {
  readonly line: string;
  readonly variables: Readonly<Record<string, string>>;
}

/**
 * Builds the line of JSON and the KTCK_… variables that a node gets at its start. `isNew` is true for its
 * first start, and for the first after its data was wiped.
 */
export function contractOf(plan: NodePlan, config: Config, isNew: boolean): NodeContract {
  const { nodeId, roles, peers, dataDir, runId, clusterId, ports, advertisedPorts } = plan;
  const { services, zookeeper, remoteDir, nodeName = `node-${nodeId}` } = plan;
  const listen = hostAndPort(plan.listen);
  const values = { protocol: 1, nodeId, peers, listen, dataDir, config, runId, clusterId };
  const clusterName = `ktck-${Buffer.from(clusterId, 'base64url').toString('hex')}`;
  const added = {
    nodeName,
    isNew,
    clusterName,
    ...(zookeeper && { zookeeper }),
    ...(remoteDir && { remoteDir }),
  };

  const named: [string, unknown][] = [
    ...Object.entries({ ...values, ...added, roles: roles.join(), properties: propertiesOf(config) }),
    ...Object.entries(services).map(([name, address]): [string, string] => [`service_${name}`, address]),
    ...Object.keys(ports).flatMap((name) => valuesOfPort(plan, name)),
  ];
  const variables = named.map(([name, value]) => [
    variableOf(name),
    typeof value === 'object' ? JSON.stringify(value) : String(value),
  ]);

  return {
    line: JSON.stringify({ ...values, ports, advertisedPorts, ...added, roles, services }),
    variables: Object.fromEntries(variables),
  };
}

/**
 * Returns the entries of the contract for one port name: the node's own and advertised port, and the lists
 * `id@host:port` of all nodes, of the brokers and of the controllers.
 */
function valuesOfPort(plan: NodePlan, name: string): [string, unknown][] {
  const { nodeId, roles, peers, listen, ports, advertisedPorts, listedPorts } = plan;
  const all = [...peers, { nodeId, roles, host: listen.host, ports: listedPorts }];
  const listOf = (nodes: typeof all): string =>
    nodes
      .toSorted((a, b) => a.nodeId - b.nodeId)
      .map((node) => `${node.nodeId}@${hostAndPort({ ...node, port: node.ports[name]! })}`)
      .join();
  return [
    [`port_${name}`, ports[name]],
    [`advertisedPort_${name}`, advertisedPorts[name]],
    [`nodes_${name}`, listOf(all)],
    [`brokers_${name}`, listOf(all.filter((node) => node.roles.includes('broker')))],
    [`controllers_${name}`, listOf(all.filter((node) => node.roles.includes('controller')))],
  ];
}

/** Formats the configuration as a Java properties file. */
function propertiesOf(config: Config): string {
  const escaped = (text: string): string =>
    text.replace(/[^ -[\]-~]|^ /g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
  return Object.entries(config)
    .map(([name, value]) => `${name}=${escaped(value)}`)
    .join('\n');
}

/** Turns a name such as `dataDir` into KTCK_DATA_DIR. */
const variableOf = (name: string): string => `KTCK_${name.replace(/[A-Z]/g, '_$&').toUpperCase()}`;

/** Resolves `log.dirs` and `metadata.log.dir`, which cases name relative to the directory of the node. */
export function withAbsolutePaths(config: Config, { dataDir }: NodePlan): Config {
  const { 'log.dirs': logs, 'metadata.log.dir': metadata } = config;
  const directories = directoryNames(config).map((name) => join(dataDir, name));
  return {
    ...config,
    ...(logs === undefined ? {} : { 'log.dirs': directories.join() }),
    ...(metadata === undefined ? {} : { 'metadata.log.dir': join(dataDir, metadata) }),
  };
}
