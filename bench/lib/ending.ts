/**
 * Selects the parts of a benchmark, runs them, and cleans up.
 *
 * Shape   `choice(help, only, parts)` returns the selected parts; `conclude(main, cleanUp)` runs them.
 * Errors  exit code 64 for an unknown part, 69 for a missing tool, with a message; other errors are thrown.
 */
import { exitCodes } from '../../cli/exit.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { refuse } from '../../tools/flags.ts';

/** Whether a part shall run: all do unless `--only` names some. */
export function choice(
  help: string,
  only: string | undefined,
  parts: readonly string[],
): (part: string) => boolean {
  if (only === undefined) return () => true;
  const named = only.split(',');
  const strange = named.find((part) => !parts.includes(part));
  if (strange !== undefined) refuse(help, `--only takes ${parts.join(', ')}, not '${strange}'.`);
  return (part) => named.includes(part);
}

/** Far above the time of any benchmark, also on a busy machine. */
const limitMinutes = 120;

/** Runs a benchmark to its end. If it is interrupted or exceeds its time limit, its brokers end too. */
export async function conclude(main: () => Promise<void>, cleanUp: () => void = () => {}): Promise<void> {
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.once(signal, () => {
      process.stderr.write(`ended by ${signal}\n`);
      process.exit(exitCodes.interrupted);
    });
  }
  setTimeout(() => {
    throw new Error(`The benchmark has not ended within ${limitMinutes} minutes.`);
  }, limitMinutes * 60_000).unref();
  try {
    await main();
  } catch (error) {
    if (!(error instanceof SubjectUnavailable)) throw error;
    process.stderr.write(`${error.message}\n`);
    process.exitCode = exitCodes.unavailable;
  } finally {
    cleanUp();
  }
}
