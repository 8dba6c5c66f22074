/**
 * Gives a cluster a directory as its remote tier. This file has the broker settings for that, and the
 * `remote.*` operations with which cases read, damage and take away its objects.
 *
 * Errors  `BAD_PATH` for a key outside the directory, otherwise the code of the system.
 */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, isAbsolute, join, normalize } from 'node:path';
import type { RemoteObject } from '../../conformance/driver/subject/operations.ts';
import { remoteTierSetting } from '../../conformance/driver/subject/subject.ts';
import { withSystemCode } from './files.ts';
import { type Handlers, Refused, Unsupported } from './subject.ts';

type Config = Readonly<Record<string, string>>;

export const asksForTier = (config: Config): boolean => config[remoteTierSetting] === 'true';

/**
 * Returns the settings for a small metadata topic that stays writable while one broker runs. A cluster
 * without a remote tier gets none.
 */
export function metadataTopicSettings(config: Config, brokers: number): Config {
  if (!asksForTier(config)) return {};
  return {
    'rlmm.config.remote.log.metadata.topic.num.partitions': '3',
    'rlmm.config.remote.log.metadata.topic.replication.factor': String(Math.min(3, brokers)),
    'rlmm.config.remote.log.metadata.topic.min.isr': '1',
  };
}

/**
 * Creates the remote tier below the home of the cluster, and returns its settings with those of the metadata
 * topic.
 */
export function directoryTierSettings(config: Config, brokers: number, home: string): Config {
  if (!asksForTier(config)) return {};
  mkdirSync(objectsBelow(home), { recursive: true });
  return { ...metadataTopicSettings(config, brokers), 'rsm.config.dir': dirname(objectsBelow(home)) };
}

/** Where Apache Kafka's plug-in and the reference keep their objects. */
export const objectsBelow = (home: string): string => join(home, 'remote', 'kafka-tiered-storage');

/** Creates the handlers; `root` returns the directory. */
export function remoteHandlers(root: () => string): Handlers {
  const at = (key: string): string => {
    if (normalize(key).startsWith('..') || isAbsolute(key))
      throw new Refused('BAD_PATH', `${key} is outside the remote tier`);
    return join(root(), key);
  };
  return {
    'remote.list': async ({ prefix }) => withSystemCode(() => ({ objects: objectsIn(root(), '', prefix) })),
    'remote.read': async ({ key }) =>
      withSystemCode(() => ({ bytes: readFileSync(at(key)).toString('base64') })),
    'remote.write': async ({ key, bytes }) =>
      withSystemCode(() => {
        mkdirSync(dirname(at(key)), { recursive: true });
        writeFileSync(at(key), Buffer.from(bytes, 'base64'));
        return {};
      }),
    'remote.remove': async ({ key }) =>
      withSystemCode(() => {
        rmSync(at(key));
        return {};
      }),
    'remote.set': async ({ isDown }) => {
      if (isDown) beginOutage(root());
      else withSystemCode(() => endOutage(root()));
      return {};
    },
  };
}

/** Lists the objects with this prefix. A running broker may remove files and folders meanwhile. */
function objectsIn(root: string, folder: string, prefix: string): RemoteObject[] {
  return namesIn(join(root, folder)).flatMap((name) => {
    const key = `${folder}${name}`;
    if (!key.startsWith(prefix) && !prefix.startsWith(`${key}/`)) return [];
    const found = statSync(join(root, key), { throwIfNoEntry: false });
    if (found?.isDirectory()) return objectsIn(root, `${key}/`, prefix);
    return found?.isFile() ? [{ key, sizeBytes: found.size }] : [];
  });
}

function namesIn(directory: string): string[] {
  try {
    return readdirSync(directory).sort();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw error;
  }
}

/** Where the directory is during an outage. */
const asideOf = (root: string): string => `${root}.ktck-outage`;

/**
 * Takes the remote tier away. It puts an empty file at its path, because brokers would create a missing
 * directory.
 */
function beginOutage(root: string): void {
  try {
    renameSync(root, asideOf(root));
  } catch (error) {
    throw new Unsupported('objects', `the directory cannot be renamed: ${(error as Error).message}`);
  }
  withSystemCode(() => writeFileSync(root, ''));
}

/** Puts the directory back, if an outage has begun. */
export function endOutage(root: string): void {
  if (!existsSync(asideOf(root))) return;
  rmSync(root, { force: true });
  renameSync(asideOf(root), root);
}
