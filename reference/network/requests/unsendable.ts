/**
 * Handles responses that cannot be encoded because they repeat a client's string that has grown too long. An
 * invalid UTF-8 byte is decoded as U+FFFD, which takes three bytes, and an error message that quotes a value
 * of 32,767 bytes exceeds that limit.
 *
 * Shape   `withShortMessages` returns the same response with truncated error messages; `releaseRegions`
 *         releases the files of one that is not sent.
 * Units   characters.
 * Source  OURS: Kafka's writer throws there ("… field is too long to be serialized"), its handler tries to
 *         answer the error, and where that repeats the text too, the client gets no response.
 */
import type { FileRegion } from '../../core/ports/network.ts';

/** Fits even if each character takes three bytes. */
const LONGEST_MESSAGE_CHARACTERS = 10_000;

/** Copies the response, with each `errorMessage` truncated so that it can be encoded. */
export function withShortMessages(body: unknown): unknown {
  if (Array.isArray(body)) return body.map(withShortMessages);
  if (!isStruct(body)) return body;
  return Object.fromEntries(
    Object.entries(body).map(([name, value]) => [
      name,
      name === 'errorMessage' && typeof value === 'string' ? shortened(value) : withShortMessages(value),
    ]),
  );
}

const shortened = (text: string): string =>
  text.length <= LONGEST_MESSAGE_CHARACTERS ? text : `${text.slice(0, LONGEST_MESSAGE_CHARACTERS)}…`;

/** Releases the files that the response refers to. */
export function releaseRegions(body: unknown): void {
  if (isRegion(body)) body.release();
  else if (Array.isArray(body)) for (const value of body) releaseRegions(value);
  else if (isStruct(body)) for (const value of Object.values(body)) releaseRegions(value);
}

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;
const isRegion = (value: unknown): value is FileRegion => isObject(value) && 'release' in value;
/** False for byte arrays and file regions. */
const isStruct = (value: unknown): value is Record<string, unknown> =>
  isObject(value) && !(value instanceof Uint8Array) && !isRegion(value);
