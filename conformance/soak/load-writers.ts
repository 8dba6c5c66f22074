/**
 * The producers, the committers of offsets and the transactional producer of a load. Each retries as a client
 * library does, and records its operations in the history. Record N of a partition has the value `N`.
 *
 * Source  OURS; the anomalies are those of Jepsen's workload for Kafka.
 */

import { CORRUPT_MESSAGE, NONE } from '../../spec/protocol/generated/error-codes.ts';
import { protocolRetriableErrors } from '../driver/client/retriable-errors.ts';
import { GaveUp } from '../faults/rounds/round-brokers.ts';
import { Transactor } from '../faults/rounds/transactor.ts';
import { Group } from '../faults/workload/group.ts';
import type { KnownLog, SentBatch } from '../faults/workload/known-log.ts';
import type { Logs } from '../faults/workload/requests.ts';
import { Writer } from '../faults/workload/writers.ts';
import type { Committed } from '../judging/history/operations.ts';
import { Coordinator } from '../testkit/cluster/coordinator.ts';
import type { ProducerId } from '../testkit/producers/idempotent-producer.ts';
import { type History, placeOfLog } from './history.ts';
import { retryMs, type Target, until } from './load-target.ts';

const mostInBatch = 100;
/** The pause between two batches, which is so short that many faults meet a write. */
const betweenBatchesMs = 10;
const betweenCommitsMs = 50;
const betweenTransactionsMs = 20;

export const ignore = (): void => undefined;

/** Whether the same request succeeds later after this error. A sound batch never gets CORRUPT_MESSAGE. */
export const isTransient = (errorCode: number): boolean =>
  errorCode !== CORRUPT_MESSAGE && protocolRetriableErrors.has(errorCode);

/**
 * Appends single records with acks=all. While the partition lacks records (`missing`), it sends full batches
 * without a pause. After a refused batch it goes on without idempotence.
 */
export async function produce(
  target: Target,
  producer: ProducerId | undefined,
  missing: () => number,
  isOver: () => boolean,
): Promise<void> {
  const { tasks, brokers, history, log } = target;
  const { index } = log.partition;
  let writer = new Writer(brokers, producer);

  while (!isOver()) {
    const { end } = log;
    const size = Math.min(Math.max(1, missing()), mostInBatch);
    const batch = (await writer.nextAll([log], size)).get(log)!;
    const errorCode = await deliver(target, writer, batch);
    // A duplicate may be acknowledged without its offset. It follows the last batch of the only producer.
    if (errorCode === NONE && batch.offset === undefined) log.acknowledge(batch, end);
    history.recordSend(`producer-${index}`, log, batch);

    if (errorCode !== NONE) {
      history.noteRefusal(
        batch.producer ? 'GUA-021' : 'GUA-003',
        'the error of a batch of the load',
        errorCode,
      );
      writer = new Writer(brokers);
      await tasks.sleep(retryMs);
      continue;
    }

    history.acknowledged[index]! += size;
    // The partition has no other producer, so a gap before the batch means that records were appended twice.
    if (batch.producer && batch.offset! > end)
      history.fail('GUA-020', 'gap', (expect) =>
        expect
          .undeclared('GUA-020', batch.offset, 'the base offset of an idempotent batch', {
            consequence: 'records',
          })
          .equals(end),
      );
    if (missing() <= 0) await tasks.sleep(betweenBatchesMs);
  }
}

/** Repeats the batch until it is acknowledged or refused, and returns the error code. */
const deliver = (target: Target, writer: Writer, batch: SentBatch): Promise<number> =>
  until(target, `a leader of ${target.name} that accepts records`, async () => {
    const { log } = target;
    const { errorCode } =
      (await target.atLeader(async (leader) => ({
        errorCode: (await writer.send(leader, new Map([[log, batch]]))).get(log),
      }))) ?? {};
    return errorCode === undefined || isTransient(errorCode) ? undefined : errorCode;
  });

/**
 * Commits rising offsets. A commit without a response may take effect after a later one, so a new group takes
 * over after each failure. Each group must then keep its last acknowledged offset, or have the one after it.
 * At the end it fetches the offset of each group for the history.
 */
export async function commitUntil(target: Target, isOver: () => boolean): Promise<void> {
  const { tasks, brokers, log } = target;
  const { partition } = log;
  const groups: Group[] = [];
  while (!isOver()) {
    const id = `${partition.topic}-committer-${partition.index}-${groups.length}`;
    const group = new Group(new Coordinator(brokers, 'group', id), ignore);
    groups.push(group);
    const { node } = (await fetchOffset(target, group)) ?? {};

    for (let done = 0; node !== undefined && !isOver() && (await commit(target, group, node)); done++) {
      // Only a group that has returned an offset can be said to have lost one.
      if (done === 0) await group.offsetAt(node, partition);
      await tasks.sleep(betweenCommitsMs);
    }
    await tasks.sleep(retryMs);
  }

  for (const group of groups.filter(({ offsets }) => offsets.has(partition))) {
    const { offset } = (await fetchOffset(target, group)) ?? {};
    if (offset !== undefined)
      target.history.record({ op: 'committed', ...committerOf(log, group), offset: Number(offset) });
  }
}

/** Returns the fields that name a group and its committer in an operation. */
const committerOf = (log: KnownLog, group: Group): Omit<Committed, 'op' | 'offset'> => ({
  process: `committer-${log.partition.index}`,
  group: group.coordinator.key,
  ...placeOfLog(log),
});

/**
 * Returns the committed offset and the coordinator that has served it, or `undefined` after a few attempts.
 */
async function fetchOffset(
  { brokers, log }: Target,
  group: Group,
): Promise<{ node: number; offset: bigint } | undefined> {
  const { coordinator } = group;
  try {
    return await brokers.waitFor(coordinator.awaited('a coordinator that answers OffsetFetch'), async () => {
      const node = await coordinator.find();
      if (node === undefined) return undefined;
      const offset = await group.offsetAt(node, log.partition);
      return offset === undefined ? undefined : { node, offset };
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
    ...committerOf(log, group),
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
  target: Target,
  logs: Logs,
  random: (bound: number) => number,
  isOver: () => boolean,
): Promise<void> {
  const { tasks, brokers, history, log } = target;
  const { topic } = log.partition;
  const writer = new Transactor(brokers, topic);
  for (let count = 0; !isOver(); count++) {
    const hasEnded = await transact(writer, logs, history, `${topic}-${count}`, random(2) > 0);
    await tasks.sleep(hasEnded ? betweenTransactionsMs : retryMs);
  }

  if (logs.every(({ sent }) => sent.size === 0)) return;
  const fence = (): Promise<boolean> => writer.fence().then(() => true);
  await until(
    target,
    'the end of the last transaction',
    async () => (await writer.attempt(fence)) || undefined,
  );
}

/** Writes and ends one transaction, and returns whether its end was acknowledged. */
async function transact(
  writer: Transactor,
  logs: Logs,
  history: History,
  transaction: string,
  commits: boolean,
): Promise<boolean> {
  const values = logs.map(({ sent }) => String(sent.size));
  const isWritten = await writer.attempt(() => writer.writeAll(logs, 1).then(() => true));
  const written = logs.flatMap((log, at) => {
    const batch = log.sent.get(values[at]!);
    return batch ? [{ log, batch }] : [];
  });
  if (written.length === 0) return false;

  // The history checker takes a transaction to be open until its last send, so these precede EndTxn.
  for (const { log, batch } of written) history.recordSend('transactor', log, batch, transaction);

  const hasEnded = isWritten && (await writer.attempt(() => writer.end(commits).then(() => true)));
  if (hasEnded) history.transactions++;
  const { outcome } = written[0]!.batch.transaction!;
  history.record({ op: 'end', transaction, result: outcome === 'open' ? 'unknown' : outcome });
  return hasEnded;
}
