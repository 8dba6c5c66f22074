/**
 * Keeps the tests from writing to the user's files through the mounts of a Compose service. It finds the
 * writable mounts, and says what the tests mount in their place.
 *
 * Shape   the tests write to nothing of the host. A file becomes read-only. A directory becomes a volume of
 *         the tests, and compose-copies.ts says which of these get a copy of its files.
 */
import { hash } from 'node:crypto';
import { statSync } from 'node:fs';
import { basename, relative, sep } from 'node:path';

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
