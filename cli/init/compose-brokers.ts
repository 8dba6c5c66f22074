/**
 * Finds the brokers among the services of a Compose file, and their addresses for clients.
 *
 * Shape   pure functions. A likely broker advertises a listener, has Kafka's settings, or publishes a port
 *         like 9092.
 * Errors  `CommandError` 64 if the user has to choose, 65 if no service seems to be a broker, or one that the
 *         nodes need is missing.
 */
import { isIP } from 'node:net';
import { hostAndPort, isLoopback, tcpAddressError } from '../../adapters/tcp/tcp-address.ts';
import { CommandError, exitCodes } from '../exit.ts';
import {
  clientListener,
  hasKafkaSettings,
  isKafkaPort,
  type Listener,
  namesOfHost,
  rolesOf,
  usualPort,
  valuesOf,
} from './compose-listeners.ts';
import type { Port, Service } from './compose-project.ts';

export interface Broker {
  readonly service: Service;
  /** Its fixed address on this machine. Without one, `target` is published on a free port. */
  readonly address?: string;
  /** Its address in Metadata, if that is not `address`. */
  readonly advertised?: string;
  /** The port of its container, if only clients use the published port and no proxy is in between. */
  readonly target?: string | undefined;
}

/** Whether a published port leads to one of Kafka's usual ports. */
const hasKafkaTarget = ({ target }: Port): boolean => isKafkaPort(target);
const usage = (sentence: string): CommandError => new CommandError(exitCodes.usage, sentence);

/** The address at which a published port is reached from this machine. */
export const addressOf = ({ host = '127.0.0.1', published }: Port): string =>
  hostAndPort({ host, port: Number(published) });

/** Whether the service may connect to ports that are published on this machine. */
export const reachesHost = ({ usesHostNetwork, settings }: Service): boolean =>
  usesHostNetwork || settings.some((setting) => setting.includes('host.docker.internal'));

/** Guesses the listener of a service whose settings name none, from its published ports. */
function guessedListener({ name, ports }: Service): Listener {
  if (ports.length === 0) return { host: name, port: usualPort };
  const likely = [
    ports.filter(({ target }) => target === usualPort),
    ports.filter(hasKafkaTarget),
    ports,
  ].find(({ length }) => length > 0)!;
  if (new Set(likely.map(({ target }) => target)).size > 1)
    throw usage(
      `The service ${name} publishes the ports ${likely.map(({ published }) => published).join(', ')}. Name each broker with its address for clients: --services NAME=127.0.0.1:PORT,…`,
    );
  const { host = '127.0.0.1', published } = likely[0]!;
  return { host, port: published, publishedAs: likely[0] };
}

/**
 * Decides how ktck reaches the broker. It keeps a fixed published port if a proxy publishes it or other nodes
 * may use it. Otherwise the broker gets no `address`, and ktck publishes `target` on a free port.
 */
function brokerOf(service: Service, all: readonly Service[]): Broker {
  const { host, port, publishedAs } = clientListener(service, all) ?? guessedListener(service);
  const advertised = hostAndPort({ host, port: Number(port) });
  if (service.usesHostNetwork) return { service, address: `127.0.0.1:${port}` };
  if (publishedAs === undefined) return { service, advertised, target: port };

  if (!isLoopback(host)) return { service, address: addressOf(publishedAs), advertised };
  if (!service.ports.includes(publishedAs) || reachesHost(service))
    return { service, address: addressOf(publishedAs) };
  return { service, advertised, target: publishedAs.target };
}

/** Guesses which services are brokers, by their listeners, settings and ports. */
export function likelyBrokers(all: readonly Service[]): Service[] {
  const listeners = all.map((service) => clientListener(service, all));
  const isProxy = ({ ports }: Service): boolean =>
    ports.some((port) => listeners.some((listener) => listener?.publishedAs === port));
  return all
    .filter(
      (service, at) =>
        listeners[at] ||
        hasKafkaSettings(service) ||
        (service.ports.some(hasKafkaTarget) && !isProxy(service)),
    )
    .filter((service) => rolesOf(service) !== 'controller');
}

/** Finds the dedicated controllers that the brokers name, unless a broker is a controller too. */
export function controllersOf(brokers: readonly Broker[], all: readonly Service[]): Service[] {
  const services = brokers.map(({ service }) => service);
  if (services.some((service) => rolesOf(service)?.includes('controller'))) return [];

  const named = services.flatMap(({ dependsOn, settings }) => [
    ...dependsOn.keys(),
    ...settings.join().split(/[^\w.-]/),
  ]);
  return all.filter(
    (each) => rolesOf(each) === 'controller' && namesOfHost(each).some((name) => named.includes(name)),
  );
}

/** Throws if a node names ZooKeeper or a controller by a host name that no service of the project has. */
export function requireNamedPeers(nodes: readonly Service[], all: readonly Service[]): void {
  for (const node of nodes) {
    const known = [...all.flatMap(namesOfHost), ...node.linkedNames, 'host.docker.internal'];
    const isKnown = (host: string): boolean =>
      isIP(host) !== 0 || isLoopback(host) || known.some((name) => `${host}.`.startsWith(`${name}.`));
    const missing = valuesOf(node, /(zookeeper.connect|quorum.voters|quorum.bootstrap.servers)$/i)
      .flatMap((value) => value.split(','))
      .flatMap((entry) => /^\s*(?:\d+@)?([\w.-]+)(?=[:/]|$)/.exec(entry)?.[1] ?? [])
      .find((host) => !isKnown(host));
    if (missing !== undefined)
      throw new CommandError(
        exitCodes.badData,
        `The service ${node.name} connects to ${missing}, which is no service of the project. Name all Compose files of the project, as in "init compose zookeeper.yaml brokers.yaml".`,
      );
  }
}

/**
 * Returns a key that is equal for the brokers of one cluster. One service may build the image that the others
 * use.
 */
function clusterOf({ image, build, settings }: Service, all: readonly Service[]): string {
  const source = build ?? all.find((other) => other.build && other.image === image)?.build ?? image;
  const shared = settings.filter((setting) =>
    /^\w*(CLUSTER_ID|QUORUM_VOTERS|ZOOKEEPER_CONNECT)=/.test(setting),
  );
  return JSON.stringify([source, shared.sort()]);
}

/** Whether the service is told to connect to a port like 9092 of a service that publishes none. */
const isClient = ({ settings }: Service, all: readonly Service[]): boolean =>
  [...settings.join().matchAll(/([\w.-]+):(\d+)/g)].some(
    ([, host = '', port = '']) =>
      isKafkaPort(port) && all.some((other) => other.ports.length === 0 && namesOfHost(other).includes(host)),
  );

/** Guesses the brokers by any published port, unless the settings in the file point to other services. */
const publishingServices = (all: readonly Service[]): Service[] =>
  all.some(hasKafkaSettings) ? [] : all.filter((each) => each.ports.length > 0 && !isClient(each, all));

/** Returns the names of the brokers, and refuses a file in which several clusters are possible. */
function onlyCluster(all: readonly Service[]): string[] {
  const likely = likelyBrokers(all);
  const candidates = likely.length > 0 ? likely : publishingServices(all);
  const clusters = [...Map.groupBy(candidates, (service) => clusterOf(service, all)).values()].map(
    (services) => services.map(({ name }) => name),
  );
  if (clusters.length === 0)
    throw new CommandError(
      exitCodes.badData,
      'In the Compose file no service seems to be a broker, by its settings or its fixed ports. Name the brokers with --services, also those of a profile.',
    );
  if (clusters.length === 1) return clusters[0]!;
  const choices = clusters.map((names) => `\n  --services ${names.join()}`).join('');
  throw usage(
    `Several groups of services may be the brokers. Name those of one cluster, for example:${choices}`,
  );
}

/**
 * Finds the service and the address of each broker. `named` has `NAME` or `NAME=HOST:PORT` for each broker,
 * or is empty.
 */
export function brokersOf(all: readonly Service[], named: readonly string[]): Broker[] {
  const brokers = (named.length > 0 ? named : onlyCluster(all)).map((word): Broker => {
    const [name, address] = word.split('=');
    const service = all.find((each) => each.name === name);
    if (service === undefined)
      throw usage(
        `There is no service "${name}". The Compose file has ${all.map((each) => each.name).join(', ')}.`,
      );
    if (address !== undefined && tcpAddressError(`tcp:${address}`) !== undefined)
      throw usage(`"${address}" is not an address: write it like ${name}=127.0.0.1:9092.`);
    if (address === undefined) return brokerOf(service, all);
    return { service, address, target: service.ports.find((port) => addressOf(port) === address)?.target };
  });
  const repeated = brokers
    .flatMap(({ service, address, advertised }) => [service.name, advertised ?? address])
    .find((word, at, words) => words.indexOf(word) < at);
  if (repeated !== undefined)
    throw usage(
      `Two brokers are ${repeated}. Name each once, with its own address: --services NAME=127.0.0.1:PORT,…`,
    );
  return brokers;
}
