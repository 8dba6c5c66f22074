/**
 * A message set as an old client sends it: looked at from the outside in, before anything of it is believed.
 *
 * Shape   `readMessageSet(bytes, maxMessageBytes, compression)` gives its records in order, or the first
 *         error.
 * Units   sizes are bytes; timestamps are wall milliseconds.
 * Errors  `SetError` as a value: MESSAGE_TOO_LARGE, CORRUPT_MESSAGE, INVALID_RECORD, and UNKNOWN_SERVER_ERROR
 *         for an unknown codec; `DecompressionFailed` of the port.
 * Source  kafka@4.3.1:storage/src/main/java/org/apache/kafka/storage/internals/log/UnifiedLog.java#analyzeAndValidateRecords,
 *         clients/src/main/java/org/apache/kafka/common/record/internal/AbstractLegacyRecordBatch.java#DeepRecordsIterator
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Compression } from '../../core/ports/codecs.ts';
import { batchSizeAt, CORRUPT_BATCH, END_OF_BATCHES } from '../../core/records/batch-cursor.ts';
import { type BatchCodec, compressionByNumber, magic } from '../../core/records/batch-header.ts';
import {
  codecNumberOf,
  INNER_DAMAGE,
  isIntactLegacy,
  type LegacyBatch,
  readLegacy,
} from '../../core/records/legacy.ts';

/** What is wrong with a set. */
export interface SetError {
  readonly error: number;
  readonly reason: string;
}

/** A sound set. */
export interface MessageSet {
  /** The codec of the wrapper; `none` for messages that stand alone. */
  readonly codec: BatchCodec;
  /** One entry for each message that stands alone, or one for the wrapper. */
  readonly entries: readonly LegacyBatch[];
}

const setError = (error: number, reason: string): SetError => ({ error, reason });

/** True when the bytes begin with a message of format 0 or 1. */
export const isOldSet = (bytes: Uint8Array): boolean => batchSizeAt(bytes, 0) > 0 && magic(bytes, 0) < 2;

/** True when no whole message or batch is there, which below version 3 is no error. */
export const isEmptySet = (bytes: Uint8Array): boolean => batchSizeAt(bytes, 0) === END_OF_BATCHES; // OLD-010

/**
 * Reads a set that begins with a whole message.
 */
export function readMessageSet(
  bytes: Uint8Array,
  maxMessageBytes: number,
  compression: Compression,
): MessageSet | SetError {
  const places = placesIn(bytes, maxMessageBytes);
  if ('error' in places) return places;
  if (places.wrappers > 0 && places.found.length > 1) {
    // OLD-006
    return setError(errorCodes.INVALID_RECORD, 'a compressed wrapper is mixed with other messages');
  }
  const entries: LegacyBatch[] = [];
  for (const { at, size } of places.found) {
    if (magic(bytes, at) !== magic(bytes, 0)) {
      return setError(errorCodes.INVALID_RECORD, 'messages of two formats in one set'); // OLD-006
    }
    const entry = readLegacy(bytes, at, size, compression, undefined, 'checked');
    if (entry.damage !== undefined) {
      // OLD-005, OLD-006, OLD-007
      const damaged = INNER_DAMAGE.has(entry.damage);
      return setError(damaged ? errorCodes.CORRUPT_MESSAGE : errorCodes.INVALID_RECORD, entry.damage);
    }
    entries.push(entry);
  }
  return { codec: entries[0]?.codec ?? 'none', entries };
}

interface Places {
  readonly found: readonly { readonly at: number; readonly size: number }[];
  readonly wrappers: number;
}

/** Where the messages are; size comes before checksum, and a cut tail is not seen. */
function placesIn(bytes: Uint8Array, maxMessageBytes: number): Places | SetError {
  const found: { at: number; size: number }[] = [];
  let wrappers = 0;
  let at = 0;
  let size = batchSizeAt(bytes, at);
  for (; size >= 0; size = batchSizeAt(bytes, at)) {
    // OLD-009
    if (size > maxMessageBytes)
      return setError(errorCodes.MESSAGE_TOO_LARGE, 'a message exceeds max.message.bytes');
    if (magic(bytes, at) < 2 && !isIntactLegacy(bytes, at, size)) {
      return setError(errorCodes.CORRUPT_MESSAGE, 'a message has a wrong checksum'); // OLD-005
    }
    const codec = compressionByNumber(codecNumberOf(bytes, at));
    if (codec === undefined) {
      // OLD-007
      return setError(errorCodes.UNKNOWN_SERVER_ERROR, 'a message has an unknown compression codec');
    }
    if (codec !== 'none') wrappers += 1;
    found.push({ at, size });
    at += size;
  }
  // OLD-010: what is cut is dropped.
  return size === CORRUPT_BATCH
    ? setError(errorCodes.CORRUPT_MESSAGE, 'a message header is invalid')
    : { found, wrappers };
}
