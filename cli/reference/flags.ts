/**
 * The flags of `ktck reference`, and how the value of each is read.
 *
 * Errors  `InvalidArgumentError` says how to write the value.
 */
import { InvalidArgumentError } from 'commander';
import type { ControllerAddress } from '../../reference/node/broker/node.ts';
import { type ReleaseName, releasesByName } from '../../spec/protocol/api-keys.ts';

export interface ReferenceFlags {
  mode: string;
  brokers: number;
  controllers: number;
  combined?: boolean;
  port: number;
  nodeId: number;
  data: string[];
  remote?: string;
  release?: ReleaseName;
  zookeeper?: string;
  clusterId?: string;
  config: Record<string, string>;
  /** Whether some settings come from a file or a config provider, so that any of them can be a secret. */
  hasPrivateSettings?: boolean;
  controller?: readonly ControllerAddress[];
  standalone?: boolean;
  peerPort?: number;
  mutant?: string;
}

export const BOOTSTRAP_SERVERS = 'controller.quorum.bootstrap.servers';

/**
 * Whether the quorum keeps its voters in the log, and this node finds it by the addresses of other
 * controllers.
 */
export const joins = ({ config }: ReferenceFlags): boolean => Boolean(config[BOOTSTRAP_SERVERS]?.trim());

/** Kafka's setting for the controllers, and for the brokers in ZooKeeper mode, of a migration to KRaft. */
export const MIGRATION = 'zookeeper.metadata.migration.enable';
/** Whether the settings turn on the migration from ZooKeeper. */
export const migrates = ({ config }: ReferenceFlags): boolean =>
  /^\s*true\s*$/i.test(config[MIGRATION] ?? '');

/** Collects the values of a repeated flag that names paths. */
export const paths = (path: string, before: string[] = []): string[] => [...before, path];

export function releaseName(text: string): ReleaseName {
  const release = releasesByName.get(text);
  if (release === undefined) throw new InvalidArgumentError('Use 4.3 or 3.9.');
  return release;
}

export function wholeNumber(text: string): number {
  if (!/^\d{1,9}$/.test(text)) throw new InvalidArgumentError('It must be a whole number.');
  return Number(text);
}

export function portNumber(text: string): number {
  const port = wholeNumber(text);
  if (port > 65_535) throw new InvalidArgumentError('A port is at most 65535.');
  return port;
}

/** Parses `id@host:port`, and adds it to the earlier addresses. */
export function addresses(text: string, before: readonly ControllerAddress[] = []): ControllerAddress[] {
  const [, id, host, port] = /^(\d{1,9})@(.+):(\d{1,5})$/.exec(text) ?? [];
  if (id === undefined || host === undefined || port === undefined)
    throw new InvalidArgumentError('Write it as id@host:port, for example 4@127.0.0.1:9095.');
  return [...before, { id: Number(id), host, port: portNumber(port) }];
}

export function clusterId(text: string): string {
  if (!/^[A-Za-z0-9_][A-Za-z0-9_-]{21}$/.test(text)) {
    throw new InvalidArgumentError('It must be 22 characters of base64url that do not begin with a hyphen.');
  }
  return text;
}

/** Parses `name=value`, and adds it to the earlier settings. */
export function setting(text: string, settings: Record<string, string>): Record<string, string> {
  const equals = text.indexOf('=');
  if (equals < 1) throw new InvalidArgumentError('Write it as name=value.');
  return { ...settings, [text.slice(0, equals)]: text.slice(equals + 1) };
}
