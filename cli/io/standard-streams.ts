/**
 * Guards standard output and standard error for all commands, and for the adapters and cases that they load.
 * Text from a broker could otherwise send escape sequences to the terminal, and a closed pipe could end a run
 * without its report.
 *
 * Shape   everything that is written stays text, and has no password of a command or an address. Only a
 *         terminal gets ktck's colours and its progress line.
 * Errors  a stream that has failed gets nothing more. A closed pipe leaves the exit code as it is; any other
 *         failure turns 0 into 64.
 */
import { fstatSync, writeFileSync } from 'node:fs';
import { StringDecoder } from 'node:string_decoder';
import { withoutPhrases } from '../../conformance/driver/security/secrets.ts';
import { asText } from '../../conformance/wire/harmless.ts';
import { noteFailedOutput } from '../exit.ts';

type StandardStream = typeof process.stdout | typeof process.stderr;
type Written = (error?: Error | null) => void;

// biome-ignore lint/suspicious/noControlCharactersInRegex: these are the sequences that ktck writes itself.
const ownSequences = /(^\r\u001b\[2K$|\u001b\[(?:0|1|22|3[1-69]|90)m)/;

/** Makes a text safe for a terminal, and keeps only ktck's own escape sequences. */
export const forTerminal = (text: string): string =>
  text
    .split(ownSequences)
    .map((part, at) => (at % 2 === 0 ? asText(part) : part))
    .join('');

/**
 * Handles a standard stream that is closed or cannot be written. A command that `onlyPrints` ends with its
 * reader. Any other goes on to its report and its exit code.
 */
export function guardStandardStreams(onlyPrints: boolean): void {
  guard(process.stderr, (error) => {
    if (!isClosedPipe(error)) noteFailedOutput();
  });
  guard(process.stdout, (error) => {
    if (!isClosedPipe(error)) {
      process.stderr.write(`Standard output cannot be written: ${error.message}. Redirect it elsewhere.\n`);
      noteFailedOutput();
    } else if (!onlyPrints)
      process.stderr.write('Standard output was closed by its reader; ktck finishes without it.\n');
    if (onlyPrints) process.exit();
  });
}

const isClosedPipe = ({ code }: NodeJS.ErrnoException): boolean => code === 'EPIPE' || code === 'ECONNRESET';

/** Makes a stream escape control characters, hide passwords, and report its first error to `failed`. */
function guard(stream: StandardStream, failed: (error: Error) => void): void {
  const write = stream.write.bind(stream);
  const shown = stream.isTTY ? forTerminal : asText;
  const decoder = new StringDecoder();
  let hasFailed = false;
  const fail = (error: Error): void => {
    if (hasFailed) return;
    hasFailed = true;
    failed(error);
  };
  stream.on('error', fail);
  if (fstatSync(stream.fd).isFile()) reportShortWrites(stream);
  stream.write = (chunk: string | Uint8Array, ...rest: unknown[]): boolean => {
    const written = rest.find((each): each is Written => typeof each === 'function');
    if (hasFailed) {
      if (written) process.nextTick(written);
      return true;
    }
    const hasRoom = write(shown(withoutPhrases(decoder.write(chunk))), written);
    // The stream's `error` event would come too late for a command that exits at once.
    if (stream.errored) fail(stream.errored);
    return hasRoom || hasFailed;
  };
}

/**
 * Makes a stream to a file report a partial write. Node.js takes a write to a file for a success even if the
 * disk had room for only a part of it.
 */
function reportShortWrites(stream: StandardStream): void {
  stream._write = (chunk: Buffer, _encoding, written): void => {
    try {
      writeFileSync(stream.fd, chunk);
      written();
    } catch (error) {
      written(error as Error);
    }
  };
}
