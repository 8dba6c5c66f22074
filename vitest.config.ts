import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** It only ends a test that hangs, so it is several times what a busy machine needs. */
const testTimeout = 600_000;

const folders = '{spec,reference,conformance,adapters,cli,tools,bench,docs,tests}';

/** `npm run test:long`: tests of whole clusters, commands and campaigns. */
const long = `${folders}/**/*.long.test.ts`;
/** They replace a module of Node.js, which only Vite's module runner can do. */
const withMocks = `${folders}/**/*.mocks.long.test.ts`;
const allCases = 'tests/subjects/reference.long.test.ts';
/** The files for which `.ci/run` has no time. */
const skipped =
  process.env.KTCK_SKIP_SLOW === '1' ? readFileSync('.ci/slow-tests', 'utf8').trim().split('\n') : [];
/** `npm test` runs these and the unit tests. */
const smoke = 'tests/smoke/*.test.ts';

/**
 * Node.js runs the sources as they are, and a worker keeps what it has loaded and compiled for the next file.
 */
const native = { experimental: { viteModuleRunner: false, nodeLoader: false }, isolate: false };

/** kafkajs sets a timer with a negative delay whenever a connection is not throttled. */
const withoutTimerWarning = '--disable-warning=TimeoutNegativeWarning';

const slowest = [
  'subjects/clients.',
  'subjects/reference.',
  'installed-package.',
  'same-verdicts.',
  'short-soak.',
  'io/output.',
  'cli/shards.',
  'known-bugs.',
  'daily-loop.',
  'mutants.long',
  'replication.long',
  'soak-endings.',
  'several-brokers.',
];

/**
 * In a fresh clone vitest starts the largest files first. Some of the slowest are small, such as the test of
 * the package, and would run alone at the end.
 */
class SlowFilesFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    const slow = sorted.filter(({ moduleId }) => slowest.some((part) => moduleId.includes(part)));
    return [...slow, ...sorted.filter((file) => !slow.includes(file))];
  }
}

/** Tests lie beside what they test. */
export default defineConfig({
  test: {
    setupFiles: ['tests/support/property-seed.ts'],
    exclude: ['**/node_modules/**', 'docs/site/**'],
    pool: 'forks',
    sequence: { sequencer: SlowFilesFirst },
    // Many tests wait for a broker, so that more of them than there are cores keep the machine busy.
    maxWorkers: availableParallelism() + 1,
    // With all cases the tests that otherwise take a sample need much longer.
    testTimeout: process.env.KTCK_ALL_CASES === '1' ? 3_600_000 : testTimeout,
    hookTimeout: 60_000,
    unstubEnvs: true,
    restoreMocks: true,
    projects: [
      {
        extends: true,
        test: { name: 'smoke', include: [smoke], execArgv: [withoutTimerWarning], ...native },
      },
      {
        extends: true,
        test: { name: 'unit', include: [`${folders}/**/*.test.ts`], exclude: [long, smoke], ...native },
      },
      { extends: true, test: { name: 'cases', include: [allCases], ...native } },
      {
        extends: true,
        test: { name: 'long', include: [long], exclude: [allCases, withMocks, ...skipped], ...native },
      },
      { extends: true, test: { name: 'mocks', include: [withMocks] } },
    ],
  },
});
