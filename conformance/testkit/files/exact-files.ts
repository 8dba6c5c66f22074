/** The segments, index entries and producer snapshots that an Apache broker makes of a list of batches. */
import type { CaseContext } from '../../case.ts';
import { lastOffset } from '../../wire/batch.ts';
import { readCommitted } from '../producers/markers.ts';
import { endOffsetAfter, type Log } from '../records/log-scripts.ts';
import { indexEntries, partitionFiles, type SegmentFiles, timeEntries } from './partition-directory.ts';

/** Computes the base offsets of the segments, if each takes batches until the next one does not fit. */
export function expectedBaseOffsets(log: Log, segmentBytes: number): bigint[] {
  const bases = [0n];
  let sizeBytes = 0;
  for (const { baseOffset, bytes } of log) {
    sizeBytes += bytes.length;
    if (sizeBytes <= segmentBytes) continue;
    bases.push(baseOffset);
    sizeBytes = bytes.length;
  }
  return bases;
}

/**
 * Expects exactly Apache Kafka's index entries in a closed segment (IDX-007): one in the offset index
 * whenever more than `intervalBytes` have passed, and one in the time index then and at the end if the
 * largest timestamp has grown.
 */
export function expectExactIndexes(
  { expect }: CaseContext,
  segment: SegmentFiles,
  intervalBytes: number,
): void {
  const offsets: { relative: number; position: number }[] = [];
  const times: { timestamp: bigint; relative: number }[] = [];
  let largest = { timestamp: -1n, relative: 0 };
  const noteTime = (): void => {
    if (largest.timestamp > (times.at(-1)?.timestamp ?? -1n)) times.push(largest);
  };
  for (const one of segment.stream.batches) {
    const relative = Number(lastOffset(one) - segment.base);
    if (one.maxTimestamp > largest.timestamp) largest = { timestamp: one.maxTimestamp, relative };
    if (one.position - (offsets.at(-1)?.position ?? 0) <= intervalBytes) continue;
    offsets.push({ relative, position: one.position });
    noteTime();
  }
  noteTime();
  expect('IDX-007', indexEntries(segment.index), `entries of ${segment.stem}.index`).equals(offsets);
  expect('IDX-007', timeEntries(segment.timeindex), `entries of ${segment.stem}.timeindex`).equals(times);
}

/** The offsets in the names of the producer snapshots of partition 0. */
export const snapshotOffsets = async ({ cluster }: CaseContext, topic: string): Promise<bigint[]> =>
  (await partitionFiles(cluster.disk(cluster.nodes[0]!), topic))
    .filter((name) => /^\d{20}\.snapshot$/.test(name))
    .map((name) => BigInt(name.slice(0, 20)));

/**
 * Checks that a Fetch of one batch of a closed segment lists no aborted transaction that begins after the
 * index entry after the next batch.
 */
export async function expectShortLists(
  context: CaseContext,
  topic: string,
  segment: SegmentFiles,
): Promise<void> {
  const { batches } = segment.stream;
  await context.eachExample(batches, async ({ baseOffset, position, bytes }) => {
    const entry = indexEntries(segment.index).find((one) => one.position > position + bytes.length);
    const bound = entry === undefined ? endOffsetAfter(batches) : segment.base + BigInt(entry.relative + 1);
    const { aborted } = await readCommitted(context, topic, baseOffset, { partitionMaxBytes: 1 });
    const late = aborted.filter((name) => BigInt(name.split('@')[1]!) >= bound);
    context.expect('MARK-030', late, `transactions from ${bound} on in a Fetch at ${baseOffset}`).equals([]);
  });
}
