/**
 * Reads a whole partition from its leader. The *audit* (`questions/audit.ts`) then checks this snapshot
 * against what the clients have written, and the leader's other answers against the snapshot.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { PartitionView } from '../../testkit/cluster/durable-topics.ts';
import { batchesOf, type FetchedRow, withoutError } from '../../testkit/cluster/partition-requests.ts';
import type { Content } from '../../testkit/records/batches.ts';
import { lastOffset, type ParsedBatch } from '../../wire/batch.ts';
import type { KnownLog } from './known-log.ts';

export interface Snapshot {
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly replicas: readonly number[];
  /** The log start offset, the last stable offset and the high watermark. */
  readonly start: bigint;
  readonly stable: bigint;
  readonly end: bigint;
  readonly batches: readonly ParsedBatch[];
  /** The records from the log start offset on, without markers. */
  readonly records: readonly Content[];
}

/**
 * The result of reading a log. If the read has stopped early, `stoppedBy` is the error of the last Fetch, or
 * NONE for a response without a further batch.
 */
export interface Reading {
  readonly first: FetchedRow | undefined;
  readonly batches: ParsedBatch[];
  readonly records: Content[];
  readonly stoppedAt?: bigint;
  readonly stoppedBy?: number | undefined;
}

/** Reads as a consumer does, up to the high watermark or last stable offset of the first response. */
export async function readFrom(
  log: KnownLog,
  node: number,
  start: bigint,
  isolationLevel: number,
): Promise<Reading> {
  let row = await log.partition.fetch(node, start, { isolationLevel });
  const reading: Reading = { first: row, batches: [], records: [] };
  const end = (isolationLevel === 0 ? row?.highWatermark : row?.lastStableOffset) ?? 0n;
  for (let next = start; ; row = await log.partition.fetch(node, next, { isolationLevel })) {
    const from = next;
    const batches = batchesOf(row).filter((one) => lastOffset(one) >= from && one.baseOffset < end);
    const records = log.observe(row, isolationLevel);
    reading.batches.push(...batches);
    reading.records.push(...records.filter(({ offset }) => offset >= from && offset < end));
    if (batches.length > 0) next = lastOffset(batches.at(-1)!) + 1n;
    if (row?.errorCode === errorCodes.NONE && next >= end) return reading;
    if (batches.length === 0) return { ...reading, stoppedAt: next, stoppedBy: row?.errorCode };
  }
}

/**
 * Returns the log start offset from ListOffsets. If that is too high but the leader still serves the records
 * below it, nothing is lost: it reports LOF-002, and returns the expected start.
 */
async function startOf(log: KnownLog, leader: number): Promise<bigint | undefined> {
  const listed = withoutError(await log.partition.listEarliest(leader))?.offset;
  const after = log.recentExchanges();
  const { startAtMost } = log;
  if (listed === undefined || listed <= startAtMost || log.state.cleanup === 'retention') return listed;
  const row = await log.partition.fetch(leader, startAtMost);
  if ((row?.logStartOffset ?? 0n) > startAtMost) return listed; // The log start offset has really moved.
  const [first] = batchesOf(row);
  if (first === undefined || first.baseOffset >= listed) return listed;
  log.advise('LOF-002', `the earliest offset of ${log.name}`, listed, startAtMost, {
    api: 'ListOffsets',
    after,
  });
  return startAtMost;
}

/** Returns the partition as its leader describes it, if Metadata names one. */
async function viewOfLeader(log: KnownLog): Promise<PartitionView | undefined> {
  const { partition } = log;
  const last = partition.brokers.running.find((node) => node === log.lastLeader?.leader);
  const named = await partition.led(last);
  return named === undefined || named.leader === last ? named : await partition.led(named.leader);
}

/**
 * Reads the whole partition from its leader, which `known` may name. If no leader serves all of it, it
 * returns the reason.
 */
export async function snapshotOf(log: KnownLog, known?: PartitionView): Promise<Snapshot | string> {
  const view = known ?? (await viewOfLeader(log));
  if (view === undefined) return 'Metadata names no leader';

  const { leader, leaderEpoch, replicas } = view;
  const start = await startOf(log, leader);
  if (start === undefined) return `broker ${leader} returns no earliest offset`;
  const { first, batches, records, stoppedAt, stoppedBy } = await readFrom(log, leader, start, 0);
  if (stoppedAt !== undefined)
    return `broker ${leader} returns no batch at offset ${stoppedAt}, with error ${stoppedBy ?? 'none'}`;

  const { highWatermark: end, lastStableOffset = end } = first!;
  const stable = batches.some(({ transactional }) => transactional) ? lastStableOffset : end;
  return { leader, leaderEpoch, replicas, start, stable, end, batches, records };
}
