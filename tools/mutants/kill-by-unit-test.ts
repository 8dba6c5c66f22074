/**
 * Runs tests of the reference on a mutant whose fault no case can set up, such as a power loss between two
 * disk operations.
 *
 * Shape   `killedBy` of such a mutant is the path of a test file. Only its tests that have the id of the
 *         requirement in their title run.
 */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { Mutant } from '../../conformance/mutants/source/format.ts';
import { mutantEnvironment } from '../../tests/support/mutant-processes.ts';
import type { Kill } from './kill-result.ts';

const root = join(import.meta.dirname, '../..');

export const isKilledByUnitTest = ({ killedBy }: Mutant): boolean => killedBy.endsWith('.test.ts');

export async function tryOnUnitTest(mutant: Mutant): Promise<Kill> {
  const { killedBy, requirement } = mutant;
  if (!(await failsWith(mutant, mutantEnvironment(mutant))))
    return { killers: [], killed: false, kitBugs: [] };

  const killed = !(await failsWith(mutant, {}));
  const failedControl = killed ? undefined : `npm test -- ${killedBy} -t ${requirement} fails`;
  return { killers: [killedBy], killed, failedControl, kitBugs: [] };
}

/** Whether a test of the requirement fails. A file that does not load is no such failure. */
async function failsWith(
  { killedBy, requirement }: Mutant,
  env: Readonly<Record<string, string>>,
): Promise<boolean> {
  const args = ['node_modules/vitest/vitest.mjs', 'run', killedBy, '-t', requirement, '--reporter=tap-flat'];
  const child = spawn(process.execPath, args, {
    cwd: root,
    env: { ...process.env, ...env },
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  const lines = (await text(child.stdout)).split('\n');
  return lines.some((line) => line.startsWith('not ok') && line.includes(requirement));
}
