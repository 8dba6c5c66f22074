/**
 * Fills several segments, and reads the offset index and the time index of each closed one from the disk.
 * Their entries must ascend, keep the index interval, and agree with the batches of the segment.
 */
import type { CaseContext } from '../../case.ts';
import { defineCase } from '../../case.ts';
import {
  createInSmallSegments,
  indexEntries,
  indexedSegmentsOf,
  type SegmentFiles,
  timeEntries,
} from '../../testkit/files/partition-directory.ts';
import { fillUnevenly } from '../../testkit/records/fetches.ts';
import { lastOffset } from '../../wire/batch.ts';

const [segmentBytes, intervalBytes] = [5_000, 500];

export default defineCase({
  id: 'index/entries',
  why: 'Reading starts where an index entry points, so each has to point exactly to a batch.',
  checks: ['IDX-001', 'IDX-002', 'IDX-003'],
  needs: ['dataDir'],
  minEvidence: { offsetEntries: 10, timeEntries: 5 },

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const topic = topicName();
    const configs = { 'index.interval.bytes': String(intervalBytes) };
    await createInSmallSegments(context, topic, segmentBytes, { configs });
    await fillUnevenly(client, topic, 70);
    const closed = (await indexedSegmentsOf(cluster.disk(cluster.nodes[0]!), topic)).slice(0, -1);
    expect('IDX-001', closed.length, 'closed segments').atLeast(2);
    for (const segment of closed) {
      expectOffsetEntries(context, segment);
      expectTimeEntries(context, segment);
    }
  },
});

function expectOffsetEntries(
  { expect, evidence }: CaseContext,
  { base, stem, stream, index }: SegmentFiles,
): void {
  const entries = indexEntries(index);
  const end = lastOffset(stream.batches.at(-1)!);
  let last: (typeof entries)[number] | undefined;
  for (const entry of entries) {
    const target = base + BigInt(entry.relative);
    const where = `${stem}.index: (${entry.relative}, ${entry.position})`;
    const batch = stream.batches.find(({ position }) => position === entry.position);
    expect('IDX-001', batch !== undefined, `a batch begins where ${where} points`).equals(true);
    if (batch) expect('IDX-001', batch.baseOffset, `base offset where ${where} points`).atMost(target);
    expect('IDX-001', target, `offset of ${where}, against the last of the segment`).atMost(end);
    if (last) {
      expect(
        'IDX-001',
        entry.relative > last.relative && entry.position > last.position,
        `${where} is above the entry before it`,
      ).equals(true);
      expect(
        'IDX-002',
        entry.position - last.position,
        `bytes between ${where} and the entry before it`,
      ).atLeast(intervalBytes + 1);
    }
    last = entry;
    evidence('offsetEntries');
  }
  expect('IDX-002', entries.length, `entries of ${stem}.index`).atLeast(1);
}

function expectTimeEntries(
  { expect, evidence }: CaseContext,
  { base, stem, stream, timeindex }: SegmentFiles,
): void {
  const entries = timeEntries(timeindex);
  let last = -1n;
  for (const { timestamp, relative } of entries) {
    const where = `${stem}.timeindex: (${timestamp}, ${relative})`;
    const before = stream.batches.filter((one) => lastOffset(one) <= base + BigInt(relative));
    const hidden = before.filter(({ maxTimestamp }) => maxTimestamp > timestamp);
    expect(
      'IDX-003',
      hidden.map(({ baseOffset }) => baseOffset),
      `batches up to ${where} with a later timestamp`,
    ).equals([]);
    expect('IDX-003', timestamp > last, `${where} is later than the entry before it`).equals(true);
    last = timestamp;
    evidence('timeEntries');
  }
  const largest = stream.batches.reduce((max, one) => (one.maxTimestamp > max ? one.maxTimestamp : max), -1n);
  expect('IDX-003', last, `last entry of ${stem}.timeindex, against the largest timestamp`).equals(largest);
}
