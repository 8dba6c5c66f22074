/**
 * Finds the end of a log, and reads up to it. Most cases need both, so neither trusts a single field of a
 * response: a broker with a wrong high watermark should fail only the cases about that field.
 */
import { errorName } from '../../../spec/protocol/errors.ts';
import { NONE, OFFSET_OUT_OF_RANGE } from '../../../spec/protocol/generated/error-codes.ts';
import { lastOffset, type ParsedBatch } from '../../wire/batch.ts';
import { CaseEnded, unexpected } from '../endings.ts';
import type { Client } from './client.ts';

/** A read ends the case after this many consecutive empty responses below the end. */
const maxEmptyResponses = 10;
const latest = -1n;
const earliest = -2n;
const maxWaitMs = 500;

/**
 * Returns the end of the log for consumers. It asks ListOffsets and Fetch, and where they differ, the records
 * decide. If both return an error, the case ends.
 */
export async function agreedEnd(client: Client, topic: string, partition: number): Promise<bigint> {
  const { offset: listed, errorCode: listError } = await client.listOffset(topic, partition, latest);
  let fetched = await client.fetch(topic, partition, listed, { maxWaitMs: 0 });
  const isOutside = fetched.errorCode === OFFSET_OUT_OF_RANGE;
  if (isOutside) {
    const { offset: start } = await client.listOffset(topic, partition, earliest);
    fetched = await client.fetch(topic, partition, start > 0n ? start : 0n, { maxWaitMs: 0 });
  }

  const { errorCode, highWatermark } = fetched;
  if (errorCode !== NONE && listError !== NONE) {
    const [listErrorName, fetchErrorName] = [listError, errorCode].map(
      (code) => errorName(code) ?? `error ${code}`,
    );
    unexpected(
      'error-answer',
      `ListOffsets returned ${listErrorName}, and Fetch returned ${fetchErrorName}`,
      'error',
    );
  }
  if (listError !== NONE) return highWatermark;
  if (errorCode !== NONE || highWatermark === listed || highWatermark < 0n) return listed;
  if (isOutside) return highWatermark;

  // ListOffsets and the high watermark disagree. The higher one is right if a record exists at the lower.
  const [lower, higher] = listed < highWatermark ? [listed, highWatermark] : [highWatermark, listed];
  const atLower = await client.fetch(topic, partition, lower, { maxWaitMs });
  if (atLower.errorCode !== NONE || atLower.batches.length > 0) return higher;
  if (lower <= 0n) return lower;
  // A broker that counts a batch as one record may also return nothing for an offset inside it.
  const before = await client.fetch(topic, partition, lower - 1n, { maxWaitMs });
  return before.batches.some((batch) => lastOffset(batch) >= lower) ? higher : lower;
}

/**
 * Fetches all batches from an offset to the end of the log. An error, or a read that is stuck, ends the case.
 */
export async function readToEnd(
  client: Client,
  topic: string,
  partition: number,
  from: bigint,
): Promise<ParsedBatch[]> {
  const batches: ParsedBatch[] = [];
  let next = from;
  for (let emptyResponses = 0; ;) {
    const result = await client.fetch(topic, partition, next, { maxWaitMs });
    const { errorCode, highWatermark, lastStableOffset } = result;
    if (errorCode !== NONE)
      unexpected(
        'fetch-error',
        `Fetch at offset ${next} is answered with ${errorName(errorCode) ?? `error ${errorCode}`}`,
        errorCode === OFFSET_OUT_OF_RANGE ? 'records' : undefined,
      );

    batches.push(...result.batches);
    const last = result.batches.at(-1);
    if (last && lastOffset(last) < next)
      unexpected('no-progress', `Fetch at offset ${next} returned batches that end before it`);
    if (last) next = lastOffset(last) + 1n;

    // If the records or the last stable offset lie beyond the high watermark, it is wrong. The read then goes
    // on until a response is empty.
    const isConsistent = next <= highWatermark && lastStableOffset <= highWatermark;
    if (next >= highWatermark && (isConsistent || !last)) return batches;
    emptyResponses = last ? 0 : emptyResponses + 1;
    // max_wait_ms can pass before a slow disk has answered; consumers fetch again too.
    if (emptyResponses < maxEmptyResponses) continue;

    if ((await client.listOffset(topic, partition, latest)).offset === next && next === lastStableOffset)
      return batches;
    const message = `Fetch at ${next} is below the high watermark but empty`;
    throw new CaseEnded({
      kind: 'unexpected',
      diagnosis: 'no-progress',
      message,
      isPartialRead: next > from,
    });
  }
}
