import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';

/** They replace a module of Node.js, which only Vite's module runner can do. */
const withMocks = ['tests/vectors/compressed-forms.test.ts'];

/** Tests lie beside what they test; `npm test` runs them all. Longer campaigns have commands of their own. */
export default defineConfig({
  test: {
    setupFiles: ['tests/support/property-seed.ts'],
    pool: 'forks',
    // Many tests wait for a broker, so that more of them than there are cores keep the machine busy.
    maxWorkers: availableParallelism() + 1,
    testTimeout: 60_000,
    hookTimeout: 60_000,
    unstubEnvs: true,
    restoreMocks: true,
    projects: [
      {
        extends: true,
        test: {
          name: 'native',
          include: ['{spec,reference,conformance,adapters,cli,tools,bench,docs,tests}/**/*.test.ts'],
          exclude: [...withMocks, '**/node_modules/**'],
          // Node.js runs the sources as they are, and a worker keeps what it has loaded and compiled for the next file.
          experimental: { viteModuleRunner: false, nodeLoader: false },
          isolate: false,
        },
      },
      { extends: true, test: { name: 'mocks', include: withMocks } },
    ],
  },
});
