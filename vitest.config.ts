import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { defineConfig } from 'vitest/config';
import { SlowFilesFirst } from './tools/test/sequencer.ts';

/** It only ends a test that hangs, so it is several times what a busy machine needs. */
const testTimeout = 600_000;

const folders = '{spec,reference,conformance,adapters,cli,tools,bench,docs,tests}';

/** `npm run test:long`: tests of whole clusters, commands and campaigns. */
const long = `${folders}/**/*.long.test.ts`;
const allCases = 'tests/subjects/reference.long.test.ts';
/** `npm test` runs these and the unit tests. */
const smoke = 'tests/smoke/*.test.ts';

/**
 * Node.js runs the sources as they are, and a worker keeps what it has loaded and compiled for the next file.
 */
const native = { experimental: { viteModuleRunner: false, nodeLoader: false }, isolate: false };

/** kafkajs sets a timer with a negative delay whenever a connection is not throttled. */
const withoutTimerWarning = '--disable-warning=TimeoutNegativeWarning';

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
    // The addresses of the tests stay out of the developer's home directory.
    env: { XDG_STATE_HOME: join(import.meta.dirname, 'node_modules/.cache/state') },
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
        test: { name: 'long', include: [long], exclude: [allCases], ...native },
      },
    ],
  },
});
