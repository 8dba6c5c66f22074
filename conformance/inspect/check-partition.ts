/**
 * Checks one partition directory: its file names, missing files and the log with everything derived from it.
 *
 * Shape   `checkPartition` adds findings and returns the start and end of the log.
 * Units   offsets are bigint, ends exclusive.
 * Source  chapters 12, 13 and 16 of the specification.
 */

import { EpochCheck } from './check-epochs.ts';
import { basesOf, checkFileNames, isWhole, type Listed } from './check-file-names.ts';
import { OffsetIndexCheck, TimeIndexCheck } from './check-index.ts';
import { type LogSummary, scanLog } from './check-log.ts';
import { checkQuorumState, checkSnapshotFile } from './check-metadata.ts';
import { applyBatch, type FoundSnapshot, SnapshotStates } from './check-snapshot-state.ts';
import { SnapshotCheck } from './check-snapshots.ts';
import { TransactionCheck } from './check-transactions.ts';
import { ClusterImage } from './cluster-image.ts';
import { capital } from './finding.ts';
import { spanOf } from './java-text.ts';
import type { LogVisitor, Segment } from './log-visitor.ts';
import { MetadataState } from './metadata-state.ts';
import { fileName, metadataTopic, partitionFiles, remoteMetadataTopic, stemOf } from './names.ts';
import type { Partition } from './partition.ts';
import { ProducerTable } from './producers.ts';
import { RemoteMetadata } from './remote-metadata.ts';
import { type ByteSource, joinPath, Unreadable } from './source.ts';
import { isReservedTopicId, readPartitionMetadata } from './text-files.ts';
import { readWhole } from './whole-file.ts';

export interface PartitionResult {
  readonly log: LogSummary | undefined;
  readonly topicId?: string;
  /** The topics in the metadata log, if this is the metadata log. */
  readonly image?: ClusterImage;
  /** The remote segments, if this is a partition of their topic. */
  readonly remoteMetadata?: RemoteMetadata;
}

/** Checks all files of a partition directory. */
export function checkPartition(partition: Partition): PartitionResult {
  const { findings, path, state, topic } = partition;
  const listed = partition.tree.list(path).map((entry) => ({ entry, is: fileName(entry.name) }));
  const files = listed.filter(({ entry }) => entry.kind === 'file');
  if (state === 'delete') {
    const message = `The partition was deleted; its ${listed.length} files are awaiting removal`;
    findings.add('LOG-009', 'note', path, message);
    checkFileNames(partition, files);
    return { log: undefined };
  }
  if (state === 'stray')
    findings.add(
      'LOG-009',
      'note',
      path,
      'A start renamed the directory to -stray: the metadata did not assign the partition to the node',
    );
  for (const { entry } of listed.filter(({ entry }) => entry.kind !== 'file'))
    note(partition, entry.name, 'RCV-005', 'Not a file; Kafka ignores it');
  checkFileNames(partition, files);
  if (topic === metadataTopic) return checkMetadataLog(partition, files);
  const remoteMetadata = topic === remoteMetadataTopic ? new RemoteMetadata() : undefined;
  const log = guarded(partition, () =>
    checkSegments(partition, files, remoteMetadata ? [remoteMetadata] : []),
  );
  const topicId = metadataFile(partition, files, log !== undefined && log.end > 0n);
  return { log, ...(topicId !== undefined && { topicId }), ...(remoteMetadata && { remoteMetadata }) };
}

/** Checks the metadata log with its snapshots and `quorum-state`. */
function checkMetadataLog(partition: Partition, files: readonly Listed[]): PartitionResult {
  const image = new ClusterImage();
  const found = snapshots(partition, files, image);
  const newestSnapshot = found.at(-1)?.endOffset;
  const view = { ...partition, ...(newestSnapshot !== undefined && { newestSnapshot }) };
  const states = new SnapshotStates(partition.findings, found);
  const log = guarded(partition, () => checkSegments(view, files, [image, states]));
  image.isDamaged ||= log?.isDamaged === true;
  const topicId = metadataFile(partition, files, false);
  const state = files.find(({ is }) => is.kind === 'quorum-state')?.entry.name;
  if (state !== undefined) {
    const file = fileIn(partition, state);
    guarded(partition, () => checkQuorumState(partition, file, file, image.highestEpoch));
  } else if (log !== undefined)
    note(
      partition,
      partitionFiles.quorumState,
      'CKP-012',
      'The file is missing: a single voter takes its epoch from the log',
    );
  return { log, image, ...(topicId !== undefined && { topicId }) };
}

const fileIn = ({ path }: Partition, name: string): string => joinPath(path, name);

function note(
  partition: Partition,
  name: string,
  id: 'RCV-005' | 'CKP-012' | 'IDX-004',
  message: string,
): void {
  partition.findings.add(id, 'note', fileIn(partition, name), message);
}

/** Runs `act`. A file that cannot be read becomes a finding, and the result is then `undefined`. */
export function guarded<Result>(
  partition: Pick<Partition, 'findings'>,
  act: () => Result,
): Result | undefined {
  try {
    return act();
  } catch (error) {
    if (!(error instanceof Unreadable)) throw error;
    if (!error.isGone) partition.findings.add('RCV-005', 'error', error.path, error.message);
    else {
      const message = 'The file was removed during the check: stop the broker, or check a copy';
      const unchecked = 'the rest of a partition that is in use';
      partition.findings.add('RCV-005', 'note', error.path, message, undefined, {
        isUndecided: true,
        unchecked,
      });
    }
    return undefined;
  }
}

/** Checks the metadata snapshots, adds their topics to the image, and returns them from the oldest on. */
function snapshots(partition: Partition, files: readonly Listed[], image: ClusterImage): FoundSnapshot[] {
  const found = files
    .filter(isWhole)
    .flatMap(({ entry, is }) => (is.kind === 'checkpoint' ? [{ entry, is }] : []));
  found.sort((one, other) => (one.is.base < other.is.base ? -1 : 1));
  return found.map(({ entry, is }) => {
    const file = fileIn(partition, entry.name);
    const state = new MetadataState();
    guarded(partition, () =>
      checkSnapshotFile(partition.tree, partition.findings, file, is.epoch, (scanned) => {
        image.batch(scanned);
        applyBatch(state, scanned.batch);
      }),
    );
    return { file, endOffset: is.base, epoch: is.epoch, state };
  });
}

/** Checks the segments in order with their indexes and snapshots. */
function checkSegments(
  partition: Partition,
  files: readonly Listed[],
  extra: readonly LogVisitor[],
): LogSummary | undefined {
  const [logs, indexes, times, aborted] = [
    basesOf(files, 'log'),
    basesOf(files, 'index'),
    basesOf(files, 'timeindex'),
    basesOf(files, 'txnindex'),
  ];
  const bases = [...logs].sort((one, other) => (one < other ? -1 : 1));
  for (const [kind, found] of [
    ['index', indexes],
    ['timeindex', times],
    ['txnindex', aborted],
  ] as const) {
    for (const base of found)
      if (!logs.has(base))
        note(
          partition,
          `${stemOf(base)}.${kind}`,
          'RCV-005',
          'The segment has no .log file: the next start removes this one',
        );
  }
  const sizes = new Map(files.map(({ entry }) => [entry.name, entry.sizeBytes]));
  const segments = bases.map((base, at): Segment => {
    const name = `${stemOf(base)}.log`;
    const sizeBytes = sizes.get(name) ?? 0;
    return { base, file: fileIn(partition, name), sizeBytes, end: bases[at + 1] };
  });
  if (segments.length === 0) return undefined;
  const open: ByteSource[] = [];
  try {
    return scanLog(partition, segments, [
      ...extra,
      ...visitors(partition, files, open, { indexes, times, aborted }),
    ]);
  } finally {
    for (const source of open) source.close();
  }
}

/** The base offsets of the segments that have an offset index, a time index and a transaction index. */
interface Beside {
  readonly indexes: ReadonlySet<bigint>;
  readonly times: ReadonlySet<bigint>;
  readonly aborted: ReadonlySet<bigint>;
}

/**
 * The visitors for the pass over the log. Snapshots come before the producer table, because they are compared
 * with its earlier state.
 */
function visitors(
  partition: Partition,
  files: readonly Listed[],
  open: ByteSource[],
  beside: Beside,
): LogVisitor[] {
  const producers = new ProducerTable();
  const found = files.filter(isWhole).flatMap(({ entry, is }) => {
    const file = fileIn(partition, entry.name);
    return is.kind === 'snapshot' ? [{ offset: is.base, file, name: file }] : [];
  });
  return [
    new SnapshotCheck(partition, producers, found),
    new TransactionCheck(partition, producers, beside.aborted),
    perSegment(
      partition,
      open,
      '.index',
      beside.indexes,
      (source, file) => new OffsetIndexCheck(partition, source, file),
    ),
    perSegment(
      partition,
      open,
      '.timeindex',
      beside.times,
      (source, file) => new TimeIndexCheck(partition, source, file),
    ),
    ...epochs(partition, files),
  ];
}

function epochs(partition: Partition, files: readonly Listed[]): LogVisitor[] {
  if (!files.some(({ is }) => is.kind === 'epochs')) return [missingEpochs(partition)];
  const file = fileIn(partition, partitionFiles.epochs);
  const bytes = readWhole(partition, 'CKP-006', file, 'checkpointBytes');
  return bytes === undefined ? [] : [new EpochCheck(partition, file, bytes)];
}

/**
 * Reports a missing `leader-epoch-checkpoint` once a batch has an epoch; logs in old formats do not have this
 * file.
 */
function missingEpochs(partition: Partition): LogVisitor {
  let isTold = false;
  return {
    batch({ batch }) {
      if (isTold || batch.magic < 2 || batch.partitionLeaderEpoch < 0) return;
      isTold = true;
      const message = 'The file is missing: the next start reads the leader epochs from the batches';
      partition.findings.add('CKP-006', 'note', fileIn(partition, partitionFiles.epochs), message);
    },
  };
}

/** Creates a visitor for the index of each segment. One file is open at a time. */
function perSegment(
  partition: Partition,
  open: ByteSource[],
  suffix: '.index' | '.timeindex',
  bases: ReadonlySet<bigint>,
  make: (source: ByteSource, file: string) => LogVisitor,
): LogVisitor {
  let current: LogVisitor | undefined;
  let source: ByteSource | undefined;
  return {
    segment(segment) {
      current = undefined;
      const file = segment.file.replace(/\.log$/, suffix);
      if (!bases.has(segment.base)) {
        if (segment.sizeBytes > 0)
          partition.findings.add('IDX-004', 'note', file, 'The file is missing: the next start creates it');
        return;
      }
      source = partition.tree.open(file);
      open.push(source);
      current = make(source, file);
      current.segment?.(segment);
    },
    batch: (scanned, segment) => current?.batch?.(scanned, segment),
    segmentEnd(segment, nextOffset) {
      current?.segmentEnd?.(segment, nextOffset);
      if (source === undefined) return;
      source.close();
      open.splice(open.indexOf(source), 1);
      source = undefined;
    },
  };
}

/** Checks `partition.metadata`, which the broker writes before the first batch. */
function metadataFile(
  partition: Partition,
  files: readonly Listed[],
  hasBatches: boolean,
): string | undefined {
  const { findings, state, isKraft } = partition;
  const file = fileIn(partition, partitionFiles.metadata);
  if (!files.some(({ is }) => is.kind === 'metadata')) {
    const isLost = isKraft && state !== 'stray';
    if (hasBatches && isLost)
      findings.add(
        'RCV-022',
        'error',
        file,
        'The file is missing: the next start renames the directory to -stray and begins an empty log',
      );
    else if (hasBatches)
      findings.add(
        'LOG-003',
        'note',
        file,
        'The file is missing: a release before 3.0 wrote the directory, or the file was lost',
      );
    return undefined;
  }
  const bytes = guarded(partition, () => readWhole(partition, 'LOG-003', file, 'smallFileBytes'));
  if (bytes === undefined) return undefined;
  if (bytes.length === 0) {
    findings.add('RCV-032', 'error', file, 'The file is empty: Apache Kafka refuses to start');
    return undefined;
  }
  const { topicId, flaws } = readPartitionMetadata(bytes);
  for (const [at, { message, span }] of flaws.entries())
    findings.add('LOG-003', 'error', file, capital(message), span, at === 0 ? {} : { follows: file });
  if (topicId && isReservedTopicId(topicId.value) && partition.topic !== metadataTopic)
    findings.add('LOG-003', 'error', file, 'The topic id is reserved', spanOf(topicId));
  return topicId?.value;
}
