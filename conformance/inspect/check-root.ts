/**
 * Checks one log directory: `meta.properties`, the marker of a clean stop, its partitions and checkpoints.
 *
 * Shape   `checkRoot` reads the checkpoints, checks each partition with its offsets from them, and then
 *         compares the checkpoints with the logs.
 * Source  chapters 12 and 18 of the specification.
 */

import { checkAssignments, type Placed } from './check-assignment.ts';
import {
  type Checkpoints,
  checkpointKinds,
  compareCheckpoints,
  readCheckpoints,
} from './check-checkpoints.ts';
import { checkIdentity, type Identity } from './check-identity.ts';
import { checkSnapshotFile } from './check-metadata.ts';
import { checkPartition, guarded, type PartitionResult } from './check-partition.ts';
import type { ClusterImage } from './cluster-image.ts';
import { Findings } from './finding.ts';
import {
  fileName,
  metadataTopic,
  offsetCheckpoints,
  type PartitionName,
  partitionKey,
  partitionName,
  remoteIndexes,
  rootFiles,
} from './names.ts';
import { isMetadataOnly, isTiered, stopOf } from './ordinary-states.ts';
import type { Partition, Stop } from './partition.ts';
import { type DirectoryTree, joinPath, type TreeEntry } from './source.ts';
import { readJsonObject } from './text-files.ts';
import type { Tiers } from './tiers.ts';
import { readWhole } from './whole-file.ts';

const rootNames = new Set<string>([...Object.values(offsetCheckpoints), ...Object.values(rootFiles)]);

/** Whether this is a log directory: it has a root file, or a partition directory with a file of Kafka. */
export function isLogDirectory(tree: DirectoryTree, path: string, entries: readonly TreeEntry[]): boolean {
  const hasRootFile = entries.some(
    ({ name, kind }) => kind === 'file' && rootNames.has(name) && name !== rootFiles.lock,
  );
  if (hasRootFile) return true;
  return entries.some(({ name, kind }) => {
    if (kind !== 'directory' || partitionName(name) === undefined) return false;
    return listOrNothing(tree, joinPath(path, name)).some(
      (entry) => !['unknown', 'temporary'].includes(fileName(entry.name).kind),
    );
  });
}

/** The entries of a directory; none if it cannot be read. */
export function listOrNothing(tree: DirectoryTree, path: string): readonly TreeEntry[] {
  return guarded({ findings: new Findings() }, () => tree.list(path)) ?? [];
}

export interface RootResult {
  readonly partitions: readonly string[];
  readonly identity?: Identity;
  /** The topics in the metadata log, if it is in this directory. */
  readonly image?: ClusterImage;
}

/**
 * Checks one log directory, and adds its logs to `tiers`; `known` are the topics from a metadata log in
 * another directory of the node.
 */
export function checkRoot(
  tree: DirectoryTree,
  findings: Findings,
  path: string,
  tiers: Tiers,
  known?: ClusterImage,
): RootResult {
  const entries = tree.list(path);
  const has = (name: string): boolean =>
    entries.some((entry) => entry.name === name && entry.kind === 'file');
  const at = (name: string): string => joinPath(path, name);
  const identity = guarded({ findings }, () => checkIdentity(tree, findings, path, has(rootFiles.meta)));
  const partitions = partitionsOf(findings, path, entries);
  filesLikePartitions(findings, path, entries);
  const stop: Stop = has(rootFiles.cleanShutdown) ? 'clean' : 'unclean';
  if (stop === 'clean') guarded({ findings }, () => checkMarker(tree, findings, at(rootFiles.cleanShutdown)));
  if (has(rootFiles.bootstrap))
    guarded({ findings }, () => checkSnapshotFile(tree, findings, at(rootFiles.bootstrap), 0));
  for (const { name } of entries.filter(({ name }) => name.endsWith('.tmp')))
    findings.add('CKP-002', 'note', at(name), 'An incomplete write; it is ignored');
  const checkpoints = readCheckpoints(tree, findings, path, has);
  const results = new Map<string, PartitionResult>();
  const placed: Placed[] = [];
  const hasRemoteIndexes = entries.some(({ name }) => name === remoteIndexes);
  let image = known;
  for (const [name, partition] of partitions) {
    const node = { stop, isKraft: identity?.isKraft === true || image !== undefined, image };
    const view = viewOf({ tree, findings, path: at(name), ...partition }, node, checkpoints);
    const result = guarded({ findings }, () => checkPartition(view));
    if (result === undefined) continue;
    tiers.add(view, result, isTiered(image, partition.topic, hasRemoteIndexes));
    image = result.image ?? image;
    if (partition.state === 'stray') continue;
    results.set(`${partitionKey(partition.topic, partition.partition)} ${partition.state}`, result);
    const { topicId } = result;
    if (topicId !== undefined && partition.topic !== metadataTopic)
      placed.push({ path: at(name), ...partition, topicId });
  }
  if (image !== undefined) checkAssignments(findings, placed, image, identity);
  if (stop === 'unclean' && !isMetadataOnly(entries) && [...results.values()].some(({ log }) => log))
    findings.add(
      'RCV-007',
      'note',
      at(rootFiles.cleanShutdown),
      'The file is missing: the broker is running or was killed, and the next start recovers every log',
    );
  compareCheckpoints(findings, {
    path,
    stop,
    checkpoints,
    results,
    isTiered: (topic) => isTiered(image, topic, hasRemoteIndexes),
  });
  const live = partitions.flatMap(([name, { state }]) => (state === 'live' ? [name] : []));
  return { partitions: live, ...(identity && { identity }), ...(image && { image }) };
}

/** The partition directories, first the metadata log, because it describes the topics of the others. */
function partitionsOf(
  findings: Findings,
  path: string,
  entries: readonly TreeEntry[],
): [string, PartitionName][] {
  const found: [string, PartitionName][] = [];
  const isAnyAllowed = isMetadataOnly(entries);
  for (const { name } of entries.filter(({ kind }) => kind === 'directory')) {
    const partition = partitionName(name);
    if (partition !== undefined) found.push([name, partition]);
    else if (name !== remoteIndexes && !isAnyAllowed)
      findings.add(
        'RCV-008',
        'error',
        joinPath(path, name),
        'Not a partition directory: Apache Kafka refuses to start. Move it elsewhere',
      );
  }
  const order = ({ topic }: PartitionName): number => (topic === metadataTopic ? 0 : 1);
  return found.sort(([, one], [, other]) => order(one) - order(other));
}

/** Reports files with the name of a partition directory. */
function filesLikePartitions(findings: Findings, path: string, entries: readonly TreeEntry[]): void {
  for (const { name } of entries.filter((entry) => entry.kind === 'file' && partitionName(entry.name)))
    findings.add(
      'RCV-030',
      'warning',
      joinPath(path, name),
      'A file with the name of a partition directory: if the partition exists, the log directory goes offline',
    );
}

/** Builds the input for the checks of a partition, with its offsets from the checkpoint files. */
function viewOf(
  partition: Omit<Partition, 'stop'>,
  { stop, isKraft, image }: { stop: Stop; isKraft: boolean; image: ClusterImage | undefined },
  checkpoints: Checkpoints,
): Partition {
  const key = partitionKey(partition.topic, partition.partition);
  const known = checkpointKinds.flatMap((kind) => {
    const row = checkpoints[kind].get(key);
    return row === undefined ? [] : [[kind, row] as const];
  });
  return {
    ...partition,
    stop: stopOf(partition, stop),
    isMarked: stop === 'clean',
    isKraft,
    ...(image && { image }),
    ...(Object.fromEntries(known) as Partial<Partition>),
  };
}

/** Checks the marker of a clean stop. Its existence counts; its content is only the broker epoch. */
function checkMarker(tree: DirectoryTree, findings: Findings, file: string): void {
  const bytes = readWhole({ tree, findings }, 'RCV-007', file, 'smallFileBytes');
  if (bytes === undefined) return;
  if (bytes.length === 0) return; // Releases before 3.7 write an empty file.
  const marker = readJsonObject(bytes);
  const isSound =
    marker !== undefined && Number.isInteger(marker.version) && Number.isInteger(marker.brokerEpoch);
  if (!isSound)
    findings.add('RCV-007', 'note', file, 'The file has no broker epoch; it still counts as a marker', {
      start: 0,
      end: bytes.length,
    });
}
