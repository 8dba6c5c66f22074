import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';

/** Tests lie beside what they test; `npm test` runs them all. Longer campaigns have commands of their own. */
export default defineConfig({
  test: {
    include: ['{spec,reference,conformance,adapters,cli,tools,bench,docs,tests}/**/*.test.ts'],
    setupFiles: ['tests/support/property-seed.ts'],
    pool: 'forks',
    // Many tests wait for a broker, so that two of them share a core well.
    maxWorkers: Math.max(2, availableParallelism() - 1),
    testTimeout: 60_000,
    hookTimeout: 60_000,
  },
});
