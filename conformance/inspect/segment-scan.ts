/**
 * Reads the batches of a file of any size, one at a time. After damaged bytes it continues at the next valid
 * batch.
 *
 * Shape   a generator of steps: a batch, or a range of bytes that is no batch.
 * Units   positions are bytes of the file.
 * Errors  none: damage is a step. If the file is truncated meanwhile, reading ends.
 * Source  kafka@1eb7644:clients/…/common/record/FileLogInputStream.java#nextBatch. OURS: Kafka's reader stops
 *         at the first damage. This scan continues, to distinguish an incomplete end from damage in the
 *         middle.
 */
import { type LimitName, limits } from '../driver/limits.ts';
import { headerBytes, readBatches } from '../wire/batch.ts';
import type { ParsedBatch } from '../wire/parsed.ts';
import { BatchSearch, hasRightChecksum, lengthEnd, magicAt, shortestMessageBytes } from './batch-search.ts';
import { isAllZeros, type Window } from './source.ts';

/** A batch and its position in the file. */
export interface ScannedBatch {
  readonly kind: 'batch';
  readonly position: number;
  readonly end: number;
  readonly batch: ParsedBatch;
  /** Whether the batch was too large to read its records, so that only the checksum was verified. */
  readonly isHuge: boolean;
  /** The limit that a huge batch with a right checksum exceeds. */
  readonly limit?: LimitName;
}

/** Bytes that are no batch. */
export interface Damage {
  readonly kind: 'damage';
  readonly position: number;
  readonly end: number;
  readonly why: string;
  /** Whether no valid batch was found after it, as at the end of a log after a crash. */
  readonly isTail: boolean;
  readonly isZeros: boolean;
  /** The limit because of which the range may have valid batches. */
  readonly limit?: LimitName;
}

export type Step = ScannedBatch | Damage;

const magicEnd = magicAt + 1;
const smallBytes = 1024 * 1024;
const hugeMessage = 'a message of format 0 or 1 is too large to read';

/**
 * Yields the batches and the damaged ranges of the file from `from` on, up to the limit of a file's size.
 * Without `withRecords` the batches of format 2 have none.
 */
export function* scanBatches(window: Window, from = 0, withRecords = true): Generator<Step, void> {
  const end = Math.min(window.sizeBytes, limits.fileBytes.most);
  const search = new BatchSearch(window, end);
  for (let at = from; at < end;) {
    const found = batchAt(window, at, end, withRecords);
    if (typeof found !== 'string' && (found.batch.crcValid || stands(window, found.end, end))) {
      yield found;
      at = found.end;
      continue;
    }

    const next = search.next(at + 1);
    // A wrong length has cost a checksum of bytes that are read again.
    if (typeof found !== 'string' && typeof next === 'number') search.waste(Math.max(0, found.end - next));
    const stop = typeof next === 'number' ? next : end;
    const limit = next === 'limit' ? 'searchedBytes' : found === hugeMessage ? 'batchBytes' : undefined;
    yield {
      kind: 'damage',
      position: at,
      end: stop,
      why: typeof found === 'string' ? found : 'the checksum is wrong, and no batch begins where it ends',
      isTail: typeof next !== 'number',
      isZeros: isZero(window, at, stop),
      ...(limit && { limit }),
    };
    at = stop;
  }
}

/** The batch at this position, or the reason why there is none. */
function batchAt(window: Window, at: number, end: number, withRecords: boolean): ScannedBatch | string {
  const head = window.bytes(at, Math.min(headerBytes, end - at));
  if (head.length < lengthEnd) return `${head.length} bytes are left, too few for a batch`;
  const view = new DataView(head.buffer, head.byteOffset, head.byteLength);
  const length = view.getInt32(8);
  if (length < shortestMessageBytes) return `a batch of ${length} bytes is shorter than any message`;
  if (head.length < magicEnd) return `${head.length} bytes are left, too few for a batch`;
  const magic = view.getInt8(16);
  if (magic < 0 || magic > 2) return `magic ${magic} is unknown`;
  const left = end - at;
  if (left < lengthEnd + length) return `a batch of ${lengthEnd + length} bytes begins, ${left} are left`;
  const stop = at + lengthEnd + length;
  const recordsCount = magic === 2 && head.length === headerBytes ? view.getInt32(57) : 0;
  if (stop - at > limits.batchBytes.most)
    return magic === 2 ? hugeBatch(window, at, stop, 'batchBytes') : hugeMessage;
  if (recordsCount > limits.batchRecords.most) return hugeBatch(window, at, stop, 'batchRecords');
  // Records with a wrong checksum are decoded only in small batches, for the dump.
  const isWorthReading = magic < 2 || stop - at <= smallBytes || hasRightChecksum(window, at, stop);
  if (!isWorthReading) return hugeBatch(window, at, stop, undefined);

  const batch = readBatches(window.bytes(at, stop - at), { withRecords }).batches[0];
  if (batch === undefined) return 'the file is shorter than when it was opened';
  const { isTooLarge: isHuge = false, error, ...read } = batch;
  const found = { ...read, ...(error !== undefined && !isHuge && { error }), position: at };
  return {
    kind: 'batch',
    position: at,
    end: stop,
    batch: found,
    isHuge,
    ...(isHuge && { limit: 'decodedBatch' }),
  };
}

/**
 * Reads only the header of a large batch of format 2, and verifies its checksum in pieces. Without a `limit`
 * the checksum is known to be wrong.
 */
function hugeBatch(window: Window, at: number, end: number, limit: LimitName | undefined): ScannedBatch {
  const shell = new Uint8Array(headerBytes); // A copy, because the window reuses its buffer.
  shell.set(window.bytes(at, headerBytes));
  const view = new DataView(shell.buffer);
  const recordsCount = view.getInt32(57);
  view.setInt32(8, headerBytes - lengthEnd);
  view.setInt32(57, 0);
  const batch = {
    ...(readBatches(shell).batches[0] as ParsedBatch),
    position: at,
    batchLength: end - at - lengthEnd,
    recordsCount,
    crcValid: limit !== undefined && hasRightChecksum(window, at, end),
  };
  return { kind: 'batch', position: at, end, batch, isHuge: true, ...(limit && { limit }) };
}

/**
 * Whether a batch or the end of the file follows, which shows that the length of the previous batch was
 * correct.
 */
const stands = (window: Window, at: number, end: number): boolean =>
  at === end || typeof headAt(window, at, end) !== 'string';

/** The length of a possible batch at this position, by its header only. */
function headAt(window: Window, at: number, end: number): { length: number } | string {
  const head = window.bytes(at, Math.min(magicEnd, end - at));
  if (head.length < magicEnd) return 'too few';
  const view = new DataView(head.buffer, head.byteOffset, head.byteLength);
  const [length, magic] = [view.getInt32(8), view.getInt8(16)];
  const isPlausible =
    magic >= 0 && magic <= 2 && length >= shortestMessageBytes && at + lengthEnd + length <= end;
  return isPlausible && view.getBigInt64(0) >= 0n ? { length } : 'no header';
}

/** Whether all bytes in the range are zero. */
function isZero(window: Window, from: number, end: number): boolean {
  for (let at = from; at < end; at += smallBytes)
    if (!isAllZeros(window.bytes(at, Math.min(smallBytes, end - at)))) return false;
  return true;
}
