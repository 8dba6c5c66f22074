/**
 * Turns the error that ends a command into a message and an exit code. A message is a sentence, and only an
 * uncaught error has a stack trace.
 *
 * Shape   0 no checked MUST is violated · 1 one is, or the subject crashed · 2 undecided · 3 a known failure
 *         went away · 64 usage · 65 bad data · 69 subject unavailable · 70 bug in ktck · 130 interrupted.
 */
import { inspect } from 'node:util';
import { getHeapStatistics } from 'node:v8';
import { withoutSecrets } from '../conformance/driver/security/secrets.ts';
import { SubjectUnavailable } from '../conformance/driver/subject/subject.ts';

export const exitCodes = { usage: 64, badData: 65, unavailable: 69, kitBug: 70, interrupted: 130 } as const;

/** Exits at once when the process is interrupted, so that its cleanups run before it ends. */
export function exitWhenInterrupted(): void {
  for (const name of ['SIGINT', 'SIGTERM'] as const)
    process.once(name, () => process.exit(exitCodes.interrupted));
}

/**
 * The errors whose message is shown as it is. They are listed by name, because their classes belong to the
 * runner, which not every command loads.
 */
const sentences = new Set([
  'CommandError',
  'BadSelection',
  'SubjectUnavailable',
  'BrokenSuite',
  'BadAdapter',
  'AdapterError',
  'UnsupportedPlatform',
]);

/** Ends the command with this exit code and message. */
export class CommandError extends Error {
  override readonly name = 'CommandError';
  readonly exitCode: number;

  constructor(exitCode: number, message: string) {
    super(message);
    this.exitCode = exitCode;
  }
}

/** Returns the exit code for an error. An unknown error is a bug in ktck. */
export function exitCodeOfError(error: unknown): number {
  if (error instanceof CommandError) return error.exitCode;
  if (error instanceof Error && error.name === 'BadSelection') return exitCodes.usage;
  if (error instanceof Error && error.name === 'BadAdapter') return exitCodes.badData;
  if (error instanceof Error && error.name === 'UnsupportedPlatform') return exitCodes.unavailable;
  if (remedyFor(error) !== undefined) return exitCodes.usage;
  if (error instanceof SubjectUnavailable || isAdapterError(error)) return exitCodes.unavailable;
  return exitCodes.kitBug;
}

const isAdapterError = (error: unknown): boolean => error instanceof Error && error.name === 'AdapterError';

const freeSpace = 'Free up space, or choose another location for the output and for TMPDIR.';
const moreFiles = 'Raise the limit of open files (ulimit -n), or use fewer --jobs.';
const otherPlace = 'Check the path and its permissions, or choose another location.';

/** The next step after each system error that the machine causes. */
const remedies: Readonly<Record<string, string>> = {
  ENOSPC: freeSpace,
  EDQUOT: freeSpace,
  EFBIG: freeSpace,
  EMFILE: moreFiles,
  ENFILE: moreFiles,
  EACCES: otherPlace,
  EROFS: otherPlace,
  ENOMEM: 'Free up memory, or use fewer --jobs.',
};

/** Says how the user can remove the cause of an error of the operating system. */
function remedyFor(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined;
  const { code = '', syscall } = error as NodeJS.ErrnoException;
  return syscall === 'mkdtemp' ? 'Set TMPDIR to a writable directory with free space.' : remedies[code];
}

/**
 * Returns the message for an error, without secrets. Only a bug in ktck is shown with its place in the code.
 */
export const sentenceOf = (error: unknown): string => withoutSecrets(wholeSentenceOf(error));

function wholeSentenceOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  if (sentences.has(error.name)) return error.message;
  const remedy = remedyFor(error);
  if (remedy !== undefined) return `ktck cannot continue on this machine: ${error.message}. ${remedy}`;
  const where = error.stack
    ?.split('\n')
    .find((line) => line.includes('.ts:') || line.includes('.js:'))
    ?.trim();
  return `A bug in ktck, not in the subject: ${error.message}${where ? ` (${where})` : ''}`;
}

/**
 * Prints an uncaught error, and exits with its code. Node.js would exit with 1, which means a violation. Only
 * the stack shows whose code has thrown.
 */
export function exitAfterUncaught(error: unknown): never {
  const exitCode = exitCodeOfError(error);
  const message =
    exitCode === exitCodes.kitBug
      ? `An uncaught error in ktck, or in an adapter or case that it has loaded: ${withoutSecrets(inspect(error))}`
      : sentenceOf(error);
  process.stderr.write(`${message}\n`);
  process.exit(exitCode);
}

/** Below this heap limit Node.js may abort before ktck notices that its memory is full. */
const leastHeapMebibytes = 256;

/**
 * Refuses a Node.js that is too old, or whose heap is too small. npm only warns about the `engines` of a
 * package.
 */
export function requireSupportedNode(version: string): void {
  if (Number.parseInt(version, 10) < 26)
    throw new CommandError(exitCodes.unavailable, `ktck needs Node.js 26 or newer, and this is ${version}.`);

  const heapMebibytes = Math.round(getHeapStatistics().heap_size_limit / 2 ** 20);
  if (heapMebibytes < leastHeapMebibytes)
    throw new CommandError(
      exitCodes.unavailable,
      `ktck needs a heap of ${leastHeapMebibytes} MiB, and Node.js has ${heapMebibytes} MiB. Raise --max-old-space-size in NODE_OPTIONS.`,
    );
}

/**
 * Notes that output could not be written. The command goes on to its verdict, but cannot exit with 0 any
 * more.
 */
export function noteFailedOutput(): void {
  process.once('exit', () => {
    process.exitCode ||= exitCodes.usage;
  });
}
