/**
 * Reads from the settings of a Compose service what it advertises to Kafka's clients, and its role and id.
 *
 * Shape   pure functions.
 */
import { isLoopback } from '../../adapters/tcp/tcp-address.ts';
import type { Port, Service } from './compose-project.ts';

export interface Listener {
  readonly host: string;
  readonly port: string;
  /** The published port under which clients find it, if there is one. A proxy may publish it. */
  readonly publishedAs?: Port | undefined;
}

export const usualPort = '9092';
/** Whether a port ends in 9091 to 9099. */
export const isKafkaPort = (port: string): boolean => /909[1-9]$/.test(port);

/** The names under which other containers reach the service. */
export const namesOfHost = ({ name, hostname, containerName, networks }: Service): string[] => [
  ...new Set([name, hostname ?? name, containerName ?? name, ...networks.flatMap(({ aliases }) => aliases)]),
];

/** Splits a variable, a flag or an `--override` into its name and its value. */
function partsOf(setting: string): { readonly key: string; readonly value: string } {
  const [, key = '', value = ''] = /^(?:--(?:override|config|set)\s+)?([^=\s]*)[=\s]*(.*)/s.exec(setting)!;
  return { key, value: value.replace(/["'\\]/g, '').trim() };
}

/** The values of the settings whose names match. */
export const valuesOf = ({ settings }: Service, name: RegExp): string[] =>
  settings
    .map(partsOf)
    .filter(({ key }) => name.test(key))
    .map(({ value }) => value);

/** Whether the service has a variable that only a node of Kafka needs, by the names of the usual images. */
export const hasKafkaSettings = (service: Service): boolean =>
  valuesOf(
    service,
    /^KAFKA_(CFG_)?((ADVERTISED_)?LISTENERS|(NODE|BROKER)_ID|PROCESS_ROLES|CONTROLLER_QUORUM_\w+|LOG_DIRS)$/,
  ).length > 0;

/** The settings with advertised addresses. Without any, Kafka advertises its listeners. */
function advertisingSettings({ settings }: Service): ReturnType<typeof partsOf>[] {
  const advertising = settings
    .filter((setting) => /advertis/i.test(setting))
    .map(partsOf)
    .filter(({ key }) => !/proxy|rpc|rest|schema|peer/i.test(key));
  if (advertising.length > 0) return advertising;

  return settings
    .map(partsOf)
    .filter(({ key, value }) => /^KAFKA_(CFG_)?LISTENERS$/.test(key) && !value.includes('0.0.0.0'));
}

/**
 * Whether the service advertises a listener like `PLAINTEXT://:9092`, which gets its container's host name.
 */
export const advertisesHostname = (service: Service): boolean =>
  advertisingSettings(service).some(({ value }) => value.includes('://:'));

/** Lists the advertised addresses that may be for Kafka's clients, with those that need no login first. */
function advertisedListeners(service: Service): Listener[] {
  const withHost = (value: string): string =>
    value.replaceAll('://:', `://${service.hostname ?? service.name}:`);
  // Finds each `NAME://host:port`. Other software advertises addresses too, so only those count that are
  // local, have a port like 9092, or are in a setting about Kafka or listeners.
  const found = advertisingSettings(service).flatMap(({ key, value }) =>
    [...withHost(value).matchAll(/(?:(\w+):\/\/)?([\w.-]+):(\d+)/g)]
      .map(([, name = '', host = '', port = '']) => ({ name, host, port }))
      .filter(({ name }) => !/^(https?|controller)$/i.test(name))
      .filter(({ host, port }) => isLoopback(host) || isKafkaPort(port) || /kafka|listeners/i.test(key)),
  );
  const withoutLogin = found.filter(({ name }) => !/ssl|sasl|tls/i.test(name));

  // Some images take only a host name, as in KAFKA_ADVERTISED_HOST_NAME.
  const hostsAlone = valuesOf(service, /^(?!.*(rest|schema)).*(advertis.*host|kafka_hostname)/i)
    .filter((host) => namesOfHost(service).includes(host))
    .map((host) => ({ host, port: usualPort }));
  return [...withoutLogin, ...found, ...hostsAlone];
}

/** Chooses the listener for the runner: one that is meant for this machine, or else one for containers. */
export function clientListener(service: Service, all: readonly Service[]): Listener | undefined {
  const ports = [service, ...all].flatMap((each) => each.ports);
  const isOwnName = ({ host }: Listener): boolean => namesOfHost(service).includes(host);
  const listeners = advertisedListeners(service);
  const forHost = listeners
    .filter((listener) => !isOwnName(listener))
    .map((listener) => ({
      ...listener,
      publishedAs: ports.find(({ published }) => published === listener.port),
    }));

  return (
    forHost.find(({ host, publishedAs }) => publishedAs && isLoopback(host)) ??
    forHost.find(({ publishedAs }) => publishedAs) ??
    listeners.find(isOwnName) ??
    forHost.find(({ port }) => isKafkaPort(port))
  );
}

/** Whether the service binds this port to one of its names, and not to all its addresses. */
export const bindsToName = (service: Service, port: string): boolean =>
  valuesOf(service, /^(?!.*advertis).*(listen|addr)/i).some((value) =>
    namesOfHost(service).some((name) => value.includes(`${name}:${port}`)),
  );

export const rolesOf = (service: Service): string | undefined => valuesOf(service, /process[._]roles$/i)[0];

export function nodeIdOf(service: Service): number | undefined {
  const id = valuesOf(service, /(node|broker)[._-]id$/i).find((value) => /^\d{1,9}$/.test(value));
  return id === undefined ? undefined : Number(id);
}
