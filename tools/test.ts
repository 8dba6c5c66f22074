/**
 * `npm test`: the unit and smoke tests, then the names of the others and their commands. Arguments go to
 * vitest; the long tests run only if an argument names their files or their project. Their names end with
 * `.long.test.ts`. Without arguments it lists only the tests that fail. The last line is
 * `N passed, N failed`, for programs.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseCLI } from 'vitest/node';
import { quoted } from '../spec/protocol/shell-word.ts';
import { repetitionLine, sampleSeed } from '../tests/support/sample-seed.ts';
import { withCompileCache } from './compile-cache.ts';
import { leftOutFiles } from './test/sampled-files.ts';
import { committedTimings, measuredTimings, readTimings } from './test/timings.ts';

const help = `Runs tests with vitest, which gets all other arguments (npx vitest --help). They need nothing but npm.

  npm test                            the unit tests, the tests of npm start for the core mechanisms, kafkajs on sockets,
                                      and up to five cases and mutants that differ from the branch main
  npm test -- FILE                    one file, also a long one
  npm test -- --project=unit          only the unit tests
  npm run test:long                   the files *.long.test.ts
  npm run test:long -- --shard=1/4    a quarter of these, by their timings
  npm run test:long -- --sample-files leaves out nine tenths of most slow files, as .ci/run does

The long tests run the ordinary cases with all their versions on the reference, and test commands, guides and the
packed package. They take samples of the cases situations/*, random histories, campaigns and large tables, and of the cases in
ZooKeeper mode, on sockets and on several brokers. They try 15 mutants, new and changed ones first.
The day of the last commit chooses the samples, and each run prints the command that repeats it. The tests against false
passes and false excuses take no samples.

  KTCK_SAMPLE=2       takes these samples instead of those of that day; without git the default is 1
  KTCK_SEED=2         changes what happens in the simulations and properties (by default 1), and takes these samples
  KTCK_ALL_CASES=1    runs everything instead of samples, and also the few tests that take about a minute or more

Each run writes the timings of its files to ${measuredTimings}. Copy that file to ${committedTimings}
to renew the order of the files and their shards.
`;
if (process.argv.includes('--help')) {
  process.stdout.write(help);
  process.exit();
}

const root = join(import.meta.dirname, '..');
const out = mkdtempSync(join(tmpdir(), 'ktck-test-'));
const summaryPath = join(out, 'vitest.json');
const vitest = join(root, 'node_modules/vitest/vitest.mjs');
const given = process.argv.slice(2);
const leftOut = given.includes('--sample-files')
  ? leftOutFiles(readTimings(join(root, committedTimings)), sampleSeed())
  : [];
// The projects of vitest ignore its flag --exclude.
const inSample = (): string[] =>
  globSync('**/*.long.test.ts', { cwd: root, exclude: ['node_modules', ...leftOut] });
const forVitest = given.flatMap((word) => (word === '--sample-files' ? inSample() : word));
const { filter, options } = parseCLI(['vitest', 'run', ...forVitest], { allowUnknownOptions: true });
const isChosen = filter.length > 0 || options.project !== undefined;
const projects = isChosen ? [] : ['--project=smoke', '--project=unit'];
const quiet = [`--reporter=${join(root, 'tools/test/quiet-reporter.ts')}`, '--silent=passed-only'];
const shown = given.length > 0 ? ['--reporter=default'] : quiet;
const timing = `--reporter=${join(root, 'tools/test/timing-reporter.ts')}`;
const reporters = [...shown, timing, '--reporter=json', `--outputFile.json=${summaryPath}`];
const args = [vitest, 'run', ...reporters, ...projects, ...forVitest];

// Only long tests take samples. A commit during the run must not change them.
const env = { ...withCompileCache(), KTCK_SAMPLE: String(sampleSeed()) };
const repetition = isChosen ? repetitionLine(['npm test --', ...given.map(quoted)].join(' ')) : '';
process.stdout.write(repetition);
if (leftOut.length > 0) process.stdout.write(`This sample leaves out:\n  ${leftOut.sort().join('\n  ')}\n`);
const run = spawnSync(process.execPath, args, { cwd: root, stdio: 'inherit', env });
if (run.status !== 0) process.stdout.write(repetition);

const others = `
These were the unit tests, one test for each requirement of the core mechanisms, and kafkajs on sockets.
The other tests:
  npm start               one test for each requirement, also of groups, transactions and security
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
