/**
 * Checks the four offset checkpoints of a log directory: their format, and their offsets against the logs.
 *
 * Shape   `readCheckpoints` runs before the partitions are checked, `compareCheckpoints` afterwards, when the
 *         start and end of each log are known.
 * Units   offsets are bigint.
 * Source  kafka@1eb7644:storage/…/internals/checkpoint/OffsetCheckpointFile.java; chapter 12 of the
 *         specification.
 */
import { guarded, type PartitionResult } from './check-partition.ts';
import { addFlaws, type Compared, type Findings, type Severity } from './finding.ts';
import { spanOf } from './java-text.ts';
import { metadataTopic, offsetCheckpoints, partitionKey } from './names.ts';
import type { Checkpointed, Stop } from './partition.ts';
import { type DirectoryTree, joinPath } from './source.ts';
import { readCheckpoint } from './text-files.ts';
import { readWhole } from './whole-file.ts';

type CheckpointKind = keyof typeof offsetCheckpoints;
export const checkpointKinds = Object.keys(offsetCheckpoints) as CheckpointKind[];
/** The offsets of a partition in each file. */
export type Checkpoints = Readonly<Record<CheckpointKind, ReadonlyMap<string, Checkpointed>>> & {
  /** The files that exist, but could not be read. */
  readonly unread: ReadonlySet<CheckpointKind>;
};

export function readCheckpoints(
  tree: DirectoryTree,
  findings: Findings,
  path: string,
  has: (name: string) => boolean,
): Checkpoints {
  const unread = new Set<CheckpointKind>();
  const read = (kind: CheckpointKind): ReadonlyMap<string, Checkpointed> => {
    const file = joinPath(path, offsetCheckpoints[kind]);
    const bytes = has(offsetCheckpoints[kind])
      ? guarded({ findings }, () => readWhole({ tree, findings }, 'CKP-001', file, 'checkpointBytes'))
      : undefined;
    if (bytes === undefined) {
      if (has(offsetCheckpoints[kind])) unread.add(kind);
      return new Map();
    }
    const { rows, flaws } = readCheckpoint(bytes, 3);
    addFlaws(findings, file, flaws);
    if (flaws.length > 0) findings.addCause(file, file);
    const found = new Map<string, Checkpointed>();
    for (const { words, start, end } of rows) {
      const [topic = '', partition = '', offset = '0'] = words;
      const key = partitionKey(topic, Number(partition));
      if (found.has(key))
        findings.add('CKP-001', 'error', file, `${topic}-${partition} has two entries`, {
          start,
          end,
        });
      found.set(key, { file, offset: BigInt(offset), start, end });
    }
    return found;
  };
  return {
    recoveryPoint: read('recoveryPoint'),
    highWatermark: read('highWatermark'),
    logStart: read('logStart'),
    cleaner: read('cleaner'),
    unread,
  };
}

/** The log directory of the checkpoints. */
export interface CheckpointedDirectory {
  readonly path: string;
  readonly stop: Stop;
  readonly checkpoints: Checkpoints;
  /** By topic, partition and state. */
  readonly results: ReadonlyMap<string, PartitionResult>;
  /** Whether a part of the topic is in remote storage. */
  readonly isTiered: (topic: string) => boolean;
}

export function compareCheckpoints(findings: Findings, directory: CheckpointedDirectory): void {
  const { checkpoints, results, stop } = directory;
  for (const kind of checkpointKinds)
    for (const [key, row] of checkpoints[kind]) compareEntry(findings, directory, kind, key, row);
  if (stop !== 'clean') return;
  for (const [name, { log }] of results) {
    const key = name.slice(0, name.lastIndexOf(' '));
    if (log === undefined || key.startsWith(`${metadataTopic} `)) continue;
    for (const kind of ['recoveryPoint', 'highWatermark'] as const) {
      if (checkpoints[kind].has(key) || checkpoints.unread.has(kind)) continue;
      const file = joinPath(directory.path, offsetCheckpoints[kind]);
      const partition = key.replace(' ', '-');
      const cause = findings.causeIn(file) ?? findings.causeIn(joinPath(directory.path, partition));
      const message = `${partition} has no entry after a clean stop`;
      findings.add('CKP-001', 'error', file, message, undefined, followed(cause));
    }
  }
}

/** Marks a finding as a consequence of the damage in that file, if there is one. */
const followed = (follows: string | undefined): Pick<Compared, 'follows'> =>
  follows === undefined ? {} : { follows };

function compareEntry(
  findings: Findings,
  directory: CheckpointedDirectory,
  kind: CheckpointKind,
  key: string,
  row: Checkpointed,
): void {
  const { stop, results, checkpoints, path, isTiered } = directory;
  const log = (results.get(`${key} live`) ?? results.get(`${key} future`))?.log;
  const name = key.replace(' ', '-');
  const add = (
    id: 'CKP-001' | 'CKP-004',
    severity: Severity,
    message: string,
    compared: Compared = {},
  ): void =>
    findings.add(id, severity, row.file, message, spanOf(row), {
      ...compared,
      ...(severity === 'error' && followed(findings.causeIn(joinPath(path, name)))),
    });
  if (row.offset < 0n) add('CKP-004', 'error', `The offset of ${name} is negative`);
  else if (log === undefined) add('CKP-001', 'note', `${name} has no log in this directory`);
  if (row.offset < 0n || log === undefined) return;
  const { start, end } = log;
  if (row.offset > end) {
    const recovery = checkpoints.recoveryPoint.get(key);
    // A recovery point beyond the log end has already reported the missing records.
    const isReported = kind === 'highWatermark' && recovery !== undefined && recovery.offset > end;
    // The high watermark is stored only every few seconds, so after a kill it may be that of an earlier log.
    const mayHaveLost = stop !== 'clean' && kind === 'highWatermark';
    const why = mayHaveLost ? ': it has lost records, unless it was just truncated or created again' : '';
    add(
      'CKP-004',
      stop === 'clean' && kind !== 'cleaner' ? 'error' : 'note',
      `${name} ends before this offset${why}`,
      {
        ...(mayHaveLost && { isUndecided: true }),
        expected: `${end} or less`,
        actual: row.offset,
        ...followed(isReported && !mayHaveLost ? recovery.file : undefined),
      },
    );
  } else if (stop === 'clean' && kind === 'recoveryPoint' && row.offset < end)
    add('CKP-001', 'error', `After a clean stop the recovery point of ${name} must be its log end offset`, {
      expected: end,
      actual: row.offset,
    });
  else if (stop === 'clean' && kind === 'highWatermark' && row.offset < end)
    add('CKP-001', 'note', `${name} was not replicated to its end`, {
      expected: end,
      actual: row.offset,
    });
  else if (start === undefined || row.offset >= start) return;
  else if (kind === 'cleaner' || (kind === 'logStart' && !isTiered(key.slice(0, key.lastIndexOf(' ')))))
    add('CKP-004', 'note', `${name} begins after this offset: the entry is stale`, {
      expected: `${start} or more`,
      actual: row.offset,
    });
}
