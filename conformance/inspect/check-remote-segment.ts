/**
 * Checks the objects of one remote segment: that all are there, that the log has its recorded size, and their
 * contents as those of local files.
 *
 * Shape   no start repairs an object, so all damage is an error.
 * Units   offsets are bigint, ends exclusive.
 * Source  chapter 45 of the specification.
 */
import { EpochCheck } from './check-epochs.ts';
import { OffsetIndexCheck, TimeIndexCheck } from './check-index.ts';
import { type LogSummary, scanLog } from './check-log.ts';
import { guarded } from './check-partition.ts';
import { readSnapshotFile } from './check-snapshots.ts';
import { TransactionCheck } from './check-transactions.ts';
import type { LogVisitor } from './log-visitor.ts';
import { type ObjectKind, objectKinds, stemOf } from './names.ts';
import type { Partition } from './partition.ts';
import type { ProducerTable } from './producers.ts';
import type { RemoteFolder, StoredSegment } from './remote-directory.ts';
import type { RecordedSegment } from './remote-metadata.ts';
import { type ByteSource, joinPath } from './source.ts';
import { readWhole } from './whole-file.ts';

/** A copy that should be whole, with its record if the metadata is available. */
export interface RemoteSegment extends StoredSegment {
  readonly recorded?: RecordedSegment;
}

export type RemotePlace = Pick<Partition, 'tree' | 'findings'> & RemoteFolder;

/** The path of an object, without its kind. */
export const objectStem = ({ path }: RemoteFolder, { base, id }: StoredSegment): string =>
  joinPath(path, `${stemOf(base)}-${id}`);

/** Only a segment with an aborted transaction has a transaction index. */
export const missingKinds = ({ sizes }: StoredSegment): ObjectKind[] =>
  objectKinds.filter((kind) => kind !== 'txnindex' && !sizes.has(kind));

/**
 * Checks one remote segment, and returns the summary of its log if that can be read. `producers` has the
 * transactions that are open before the segment.
 */
export function checkRemoteSegment(
  place: RemotePlace,
  segment: RemoteSegment,
  producers: ProducerTable,
): LogSummary | undefined {
  // The path is the scope of causes: damage of one segment explains nothing in the next.
  const view: Partition = { ...place, path: objectStem(place, segment), state: 'live', stop: 'unknown' };
  checkPresence(view, segment);
  checkSize(view, segment);
  if (segment.sizes.has('snapshot')) guarded(view, () => checkSnapshot(view));
  if (!segment.sizes.has('log')) return undefined;
  const log = guarded(view, () => scanObjects(view, segment, producers));
  const { recorded } = segment;
  if (log && recorded && !log.isDamaged && log.end > recorded.end)
    view.findings.add(
      'TIR-048',
      'error',
      `${view.path}.log`,
      'The log ends after its recorded last offset',
      undefined,
      {
        expected: recorded.end - 1n,
        actual: log.end - 1n,
      },
    );
  return log;
}

function checkPresence({ findings, path }: Partition, segment: RemoteSegment): void {
  const { base, recorded, sizes } = segment;
  const offsets = recorded ? `offsets ${base} to ${recorded.end - 1n}` : `the offsets from ${base} on`;
  if (sizes.size === 0) {
    findings.add('TIR-050', 'error', `${path}.log`, `All objects of the segment with ${offsets} are missing`);
    return;
  }
  for (const kind of missingKinds(segment))
    findings.add('TIR-050', 'error', `${path}.${kind}`, `The object is missing; its segment has ${offsets}`);
}

/** A log that was cut between two batches shows no damage but its size. */
function checkSize({ findings, path }: Partition, { recorded, sizes }: RemoteSegment): void {
  const actual = sizes.get('log');
  if (recorded === undefined || actual === undefined || actual === recorded.sizeBytes) return;
  const expected = recorded.sizeBytes;
  const message = `The object is ${actual < expected ? 'shorter' : 'longer'} than when it was written`;
  findings.addCause(path, `${path}.log`);
  findings.add('TIR-050', 'error', `${path}.log`, message, undefined, {
    expected: `${expected} bytes`,
    actual: `${actual} bytes`,
  });
}

function checkSnapshot(view: Partition): void {
  const { findings, path } = view;
  const file = `${path}.snapshot`;
  const flaw = readSnapshotFile(view, file)?.flaw;
  if (flaw)
    findings.add(
      'TIR-050',
      'error',
      file,
      `A new follower cannot read the producer state: ${flaw.message}`,
      flaw,
    );
}

function scanObjects(view: Partition, segment: RemoteSegment, producers: ProducerTable): LogSummary {
  const { tree, path } = view;
  const { base, sizes, recorded } = segment;
  const opened: ByteSource[] = [];
  const open = (kind: ObjectKind): ByteSource => {
    opened.push(tree.open(`${path}.${kind}`));
    return opened.at(-1)!;
  };
  try {
    const visitors: LogVisitor[] = [
      new TransactionCheck(view, producers, new Set(sizes.has('txnindex') ? [base] : [])),
      ...(sizes.has('index') ? [new OffsetIndexCheck(view, open('index'), `${path}.index`)] : []),
      ...(sizes.has('timeindex') ? [new TimeIndexCheck(view, open('timeindex'), `${path}.timeindex`)] : []),
      ...(sizes.has('leader_epoch_checkpoint') ? epochVisitors(view) : []),
    ];
    // Any end marks the segment as closed.
    const closed = {
      base,
      file: `${path}.log`,
      sizeBytes: sizes.get('log') ?? 0,
      end: recorded?.end ?? base,
    };
    return scanLog(view, [closed], visitors);
  } finally {
    for (const source of opened) source.close();
  }
}

/**
 * Checks the leader epochs of the segment. An epoch can begin after the last batch, in offsets that
 * compaction removed, so the end of the log is not compared.
 */
function epochVisitors(view: Partition): LogVisitor[] {
  const file = `${view.path}.leader_epoch_checkpoint`;
  const bytes = readWhole(view, 'CKP-006', file, 'checkpointBytes');
  if (bytes === undefined) return [];
  const check = new EpochCheck(view, file, bytes);
  return [{ batch: (scanned) => check.batch(scanned) }];
}
