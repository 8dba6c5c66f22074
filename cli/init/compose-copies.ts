/**
 * Decides which mounted directories the tests get a copy of. The tests replace each directory of the host by
 * a volume, so that they cannot change the user's files. A service may still need the keys or settings in
 * such a directory, but it must not get the user's old data.
 *
 * Shape   the volume in place of a directory for data stays empty. Any other gets the directory's files.
 */
import { globSync, readdirSync } from 'node:fs';
import { homedir } from 'node:os';
import { isAbsolute, posix, relative, sep } from 'node:path';
import { valuesOf } from './compose-listeners.ts';
import type { Mount } from './compose-mounts.ts';
import type { Service } from './compose-project.ts';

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
const systemDirectory = /^\/($|tmp$|(dev|proc|run|sys|var\/(lib\/docker|log|run))(\/|$))/;

/** Whether the directory has files, and they are not those of a log directory of Kafka. */
function hasInput(hostPath: string): boolean {
  try {
    const kafkaFiles = ['meta.properties', '*/meta.properties', '*/00000000*.log'];
    return readdirSync(hostPath).length > 0 && globSync(kafkaFiles, { cwd: hostPath }).length === 0;
  } catch {
    return false; // It is missing, or a container has made it unreadable.
  }
}

/** Whether a service keeps data in a mounted directory. The project's own folder always counts as input. */
function isForData({ target, hostPath }: Mount, service: Service, folder: string): boolean {
  if (hostPath === folder) return false;
  if (usualDataPath.test(target) || dataPathsOf(service).includes(target)) return true;
  return systemDirectory.test(hostPath!) || hostPath === homedir() || !hasInput(hostPath!);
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
