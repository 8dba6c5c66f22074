/** The records of a partition as a READ_COMMITTED consumer gets them. */
import { OFFSET_OUT_OF_RANGE } from '../../../spec/protocol/generated/error-codes.ts';
import type { Client } from '../../driver/client/client.ts';
import { unexpected } from '../../driver/endings.ts';
import type { ParsedBatch } from '../../wire/batch.ts';
import type { Tree } from '../../wire/tree.ts';
import { type Content, contents } from './batches.ts';
import { offsetSpec } from './list-offsets.ts';

interface Reading {
  readonly from?: bigint;
  readonly version?: number;
  readonly partitionMaxBytes?: number;
}

/** Reads to the last stable offset, by default from the log start offset. */
export async function committedIn(
  client: Client,
  topic: string,
  partition = 0,
  { from = 0n, ...options }: Reading = {},
): Promise<Content[]> {
  const found: Content[] = [];
  let next = from;
  for (;;) {
    const result = await client.fetch(topic, partition, next, {
      ...options,
      isolationLevel: 1,
      maxWaitMs: 0,
    });
    if (result.errorCode === OFFSET_OUT_OF_RANGE && next === 0n) {
      next = (await client.listOffset(topic, partition, offsetSpec.earliest)).offset;
      if (next > 0n) continue;
    }

    const last = result.batches.at(-1);
    if (last === undefined) return found;
    const listed = (result.partition.abortedTransactions ?? []) as readonly Tree[];
    found.push(...contents(result.batches.filter(isCommitted(listed))));
    const after = last.baseOffset + BigInt(last.lastOffsetDelta) + 1n;
    if (after <= next)
      unexpected('no-progress', `Fetch at offset ${next} returned batches that end before it`);
    next = after;
  }
}

/**
 * Waits until a read_committed consumer gets `least` records, and returns their values. Markers are written
 * after EndTxn is answered.
 */
export const committedValues = async (
  client: Client,
  topic: string,
  least: number,
  partition = 0,
): Promise<(string | null)[]> =>
  await client.eventually(
    async () => (await committedIn(client, topic, partition)).map(({ value }) => value),
    ({ length }) => length >= least,
    // Only the pauses count as waiting, so with many slow reads the case would end before its check.
    { intervalMs: (_, pausedMs) => (pausedMs < 5_000 ? 100 : 1_000) },
  );

/**
 * Filters aborted records as clients do: from the first offset of the aborted transaction up to its marker.
 */
export function isCommitted(listed: readonly Tree[]): (one: ParsedBatch) => boolean {
  const ended = new Set<Tree>();
  return (one) => {
    const open = listed.find(
      (each) =>
        !ended.has(each) &&
        each.producerId === one.producerId &&
        (each.firstOffset as bigint) <= one.baseOffset,
    );
    if (one.control && open !== undefined) ended.add(open);
    return !one.control && !(one.transactional && open !== undefined);
  };
}
