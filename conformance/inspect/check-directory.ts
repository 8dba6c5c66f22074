/**
 * `ktck check`: finds damage in a data directory, without a broker and without writing to it.
 *
 *     log directory (check-root.ts) → partition (check-partition.ts) → one scan of its log (check-log.ts)
 *                                                                       ├→ offset and time indexes
 *                                                                       ├→ leader epochs
 *                                                                       └→ producers and transactions
 *
 * All other files of a partition are derived from its batches. So each of their checks is a visitor of one
 * scan (`log-visitor.ts`), and compares its file with what the batches say. The bytes come through
 * `source.ts`, so the checks also work on an archive, and on the disk of a node under test.
 *
 * The invariant: a healthy directory gives no error, and a check that cannot finish has not passed. Apache
 * Kafka leaves many states that look wrong but are normal, above all after a crash. Each has a rule with its
 * cause in `ordinary-states.ts` and a row in its test, so fix a false positive there. Every limit is a row of
 * `driver/limits.ts`, and a check that reaches one calls `Findings.addLimit`. Below the limits the time grows
 * linearly with the size of the files.
 *
 * `tests/external/check-campaign.external.ts` looks for false positives in directories that Apache Kafka has
 * written under a random workload, and `bit-flips.ts` looks for missed damage.
 *
 * Errors  `NotKafka` if the directory has no files of Kafka; `Unreadable` if it cannot be listed.
 * Source  chapters 12, 13 and 18 of the specification.
 */

import type { Identity } from './check-identity.ts';
import { checkPartition, guarded } from './check-partition.ts';
import { checkRoot, isLogDirectory, listOrNothing } from './check-root.ts';
import { checkTiers, type RemoteSummary } from './check-tiers.ts';
import type { ClusterImage } from './cluster-image.ts';
import { type Finding, Findings } from './finding.ts';
import {
  fileName,
  metadataTopic,
  type PartitionName,
  partitionName,
  remoteFolderName,
  remoteRoot,
} from './names.ts';
import { stopOf } from './ordinary-states.ts';
import type { Stop } from './partition.ts';
import { findRemote, hasObjects, type RemoteDirectory } from './remote-directory.ts';
import { type DirectoryTree, joinPath, type TreeEntry } from './source.ts';
import { Tiers } from './tiers.ts';

export class NotKafka extends Error {
  override readonly name = 'NotKafka';
}

export interface InspectOptions {
  /** The name of the inspected directory, needed if it is a partition directory. */
  readonly name?: string;
  /** How the broker stopped, for a partition directory without its log directory. */
  readonly stop?: Stop;
  /**
   * The path of the remote directory in the tree. Without it, one is looked for below the inspected
   * directory.
   */
  readonly remote?: string;
}

/** The findings, and what was checked. */
export interface Inspection {
  readonly findings: readonly Finding[];
  /** The number of findings that were dropped because there were too many. */
  readonly leftOut: number;
  readonly logDirectories: readonly string[];
  readonly partitions: number;
  /** Absent without tiered storage. */
  readonly remote?: RemoteSummary;
}

/** The depth to which log directories are searched below the inspected directory. */
const deepest = 2;

/** Checks one partition directory, or the log directories and the remote directory in the tree. */
export function inspectDirectory(tree: DirectoryTree, options: InspectOptions = {}): Inspection {
  const findings = new Findings();
  const entries = tree.list('');

  // A partition directory can be checked alone, without the checkpoints of its log directory.
  if (looksLikePartition(tree, entries)) {
    if (options.remote !== undefined)
      throw new NotKafka('A remote tier is compared with a whole log directory, not with one partition');
    const name: PartitionName = partitionName(options.name ?? '') ?? {
      topic: options.name ?? '',
      partition: 0,
      state: 'live',
    };
    guarded({ findings }, () =>
      checkPartition({
        tree,
        findings,
        path: '',
        ...name,
        stop: stopOf(name, options.stop ?? 'unknown'),
      }),
    );
    return { findings: findings.sorted(), leftOut: findings.leftOut, logDirectories: [], partitions: 1 };
  }

  // Find the log directories and the remote directory.
  const paths = logDirectories(tree, '', entries, deepest);
  const remote = remoteOf(tree, options, paths);
  if (paths.length === 0 && remote === undefined)
    throw new NotKafka('It has no Kafka files: no meta.properties, no checkpoint, no partition');

  // Check each log directory with its partitions.
  const partitions: { path: string; name: string }[] = [];
  const identities: Identity[] = [];
  const images = new Map<string, ClusterImage>();
  const tiers = new Tiers();
  for (const path of withMetadataFirst(tree, paths)) {
    const known = images.get(parentOf(path));
    const result = guarded({ findings }, () => checkRoot(tree, findings, path, tiers, known));
    if (result?.image) images.set(parentOf(path), result.image);
    for (const name of result?.partitions ?? []) partitions.push({ path, name });
    if (result?.identity) identities.push(result.identity);
  }

  // Compare the directories with each other, and their logs with the remote tier.
  compareIdentities(findings, identities);
  findDuplicates(findings, partitions);
  const summary = checkTiers({ tree, findings }, tiers, remote);
  return {
    findings: findings.sorted(),
    leftOut: findings.leftOut,
    logDirectories: paths,
    partitions: paths.length > 0 ? partitions.length : (remote?.folders.length ?? 0),
    ...(summary && { remote: summary }),
  };
}

/** The remote directory: the one that is named, or else the inspected directory or one below it. */
function remoteOf(
  tree: DirectoryTree,
  { name = '', remote }: InspectOptions,
  logDirectoryPaths: readonly string[],
): RemoteDirectory | undefined {
  if (remote !== undefined) {
    const found = findRemote(tree, remote, 0);
    if (found || tree.list(remote).length === 0)
      return found ?? { path: joinPath(remote, remoteRoot), folders: [] };
    throw new NotKafka(
      `The remote directory has no folder ${remoteRoot}; the names of other plug-ins cannot be read`,
    );
  }
  if (logDirectoryPaths.includes('')) return undefined;
  const folder = remoteFolderName(name);
  if (folder && hasObjects(tree, '')) return { path: '', folders: [{ ...folder, path: '' }] };
  return findRemote(tree, '', 1);
}

/** Whether this is a partition directory: it contains files of a partition, and is no log directory. */
function looksLikePartition(tree: DirectoryTree, entries: readonly TreeEntry[]): boolean {
  if (isLogDirectory(tree, '', entries)) return false;
  return entries.some(
    ({ name, kind }) => kind === 'file' && !['unknown', 'temporary'].includes(fileName(name).kind),
  );
}

/**
 * The directory itself or the log directories below it, even if their names look like partitions, such as
 * `disk-1`.
 */
function logDirectories(
  tree: DirectoryTree,
  path: string,
  entries: readonly TreeEntry[],
  depth: number,
): string[] {
  if (isLogDirectory(tree, path, entries)) return [path];
  if (depth === 0) return [];
  return entries
    .filter(({ kind }) => kind === 'directory')
    .flatMap(({ name }) => {
      const below = joinPath(path, name);
      return logDirectories(tree, below, listOrNothing(tree, below), depth - 1);
    });
}

/**
 * Puts the directory with the metadata log first, because that log describes the partitions in the others.
 */
function withMetadataFirst(tree: DirectoryTree, paths: readonly string[]): string[] {
  const holdsIt = (path: string): boolean =>
    listOrNothing(tree, path).some(({ name }) => partitionName(name)?.topic === metadataTopic);
  const [those, others] = [paths.filter(holdsIt), paths.filter((path) => !holdsIt(path))];
  return [...those, ...others];
}

const parentOf = (path: string): string => path.split('/').slice(0, -1).join('/');

/** Checks that each partition is in only one directory of the node. `-future` copies have other names. */
function findDuplicates(findings: Findings, partitions: readonly { path: string; name: string }[]): void {
  const seen = new Map<string, string>();
  for (const { path, name } of partitions) {
    const key = `${parentOf(path)} ${name}`;
    const first = seen.get(key);
    if (first === undefined) seen.set(key, path);
    else
      findings.add(
        'DIR-008',
        'warning',
        joinPath(path, name),
        `The partition is also in ${first}: a broker refuses to start with both`,
      );
  }
}

/**
 * Checks that all log directories of the node have the same node id and cluster id, and different directory
 * ids.
 */
function compareIdentities(findings: Findings, identities: readonly Identity[]): void {
  for (const [at, identity] of identities.entries()) {
    const first = identities.slice(0, at).find((other) => parentOf(other.path) === parentOf(identity.path));
    if (first === undefined) continue;
    for (const what of ['cluster', 'node'] as const) {
      const [mine, others] = [identity[what], first[what]];
      if (!mine || !others || mine.value === others.value) continue;
      const message = `The ${what} differs from that in ${first.path}: a broker refuses to start with both`;
      const severity = what === 'cluster' ? 'error' : 'warning';
      findings.add(
        'RCV-010',
        severity,
        identity.file,
        message,
        { start: mine.start, end: mine.end },
        { expected: others.value, actual: mine.value },
      );
    }
    const [mine, others] = [identity.directory, first.directory];
    if (mine && others && mine.value === others.value)
      findings.add('DIR-020', 'error', identity.file, `directory.id is the same as in ${first.path}`, {
        start: mine.start,
        end: mine.end,
      });
  }
}
