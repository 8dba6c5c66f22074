/**
 * Tests `exec:COMMAND`: a broker that chooses its port, and is configured, killed and restarted by the
 * runner.
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { execAdapter } from '../../adapters/exec/exec-adapter.ts';
import type { Control } from '../../adapters/launch/launch-options.ts';
import { runSubject } from '../../cli/run/run-subject.ts';
import { accountLines } from '../../conformance/reports/account-text.ts';
import { Progress } from '../../conformance/reports/progress.ts';
import { standardScreen } from '../../conformance/reports/terminal.ts';
import { folderOfFile } from '../support/temporary-folder.ts';

const folder = folderOfFile('ktck-exec-');
const broker = join(import.meta.dirname, '../support/exec-broker.ts');

const run = async (
  command: string,
  select: readonly string[],
  control: readonly Control[] = [],
): ReturnType<typeof runSubject> =>
  await runSubject({
    address: `exec:${command}`,
    adapter: execAdapter({ control }),
    selection: { select, skip: [], reqs: [], levels: [] },
    out: join(folder, 'report'),
    jobs: 1,
    progress: new Progress({ ...standardScreen(), write: () => undefined }),
    argv: [],
  });

test('the broker gets its configuration, keeps its data and prints its address', async () => {
  const cases = [
    'produce/invalid-acks[version=9]',
    'idempotence/restart[how=kill]',
    'metadata/creation-switched-off',
  ];
  const control = ['kill', 'restart', 'config'] as const;
  const { report, exitCode } = await run(`exec "${process.execPath}" ${broker}`, cases, control);
  expect([...new Set(report!.cases.map(({ caseId, verdict }) => `${caseId} ${verdict}`))].sort()).toEqual([
    'idempotence/restart pass',
    'metadata/creation-switched-off pass',
    'produce/invalid-acks pass',
    'restart/after-tests pass',
  ]);
  expect(exitCode).toBe(0);
}, 180_000);

test.each([
  ['no address', '{"ready": true}', 'expected a line like {"ready": true, "bootstrap": ["127.0.0.1:49213"]}'],
  ['another host', '{"ready": true, "bootstrap": ["192.0.2.1:9092"]}', 'expected a line like'],
  ['broken JSON', '{"ready": true, "boot', 'expected a line like'],
])('a line with %s is refused', async (_, line, sentence) => {
  const file = join(folder, 'line');
  writeFileSync(file, `${line}\n`);
  await expect(run(`cat ${file}; sleep 60`, ['produce/invalid-acks'])).rejects.toThrow(sentence);
});

test('the report has the output and the exit code of a broker that closes its port before it ends', async () => {
  const crashing = join(folder, 'crashing.cjs');
  writeFileSync(
    crashing,
    `const fs = require('node:fs'), { mkdirSync } = fs;
     fs.mkdirSync = (path, options) => (path.includes('invalid-acks') ? process.exit() : mkdirSync(path, options));`,
  );
  const command = `"${process.execPath}" -r ${crashing} ${broker}; echo 'panic: x'; sleep 2; exit 42`;
  const { report, frames } = await run(command, ['produce/invalid-acks[version=9]']);
  const [result] = report!.cases;
  expect(accountLines(result!).join('\n'), `${result!.verdict}: ${result!.reason}`).toMatch(
    /prints: panic: x.*node 1 {2}ended with code 42/s,
  );
  const output = frames.get(result!.evidence.find(({ of }) => of === 'node 1')!.path);
  expect(new TextDecoder().decode(output)).toMatch(/\d s {2}panic: x\n.*ended with code 42/);
}, 180_000);
