/**
 * A plug-in for the build of the package: it replaces `conformance/runner/case-files.ts` with a module that
 * can import every case.
 */
import type { Plugin } from 'esbuild';
import { caseFiles } from '../conformance/runner/case-files.ts';

function moduleOf(files: readonly string[]): string {
  return [
    `const cases = { ${files.map((file) => `'${file}': () => import('../${file}')`).join(', ')} };`,
    'export const caseFiles = () => Object.keys(cases);',
    'export const importCase = async (file) => (await cases[file]()).default;',
  ].join('\n');
}

export const bundleCases: Plugin = {
  name: 'bundle-cases',
  setup(build) {
    build.onLoad({ filter: /runner[\\/]case-files\.ts$/ }, () => ({ contents: moduleOf(caseFiles()) }));
  },
};
