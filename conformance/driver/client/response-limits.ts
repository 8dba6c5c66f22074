/**
 * The limits on a response, which keep a subject from using up the runner's memory.
 *
 * Units   bytes.
 * Errors  a response beyond a limit makes the case inconclusive. It was not read, so it violates nothing.
 */
import { codecNames, decompressPartly } from '../../wire/compression.ts';
import { Reader } from '../../wire/reader.ts';
import { decodeResponse } from '../../wire/request.ts';
import type { Tree } from '../../wire/tree.ts';
import { TooManyElements, WireError } from '../../wire/wire-error.ts';
import { beyondLimit } from '../endings.ts';
import { hasMemoryFor, usableHeapBytes } from '../heap.ts';
import { usualFrameBytes } from '../subject/operations.ts';
import { asList } from './destinations.ts';

const mebibyte = 1024 * 1024;
/** What a Fetch response may have beyond the limits of its request. */
const marginBytes = 8 * mebibyte;
/** The limit for all compressed batches of one response. */
const mostDecompressedBytes = 64 * mebibyte;
/** The highest compression ratio. In zstd four bytes can stand for a block of 128 KiB. */
const highestRatio = 32 * 1024;
/**
 * The limit for the elements of all arrays of one response, and again for its batches, records and headers.
 * Each takes a few bytes on the wire, and several hundred in memory.
 */
const mostElements = 250_000;
/** The memory for one record, which the case, the checks of the response and the journal each decode. */
const bytesOfElement = 2 * 1024;

/** A smaller response is read whatever memory is left, so that one broken API does not end all tests. */
const smallBytes = 16 * 1024;
const fewElements = 1_000;

/** The first batch of a response may exceed the limits of the request, and any case may have written it. */
let largestProduceBytes = 0;

export function noteProduced(sizeBytes: number): void {
  largestProduceBytes = Math.max(largestProduceBytes, sizeBytes);
}

/** The limit on the response to a request, or `undefined` if that is the usual one. */
export function raisedLimitOf({
  api,
  body,
}: {
  readonly api: string;
  readonly body: Tree;
}): number | undefined {
  if (api !== 'Fetch') return undefined;
  const partitionLimitsSum = asList(body.topics)
    .flatMap(({ partitions }) => asList(partitions))
    .reduce((sum, { partitionMaxBytes }) => sum + Math.max(0, Number(partitionMaxBytes ?? 0)), 0);
  // An incremental request does not list all partitions of its session.
  const isIncremental = Number(body.sessionEpoch ?? -1) > 0;
  const allowed = Math.min(Number(body.maxBytes ?? 2 ** 31), isIncremental ? 2 ** 31 : partitionLimitsSum);
  const limit = allowed + largestProduceBytes + marginBytes;
  return limit > usualFrameBytes ? limit : undefined;
}

/**
 * Ends the case before it keeps that many further bytes, if the objects and buffers of the runner fill three
 * quarters of the heap that Node.js allows it. A test may collect any number of responses.
 */
function requireMemoryFor(sizeBytes: number): void {
  if (sizeBytes > smallBytes && !hasMemoryFor(sizeBytes))
    beyondLimit(
      `the responses would have filled ${Math.round(usableHeapBytes / mebibyte)} MiB of memory, which is the limit of ktck. To raise it, raise --max-old-space-size in NODE_OPTIONS`,
    );
}

/**
 * Ends the case if a response has too many elements or records, decompresses to more than the limit, or finds
 * the memory full.
 */
export function requireWithinLimits(api: string, version: number, frame: Uint8Array): void {
  requireMemoryFor(frame.length);
  // A frame this small cannot reach a limit even when it is decompressed, so it need not be decoded.
  if (frame.length * (api === 'Fetch' ? highestRatio : 1) < mostElements) return;
  const { responses } = bodyWithinLimit(api, version, frame);
  if (api !== 'Fetch') return;

  let [leftBytes, leftElements] = [mostDecompressedBytes, mostElements];
  for (const { records } of asList(responses).flatMap(({ partitions }) => asList(partitions)))
    for (const { attributes, magic, payload } of records instanceof Uint8Array ? batchesIn(records) : []) {
      const codec = codecNames[attributes & 0x07] ?? 'none';
      const limits = { limitBytes: leftBytes, legacyLz4: magic === 0 };
      const inner = codec === 'none' ? undefined : decompressPartly(codec, payload, limits);
      leftBytes -= inner?.bytes.length ?? 0;
      if (inner?.isTooLarge || leftBytes <= 0)
        exceeds(`the fetched batches decompress to more than ${mostDecompressedBytes / mebibyte} MiB`);

      if (magic === 2) leftElements -= 1 + elementsIn(inner?.bytes ?? payload, leftElements);
      else leftElements -= 1 + (inner ? batchesIn(inner.bytes).take(leftElements).toArray().length : 0);
      if (leftElements < 0)
        exceeds(`a response has more than ${mostElements.toLocaleString('en')} batches, records and headers`);
    }

  const elements = mostElements - leftElements;
  requireMemoryFor(
    mostDecompressedBytes - leftBytes + (elements > fewElements ? elements * bytesOfElement : 0),
  );
}

const exceeds = (what: string): never => beyondLimit(`${what}, which is the limit of ktck`);

/** Decodes a response. It returns an empty body for an invalid one, which the connection then reports. */
function bodyWithinLimit(api: string, version: number, frame: Uint8Array): Tree {
  try {
    return decodeResponse(api, version, frame, mostElements).body;
  } catch (error) {
    if (error instanceof TooManyElements)
      exceeds(`a response has more than ${mostElements.toLocaleString('en')} elements in its arrays`);
    return {};
  }
}

/** Counts the records of a batch and their headers, until there are more than `most` or one is invalid. */
function elementsIn(payload: Uint8Array, most: number): number {
  const reader = new Reader(payload);
  let count = 0;
  try {
    while (reader.remaining > 0 && count <= most) {
      const endOfRecord = reader.varint() + reader.at;
      reader.int8(); // Attributes
      reader.varlong(); // Timestamp
      reader.varint(); // Offset
      reader.take(Math.max(0, reader.varint())); // Key
      reader.take(Math.max(0, reader.varint())); // Value
      const headers = reader.varint();
      if (headers < 0 || headers > reader.remaining) break;
      count += 1 + headers;
      if (endOfRecord < reader.at) break;
      reader.take(endOfRecord - reader.at);
    }
  } catch (error) {
    if (!(error instanceof WireError)) throw error;
  }
  return count;
}

/** Yields the whole batches of any format, each with the bytes that it may have compressed. */
function* batchesIn(
  records: Uint8Array,
): Generator<{ magic: number; attributes: number; payload: Uint8Array }> {
  const shortestBytes = 26;
  let rest = Buffer.from(records.buffer, records.byteOffset, records.length);
  while (rest.length >= shortestBytes) {
    const sizeBytes = 12 + rest.readInt32BE(8);
    if (sizeBytes < shortestBytes || sizeBytes > rest.length) return;
    const batch = rest.subarray(0, sizeBytes);
    rest = rest.subarray(sizeBytes);

    const magic = batch[16]!;
    const keyAt = magic === 0 ? 18 : 26;
    if (magic === 2) yield { magic, attributes: batch[22]!, payload: batch.subarray(61) };
    else if (sizeBytes >= keyAt + 8) {
      const valueAt = keyAt + 4 + Math.max(0, batch.readInt32BE(keyAt));
      yield { magic, attributes: batch[17]!, payload: batch.subarray(valueAt + 4) };
    }
  }
}
