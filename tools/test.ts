/**
 * `npm test`: the tests that need nothing but npm, then the names of the others and their commands. Arguments go to vitest; the long
 * tests run only if an argument names their files or their project.
 * The last line is `N passed, N failed`, for programs.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { withCompileCache } from './compile-cache.ts';

const root = join(import.meta.dirname, '..');
const out = mkdtempSync(join(tmpdir(), 'ktck-test-'));
const summaryPath = join(out, 'vitest.json');
const vitest = join(root, 'node_modules/vitest/vitest.mjs');
const reporters = ['--reporter=default', '--reporter=json', `--outputFile.json=${summaryPath}`];
const given = process.argv.slice(2);
const isChosen = given.some((word) => !word.startsWith('-') || word.startsWith('--project'));
const args = [vitest, 'run', ...reporters, ...(isChosen ? [] : ['--project=!long']), ...given];
const run = spawnSync(process.execPath, args, { cwd: root, stdio: 'inherit', env: withCompileCache() });

const others = `
Long cases ran in short forms. Not run here: their full forms, seeded campaigns, some mutants, the longer tests
of commands and the packed package (npm run test:long); kcat, the librdkafka mock,
Apache Kafka and the fixture generators (npm run test:external); all mutants (npm run mutants); the benchmarks (npm run bench).
`;
if (!isChosen) process.stdout.write(others);
if (existsSync(summaryPath)) {
  const { numPassedTests, numFailedTests, numPendingTests, numFailedTestSuites } = JSON.parse(
    readFileSync(summaryPath, 'utf8'),
  );
  const failed = numFailedTests + (numFailedTests === 0 ? numFailedTestSuites : 0);
  process.stdout.write(
    `${numPassedTests} passed, ${failed} failed${numPendingTests ? `, ${numPendingTests} skipped` : ''}\n`,
  );
}
rmSync(out, { recursive: true, force: true });
process.exitCode = run.status ?? 1;
