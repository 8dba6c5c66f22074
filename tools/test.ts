/**
 * `npm test`: the unit and smoke tests, then the names of the others and their commands. Arguments go to
 * vitest; the long tests run only if an argument names their files or their project. Their names end with
 * `.long.test.ts`. Without arguments it lists only the tests that fail. The last line is
 * `N passed, N failed`, for programs.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseCLI } from 'vitest/node';
import { withCompileCache } from './compile-cache.ts';

const root = join(import.meta.dirname, '..');
const out = mkdtempSync(join(tmpdir(), 'ktck-test-'));
const summaryPath = join(out, 'vitest.json');
const vitest = join(root, 'node_modules/vitest/vitest.mjs');
const given = process.argv.slice(2);
const { filter, options } = parseCLI(['vitest', 'run', ...given], { allowUnknownOptions: true });
const isChosen = filter.length > 0 || options.project !== undefined;
const projects = isChosen ? [] : ['--project=smoke', '--project=unit'];
const quiet = [`--reporter=${join(root, 'tools/quiet-reporter.ts')}`, '--silent=passed-only'];
const shown = given.length > 0 ? ['--reporter=default'] : quiet;
const reporters = [...shown, '--reporter=json', `--outputFile.json=${summaryPath}`];
const args = [vitest, 'run', ...reporters, ...projects, ...given];
const run = spawnSync(process.execPath, args, { cwd: root, stdio: 'inherit', env: withCompileCache() });

const others = `
These were the unit tests, cases of the core mechanisms in both modes, and kafkajs on sockets. The other tests:
  npm run test:long       most cases with all versions, commands, guides, campaigns and the packed package
  npm run test:external   Apache Kafka, other products and real clients
  npm run mutants         all mutants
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
