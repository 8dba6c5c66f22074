/**
 * Converts Kafka's `server.properties` into the options of `ktck reference`, so that the reference can start
 * with the file of an existing broker.
 *
 * Shape   the settings for the id, the roles, the directories and the controllers of a node become options.
 *         All others, such as the listeners, stay settings.
 * Errors  `CommandError` (64) or `StartRefused` for a file that cannot be read or honoured.
 * Source  kafka@1eb7644:core/src/main/scala/kafka/Kafka.scala#getPropsFromArgs,
 *         server/KafkaConfig.scala#listeners
 */
import { VoterSet } from '../../reference/cluster/quorum/voter-set.ts';
import { brokerDefinition } from '../../reference/core/config/definitions.ts';
import { type Listener, parseListeners } from '../../reference/core/config/listeners.ts';
import { javaSettings, latin1Note } from '../../reference/hosts/node/formats/settings-file.ts';
import { warnOnce, withProvidedValues } from '../../reference/hosts/node/launch/settings.ts';
import type { ControllerAddress } from '../../reference/node/broker/node.ts';
import { InvalidSetting } from '../../reference/security/authentication/settings/invalid-setting.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { BOOTSTRAP_SERVERS, MIGRATION } from '../reference/flags.ts';

/** The options that a file can give. */
export interface FileOptions {
  mode?: string;
  nodeId?: number;
  data?: string[];
  zookeeper?: string;
  controller?: ControllerAddress[];
  combined?: boolean;
  standalone?: boolean;
  release?: '3.9.2';
  config: Record<string, string>;
}

const KAFKA_LISTENERS = 'PLAINTEXT://:9092';
const HOST = '127.0.0.1';
const LOCAL_HOSTS = ['', HOST, 'localhost'];

/** Replaces any name of the local machine by the loopback address. */
const hostOf = (host: string): string => (LOCAL_HOSTS.includes(host) ? HOST : host);

/** Throws a usage error. */
function refuse(words: string): never {
  throw new CommandError(exitCodes.usage, words);
}

/** The settings of the file that no option has taken yet. */
class Settings {
  readonly rest: Map<string, string>;

  constructor(settings: Iterable<[string, string]>) {
    this.rest = new Map(settings);
  }

  /** Returns a setting without removing it. */
  peek(name: string): string | undefined {
    return this.rest.get(name)?.trim() || undefined;
  }

  /** Returns a setting, and removes it from those that are passed on. */
  take(name: string): string | undefined {
    const value = this.peek(name);
    this.rest.delete(name);
    return value;
  }

  /** Takes a setting, and splits it at its commas. */
  takeList(name: string): string[] {
    return itemsOf(this.take(name));
  }
}

/** Splits a list at its commas, without empty items. */
const itemsOf = (list = ''): string[] =>
  list
    .split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '');

/**
 * Converts a `server.properties` into the options of `ktck reference`. `overrides` are those of `--config`,
 * which count before the file as Kafka's `--override` does.
 */
export function optionsOfFile(path: string, overrides: Readonly<Record<string, string>>): FileOptions {
  const settings = new Settings(Object.entries(withProvidedValues({ ...readFile(path), ...overrides })));
  const roles = settings.takeList('process.roles');
  if (roles.some((role) => role !== 'broker' && role !== 'controller'))
    refuse(`process.roles can have broker and controller, not ${roles.join(',')}.`);
  const migrates = /^true$/i.test(settings.peek(MIGRATION) ?? '');
  const zookeeper = roles.length === 0 || migrates ? settings.take('zookeeper.connect') : undefined;
  const isZk = roles.length === 0 && zookeeper !== undefined;
  const nodeId = nodeIdOf(settings, isZk);
  const listener = controllerListener(settings);
  if (settings.peek('listeners') === undefined) settings.rest.set('listeners', KAFKA_LISTENERS);
  const [several, one] = [settings.takeList('log.dirs'), settings.takeList('log.dir')];
  const data = [several, one, itemsOf(settings.peek('metadata.log.dir'))].find(({ length }) => length > 0);
  const quorum = roles.length > 0 || migrates ? quorumOf(settings, { roles, nodeId, listener }) : {};
  return {
    ...quorum,
    ...(isZk && { mode: 'zk' }),
    ...(zookeeper !== undefined && { zookeeper, release: '3.9.2' }),
    ...(nodeId !== undefined && { nodeId }),
    ...(data !== undefined && { data }),
    config: Object.fromEntries(settings.rest),
  };
}

/** Reads a properties file, and refuses one without any setting of a broker. */
function readFile(path: string): Record<string, string> {
  try {
    const { values: settings, notAscii } = javaSettings(path);
    const isKnown = (name: string): boolean =>
      Boolean(brokerDefinition(name) ?? brokerDefinition(name, '3.9.2'));
    if (![...settings.keys()].some(isKnown))
      refuse(`${path} has no setting of a Kafka broker: name a server.properties, or leave the file out.`);
    for (const name of notAscii) warnOnce(latin1Note(name));
    return Object.fromEntries(settings);
  } catch (error) {
    if (error instanceof InvalidSetting) refuse(`${error.message}.`);
    throw error;
  }
}

/** Returns the node id from `node.id` or `broker.id`, which must agree. */
function nodeIdOf(settings: Settings, isZk: boolean): number | undefined {
  const [node, broker] = [settings.take('node.id'), settings.take('broker.id')];
  if (node !== undefined && broker !== undefined && Number(node) !== Number(broker))
    refuse(`node.id (${node}) and broker.id (${broker}) must be equal.`);
  const id = node ?? broker ?? '-1';
  if (/^\+?\d{1,9}$/.test(id)) return Number(id);
  if (id !== '-1') refuse(`node.id must be a whole number, not ${id}.`);
  if (isZk) settings.rest.set('broker.id', id); // The log directory or ZooKeeper gives the id.
  return undefined;
}

/** Finds the listener at which other nodes reach the controller of this node. */
function controllerListener(settings: Settings): Listener | undefined {
  const names = itemsOf(settings.peek('controller.listener.names')).map((name) => name.toUpperCase());
  const all = ['advertised.listeners', 'listeners'].flatMap((setting) => {
    const listeners = parseListeners(setting, settings.peek(setting) ?? '');
    return 'refused' in listeners ? refuse(`The entry ${listeners.refused}.`) : listeners;
  });
  return all.find(({ name }) => names.includes(name));
}

const lacksListener = 'A controller needs one of its listeners in controller.listener.names.';

interface Member {
  readonly roles: readonly string[];
  readonly nodeId: number | undefined;
  /** The listener that `controller.listener.names` names. */
  readonly listener: Listener | undefined;
}

/** Derives the controllers and the node's role in the quorum from the settings. */
function quorumOf(
  settings: Settings,
  { roles, nodeId, listener }: Member,
): Pick<FileOptions, 'controller' | 'combined' | 'standalone'> {
  if (roles.length > 0 && nodeId === undefined) refuse('process.roles needs node.id.');
  const isController = roles.includes('controller');
  const combined = isController && roles.includes('broker');
  if (combined && listener === undefined) refuse(lacksListener);
  const voters = settings.take('controller.quorum.voters');
  if (voters !== undefined) {
    const controller = votersIn(voters);
    if (controller.some(({ id }) => id === nodeId) !== isController)
      refuse(
        `Node ${nodeId} must be in controller.quorum.voters if process.roles has controller, and only then.`,
      );
    settings.take(BOOTSTRAP_SERVERS);
    return { controller, combined };
  }
  const servers = itemsOf(settings.peek(BOOTSTRAP_SERVERS));
  if (servers.length === 0) refuse(`The file needs controller.quorum.voters or ${BOOTSTRAP_SERVERS}.`);
  if (!isController) return {};
  if (listener === undefined) refuse(lacksListener);
  // A controller that knows only its own address is the first voter, as after
  // `kafka-storage format --standalone`.
  const standalone = servers.every((server) =>
    [listener.host, ...LOCAL_HOSTS].some((host) => server === `${host}:${listener.port}`),
  );
  return {
    controller: [{ id: nodeId!, host: hostOf(listener.host), port: listener.port }],
    combined,
    standalone,
  };
}

/** Parses the list of voters into their addresses. */
function votersIn(text: string): ControllerAddress[] {
  const set = VoterSet.parse(itemsOf(text).join());
  if ('refused' in set) refuse(`${set.refused}.`);
  return set.ids.map((id) => {
    const { host, port } = set.address(id)!;
    return { id, host: hostOf(host), port };
  });
}
