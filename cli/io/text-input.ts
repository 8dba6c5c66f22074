/**
 * Reads text that a user wrote: subject files, pattern files, and the input of `decode` and `encode`.
 *
 * Shape   UTF-8, with or without a byte-order mark, and UTF-16 with one. `textOf` takes whole content,
 *         `textLines` a stream.
 * Errors  `CommandError` 65 that names the encoding, or the line with bytes that are not UTF-8. In a stream
 *         such a line carries U+FFFD.
 */
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { CommandError, exitCodes } from '../exit.ts';

const longestMark = 4;
const remedy = 'save it as UTF-8 and try again';

/** The file as text; `what` names it in messages, such as "The subject file". */
export function readText(path: string, what: string): string {
  return textOf(readBytes(path, what), `${what} ${path}`);
}

/** The bytes of a file, or of standard input for the descriptor 0. */
export function readBytes(path: string | 0, what: string): Uint8Array {
  try {
    return readFileSync(path);
  } catch (error) {
    const name = path === 0 ? what : `${what} ${path}`;
    const why =
      (error as NodeJS.ErrnoException).code === 'ENOENT' ? 'there is no such file' : (error as Error).message;
    throw new CommandError(exitCodes.badData, `${name} cannot be read: ${why}.`);
  }
}

/** Whole content as text; `name` begins the sentence of an error. */
export function textOf(bytes: Uint8Array, name: string): string {
  const encoding = encodingOf(bytes, name);
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    const before = new TextDecoder(encoding).decode(bytes).split('\ufffd', 1)[0]!;
    const line = before.split(/\r\n|\n|\r/).length;
    throw new CommandError(
      exitCodes.badData,
      `${name} is not UTF-8 text: line ${line} has bytes of another encoding; ${remedy}.`,
    );
  }
}

/** The lines of a stream. */
export async function* textLines(input: AsyncIterable<Uint8Array>, name: string): AsyncGenerator<string> {
  yield* createInterface({ input: Readable.from(decoded(input, name)), crlfDelay: Number.POSITIVE_INFINITY });
}

/** Decodes a stream of bytes in the encoding that its first bytes show. */
async function* decoded(input: AsyncIterable<Uint8Array>, name: string): AsyncGenerator<string> {
  let decoder: TextDecoder | undefined;
  let head: Uint8Array = new Uint8Array(0);
  for await (const chunk of input) {
    if (decoder === undefined) {
      head = Buffer.concat([head, chunk]);
      if (head.length < longestMark) continue;
      decoder = new TextDecoder(encodingOf(head, name));
      yield decoder.decode(head, { stream: true });
    } else yield decoder.decode(chunk, { stream: true });
  }
  yield decoder === undefined ? new TextDecoder(encodingOf(head, name)).decode(head) : decoder.decode();
}

/**
 * Detects the encoding by the first bytes, and refuses UTF-32 and binary data. Text has no zero bytes: where
 * one is near the start, each character takes two bytes or four.
 */
function encodingOf(bytes: Uint8Array, name: string): 'utf-8' | 'utf-16le' | 'utf-16be' {
  const [a, b, c, d] = bytes;
  const isUtf32 = (a === 0xff && b === 0xfe && c === 0 && d === 0) || (a === 0 && b === 0 && c === 0xfe);
  if (isUtf32) throw new CommandError(exitCodes.badData, `${name} is in UTF-32: ${remedy}.`);
  if (a === 0xff && b === 0xfe) return 'utf-16le';
  if (a === 0xfe && b === 0xff) return 'utf-16be';
  if (bytes.subarray(0, longestMark).includes(0)) {
    throw new CommandError(
      exitCodes.badData,
      `${name} is binary, or UTF-16 without a byte-order mark: if it is text, ${remedy}.`,
    );
  }
  return 'utf-8';
}

/** The lines of a file without empty ones, and without comments, which begin with #. */
export const readPatterns = (path: string, what: string): string[] =>
  readText(path, what)
    .split(/\r\n|\n|\r/)
    .map((line) => line.replace(/#.*/, '').trim())
    .filter((line) => line !== '');
