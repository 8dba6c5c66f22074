/**
 * Finds and lists a remote tier that is a directory: `kafka-tiered-storage/<topic>-<partition>-<topic
 * id>/<base offset>-<segment id>.<kind>`.
 *
 * Shape   these are the names of the reference, and of the plug-in LocalTieredStorage of Apache Kafka. Other
 *         plug-ins choose other names.
 */
import { guarded } from './check-partition.ts';
import { listOrNothing } from './check-root.ts';
import type { Findings } from './finding.ts';
import { type ObjectKind, remoteFolderName, remoteObjectName, remoteRoot } from './names.ts';
import type { TieredName } from './remote-metadata.ts';
import { type DirectoryTree, joinPath } from './source.ts';

/** The objects of one copy of a segment. */
export interface StoredSegment {
  readonly id: string;
  readonly base: bigint;
  /** The size of each object that is there. */
  readonly sizes: Map<ObjectKind, number>;
}

/** The folder of one partition. */
export interface RemoteFolder extends TieredName {
  readonly path: string;
}

export interface RemoteDirectory {
  /** Where the folders of the partitions are, or would be. */
  readonly path: string;
  readonly folders: readonly RemoteFolder[];
}

/** The remote tier at this path or at most `depth` folders below it. */
export function findRemote(tree: DirectoryTree, path: string, depth: number): RemoteDirectory | undefined {
  const names = listOrNothing(tree, path).flatMap(({ name, kind }) => (kind === 'directory' ? [name] : []));
  const folders = names.flatMap((name) => {
    const named = remoteFolderName(name);
    return named === undefined ? [] : [{ ...named, path: joinPath(path, name) }];
  });
  const isRoot = path.split('/').at(-1) === remoteRoot;
  if (isRoot || folders.some((folder) => hasObjects(tree, folder.path))) return { path, folders };
  if (names.includes(remoteRoot)) return findRemote(tree, joinPath(path, remoteRoot), 0);
  for (const name of depth > 0 ? names : []) {
    const below = findRemote(tree, joinPath(path, name), depth - 1);
    if (below) return below;
  }
  return undefined;
}

export const hasObjects = (tree: DirectoryTree, path: string): boolean =>
  listOrNothing(tree, path).some(({ name }) => remoteObjectName(name) !== undefined);

/** The copies in a folder, by their ids. Other files get a note. */
export function storedSegments(
  tree: DirectoryTree,
  findings: Findings,
  path: string,
): Map<string, StoredSegment> {
  const segments = new Map<string, StoredSegment>();
  for (const { name, kind, sizeBytes } of guarded({ findings }, () => tree.list(path)) ?? []) {
    const object = kind === 'file' ? remoteObjectName(name) : undefined;
    if (object === undefined) {
      findings.add(
        'TIR-050',
        'note',
        joinPath(path, name),
        'Not an object of a segment; a broker ignores it',
      );
      continue;
    }
    const { id, base } = object;
    const segment = segments.get(id) ?? { id, base, sizes: new Map() };
    segment.sizes.set(object.kind, sizeBytes);
    segments.set(id, segment);
  }
  return segments;
}
