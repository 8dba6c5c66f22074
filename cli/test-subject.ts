/**
 * Runs the kit inside vitest: `ktck run` as a process, and then one test for each case of its report.
 *
 * Shape   the run takes place while vitest collects the tests, where no time limit applies.
 * Errors  throws the sentence of `ktck` if the run gives no report.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { signalAtExit } from '../reference/hosts/node/launch/cleanup.ts';
import { temporaryDirectory } from '../reference/hosts/node/launch/temporary-directory.ts';

/** The part of `import * as vitest from 'vitest'` that `testSubject` uses. */
export interface TestFunctions {
  test(name: string, body: (context: { skip(note?: string): void }) => void): void;
}

/** One run of a case, as the format CTRF has it. */
interface CaseRun {
  readonly name: string;
  readonly status: 'passed' | 'failed' | 'skipped' | 'other';
  readonly message?: string;
  readonly trace?: string;
}

const ktck = fileURLToPath(new URL(import.meta.url.endsWith('.ts') ? 'ktck.ts' : 'ktck.js', import.meta.url));

/**
 * Runs `ktck run` with these arguments, and defines a test for each case. A test fails if its case would fail
 * `ktck run`.
 *
 * @example
 * ```ts
 * import * as vitest from 'vitest';
 * await testSubject(vitest, ['tcp:127.0.0.1:9092', '--select', 'produce/*']);
 * ```
 */
export async function testSubject({ test }: TestFunctions, args: readonly string[]): Promise<void> {
  const byCase = Map.groupBy(await runsOf(args), ({ name }) => name.replace(/\[.*/s, ''));
  for (const [id, runs] of [...byCase].sort(([a], [b]) => (a < b ? -1 : 1)))
    test(id, (context) => {
      const failed = runs.filter(({ status }) => status === 'failed' || status === 'other');
      if (failed.length > 0) throw new Error(failed.map(failureText).join('\n\n'));
      if (runs.every(({ status }) => status === 'skipped')) context.skip(runs[0]!.message);
    });
}

const failureText = ({ name, message = '', trace = '' }: CaseRun): string => `${name}: ${message}\n${trace}`;

/** Runs `ktck run` in a child process, and returns its tests from a CTRF report. */
async function runsOf(args: readonly string[]): Promise<readonly CaseRun[]> {
  const folder = temporaryDirectory('ktck-tests-');
  const file = join(folder.path, 'ctrf.json');
  try {
    const words = [ktck, 'run', ...args, '--format', `ctrf=${file}`];
    const child = spawn(process.execPath, words, { stdio: ['ignore', 'ignore', 'pipe'] });
    signalAtExit(child, 'SIGKILL');
    let said = '';
    child.stderr.on('data', (chunk: Buffer) => {
      said = `${said}${chunk}`.slice(-4000);
    });
    const [status] = await once(child, 'close');
    const text = existsSync(file) ? readFileSync(file, 'utf8') : '';
    if (text === '') throw new Error(`ktck ended with ${status} and gave no report:\n${said}`);
    return (JSON.parse(text) as { results: { tests: CaseRun[] } }).results.tests;
  } finally {
    await folder.remove();
  }
}
