/** One Fetch with read_committed on a tiered topic, and the records that a consumer delivers from it. */
import type { Tree } from '../../wire/tree.ts';
import { nextOffset } from '../records/fetches.ts';
import { isCommitted } from '../records/read-committed.ts';
import { type Row, recordRows } from './rows.ts';
import type { TieredTopic } from './tiered-topic.ts';

export interface CommittedRead {
  readonly errorCode: number;
  /** The records from the offset on, also the aborted ones. */
  readonly served: readonly Row[];
  readonly delivered: readonly Row[];
  /** The offset at which the consumer goes on. */
  readonly next: bigint;
}

/**
 * Fetches once with read_committed, and returns the rows that were served and those that a consumer delivers.
 * The offset must be below the last stable offset, because an empty answer is asked again.
 */
export async function fetchCommitted(
  topic: TieredTopic,
  offset: bigint,
  options: Parameters<TieredTopic['fetch']>[1] = {},
): Promise<CommittedRead> {
  const answer = await topic.fetch(offset, { ...options, isolationLevel: 1 });
  const { errorCode, batches, partition } = answer;
  const committed = batches.filter(isCommitted((partition.abortedTransactions ?? []) as readonly Tree[]));
  const isWanted = (row: Row): boolean => row.offset >= offset;
  return {
    errorCode,
    served: recordRows(batches).filter(isWanted),
    delivered: recordRows(committed).filter(isWanted),
    next: nextOffset(answer, offset),
  };
}
