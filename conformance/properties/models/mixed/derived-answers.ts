/**
 * Asks a leader for all that follows from the batches which it has just returned.
 *
 * Shape   a difference is only noted: it counts if the partition has not changed meanwhile. Each call takes other samples of the log.
 */
import { errorCodes } from '../../../../spec/protocol/errors.ts';
import type { RequirementId } from '../../../../spec/requirements/index.ts';
import { isRetriable } from '../../../driver/retriable-errors.ts';
import { batchesOf, succeeded } from '../../../testkit/cluster/partition-requests.ts';
import { wallClock } from '../../../testkit/records/appends.ts';
import { lastOffset } from '../../../wire/batch.ts';
import { type KnownLog, recordsIn } from './known-log.ts';
import { fetchAt, latest, listOffset, readFrom, type Snapshot } from './snapshot.ts';
import { nameOf } from './writers.ts';

export type Comparison = readonly [
  requirement: RequirementId,
  what: string,
  actual: unknown,
  expected: unknown,
];

interface Asked extends Snapshot {
  readonly log: KnownLog;
  /** A few of the items, spread over the list. */
  sample<Item>(items: readonly Item[], count: number): Item[];
  /** Leaves out a response that a client would ask for again. */
  compare(row: { readonly errorCode: number } | undefined, ...comparison: Comparison): void;
}

const maxTimestamp = -3n;

export async function derivedAnswers(log: KnownLog, snapshot: Snapshot, turn: number): Promise<Comparison[]> {
  const comparisons: Comparison[] = [];
  const asked: Asked = {
    ...snapshot,
    log,
    sample(items, count) {
      const stride = Math.ceil(items.length / count);
      return items.filter((_, at) => (at + turn) % stride === 0);
    },
    compare(row, requirement, what, actual, expected) {
      if (row === undefined || isRetriable(row.errorCode)) return;
      const found = row.errorCode === errorCodes.NONE ? actual : nameOf(row.errorCode);
      comparisons.push([requirement, `${what} in ${log.name}`, found, expected]);
    },
  };
  for (const ask of [ends, singleBatches, committedRecords, times, epochs, fencing, producers, followers])
    await ask(asked);
  return comparisons;
}

const served = { errorCode: errorCodes.NONE };

async function ends({ log, leader, start, stable, end, compare }: Asked): Promise<void> {
  const hasIsolation = log.partition.brokers.client.version('ListOffsets', 7) >= 2;
  for (const [isolationLevel, expected] of (hasIsolation ? [end, stable] : [end]).entries()) {
    const row = await listOffset(log, leader, latest, isolationLevel);
    compare(
      row,
      'LOF-001',
      `the latest offset with isolation level ${isolationLevel}`,
      row?.offset,
      expected,
    );
  }
  const row = start > 0n ? await fetchAt(log, leader, start - 1n) : undefined;
  compare(row, 'FET-001', 'the error of a Fetch below the log start offset', 'NONE', 'OFFSET_OUT_OF_RANGE');
}

/** From the last offset of a batch, and from the offset after the batch before it, which compaction may have removed. */
async function singleBatches({ log, leader, start, stable, batches, sample, compare }: Asked): Promise<void> {
  for (const [turn, [at, one]] of sample([...batches.entries()], 6).entries()) {
    const afterPrevious = at > 0 ? lastOffset(batches[at - 1]!) + 1n : start;
    const offset = turn % 2 === 0 ? lastOffset(one) : afterPrevious;
    const isolationLevel = lastOffset(one) < stable ? 1 : 0;
    const row = await fetchAt(log, leader, offset, { isolationLevel, partitionMaxBytes: 1 });
    const visible = log.observe(row, isolationLevel).filter((record) => record.offset <= lastOffset(one));
    const [first] = batchesOf(row);
    const rule = offset < one.baseOffset ? 'CMP-009' : 'FET-016';
    compare(row, rule, `the first batch of a Fetch at offset ${offset}`, first?.baseOffset, one.baseOffset);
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

async function committedRecords({ log, leader, start, stable, records, compare }: Asked): Promise<void> {
  if (!records.some(({ value }) => log.sent.get(value ?? '')?.transaction)) return;
  const { records: read, stoppedAt, stoppedBy } = await readFrom(log, leader, start, 1);
  if (stoppedAt !== undefined && stoppedBy !== errorCodes.NONE) return;
  const found = new Set(read.map(({ offset }) => offset));
  const missing = records
    .filter(({ offset, value }) => offset < stable && log.outcomeOf(value) === 'committed')
    .map(({ offset }) => offset)
    .filter((offset) => !found.has(offset));
  const rule = stoppedAt === undefined ? 'MARK-008' : 'MARK-003';
  compare(served, rule, 'the committed offsets that read_committed does not show', missing, []);
}

/**
 * A marker may be found or not. Apache Kafka searches only the first segment whose largest timestamp is late enough, and finds nothing if
 * that timestamp belongs to a removed record.
 */
async function times({ log, leader, start, batches, records, sample, compare }: Asked): Promise<void> {
  const { client } = log.partition.brokers;
  const hasRemoved = start > 0n || log.cleanup === 'compaction';
  const kept = new Set(records.map(({ value }) => value));
  const removed = [...new Set(log.sent.values())]
    .flatMap((sent) => sent.records)
    .filter(({ value }) => !kept.has(value));
  const removedUpTo = removed.map(({ timestamp }) => timestamp).reduce(larger, await wallClock(client));
  const markers = recordsIn(batches.filter(({ control }) => control));
  const newest = [...records, ...markers].map(({ timestamp }) => timestamp).reduce(larger, -1n);
  const sampled = sample(records, 4).map(({ timestamp }, at) => timestamp + BigInt(at % 2));
  for (const time of new Set([0n, ...sampled, larger(newest, 0n), newest + 1n])) {
    const row = await listOffset(log, leader, time);
    const expected = records.find(({ timestamp }) => timestamp >= time);
    if (hasRemoved && time <= removedUpTo && row?.offset === -1n) continue;
    const marker = markers.find(({ offset, timestamp }) => offset >= start && timestamp >= time);
    if (marker && marker.offset === row?.offset && marker.offset < (expected?.offset ?? marker.offset + 1n))
      continue;
    const isDeleted = row !== undefined && row.offset! >= 0n && row.offset! < start;
    const rule = isDeleted ? 'IDX-008' : expected ? 'LOF-003' : 'LOF-004';
    compare(row, rule, 'the offset for a timestamp', row?.offset, expected?.offset ?? -1n);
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
  const row = await listOffset(log, leader, maxTimestamp);
  compare(row, 'LOF-005', 'the offset with the largest timestamp', row?.offset, largest.offset);
}

const larger = (one: bigint, other: bigint): bigint => (one > other ? one : other);

/** An epoch ends between its last batch and the next one. */
async function epochs({ log, leader, leaderEpoch, end, batches, sample, compare }: Asked): Promise<void> {
  const { partition } = log;
  if (!partition.brokers.client.versions('OffsetForLeaderEpoch') || leaderEpoch < 0) return;
  const changes = batches
    .slice(1)
    .map((next, at) => ({ last: batches[at]!, next }))
    .filter(({ last, next }) => last.partitionLeaderEpoch !== next.partitionLeaderEpoch);
  for (const { last, next } of new Set([...sample(changes, 2), ...changes.slice(-3)])) {
    const epoch = last.partitionLeaderEpoch;
    const row = await partition.endOfEpoch(leader, epoch, -1);
    const isBetween =
      row !== undefined && row.endOffset > lastOffset(last) && row.endOffset <= next.baseOffset;
    const expected = [
      row?.leaderEpoch === undefined ? undefined : epoch,
      isBetween ? row.endOffset : next.baseOffset,
    ];
    compare(
      row,
      'OLE-001',
      `epoch and end offset for leader epoch ${epoch}`,
      [row?.leaderEpoch, row?.endOffset],
      expected,
    );
  }
  const row = await partition.endOfEpoch(leader, leaderEpoch, -1);
  const endOffset = row?.endOffset ?? end;
  compare(row, 'OLE-003', 'the end of the current leader epoch', endOffset, larger(endOffset, end));
}

async function fencing({ log, leader, leaderEpoch, end, compare }: Asked): Promise<void> {
  if (leaderEpoch < 1 || log.partition.brokers.client.version('Fetch', 12) < 9) return;
  const wrongEpochs = [
    [leaderEpoch - 1, 'earlier', 'FENCED_LEADER_EPOCH'],
    [leaderEpoch + 1_000, 'later', 'UNKNOWN_LEADER_EPOCH'],
  ] as const;
  for (const [currentLeaderEpoch, which, error] of wrongEpochs) {
    const row = await fetchAt(log, leader, end, { currentLeaderEpoch });
    const what = `the error of a Fetch with a leader epoch that is ${which} than the current one`;
    compare(row && served, 'FET-010', what, nameOf(row?.errorCode ?? 0), error);
  }
}

/** The producers whose last batch has records, and no marker on its way. */
async function producers({ log, leader, start, batches, compare }: Asked): Promise<void> {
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

/** A follower need not answer consumers, but what it returns must be true. */
async function followers({ log, leader, replicas, batches, sample }: Asked): Promise<void> {
  const offset = sample(batches.slice(-12), 1)[0]?.baseOffset;
  if (offset === undefined) return;
  for (const node of log.partition.brokers.others(leader).filter((each) => replicas.includes(each)))
    log.observe(
      succeeded(await fetchAt(log, node, offset, { isolationLevel: 1 })),
      1,
      log.rules.agreesWithLeader,
    );
}
