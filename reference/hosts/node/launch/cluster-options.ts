/**
 * Checks the options of `startCluster`, which may come from JavaScript without types, and gives each one
 * form.
 *
 * Errors  `StartRefused` that names the option or the setting.
 */
import { inspect } from 'node:util';
import { type ReleaseName, releasesByName } from '../../../../spec/protocol/api-keys.ts';
import { unknownOption } from '../../../../spec/protocol/similar-name.ts';
import { withRemote } from '../remote/remote-settings.ts';
import { checkedTopics } from './initial-topics.ts';
import { withProvidedValues } from './settings.ts';
import { StartRefused } from './start-refused.ts';
import type { ClusterOptions, TopicOption } from './started-cluster.ts';

export interface CheckedOptions extends ClusterOptions {
  readonly host: string;
  readonly port: number;
  readonly brokers: number;
  readonly controllers: number;
  readonly config: Readonly<Record<string, string>>;
  readonly release: ReleaseName;
  readonly topics: readonly TopicOption[];
}

/** More do not help to test a client. */
const MOST_NODES = 9;
/** Kafka lets a new group wait three seconds for more members, which is most of the time that a test has. */
const TEST_DEFAULTS = { 'group.initial.rebalance.delay.ms': 0 };

/** The type of each option. Those without one have a check of their own. */
const TYPES: Readonly<Record<keyof ClusterOptions, 'string' | 'number' | 'object' | undefined>> = {
  acls: undefined,
  brokers: undefined,
  clusterId: 'string',
  config: 'object',
  controllers: undefined,
  dataDirectory: undefined,
  host: 'string',
  nodeId: 'number',
  port: undefined,
  release: undefined,
  remote: undefined,
  tls: undefined,
  topics: undefined,
  users: undefined,
};

function refuse(sentence: string): never {
  throw new StartRefused('config', sentence);
}

export function checkedOptions(options: ClusterOptions): CheckedOptions {
  checkNames(options);
  const { host = '127.0.0.1', port = 0, brokers = 1, controllers = 1, release = '4.3' } = options;
  for (const [what, count] of Object.entries({ brokers, controllers }))
    if (!Number.isSafeInteger(count) || count < 1 || count > MOST_NODES)
      refuse(`The number of ${what} must be from 1 to ${MOST_NODES}, not ${inspect(count)}.`);
  const settings = textsOf({ ...TEST_DEFAULTS, ...options.config });
  return {
    ...options,
    host,
    port,
    brokers,
    controllers,
    topics: checkedTopics(options.topics).map((topic) => ({ ...topic, config: textsOf(topic.config ?? {}) })),
    config: withRemote(withProvidedValues(settings), options.remote, brokers),
    release:
      releasesByName.get(String(release)) ??
      refuse(`The release must be '4.3' or '3.9', not ${inspect(release)}.`),
  };
}

function checkNames(options: ClusterOptions): void {
  if (typeof options !== 'object' || options === null) refuse('startCluster takes an object with options.');
  const unknown = unknownOption('startCluster', options, Object.keys(TYPES));
  if (unknown !== undefined) refuse(unknown);
  for (const [name, type] of Object.entries(TYPES)) {
    const value: unknown = options[name as keyof ClusterOptions];
    if (type !== undefined && value !== undefined && typeof value !== type)
      refuse(`The option ${name} must be of type ${type}, not ${typeof value}.`);
  }
  // The entries of a Map are no properties, and would count as none.
  for (const [name, what] of [
    ['config', 'values'],
    ['users', 'passwords'],
  ] as const)
    if (Symbol.iterator in Object(options[name]))
      refuse(`The option ${name} must be a plain object with ${what} by name.`);
}

const textsOf = (settings: object): Record<string, string> =>
  Object.fromEntries(Object.entries(settings).map(([name, value]) => [name, textOf(name, value)]));

const textOf = (name: string, value: unknown): string =>
  ['string', 'number', 'bigint', 'boolean'].includes(typeof value)
    ? String(value)
    : refuse(`The setting ${name} must be a string, a number or a boolean, not ${inspect(value)}.`);
