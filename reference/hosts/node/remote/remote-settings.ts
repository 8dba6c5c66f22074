/**
 * The settings that name a remote tier. The option `remote` only adds some, so that a `server.properties` can
 * say the same.
 *
 * Shape   pure functions of the texts of settings. Kafka gives those with the prefix `rsm.config.` to its
 *         plug-in.
 * Errors  `StartRefused` for an option that is neither a path nor an address.
 */
import { resolve } from 'node:path';
import { StartRefused } from '../launch/start-refused.ts';

type Texts = Readonly<Record<string, string>>;
/** By their names without the prefix. None is empty. */
export type StoreSettings = ReadonlyMap<string, string>;

export const TIERED_STORAGE = 'remote.log.storage.system.enable';
/** Setting → the environment variable that it stands for. */
export const CREDENTIALS = {
  's3.access.key.id': 'AWS_ACCESS_KEY_ID',
  's3.secret.access.key': 'AWS_SECRET_ACCESS_KEY',
  's3.session.token': 'AWS_SESSION_TOKEN',
} as const;

const METADATA_REPLICAS = 'rlmm.config.remote.log.metadata.topic.replication.factor';
const METADATA_MIN_ISR = 'rlmm.config.remote.log.metadata.topic.min.isr';
const KAFKA_METADATA_REPLICAS = 3;

export const storePrefix = (texts: Texts): string =>
  texts['remote.log.storage.manager.impl.prefix']?.trim() || 'rsm.config.';

export function storeSettings(texts: Texts): StoreSettings {
  const prefix = storePrefix(texts);
  const own = Object.entries(texts).filter(([name, text]) => name.startsWith(prefix) && text.trim() !== '');
  return new Map(own.map(([name, text]) => [name.slice(prefix.length), text.trim()]));
}

function without(texts: Texts, names: readonly string[]): Texts {
  const removed = names.map((name) => storePrefix(texts) + name);
  return Object.fromEntries(Object.entries(texts).filter(([name]) => !removed.includes(name)));
}

/** For all but the store, so that no answer can have them. */
export const withoutCredentials = (texts: Texts): Texts => without(texts, Object.keys(CREDENTIALS));

/**
 * Turns tiered storage on, with `remote` in place of the tier that the settings name. `brokers` is absent if
 * it is not known.
 */
export function withRemote(texts: Texts, remote: string | undefined, brokers?: number): Texts {
  if (remote === undefined) return texts;
  if (typeof remote !== 'string' || remote.trim() === '')
    throw new StartRefused(
      'config',
      'The remote tier must be a directory, s3://bucket/prefix or webhdfs://host:port/path.',
    );
  const isAddress = /^[a-z][a-z0-9+.-]+:\//i.test(remote);
  const isSmall = brokers !== undefined && brokers < KAFKA_METADATA_REPLICAS && !(METADATA_REPLICAS in texts);
  return {
    ...(isSmall && { [METADATA_REPLICAS]: String(brokers), [METADATA_MIN_ISR]: '1' }),
    ...without(texts, ['dir', 'url']),
    [TIERED_STORAGE]: 'true',
    [storePrefix(texts) + (isAddress ? 'url' : 'dir')]: isAddress ? remote : resolve(remote),
  };
}
