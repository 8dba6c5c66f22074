/**
 * Checks the remote objects of one partition, and compares them with its metadata if that is available.
 *
 * Shape   the metadata are the records of `__remote_log_metadata`. With them, each copy that is recorded as
 *         finished must have all its objects, and other objects are leftovers. Without them, a copy must have
 *         all its objects unless another copy of the same segment has.
 * Units   offsets are bigint, ends exclusive.
 */
import {
  checkRemoteSegment,
  missingKinds,
  objectStem,
  type RemotePlace,
  type RemoteSegment,
} from './check-remote-segment.ts';
import { byBase, type OffsetRange } from './offset-ranges.ts';
import { ProducerTable } from './producers.ts';
import type { StoredSegment } from './remote-directory.ts';
import type { RecordedSegment } from './remote-metadata.ts';

export interface FolderResult {
  /** The offsets of the batches of each checked segment. */
  readonly ranges: readonly OffsetRange[];
  /** Whether offsets are missing inside a segment, as after compaction. */
  readonly hasGaps: boolean;
}

/** By segment id: the copies that are in the folder, and those that the metadata describes. */
type Stored = ReadonlyMap<string, StoredSegment>;
type Recorded = ReadonlyMap<string, RecordedSegment>;

/** Segments that end at or below `logStart` are about to be deleted, and are left out. */
export function checkRemoteFolder(
  place: RemotePlace,
  stored: Stored,
  recorded: Recorded | undefined,
  logStart = 0n,
): FolderResult {
  const segments = recorded ? finished(place, stored, recorded) : withoutFailedCopies(place, stored);
  const ranges: OffsetRange[] = [];
  let hasGaps = false;
  let producers = new ProducerTable();
  let continuesAt: bigint | undefined;
  for (const segment of segments.sort(byBase)) {
    if (segment.recorded && segment.recorded.end <= logStart) continue;
    // Copies that overlap may be of different logs, so the producers of one say nothing about the next.
    const overlaps = segment.base < (ranges.at(-1)?.end ?? 0n);
    if (segment.base !== continuesAt) producers = new ProducerTable();
    const log = checkRemoteSegment(place, segment, producers);
    ranges.push({ base: segment.base, end: log?.end ?? segment.base });
    hasGaps ||= log?.hasGaps === true;
    continuesAt = overlaps || log?.isDamaged ? undefined : log?.end;
  }
  return { ranges, hasGaps };
}

const leftovers = {
  COPY_SEGMENT_STARTED: 'The copy of this segment is unfinished: no broker reads it',
  DELETE_SEGMENT_STARTED: 'The segment is being deleted',
  DELETE_SEGMENT_FINISHED: 'The segment was deleted, but has objects left: no broker reads or removes them',
  unknown: 'The metadata on this node does not have this segment',
} as const;

function finished(place: RemotePlace, stored: Stored, recorded: Recorded): RemoteSegment[] {
  for (const segment of stored.values()) {
    const state = recorded.get(segment.id)?.state ?? 'unknown';
    if (state !== 'COPY_SEGMENT_FINISHED') noteLeftover(place, segment, leftovers[state]);
  }
  return [...recorded.values()]
    .filter(({ state }) => state === 'COPY_SEGMENT_FINISHED')
    .map((record) => {
      const { id, base } = record;
      const found = stored.get(id);
      return { id, base, sizes: found?.base === base ? found.sizes : new Map(), recorded: record };
    });
}

function withoutFailedCopies(place: RemotePlace, stored: Stored): RemoteSegment[] {
  const isWhole = (segment: StoredSegment): boolean => missingKinds(segment).length === 0;
  const wholeBases = new Set([...stored.values()].filter(isWhole).map(({ base }) => base));
  return [...stored.values()].filter((segment) => {
    const isFailed = !isWhole(segment) && wholeBases.has(segment.base);
    if (isFailed)
      noteLeftover(place, segment, 'The copy lacks objects, and another copy of the segment is complete');
    return !isFailed;
  });
}

function noteLeftover(place: RemotePlace, segment: StoredSegment, message: string): void {
  const [kind] = segment.sizes.has('log') ? ['log'] : segment.sizes.keys();
  place.findings.add('TIR-015', 'note', `${objectStem(place, segment)}.${kind}`, message);
}
