import { globSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { resolve } from 'node:path';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** It only ends a test that hangs, so it is several times what a busy machine needs. */
const testTimeout = 600_000;
/** A test that states a longer timeout than this is a slow one. */
const quickMs = 120_000;

const filesOf = (pattern: string, exclude: string[] = []): string[] =>
  globSync(pattern, { cwd: import.meta.dirname, exclude: [...exclude, '**/node_modules/**'] });
const textOf = (path: string): string => readFileSync(resolve(import.meta.dirname, path), 'utf8');

/** Their tests run whole clusters, campaigns or exhaustive searches. */
const wholeSystems = ['reference/{hosts,simulation}/**', 'conformance/{campaigns,model,faulty-brokers}/**'];

const usesProcessesOrSockets = (text: string): boolean =>
  /'node:(child_process|net|tls|worker_threads)'/.test(text);

const statesLongTimeout = (text: string): boolean =>
  [...text.matchAll(/\btimeout: ([\d_]+)/g)].some(([, ms]) => Number(ms!.replaceAll('_', '')) > quickMs);

/** `npm run test:unit`: the quick tests beside specification, reference and runner. */
const unit = filesOf('{spec,reference,conformance}/**/*.test.ts', wholeSystems).filter(
  (path) => !usesProcessesOrSockets(textOf(path)) && !statesLongTimeout(textOf(path)),
);

/** `npm test` runs these and the unit tests. */
const smoke = filesOf('tests/smoke/*.test.ts');

/** `npm run test:long`: every other test. */
const long = filesOf('{spec,reference,conformance,adapters,cli,tools,bench,docs,tests}/**/*.test.ts').filter(
  (path) => !unit.includes(path) && !smoke.includes(path),
);

/** The whole runs on the reference take longest. Projects start in the order of their names, so they have one of their own. */
const allCases = long.filter((path) => /subjects.reference\b/.test(path));

/** They replace a module of Node.js, which only Vite's module runner can do. */
const withMocks = long.filter((path) => /\bvi\.(mock|doMock)\(/.test(textOf(path)));

/** Node.js runs the sources as they are, and a worker keeps what it has loaded and compiled for the next file. */
const native = { experimental: { viteModuleRunner: false, nodeLoader: false }, isolate: false };

/** The `limits` of tests/support/sim-run.ts are a long timeout too. */
const mayTakeMinutes = (text: string): boolean =>
  statesLongTimeout(text) || /\blimits\b[^;]*sim-run/.test(text);

/**
 * In a fresh clone vitest starts the largest files first. Some of the slowest are small, such as the test of the package,
 * and would run alone at the end.
 */
class SlowFilesFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    const slow = sorted.filter(({ moduleId }) => mayTakeMinutes(textOf(moduleId)));
    return [...slow, ...sorted.filter((file) => !slow.includes(file))];
  }
}

/** Tests lie beside what they test. */
export default defineConfig({
  test: {
    setupFiles: ['tests/support/property-seed.ts'],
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
      { extends: true, test: { name: 'smoke', include: smoke, ...native } },
      { extends: true, test: { name: 'unit', include: unit, ...native } },
      { extends: true, test: { name: 'cases', include: allCases, ...native } },
      {
        extends: true,
        test: { name: 'long', include: long, exclude: [...allCases, ...withMocks], ...native },
      },
      { extends: true, test: { name: 'mocks', include: withMocks } },
    ],
  },
});
