/**
 * Decides when the partitions of the load of a soak are read: while they grow, and again after all faults.
 */

import { NONE } from '../../spec/protocol/generated/error-codes.ts';
import { isTransient } from './enduring-client.ts';
import type { Target } from './load-target.ts';
import { acceptsRecord } from './load-writers.ts';
import { PartitionReader } from './partition-reader.ts';

/** Reads the partition from its start while it grows. */
export async function consume(target: Target, isOver: () => boolean): Promise<void> {
  const { client, history, log } = target;
  const reader = new PartitionReader(target, 'reader');
  const what = `partition ${log.partition.index}: the Fetch after the last record that was read`;
  while (!isOver() && !history.mayHaveLoss) {
    const { errorCode = NONE, records } = await reader.poll();
    if (errorCode !== NONE && !isTransient(errorCode)) history.noteRefusal('GUA-015', what, errorCode);
    if (records.length === 0) await client.pause();
    history.read += records.length;
  }
}

/** Reads the transactions of the partition with read_committed while it grows. */
export async function consumeCommitted(target: Target, isOver: () => boolean): Promise<void> {
  const reader = new PartitionReader(target, 'committed-reader', 'read_committed');
  while (!isOver()) {
    const { errorCode } = await reader.poll();
    // The next Fetch should wait at the broker when a transaction begins.
    await target.client.pause(errorCode === NONE ? 1 : undefined);
  }
}

/** Reads the whole partition after all faults, so that the history is complete. */
export async function readAgain(target: Target, hasRecovered: boolean): Promise<void> {
  const { end } = target.log;
  const reader = new PartitionReader(target, 'last-reader');
  // A leader that acknowledges a record has no high watermark that lags.
  await reader.readToEnd(end, hasRecovered || (await acceptsRecord(target)));
}

/** Reads all transactions of the partition with read_committed after all faults. */
export async function readCommittedAgain(target: Target, haveEnded: boolean): Promise<void> {
  const reader = new PartitionReader(target, 'last-committed-reader', 'read_committed');
  await reader.readToEnd(target.log.end, haveEnded);
}
