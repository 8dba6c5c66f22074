/**
 * Decides how the tests use a Compose file: which services are nodes, what starts before them, and how a node
 * is cut off.
 *
 * Shape   the tests run in a Compose project of their own, because they delete its volumes. To cut a node
 *         off, they disconnect it from the networks of the file. A further network keeps its published port
 *         open.
 */
import { createHash } from 'node:crypto';
import { basename, dirname, resolve } from 'node:path';
import {
  addressOf,
  type Broker,
  brokersOf,
  controllersOf,
  likelyBrokers,
  requireNamedPeers,
} from './compose-brokers.ts';
import { type Copy, copiesFor } from './compose-copies.ts';
import { bindsToName } from './compose-listeners.ts';
import { type Mount, volumesOf } from './compose-mounts.ts';
import { defaultComposePaths } from './compose-paths.ts';
import { type ComposeProject, readComposeProject, type Service } from './compose-project.ts';

export interface ComposePlan {
  readonly project: string;
  readonly file: ComposeProject;
  readonly brokers: readonly Broker[];
  readonly controllers: readonly Service[];
  /** The brokers, then the controllers. */
  readonly nodes: readonly Service[];
  /** The services that start before the nodes. Each stage depends only on those before it. */
  readonly stages: readonly (readonly Service[])[];
  /** The nodes and the services of all stages. */
  readonly started: readonly Service[];
  readonly unused: readonly Service[];
  readonly copies: readonly Copy[];
  /** A mount to which a node and another service write, so that it cannot be removed with that node. */
  readonly sharedMount: Mount | undefined;
  /** Why no node can be cut off, as the end of a sentence. */
  readonly whyNoCuts: string | undefined;
  /** For each network in which the nodes get fixed addresses, the first three numbers of its subnet. */
  readonly subnets: ReadonlyMap<string, string>;
}

/**
 * Reads the Compose files, by default those that Compose would choose. `named` has the values of
 * `--services`.
 */
export function planCompose(paths: readonly string[], named: readonly string[]): ComposePlan {
  const folder = basename(resolve(dirname(paths[0] ?? '.')));
  const project = `ktck-${folder.toLowerCase().replace(/[^a-z0-9]+/g, '-')}`;
  const names = named.map((word) => word.split('=')[0]!);
  const file = readComposeProject(paths.length > 0 ? paths : defaultComposePaths(), project, names);

  const services = withProfilesOf(names, file);
  const brokers = brokersOf(services, named);
  const controllers = controllersOf(brokers, services);
  const nodes = [...brokers.map(({ service }) => service), ...controllers];
  requireNamedPeers(nodes, services);
  const stages = stagesBefore(nodes, brokers, services);
  const started = [...nodes, ...stages.flat()];

  const isShared = ({ volume }: Mount): boolean =>
    volume !== undefined && started.filter(({ mounts }) => volumesOf(mounts).includes(volume)).length > 1;
  const whyNoCuts = obstacleToCuts(nodes, brokers);
  return {
    project,
    file,
    brokers,
    controllers,
    nodes,
    stages,
    started,
    unused: services.filter((each) => !started.includes(each)),
    copies: copiesFor(started, file.folder),
    sharedMount: nodes.flatMap(({ mounts }) => mounts).find(isShared),
    whyNoCuts,
    subnets: whyNoCuts === undefined ? subnetsOf(project, nodes, started) : new Map(),
  };
}

/** Whether the service publishes the fixed address of one of the brokers. */
export const publishesBroker = ({ ports }: Service, brokers: readonly Broker[]): boolean =>
  ports.some((port) => brokers.some(({ address }) => address === addressOf(port)));

/** Docker gives the low addresses of a subnet to the containers that have no fixed one. */
const firstNodeAddress = 101;

/** The fixed IP address of a node in one of its networks, if it has one. */
export function ipOf(node: Service, network: string, { subnets, nodes }: ComposePlan): string | undefined {
  const subnet = subnets.get(network);
  if (subnet !== undefined) return `${subnet}.${firstNodeAddress + nodes.indexOf(node)}`;
  return node.networks.find(({ name }) => name === network)?.ip;
}

/** Says why the network between the nodes cannot be cut, if it cannot. */
function obstacleToCuts(nodes: readonly Service[], brokers: readonly Broker[]): string | undefined {
  if (nodes.length === 1) return 'there is only one';
  const withMode = nodes.find(({ networks }) => networks.length === 0);
  if (withMode) return `${withMode.name} has a network_mode`;

  for (const { service, target } of brokers) {
    if (target === undefined)
      return `clients or other nodes may reach ${service.name} through a proxy or this machine`;
    if (bindsToName(service, target))
      return `${service.name} binds port ${target} to its name, and not to 0.0.0.0`;
  }
  return undefined;
}

/**
 * Chooses a subnet for each network that a node shares, unless the file has fixed addresses there. Docker
 * returns a reconnected container to its former address only in a subnet that was configured.
 */
function subnetsOf(
  project: string,
  nodes: readonly Service[],
  started: readonly Service[],
): Map<string, string> {
  const all = started.flatMap(({ networks }) => networks);
  const shared = new Set(nodes.flatMap((node) => sharedNetworks(node, started)));
  const free = [...shared].filter((network) => !all.some(({ name, ip }) => name === network && ip));

  // Other projects get other subnets, so that their tests can run at the same time.
  const [second = 0, third = 0] = createHash('sha256').update(project).digest();
  return new Map(free.map((network, at) => [network, `10.${160 + (second % 64)}.${(third + at) % 256}`]));
}

/** The networks in which the node meets another service. */
export const sharedNetworks = (node: Service, started: readonly Service[]): string[] =>
  node.networks
    .map(({ name }) => name)
    .filter((network) =>
      started.some((other) => other !== node && other.networks.some(({ name }) => name === network)),
    );

/** Returns the active services, with those of the profiles that naming these services activates. */
function withProfilesOf(names: readonly string[], { services, inactive }: ComposeProject): Service[] {
  const wanted = inactive.filter(({ name }) => names.includes(name)).flatMap(({ profiles }) => profiles);
  return [...services, ...inactive.filter(({ profiles }) => profiles.some((each) => wanted.includes(each)))];
}

/**
 * Groups the services that start before the nodes into stages, by their `depends_on`. It leaves out the
 * brokers of other clusters, and services that depend on a broker, except its proxy.
 */
function stagesBefore(
  nodes: readonly Service[],
  brokers: readonly Broker[],
  all: readonly Service[],
): Service[][] {
  const isProxy = (service: Service): boolean => publishesBroker(service, brokers);
  const needed = new Set([...nodes, ...all.filter(isProxy)]);
  for (const { dependsOn } of needed)
    for (const other of all) if (dependsOn.has(other.name)) needed.add(other);
  const leftOut = [...nodes, ...likelyBrokers(all).filter((each) => !needed.has(each))];
  const stages: Service[][] = [];
  for (;;) {
    const stopped = all.filter((each) => !stages.flat().includes(each));
    const isBlocked = (service: Service): boolean =>
      stopped.some(
        (other) => service.dependsOn.has(other.name) && !(isProxy(service) && nodes.includes(other)),
      );
    const next = stopped.filter((each) => !leftOut.includes(each) && !isBlocked(each));
    if (next.length === 0) return stages;
    stages.push(next);
  }
}
