/**
 * Checks the options of `startCluster`, which may come from JavaScript without types, and gives each one form.
 *
 * Errors  `StartRefused` that names the option or the setting.
 */
import { inspect } from 'node:util';
import { type ReleaseName, releasesByName } from '../../../../spec/protocol/api-keys.ts';
import { withRemote } from '../remote/remote-settings.ts';
import { StartRefused } from './start-refused.ts';
import type { ClusterOptions } from './started-cluster.ts';

export interface CheckedOptions extends ClusterOptions {
  readonly host: string;
  readonly port: number;
  readonly brokers: number;
  readonly controllers: number;
  readonly config: Readonly<Record<string, string>>;
  readonly release: ReleaseName;
}

/** More do not help to test a client. */
const MOST_NODES = 9;

function refuse(sentence: string): never {
  throw new StartRefused('config', sentence);
}

export function checkedOptions(options: ClusterOptions): CheckedOptions {
  const { host = '127.0.0.1', port = 0, brokers = 1, controllers = 1, release = '4.3' } = options;
  for (const [what, count] of Object.entries({ brokers, controllers }))
    if (!Number.isSafeInteger(count) || count < 1 || count > MOST_NODES)
      refuse(`The number of ${what} must be from 1 to ${MOST_NODES}, not ${inspect(count)}.`);
  const settings = Object.entries(options.config ?? {}).map(([name, value]) => [name, textOf(name, value)]);
  return {
    ...options,
    host,
    port,
    brokers,
    controllers,
    config: withRemote(Object.fromEntries(settings), options.remote, brokers),
    release:
      releasesByName.get(String(release)) ??
      refuse(`The release must be '4.3' or '3.9', not ${inspect(release)}.`),
  };
}

const textOf = (name: string, value: unknown): string =>
  ['string', 'number', 'bigint', 'boolean'].includes(typeof value)
    ? String(value)
    : refuse(`The setting ${name} must be a text, a number or a boolean, not ${inspect(value)}.`);
