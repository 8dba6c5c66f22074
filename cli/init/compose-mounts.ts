/**
 * The writable mounts of a service, and what the tests mount in their place.
 *
 * Shape   the tests write to nothing of the host. A file becomes read-only. A directory becomes a volume of
 *         the tests, which is empty if the directory is for data, and otherwise gets a copy of its files.
 */
import { hash } from 'node:crypto';
import { globSync, readdirSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, isAbsolute, posix, relative, sep } from 'node:path';
import { valuesOf } from './compose-listeners.ts';
import type { Service } from './compose-project.ts';

/** An entry of `volumes` in a service, as `docker compose config` prints it. */
export interface VolumeKeys {
  readonly type: string;
  readonly source?: string;
  readonly target: string;
  readonly read_only?: boolean;
}

export interface Mount {
  /** The path in the container. */
  readonly target: string;
  /** The absolute path that the user's file mounts from the host. */
  readonly hostPath?: string;
  /** The key of the volume that the tests mount. A file of the host has none. */
  readonly volume?: string;
}

/** A directory of the host whose files a volume of the tests gets. */
export interface Copy {
  readonly volume: string;
  readonly hostPath: string;
  /** The container through which the volume is filled, and the path in it. */
  readonly service: Service;
  readonly target: string;
  /** Paths relative to the directory, which have data or are hidden by another mount. */
  readonly leftOut: readonly string[];
}

/** In its output Compose writes each `$` twice, so that it is not taken for a variable. */
const unescaped = (text: string): string => text.replaceAll('$$', '$');

/** Writes a path relative to `folder`, unless the two have only the root in common. */
export function shownPath(path: string, folder: string): string {
  if (path.split(sep)[1] !== folder.split(sep)[1]) return path;
  const inFolder = relative(folder, path);
  return inFolder.startsWith('..') ? inFolder : `./${inFolder}`;
}

/**
 * Returns the mount of an entry, or `undefined` if it is read-only or has no source. `folder` is that of the
 * project. Services that share a directory get the same volume.
 */
export function mountOf({ type, source, target, read_only }: VolumeKeys, folder: string): Mount | undefined {
  if (read_only || source === undefined || type === 'image') return undefined;
  if (type !== 'bind') return { target, volume: source };

  const hostPath = unescaped(source);
  if (isOtherThanDirectory(hostPath)) return { target, hostPath };
  const name = basename(hostPath).replace(/[^A-Za-z0-9]+/g, '-');
  return {
    target,
    hostPath,
    volume: `host-${name}-${hash('sha256', shownPath(hostPath, folder)).slice(0, 6)}`,
  };
}

/** Docker takes a missing path for a directory. */
function isOtherThanDirectory(path: string): boolean {
  try {
    return !statSync(path).isDirectory();
  } catch {
    return false;
  }
}

/** The keys of the volumes to which the tests write through these mounts. */
export const volumesOf = (mounts: readonly Mount[]): string[] => [
  ...new Set(mounts.flatMap(({ volume }) => volume ?? [])),
];

/** The paths in the container that settings such as `KAFKA_LOG_DIRS` or `--data-dir` name. */
const dataPathsOf = (service: Service): string[] =>
  valuesOf(service, /(log|data|storage)[._-]?(dirs?|directory|path)$|^-+data$/i)
    .flatMap((value) => value.split(','))
    .map((path) => posix.resolve(service.workingDirectory, path));

/**
 * Matches the usual places for data in a container, such as `/data`, `/tmp/kafka-logs` and `/var/lib/etcd`.
 */
const usualDataPath = /[/_.-](data|datalog|datadir|logs?|storage)[\d_-]*$|^\/(var\/lib|bitnami)\/[^/]+$/i;

/** Matches the directories in which the host keeps its own state. */
const ofSystem = /^\/($|tmp$|(dev|proc|run|sys|var\/(lib\/docker|log|run))(\/|$))/;

/** Whether the directory has files, and they are not those of a log directory of Kafka. */
function hasInput(hostPath: string): boolean {
  try {
    const ofKafka = ['meta.properties', '*/meta.properties', '*/00000000*.log'];
    return readdirSync(hostPath).length > 0 && globSync(ofKafka, { cwd: hostPath }).length === 0;
  } catch {
    return false; // It is missing, or a container has made it unreadable.
  }
}

/** Whether a service keeps data in a mounted directory. The project's own folder always counts as input. */
function isForData({ target, hostPath }: Mount, service: Service, folder: string): boolean {
  if (hostPath === folder) return false;
  if (usualDataPath.test(target) || dataPathsOf(service).includes(target)) return true;
  return ofSystem.test(hostPath!) || hostPath === homedir() || !hasInput(hostPath!);
}

/** Returns the paths that are below `directory`, relative to it. */
const pathsBelow = (directory: string, paths: readonly string[]): string[] =>
  paths
    .map((path) => relative(directory, path))
    .filter((path) => path !== '' && path.split(sep)[0] !== '..' && !isAbsolute(path));

/**
 * Lists the mounted directories that have keys, settings or sources, because no service keeps data in them.
 */
export function copiesFor(services: readonly Service[], folder: string): Copy[] {
  const directories = services.flatMap((service) =>
    service.mounts.flatMap(({ target, hostPath, volume }) =>
      hostPath !== undefined && volume !== undefined ? { service, target, hostPath, volume } : [],
    ),
  );
  const withData = directories
    .filter((each) => isForData(each, each.service, folder))
    .map(({ hostPath }) => hostPath);

  const inputs = directories.filter(({ hostPath }) => !withData.includes(hostPath));
  return [...Map.groupBy(inputs, ({ volume }) => volume).values()].map((users) => {
    const inContainers = users.flatMap(({ service, target }) =>
      pathsBelow(target, [...service.mountTargets, ...dataPathsOf(service)]),
    );
    const onHost = pathsBelow(users[0]!.hostPath, [...withData, `${process.cwd()}/.ktck`]);
    return { ...users[0]!, leftOut: [...new Set([...inContainers, ...onHost])] };
  });
}

/**
 * Returns the path of the first `server.properties` that is mounted, as a file or at the top of a directory.
 */
export const mountedPropertiesFile = (entries: readonly VolumeKeys[]): string | undefined =>
  entries
    .filter(({ type }) => type === 'bind')
    .map(({ source, target }) =>
      unescaped(target.endsWith('/server.properties') ? source! : `${source}/server.properties`),
    )
    .find(isOtherThanDirectory);
