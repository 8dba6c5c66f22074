import { globSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { defineConfig } from 'vitest/config';

/** They replace a module of Node.js, which only Vite's module runner can do. */
const withMocks = ['tests/vectors/compressed-forms.test.ts'];

/**
 * `npm run test:long`: seeded campaigns, the cases on other setups and with other clients, mutants, the packed package, and the
 * tests that start a command many times.
 */
const long = [
  'adapters/reference/{same-verdicts,short-soak}.test.ts',
  'cli/{baseline,daily-loop,reference-cluster,shards}.test.ts',
  'cli/fuzz-and-compare.test.ts',
  'cli/io/{output,standard-streams}.test.ts',
  'cli/run/machine-trouble.test.ts',
  'conformance/inspect/bit-flips.test.ts',
  'docs/guides/{run-in-ci,run-your-own-cases,test-kit,test-your-client}.test.ts',
  'reference/simulation/simulation.test.ts',
  'tests/bad-input/{directories,frames,inspections,requests,settings}.test.ts',
  'tests/crash/kill.test.ts',
  'tests/guarantees/accounts.test.ts',
  'tests/guarantees/early-endings.test.ts',
  'tests/guarantees/{before-the-fault,situations,soak-endings,unanswered-questions}.test.ts',
  'tests/group-clients/members.test.ts',
  'tests/package/installed-package.test.ts',
  'tests/replication/replication.test.ts',
  'tests/subjects/{equal-nodes,example-cluster,limited,many-faults}.test.ts',
  'tests/subjects/{clients,leftovers,library,mutants,seen-once,several-brokers}.test.ts',
  'tests/subjects/{attach,bad-adapters,bad-subjects,first-entry,first-steps,launched}.test.ts',
  'tools/flags.test.ts',
  'tools/mutants/score/known-bugs.test.ts',
];

/** It takes longest. Projects start in the order of their names, so it has one of its own. */
const allCases = ['tests/subjects/reference.test.ts'];

/** Their tests run whole clusters, campaigns or exhaustive searches. */
const wholeSystems = ['reference/{hosts,simulation}/**', 'conformance/{campaigns,model,self}/**'];

const usesProcessesOrSockets = (path: string): boolean =>
  /'node:(child_process|net|tls|worker_threads)'/.test(readFileSync(join(import.meta.dirname, path), 'utf8'));

/** `npm run test:unit`, a part of `npm test`: the tests beside specification, reference and runner. */
const unit = globSync('{spec,reference,conformance}/**/*.test.ts', {
  cwd: import.meta.dirname,
  exclude: [...wholeSystems, ...long],
}).filter((path) => !usesProcessesOrSockets(path));

/** Node.js runs the sources as they are, and a worker keeps what it has loaded and compiled for the next file. */
const native = { experimental: { viteModuleRunner: false, nodeLoader: false }, isolate: false };

/** Tests lie beside what they test. */
export default defineConfig({
  test: {
    setupFiles: ['tests/support/property-seed.ts'],
    pool: 'forks',
    // Many tests wait for a broker, so that more of them than there are cores keep the machine busy.
    maxWorkers: availableParallelism() + 1,
    testTimeout: 120_000,
    hookTimeout: 60_000,
    unstubEnvs: true,
    restoreMocks: true,
    projects: [
      { extends: true, test: { name: 'cases', include: allCases, ...native } },
      {
        extends: true,
        test: {
          name: 'native',
          include: ['{spec,reference,conformance,adapters,cli,tools,bench,docs,tests}/**/*.test.ts'],
          exclude: [...allCases, ...withMocks, ...long, ...unit, '**/node_modules/**'],
          ...native,
        },
      },
      { extends: true, test: { name: 'unit', include: unit, ...native } },
      { extends: true, test: { name: 'long', include: long, ...native } },
      { extends: true, test: { name: 'mocks', include: withMocks } },
    ],
  },
});
