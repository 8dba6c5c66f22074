/**
 * The work of the clients before and during a situation: transactions, commits, new segments, cleanings and
 * deletions. A *log* is the clients' record of one partition, and its *state* says how its topic is
 * configured and used. The work gives a broker something to lose, or to miss while it is away.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { isRetriable } from '../../driver/client/retriable-errors.ts';
import { withoutError } from '../../testkit/cluster/partition-requests.ts';
import type { KnownLog } from './known-log.ts';
import type { Logs } from './requests.ts';
import { lower, type Workload } from './workload.ts';
import { nameOf } from './writers.ts';

/** The value to which max.message.bytes is lowered after a large batch. */
export const loweredLimit = 2_048;
/** The first cleaning removes aborted records, and a later one their markers. */
const cleanings = 3;

/**
 * Lets the first `count` transactional producers, in reverse order, write records and add an offset to their
 * transactions, which they begin if necessary. A timeout or an unexpected error is kept in
 * `workload.endings`, and is not thrown.
 */
export async function openTransactions(workload: Workload, count = 2): Promise<void> {
  const logs = workload.available.filter(({ state }) => state.producers === 'transactional');
  await workload.attempt('transactions', async () => {
    for (const writer of workload.transactional.slice(0, count).reverse()) {
      // The first producer will abort. It writes four records, so that one has a key that no later record
      // replaces, and compaction does not hide it.
      await writer.writeAll(logs, writer === workload.transactional[0] ? 4 : 2);
      if (workload.group && workload.offers('AddOffsetsToTxn', 'TxnOffsetCommit'))
        await writer.commitOffset(workload.logs[0]!.partition.topic);
    }
  });
}

/** Ends the open transactions: that of the first producer as `first` says, and the others with a commit. */
export async function endTransactions(workload: Workload, first: 'commit' | 'abort'): Promise<void> {
  await workload.attempt('transactions', async () => {
    for (const [at, writer] of workload.transactional.entries())
      await writer.end(at > 0 || first === 'commit');
  });
}

/**
 * Lets the clients make progress: they end transactions, commit an offset, write segments and delete records.
 */
export async function advance(workload: Workload, logs: Logs, withCoordinators: boolean): Promise<void> {
  const before = new Map(logs.map((log) => [log, log.end]));
  if (withCoordinators) {
    await endTransactions(workload, 'abort');
    if (
      !workload.context.cluster.avoidsKnownBug('FAULT-9', 'two aborted transactions of one producer in a row')
    ) {
      // A replica that catches up gets two aborts of one producer, and then a transaction of another.
      await openTransactions(workload, 1);
      await endTransactions(workload, 'abort');
    }
    await openTransactions(workload);
    await endTransactions(workload, 'commit');
    await workload.attempt('groups', async () => await workload.group?.commit(workload.logs[0]!));
  }
  await workload.fill(logs, 9);
  for (const [log, end] of before)
    if (log.state.deletedPercent) await deleteRecords(workload, log, log.state.deletedPercent, end);
}

/** Writes until the leaders have cleaned several times, if they do so soon. */
export async function causeCleanings(workload: Workload, all: Logs): Promise<void> {
  const logs = all.filter(({ state }) => state.cleanup === 'compaction');
  const [watched] = logs;
  for (let count = 0; watched && count < cleanings; count++) {
    const from = watched.end;
    await workload.fill(logs, count === 0 ? 12 : 8);
    const isCleaned = await workload.brokers.within(1_200, async () => {
      const row = await watched.partition.atLeader(
        async (leader) => await watched.partition.fetch(leader, from - 8n),
      );
      const offsets = watched.observe(row, 0).map(({ offset }) => offset);
      // A gap between the offsets of the new records shows that the cleaner has run.
      return offsets.some((offset, at) => offset > (offsets[at - 1] ?? from) + 1n) || undefined;
    });
    if (!isCleaned) return;
  }
}

/**
 * Writes one large batch to each log whose state asks for it, and then lowers max.message.bytes. Replicas
 * must still copy the batch. There is one attempt, since a subject may have a limit of its own.
 */
export async function writeLargeBatches({ plain, topics }: Workload, logs: Logs): Promise<void> {
  for (const log of logs) {
    const { state, partition } = log;
    if (state.largeBatchBytes === undefined || log.hasLoweredLimit) continue;
    const batches = await plain.nextAll([log], 1, { paddingBytes: state.largeBatchBytes });
    await plain.send((await partition.untilLed()).leader, batches);
    const isLowered = await topics.alter(partition.topic, 'max.message.bytes', String(loweredLimit));
    for (const each of logs) each.hasLoweredLimit ||= isLowered && each.state === state;
  }
}

/**
 * Deletes a share of the records from `from` on, up to the middle of a batch. It stays below the last stable
 * offset, so that a new replica still learns of each open transaction. It also spares the last batch of each
 * idempotent producer, so it may delete nothing. Transactional producers that have batches in the log and no
 * open transaction drop their epoch.
 */
export async function deleteRecords(
  workload: Workload,
  log: KnownLog,
  percent: number,
  from = log.startAtMost,
): Promise<void> {
  const { brokers, idempotent, transactional } = workload;
  const { partition } = log;
  if (!workload.offers('DeleteRecords') || log.isRetired) return;

  for (const writer of idempotent) await writer.settle(log);
  const { leader } = await partition.untilLed();
  const stable = withoutError(await log.partition.listLatest(leader, { isolationLevel: 1 }))?.offset ?? 0n;
  // Only a producer whose last batch is in the log must be known after a restart (IDM-007).
  for (const writer of transactional)
    if (!writer.open && writer.lastOffsetIn(log) !== undefined) writer.dropEpoch();

  const lastBatches = [...idempotent, ...transactional].flatMap((one) => one.lastOffsetIn(log) ?? []);
  // FAULT-12: a former leader with unreplicated records may not rejoin if the log start passes them.
  const mayPassDivergence =
    percent === 100 ||
    log.divergesAt === undefined ||
    !workload.context.cluster.avoidsKnownBug(
      'FAULT-12',
      'a deletion of records past the point where replicas diverge',
    );
  const common = mayPassDivergence ? stable : log.divergesAt! - 1n;
  const limit = [stable, common, log.end, workload.stableFrom(log) ?? stable, ...lastBatches].reduce(lower);
  const first = lower(from, limit);
  let offset = first + ((limit - first) * BigInt(percent)) / 100n;
  // Move on from the first offset of a batch, so that the new log start lies inside one.
  while (offset < limit && log.sent.get(log.promised.get(offset)?.value ?? '')?.offset === offset) offset++;
  if (offset <= log.startAtMost) return;

  log.startAtMost = offset;
  const partitions = [{ partitionIndex: partition.index, offset }];
  const body = { topics: [{ name: partition.topic, partitions }], timeoutMs: 5_000 };
  const response = await brokers.call(leader, 'DeleteRecords', body, 2);
  const row = response?.topics[0]?.partitions[0];
  if (row === undefined || isRetriable(row.errorCode)) return;
  log.advise(
    'DRC-004.1',
    'the error of DeleteRecords below the high watermark',
    nameOf(row.errorCode),
    'NONE',
  );
  if (row.errorCode === errorCodes.NONE) log.startAtLeast = offset;
}
