/**
 * Checks a leader's answers to Fetch, ListOffsets and DescribeProducers against the batches that it has just
 * returned. Each exported function gets the partition as the leader has served it (`Asked`), with its log
 * start offset `start`, last stable offset `stable` and high watermark `end`. `compare(row, requirement,
 * what, actual, expected)` notes a check, and takes an error in the response `row` for the actual value.
 */
import { batchesOf, withoutError } from '../../testkit/cluster/partition-requests.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import type { Content } from '../../testkit/records/batches.ts';
import { continuesAt } from '../../testkit/records/fetches.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { lastOffset } from '../../wire/batch.ts';
import { recordsIn } from '../workload/known-log.ts';
import { readFrom, type Snapshot } from '../workload/snapshot.ts';
import { type Asked, larger, served } from './derived-answers.ts';

/**
 * Checks the latest offsets of ListOffsets, the errors of a Fetch outside the log, and the log start offset
 * that Fetch returns.
 */
export async function logEnds({ log, leader, start, stable, end, compare }: Asked): Promise<void> {
  const hasIsolation = log.partition.brokers.client.version('ListOffsets', 7) >= 2;
  for (const [isolationLevel, expected] of (hasIsolation ? [end, stable] : [end]).entries()) {
    const row = await log.partition.listLatest(leader, { isolationLevel });
    compare(
      row,
      'LOF-001',
      `the latest offset with isolation level ${isolationLevel}`,
      row?.offset,
      expected,
    );
  }

  if (start > 0n) {
    const row = await log.partition.fetch(leader, start - 1n);
    compare(row, 'FET-001', 'the error of a Fetch below the log start offset', 'NONE', 'OFFSET_OUT_OF_RANGE');
  }
  const beyond = await log.partition.fetch(leader, end + 100n);
  compare(beyond, 'FET-001', 'the error of a Fetch above the log end offset', 'NONE', 'OFFSET_OUT_OF_RANGE');
  const atEnd = await log.partition.fetch(leader, end);
  compare(atEnd, 'FET-009.1', 'the log start offset of a Fetch', atEnd?.logStartOffset ?? start, start);
}

/**
 * Fetches the last record of the first aborted transaction. A known bug of Apache Kafka (FAULT-9) affects
 * only later ones, so a broker that exposes any aborted record fails here, before its failure could look like
 * that bug.
 */
async function readFirstAbort({
  log,
  leader,
  stable,
  batches,
}: Pick<Asked, 'log' | 'leader' | 'stable' | 'batches'>): Promise<void> {
  const aborted = recordsIn(batches.filter(({ control }) => !control)).filter(
    ({ offset, value }) => offset < stable && log.outcomeOf(value) === 'aborted',
  );
  const transactionOf = ({ value }: Content): unknown => log.sent.get(value!)!.transaction;
  const last = aborted.findLast((record) => transactionOf(record) === transactionOf(aborted[0]!));
  if (last)
    log.observe(
      await log.partition.fetch(leader, last.offset, { isolationLevel: 1, partitionMaxBytes: 1 }),
      1,
    );
}

/**
 * Fetches sampled batches with a limit of one byte, and checks that exactly the right batch comes. It fetches
 * from the last offset of a batch, or from the offset after the previous one, which compaction may have
 * removed.
 */
export async function singleBatches({
  log,
  leader,
  start,
  stable,
  batches,
  sample,
  compare,
}: Asked): Promise<void> {
  if (log.wasReassigned) await readFirstAbort({ log, leader, stable, batches });

  for (const [turn, [at, one]] of sample([...batches.entries()], 5).entries()) {
    const afterPrevious = at > 0 ? lastOffset(batches[at - 1]!) + 1n : start;
    const offset = turn % 2 === 0 ? lastOffset(one) : afterPrevious;
    const isolationLevel = lastOffset(one) < stable ? 1 : 0;
    const row = await log.partition.fetch(leader, offset, { isolationLevel, partitionMaxBytes: 1 });
    const visible = log.observe(row, isolationLevel).filter((record) => record.offset <= lastOffset(one));
    const [first] = batchesOf(row);
    const rule = offset < one.baseOffset ? 'CMP-009' : 'FET-016';

    // In a gap, the batch may begin anywhere up to the next record.
    const next = one.records.find((record) => record.offset >= offset)?.offset ?? lastOffset(one);
    const begin = continuesAt(first, offset);
    const isInGap = begin !== undefined && begin >= offset && begin < next;
    compare(row, rule, `the first offset of a Fetch at ${offset}`, isInGap ? next : begin, next);
    if (!withoutError(row)) return;

    compare(
      row,
      'FET-005',
      `the number of batches within one byte at offset ${offset}`,
      batchesOf(row).length,
      first ? 1 : 0,
    );

    const isHidden =
      visible.length === 0 && log.outcomeOf(recordsIn([one])[0]?.value ?? null) === 'committed';
    if (first && one.transactional && !one.control && one.records.length > 0)
      compare(
        row,
        'MARK-008',
        `whether the committed batch at ${offset} is listed as aborted`,
        isHidden,
        false,
      );
  }
}

/** Checks that read_committed shows every committed record below the last stable offset. */
export async function committedRecords({
  log,
  leader,
  start,
  stable,
  records,
  compare,
}: Asked): Promise<void> {
  if (!records.some(({ value }) => log.sent.get(value ?? '')?.transaction)) return;

  const { records: read, stoppedAt, stoppedBy } = await readFrom(log, leader, start, 1);
  const lastRow = stoppedBy === undefined ? undefined : { errorCode: stoppedBy };
  const found = new Set(read.map(({ offset }) => offset));
  const missing = records
    .filter(({ offset, value }) => offset < stable && log.outcomeOf(value) === 'committed')
    .map(({ offset }) => offset)
    .filter((offset) => !found.has(offset));
  const rule = stoppedAt === undefined ? 'MARK-008' : 'MARK-003';
  compare(
    stoppedAt === undefined ? served : lastRow,
    rule,
    'the committed offsets that read_committed does not show',
    missing,
    [],
  );
}

/**
 * Checks the results of ListOffsets for sampled timestamps, and for the largest one, against the records. A
 * marker may be found or not. Apache Kafka searches only the first segment whose largest timestamp is late
 * enough, and finds nothing if that timestamp belongs to a removed record (FAULT-8).
 */
export async function timestampLookups({
  log,
  leader,
  start,
  batches,
  records,
  sample,
  compare,
}: Asked): Promise<void> {
  const { client, avoidsKnownBug } = log.partition.brokers;
  const hasRemoved = start > 0n || log.state.cleanup === 'compaction';
  const mayFindNothing =
    hasRemoved &&
    avoidsKnownBug('FAULT-8', 'the lookups by time that may end in a segment without its newest record');
  const kept = new Set(records.map(({ value }) => value));
  const removed = [...new Set(log.sent.values())]
    .flatMap((sent) => sent.records)
    .filter(({ value }) => !kept.has(value));
  const removedUpTo = removed.map(({ timestamp }) => timestamp).reduce(larger, await wallClock(client));

  const markers = recordsIn(batches.filter(({ control }) => control));
  const newest = [...records, ...markers].map(({ timestamp }) => timestamp).reduce(larger, -1n);
  const sampled = sample(records, 4).map(({ timestamp }, at) => timestamp + BigInt(at % 2));
  for (const time of new Set([0n, ...sampled, larger(newest, 0n), newest + 1n])) {
    const row = await log.partition.listOffset(leader, time);
    const expected = records.find(({ timestamp }) => timestamp >= time);
    const isMissed = hasRemoved && time <= removedUpTo && withoutError(row)?.offset === -1n;
    if (isMissed && mayFindNothing) continue;
    const marker = markers.find(({ offset, timestamp }) => offset >= start && timestamp >= time);
    const hasFoundMarker =
      marker && marker.offset === row?.offset && marker.offset < (expected?.offset ?? marker.offset + 1n);
    if (hasFoundMarker) continue;

    const isDeleted = row !== undefined && row.offset! >= 0n && row.offset! < start;
    const rule = isDeleted ? 'IDX-008' : expected ? 'LOF-003' : 'LOF-004';
    compare(row, rule, 'the offset for a timestamp', row?.offset, expected?.offset ?? -1n, {
      ...(isMissed && { key: 'time-of-removed-record' }),
    });
    if (expected === undefined || row?.offset !== expected.offset) continue;
    compare(row, 'LOF-008', `the timestamp of offset ${row.offset}`, row.timestamp, expected.timestamp);
    const { partitionLeaderEpoch } = batches.find((one) => lastOffset(one) >= expected.offset)!;
    if (client.version('ListOffsets', 7) >= 4 && partitionLeaderEpoch > 0)
      compare(
        row,
        'LOF-017',
        `the leader epoch of offset ${row.offset}`,
        row.leaderEpoch,
        partitionLeaderEpoch,
      );
  }

  const largest = records.find(({ timestamp }) => timestamp === newest);
  if (hasRemoved || largest === undefined || client.version('ListOffsets', 7) < 7) return;
  const row = await log.partition.listOffset(leader, offsetSpec.largest);
  compare(row, 'LOF-005', 'the offset with the largest timestamp', row?.offset, largest.offset);
}

/** Checks DescribeProducers for the producers whose last batch has records, and no marker on its way. */
export async function producers({ log, leader, start, batches, compare }: Asked): Promise<void> {
  const { brokers, topic, index } = log.partition;
  if (!brokers.client.versions('DescribeProducers')) return;
  const topics = [{ name: topic, partitionIndexes: [index] }];
  const row = (await brokers.ask(leader, 'DescribeProducers', 0, { topics }))?.topics[0]?.partitions[0];

  const sentAs = (one: Snapshot['batches'][number]) => log.sent.get(recordsIn([one])[0]?.value ?? '');
  for (const [producerId, last] of new Map(batches.map((one) => [one.producerId, one]))) {
    const sent = sentAs(last);
    if (!sent?.producer || last.baseOffset < start || (sent.transaction?.outcome ?? 'open') !== 'open')
      continue;
    const first = sent.transaction && batches.find((one) => sentAs(one)?.transaction === sent.transaction);
    const found = row?.activeProducers.find((one) => one.producerId === producerId);
    const actual = found && [found.producerEpoch, found.lastSequence, found.currentTxnStartOffset];
    const expected = [last.producerEpoch, last.baseSequence + last.lastOffsetDelta, first?.baseOffset ?? -1n];
    compare(row, 'MARK-021', 'epoch, last sequence and transaction start of a producer', actual, expected);
  }
}
