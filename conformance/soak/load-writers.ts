/**
 * Decides what the producers and groups of the workload send in the load of a soak, and records it in the
 * history.
 *
 * Shape   record N of a partition has the value `N`. An offset that is acknowledged twice ends the load, so
 *         that the final read can tell a loss from a wrong offset.
 * Source  OURS; the anomalies are those of Jepsen's workload for Kafka.
 */

import { NONE } from '../../spec/protocol/generated/error-codes.ts';
import { GaveUp } from '../faults/rounds/round-brokers.ts';
import { Transactor } from '../faults/rounds/transactor.ts';
import { Group } from '../faults/workload/group.ts';
import type { SentBatch } from '../faults/workload/known-log.ts';
import type { Logs } from '../faults/workload/requests.ts';
import { nameOf, Writer } from '../faults/workload/writers.ts';
import { Coordinator } from '../testkit/cluster/coordinator.ts';
import { producerIdRequest } from '../testkit/producers/producer-ids.ts';
import { isTransient, Stalled } from './enduring-client.ts';
import { type History, placeOfLog } from './history.ts';
import { ignore, type LoadClient, type Target } from './load-target.ts';

const mostInBatch = 100;
/** In a row, which takes longer than any fault. */
const mostRefusals = 2_000;
/** Short enough that many faults meet a write. */
const betweenBatchesMs = 10;
const betweenCommitsMs = 20;
const betweenTransactionsMs = 5;

/** How many records are next, and whether they may be written at once; `undefined` ends the producer. */
export type NextBatch = { readonly records: number; readonly isLast: boolean } | undefined;

/**
 * Appends batches with acks=all until there are no more, or until a loss. After a refused batch it has no
 * idempotence.
 */
export async function produce(target: Target, isIdempotent: boolean, next: () => NextBatch): Promise<void> {
  const { client, brokers, history, log } = target;
  const { index } = log.partition;
  let writer = isIdempotent ? await newIdempotentWriter(target) : new Writer(brokers);
  let refusals = 0;

  for (let due = next(); due && !history.mayHaveLoss; due = next()) {
    const { end } = log;
    const batch = (await writer.nextAll([log], Math.min(due.records, mostInBatch))).get(log)!;
    const first = batch.records[0]!.value;
    const errorCode = await deliver(target, writer, batch);
    // A duplicate may be acknowledged without its offset. It follows the last batch of the only producer.
    if (errorCode === NONE && batch.offset === undefined) log.acknowledge(batch, end);
    history.recordSend(`producer-${index}`, log, batch);

    if (errorCode === NONE) {
      refusals = 0;
      history.acknowledged[index]! += batch.records.length;
      const message = `partition ${index}: record ${first} was acknowledged at offset ${batch.offset}`;
      if (batch.producer && batch.offset! > end)
        history.note({ requirement: 'GUA-020', consequence: 'records', message });
    } else {
      const what = `partition ${index}: the batch that begins with record ${first}`;
      history.noteRefusal(batch.producer ? 'GUA-021' : 'GUA-003', what, errorCode);
      if (++refusals === mostRefusals) throw new Stalled(`${what} got ${nameOf(errorCode)}`);
      writer = new Writer(brokers);
      await client.pause();
    }
    if (!due.isLast) await client.pause(betweenBatchesMs);
  }
}

/** Tries once to write a record, and returns whether the leader acknowledges it. */
export async function acceptsRecord(target: Target): Promise<boolean> {
  const { brokers, log } = target;
  const writer = new Writer(brokers);
  return (await sendToLeader(target, writer, (await writer.nextAll([log], 1)).get(log)!)) === NONE;
}

async function newIdempotentWriter({ client, brokers }: Target): Promise<Writer> {
  const { producerId, producerEpoch } = await client.until('no broker returns a producer id', async () => {
    const response = await client.askAny(...producerIdRequest(client.client));
    return response?.errorCode === NONE ? response : undefined;
  });
  return new Writer(brokers, { producerId, producerEpoch });
}

/** Repeats the batch until it is acknowledged or refused, and returns the error code. */
async function deliver(target: Target, writer: Writer, batch: SentBatch): Promise<number> {
  const { client, history, log } = target;
  let attempts = 0;
  return await client.until(`${log.partition.topic}-${log.partition.index} accepts no records`, async () => {
    if (attempts++ > 0) history.repeatedBatches++;
    const errorCode = await sendToLeader(target, writer, batch);
    return errorCode === undefined || isTransient(errorCode) ? undefined : errorCode;
  });
}

/** Sends the batch once to the leader that the client knows of. Without a response there is no error code. */
async function sendToLeader(
  { client, log }: Target,
  writer: Writer,
  batch: SentBatch,
): Promise<number | undefined> {
  const result = await client.atLeader(log.partition, async (leader) => ({
    errorCode: (await writer.send(leader, new Map([[log, batch]]))).get(log),
  }));
  return result?.errorCode;
}

/**
 * Commits rising offsets. A commit without a response may take effect after a later one, so a new group takes
 * over after each failure. Each group must then keep its last acknowledged offset, or have the one after it.
 */
export async function commitUntil(target: Target, isOver: () => boolean): Promise<void> {
  const { client, brokers, log } = target;
  const { partition } = log;
  for (let count = 0; !isOver(); count++) {
    const id = `${partition.topic}-committer-${partition.index}-${count}`;
    const group = new Group(new Coordinator(brokers, 'group', id), ignore);
    const node = await servingCoordinator(target, group);

    for (let done = 0; node !== undefined && !isOver() && (await commit(target, group, node)); done++) {
      // Only a group that has returned an offset can be said to have lost one.
      if (done === 0) await group.offsetAt(node, partition);
      await client.pause(betweenCommitsMs);
    }
    await client.pause();
  }
}

/** Returns the coordinator once it answers OffsetFetch, or `undefined` after a few attempts. */
async function servingCoordinator({ brokers, log }: Target, group: Group): Promise<number | undefined> {
  const { coordinator } = group;
  try {
    return await brokers.waitFor(coordinator.awaited('a coordinator that answers OffsetFetch'), async () => {
      const node = await coordinator.find();
      return node !== undefined && (await group.offsetAt(node, log.partition)) !== undefined
        ? node
        : undefined;
    });
  } catch (error) {
    if (!(error instanceof GaveUp)) throw error;
    return undefined;
  }
}

/** Sends the next offset to the node once, and returns whether it is acknowledged. */
async function commit({ history, log }: Target, group: Group, node: number): Promise<boolean> {
  const isAcknowledged = await group.commitAt(node, log.partition);
  const { last, repeated } = group.offsets.get(log.partition)!;
  history.record({
    op: 'commit',
    process: `committer-${log.partition.index}`,
    group: group.coordinator.key,
    ...placeOfLog(log),
    offset: Number(isAcknowledged ? last : repeated.at(-1)),
    result: isAcknowledged ? 'ok' : 'unknown',
  });
  if (isAcknowledged) history.commits++;
  return isAcknowledged;
}

/**
 * Writes transactions with one record in every log, and aborts about every second one. It leaves no
 * transaction open.
 */
export async function transactUntil(
  { client, brokers, history }: LoadClient,
  logs: Logs,
  random: (bound: number) => number,
  isOver: () => boolean,
): Promise<void> {
  const writer = new Transactor(brokers, logs[0]!.partition.topic);
  while (!isOver()) {
    const hasEnded = await transact(writer, logs, history, random);
    await client.pause(hasEnded ? betweenTransactionsMs : undefined);
  }

  if (logs.every(({ sent }) => sent.size === 0)) return;
  const fence = (): Promise<boolean> => writer.fence().then(() => true);
  await client.until(
    'the last transaction does not end',
    async () => (await writer.attempt(fence)) || undefined,
  );
}

/** Writes and ends one transaction, and returns whether its end was acknowledged. */
async function transact(
  writer: Transactor,
  logs: Logs,
  history: History,
  random: (bound: number) => number,
): Promise<boolean> {
  const values = logs.map(({ sent }) => String(sent.size));
  const isWritten = await writer.attempt(() => writer.writeAll(logs, 1).then(() => true));
  const written = logs.flatMap((log, at) => {
    const batch = log.sent.get(values[at]!);
    return batch ? [{ log, batch }] : [];
  });
  if (written.length === 0) return false;

  // The history checker takes a transaction to be open until its last send, so these precede EndTxn.
  const transaction = `t${history.begunTransactions++}`;
  for (const { log, batch } of written) history.recordSend('transactor', log, batch, transaction);

  const hasEnded = isWritten && (await writer.attempt(() => writer.end(random(2) > 0).then(() => true)));
  if (hasEnded) history.transactions++;
  const { outcome } = written[0]!.batch.transaction!;
  history.record({ op: 'end', transaction, result: outcome === 'open' ? 'unknown' : outcome });
  return hasEnded;
}
