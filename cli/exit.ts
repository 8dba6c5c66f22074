/**
 * Exit codes and error messages. A message is a sentence; there are no stack traces.
 *
 * Shape   0 no checked MUST is violated · 1 one is, or the subject crashed · 2 undecided · 3 a known failure went away · 64 usage · 65 bad data · 69 subject unavailable ·
 *         70 bug in ktck · 130 interrupted.
 */
import { SubjectUnavailable } from '../conformance/driver/operations.ts';

export const exitCodes = { usage: 64, badData: 65, unavailable: 69, kitFault: 70, interrupted: 130 } as const;

/** Exits at once when the process is interrupted, so that its cleanups run before it ends. */
export function exitWhenInterrupted(): void {
  for (const name of ['SIGINT', 'SIGTERM'] as const)
    process.once(name, () => process.exit(exitCodes.interrupted));
}

/** Errors whose message is shown as it is. By name, because their classes belong to the runner, which not every command loads. */
const sentences = new Set([
  'CommandError',
  'BadSelection',
  'SubjectUnavailable',
  'BrokenSuite',
  'BadAdapter',
  'AdapterFault',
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

/** The exit code for an error. */
export function exitCodeOfError(error: unknown): number {
  if (error instanceof CommandError) return error.exitCode;
  if (error instanceof Error && error.name === 'BadSelection') return exitCodes.usage;
  if (error instanceof Error && error.name === 'BadAdapter') return exitCodes.badData;
  if (isDiskFull(error)) return exitCodes.usage;
  if (error instanceof SubjectUnavailable || isAdapterFault(error)) return exitCodes.unavailable;
  return exitCodes.kitFault;
}

const isAdapterFault = (error: unknown): boolean => error instanceof Error && error.name === 'AdapterFault';

const isDiskFull = (error: unknown): boolean =>
  error instanceof Error && 'code' in error && ['ENOSPC', 'EDQUOT', 'EFBIG'].includes(String(error.code));

/** The message for an error. Only a bug in ktck is shown with its place in the code. */
export function sentenceOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  if (sentences.has(error.name)) return error.message;
  if (isDiskFull(error))
    return `A file cannot be written: ${error.message}. Free up space, or choose another location for the output and for TMPDIR.`;
  const where = error.stack
    ?.split('\n')
    .find((line) => line.includes('.ts:') || line.includes('.js:'))
    ?.trim();
  return `A bug in ktck, not in the subject: ${error.message}${where ? ` (${where})` : ''}`;
}
