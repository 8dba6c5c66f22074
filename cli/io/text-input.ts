/**
 * Reads text that a user wrote: subject files, pattern files, and the input of `decode` and `encode`.
 *
 * Shape   UTF-8, with or without a byte-order mark. `textOf` takes whole content, `textLines` a stream.
 * Errors  `CommandError` 65 that names the first line that is not UTF-8 text.
 */
import { isUtf8 } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { CommandError, exitCodes } from '../exit.ts';

const utf8 = new TextDecoder();

/** Reads a file as text. `what` names it in messages, such as "The subject file". */
export function readText(path: string, what: string): string {
  return textOf(readBytes(path, what), `${what} ${path}`);
}

/** Reads the bytes of a file, or of standard input for the descriptor 0. */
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

/** Whether the bytes are UTF-8 text. UTF-16 and UTF-32 can be valid UTF-8, but have zero bytes. */
const isText = (bytes: Uint8Array): boolean => isUtf8(bytes) && !bytes.includes(0);

/** Decodes bytes as UTF-8. `name` begins the sentence of an error, which counts lines from `firstLine`. */
export function textOf(bytes: Uint8Array, name: string, firstLine = 1): string {
  if (isText(bytes)) return utf8.decode(bytes);

  const lines = Buffer.from(bytes)
    .toString('latin1')
    .split(/\r\n|\n|\r/);
  const line = firstLine + lines.findIndex((each) => !isText(Buffer.from(each, 'latin1')));
  throw new CommandError(
    exitCodes.badData,
    `${name} is not UTF-8 text: line ${line} is binary, or in another encoding such as UTF-16 or Latin-1. Save it as UTF-8 and try again.`,
  );
}

/** Yields the lines of a stream of bytes as text. */
export async function* textLines(input: Readable, name: string): AsyncGenerator<string> {
  // Latin-1 keeps each byte, so that a line is decoded when its number is known.
  const lines = createInterface({ input: input.setEncoding('latin1'), crlfDelay: Number.POSITIVE_INFINITY });
  let number = 0;
  for await (const line of lines) yield textOf(Buffer.from(line, 'latin1'), name, ++number);
}

/** Reads the lines of a file, without empty ones and without comments, which begin with #. */
export const readPatterns = (path: string, what: string): string[] =>
  readText(path, what)
    .split(/\r\n|\n|\r/)
    .map((line) => line.replace(/#.*/, '').trim())
    .filter((line) => line !== '');
