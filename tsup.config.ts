import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, rmSync, writeFileSync } from 'node:fs';
import { defineConfig, type Options } from 'tsup';
import { loadMutants } from './adapters/reference/mutant-adapter.ts';
import { bundleCases } from './tools/bundle-cases.ts';
import { bundleCommand } from './tools/bundle-command.ts';
import { bundleMutants } from './tools/bundle-mutants.ts';

/**
 * The schemas, and files that are read at run time: the vectors of cases for libraries, and the adapters of
 * `ktck init`.
 */
const data = [
  'spec/schemas',
  'spec/vectors',
  'spec/fixtures/batches',
  'spec/fixtures/wire',
  'spec/fixtures/client-requests.json',
  'examples',
  'cli/real-clients/programs',
  'cli/repro/programs',
];
const isShipped = (path: string): boolean => !/\.test\.ts$|vitest-project/.test(path);

const shared: Options = {
  target: 'node26',
  platform: 'node',
  sourcemap: false,
  outDir: 'dist',
  esbuildPlugins: [bundleCases],
  // Names stay, and lines stay short enough for the excerpt that Node.js prints with an uncaught error.
  minifyWhitespace: true,
  esbuildOptions: (options) => void Object.assign(options, { lineLimit: 200 }),
};
const library = { index: 'index.ts', fixtures: 'fixtures.ts', properties: 'properties.ts' };

// The three builds run at the same time, so none of them may empty the folder.
rmSync('dist', { recursive: true, force: true });

// fast-check is only an ES module, which CommonJS declarations cannot import with `--module node16`. So these
// declarations are copied. tsup has no hook for the time when they exist.
process.once('exit', (exitCode) => {
  if (exitCode === 0 && existsSync('dist/properties.d.cts'))
    cpSync('dist/properties.d.cts', 'dist/properties.d.ts');
});

/** The published package: the command and the library. */
export default defineConfig([
  {
    ...shared,
    entry: {
      ...library,
      'sim-worker': 'cli/sim/sim-worker.ts',
      'mutant-worker': 'adapters/reference/mutant-worker.ts',
      'file-watcher': 'adapters/launch/faults/file-watcher.ts',
      'mutant-client': 'adapters/client/mutant-client.ts',
    },
    format: ['esm'],
    splitting: true,
    onSuccess: async () => {
      for (const folder of data) cpSync(folder, `dist/${folder}`, { recursive: true, filter: isShipped });
      // Both formats have the same declarations.
      for (const name of ['index', 'fixtures'])
        writeFileSync(`dist/${name}.d.ts`, `export * from './${name}.cjs';\n`);
      await bundleCommand(Object.keys(library), 'dist');
      await bundleMutants(await loadMutants(), 'dist');
      execFileSync(process.execPath, ['tools/write-derived-pages.ts'], { stdio: 'inherit' });
    },
  },
  // For Jest, whose `require` cannot load ES modules.
  { ...shared, entry: library, format: ['cjs'], shims: true },
  { ...shared, entry: library, format: ['cjs'], dts: { only: true } },
]);
