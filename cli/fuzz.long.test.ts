/** Tests how `ktck fuzz` keeps to its budget, on the simulated reference. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runInProcess } from '../tests/support/in-process.ts';
import { folderOfTest } from '../tests/support/temporary-folder.ts';
import { readReport } from './io/read-report.ts';

test('after the budget, a sequence has as many rounds as in an ordinary run', async () => {
  const folder = folderOfTest('ktck-fuzz-');
  const id = 'properties/fault-rounds-on-one-broker';
  const roundsOf = async (command, ...flags) => {
    const words = [command, 'builtin:reference', '--select', id, '--seed', '1', '--out', command, ...flags];
    const { status, stderr } = await runInProcess(folder, words);
    expect(status, stderr).toBe(0);
    return readReport(join(folder, command)).cases.find(({ caseId }) => caseId === id).vacuity.got.rounds;
  };
  const usual = await roundsOf('run');
  expect(usual).toBeGreaterThan(0);
  expect(await roundsOf('fuzz', '--budget', '1ms')).toBe(usual);
});
