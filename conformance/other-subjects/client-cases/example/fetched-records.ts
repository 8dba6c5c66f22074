/**
 * Takes the records for the application out of one partition of a Fetch response, and moves the position past
 * what was read. An id such as `CLT-073` names the requirement for clients that its line meets.
 */

import { asList } from '../../../driver/client/destinations.ts';
import { lastOffset, type ParsedBatch, type ParsedRecord, readBatches } from '../../../wire/batch.ts';
import type { Tree } from '../../../wire/tree.ts';
import { textOf } from '../proxy/answers.ts';
import type { TopicRecord } from '../topic.ts';
import { Fatal } from './errors.ts';

export interface Position {
  /** The offset of the next record. */
  offset: bigint;
  /** The leader epoch of the last batch; −1 before the first. */
  epoch: number;
}

type Taken = Omit<TopicRecord, 'partition'>;

/** Converts a fetched record into the form that the application gets. */
function forApplication(batch: ParsedBatch, record: ParsedRecord): Taken {
  const createTime = batch.baseTimestamp + record.timestampDelta; // CLT-073
  return {
    offset: Number(record.offset),
    key: textOf(record.key), // CLT-070
    value: textOf(record.value), // CLT-052, CLT-076
    headers: record.headers.map(({ key, value }) => ({ key, value: textOf(value) })), // CLT-071, CLT-072
    timestamp: Number(batch.timestampType === 'LogAppendTime' ? batch.maxTimestamp : createTime), // CLT-074
    timestampType: batch.timestampType, // CLT-075
  };
}

/** Returns the records of a fetched partition that the application must get, and advances the position. */
export function takeRecords(partition: Tree, position: Position): Taken[] {
  const { batches } = readBatches((partition.records ?? new Uint8Array(0)) as Uint8Array); // CLT-044, CLT-051
  let pending = asList(partition.abortedTransactions);
  const aborting = new Set<unknown>();
  const taken: Taken[] = [];
  for (const batch of batches) {
    if (!batch.crcValid || batch.error !== undefined)
      throw new Fatal(`the batch at offset ${batch.baseOffset} is damaged`); // CLT-053
    const hasBegun = ({ firstOffset }: Tree): boolean => (firstOffset as bigint) <= lastOffset(batch);
    for (const { producerId } of pending.filter(hasBegun)) aborting.add(producerId);
    pending = pending.filter((transaction) => !hasBegun(transaction));
    if (batch.control) aborting.delete(batch.producerId); // CLT-050
    const isAborted = batch.transactional && aborting.has(batch.producerId); // CLT-049
    const isHidden = batch.control || isAborted; // CLT-048
    const records = batch.records.filter(({ offset }) => offset >= position.offset); // CLT-047
    if (!isHidden) taken.push(...records.map((record) => forApplication(batch, record)));
    position.offset = lastOffset(batch) + 1n; // CLT-045, CLT-046
    position.epoch = batch.partitionLeaderEpoch;
  }
  return taken;
}
