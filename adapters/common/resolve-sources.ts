/**
 * A clone runs from thousands of source files, which import each other by their exact paths. Node.js would
 * spend a quarter of the start on looking for symbolic links and `package.json` for each import. The
 * installed package is bundled, and needs none of this.
 */
import * as module from 'node:module';

export function resolveSourcesQuickly(): void {
  if (!import.meta.url.endsWith('.ts')) return;
  const folders = ['adapters', 'cli', 'conformance', 'reference', 'spec', 'tests', 'tools'].map(
    (name) => new URL(`../../${name}/`, import.meta.url).href,
  );
  module.registerHooks({
    resolve(specifier, context, nextResolve) {
      const { parentURL = '' } = context;
      const isSource = /^\..*\.ts$/.test(specifier) && folders.some((each) => parentURL.startsWith(each));
      return isSource
        ? { url: new URL(specifier, parentURL).href, format: 'module-typescript', shortCircuit: true }
        : nextResolve(specifier, context);
    },
  });
}
