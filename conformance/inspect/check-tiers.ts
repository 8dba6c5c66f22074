/**
 * Compares the tiers: every offset from the log start offset to the first local segment must be in the remote
 * tier.
 *
 * Shape   the records of `__remote_log_metadata` say what the remote tier should have. A node of a cluster
 *         may lack those of a partition; then the objects alone count.
 * Units   offsets are bigint, ends exclusive.
 * Source  chapter 45 of the specification.
 */
import { guarded } from './check-partition.ts';
import { checkRemoteFolder, type FolderResult } from './check-remote-folder.ts';
import { partitionFiles } from './names.ts';
import { heldFor, type OffsetRange, uncovered } from './offset-ranges.ts';
import { mayHaveStaleStart } from './ordinary-states.ts';
import type { Partition } from './partition.ts';
import { type RemoteDirectory, type RemoteFolder, storedSegments } from './remote-directory.ts';
import { type EpochStart, type RecordedPartition, type TieredName, tieredKey } from './remote-metadata.ts';
import { joinPath } from './source.ts';
import { readCheckpoint } from './text-files.ts';
import type { TieredLog, Tiers } from './tiers.ts';
import { readWhole } from './whole-file.ts';

export interface RemoteSummary {
  /** Segments whose objects were checked. */
  readonly segments: number;
  /** Partitions with offsets in a remote tier that was not given. */
  readonly uncheckedPartitions: number;
}

type Inspected = Pick<Partition, 'tree' | 'findings'>;
type Recorded = RecordedPartition['segments'];

/**
 * Checks the remote tier against the local logs. Returns `undefined` if there is none and no log needs one.
 */
export function checkTiers(
  inspected: Inspected,
  tiers: Tiers,
  remote: RemoteDirectory | undefined,
): RemoteSummary | undefined {
  const logs = new Map(tiers.logs.map((log) => [tieredKey(log), log]));
  const records = new Map([...tiers.metadata.values()].flatMap(({ partitions }) => [...partitions]));
  const recordedOf = (key: string): Recorded | undefined =>
    records.get(key)?.segments ?? (tiers.hasAllMetadata ? new Map() : undefined);
  const folders = new Map(remote?.folders.map((folder) => [tieredKey(folder), folder]));
  let segments = 0;
  for (const [key, name] of new Map<string, TieredName>([...records, ...logs, ...folders])) {
    const [log, recorded] = [logs.get(key), recordedOf(key)];
    const folder = folders.get(key) ?? (remote && absentFolder(remote, name));
    const stored = folders.has(key)
      ? storedSegments(inspected.tree, inspected.findings, folder!.path)
      : new Map();
    const found =
      folder && checkRemoteFolder({ ...inspected, ...folder }, stored, recorded, log?.logStart?.offset);
    segments += found?.ranges.length ?? 0;
    if (log) checkBoundary(inspected, log, recorded, found);
    else if (found && !recorded) checkBetween(inspected, folder, found);
  }
  const uncheckedPartitions = remote ? 0 : tiers.logs.filter(hasRemoteOffsets).length;
  return remote || uncheckedPartitions > 0 ? { segments, uncheckedPartitions } : undefined;
}

const absentFolder = (
  { path }: RemoteDirectory,
  { topic, topicId, partition }: TieredName,
): RemoteFolder => ({
  topic,
  topicId,
  partition,
  path: joinPath(path, `${topic}-${partition}-${topicId}`),
});

const hasRemoteOffsets = ({ logStart, localStart }: TieredLog): boolean =>
  logStart !== undefined && logStart.offset < localStart;

const rangeText = ({ base, end }: OffsetRange): string => `Offsets ${base} to ${end - 1n}`;

/** Checks that remote segments cover the offsets from the log start offset to the first local segment. */
function checkBoundary(
  inspected: Inspected,
  log: TieredLog,
  recorded: Recorded | undefined,
  found: FolderResult | undefined,
): void {
  const { findings } = inspected;
  const all = [...(recorded?.values() ?? [])];
  const finished = all.filter(({ state }) => state === 'COPY_SEGMENT_FINISHED');
  if (log.logStart === undefined) {
    const message =
      'The partition has remote segments before its local ones, and no entry in log-start-offset-checkpoint';
    if (log.stop === 'clean' && finished.some(({ base }) => base < log.localStart))
      findings.add('TIR-051', 'warning', log.path, message);
    return;
  }
  if (!hasRemoteOffsets(log)) return;
  const wanted = { base: log.logStart.offset, end: log.localStart };
  const epochs = checkedEpochs(inspected, log, wanted.base);
  const ranges = recorded ? heldFor(finished, epochs, log.localStart) : found?.ranges;
  const isStartDeleted =
    recorded &&
    all.some(
      ({ state, base, end }) => state?.startsWith('DELETE') && base <= wanted.base && wanted.base < end,
    );
  for (const gap of ranges ? uncovered(wanted, ranges) : []) {
    const missing = `${rangeText(gap)} are in neither tier`;
    if (gap.base === wanted.base && mayHaveStaleStart(log, isStartDeleted))
      findings.add(
        'TIR-008',
        'note',
        log.path,
        `${missing}: the log start offset may have moved since its checkpoint`,
      );
    else if (!recorded && (found?.hasGaps || log.wasCleaned))
      findings.add('TIR-008', 'note', log.path, `${missing}, as in a log that was compacted`);
    else findings.add('TIR-008', 'error', log.path, missing);
  }
}

/**
 * The epochs of the log. A broker finds a remote segment by them, so they must begin at the log start offset.
 */
function checkedEpochs({ tree, findings }: Inspected, log: TieredLog, logStart: bigint): EpochStart[] {
  const file = joinPath(log.path, partitionFiles.epochs);
  if (findings.has(file)) return []; // It is missing or wrong, which has been reported.
  const isThere = guarded({ findings }, () => tree.list(log.path))?.some(
    ({ name }) => name === partitionFiles.epochs,
  );
  const bytes = isThere
    ? guarded({ findings }, () => readWhole({ tree, findings }, 'CKP-006', file, 'checkpointBytes'))
    : undefined;
  const rows = bytes ? readCheckpoint(bytes, 2).rows : [];
  const epochs = rows.map(({ words }) => ({ epoch: Number(words[0]), startOffset: BigInt(words[1] ?? 0) }));
  const [first] = epochs;
  if (first && first.startOffset > logStart && log.stop === 'clean') {
    const message = `${rangeText({ base: logStart, end: first.startOffset })} have no leader epoch: a broker does not serve them, and may delete their remote segments`;
    findings.add('TIR-051', 'warning', file, message, rows[0], {
      expected: logStart,
      actual: first.startOffset,
    });
  }
  return epochs;
}

/** Without log and metadata only the offsets between the first and the last segment are known to exist. */
function checkBetween(
  { findings }: Inspected,
  { path }: RemoteFolder,
  { ranges, hasGaps }: FolderResult,
): void {
  const [first, last] = [ranges[0], ranges.at(-1)];
  for (const gap of first && last ? uncovered({ base: first.base, end: last.base }, ranges) : []) {
    const missing = `${rangeText(gap)} are in no segment`;
    if (hasGaps) findings.add('TIR-008', 'note', path, `${missing}, as in a log that was compacted`);
    else findings.add('TIR-008', 'warning', path, missing);
  }
}
