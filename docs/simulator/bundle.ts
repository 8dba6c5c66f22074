/**
 * Bundles the reference for a browser: as it is, or with the change of one mutant.
 *
 * Shape   the ports that need Node.js are replaced. No scenario compresses, logs in or sends a regular
 *         expression.
 * Errors  throws if the mutant does not fit its file, or if anything else imports a module of Node.js.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { build, type Plugin } from 'esbuild';
import type { Mutant } from '../../conformance/mutants/source/format.ts';
import { replaceOnce } from '../../conformance/mutants/source/replace-when-loaded.ts';
import type { Session } from './model/session.ts';

const root = join(import.meta.dirname, '../..');

const withoutNode: Plugin = {
  name: 'ports without Node.js',
  setup(bundler) {
    bundler.onLoad(
      { filter: /hosts[/\\]node[/\\]ports[/\\](compression|cryptography|digest|expressions)\.ts$/ },
      () => ({
        contents: `export const nodeCompression = undefined, nodeCryptography = undefined, nodeDigest = undefined;
        export const nodeExpressions = { compile: () => undefined };`,
      }),
    );
  },
};

const mutated = (mutant: Mutant): Plugin => ({
  name: mutant.id,
  setup(bundler) {
    bundler.onLoad({ filter: /\.ts$/ }, ({ path }) => {
      if (path !== join(root, mutant.file)) return undefined;
      return { contents: replaceOnce(readFileSync(path, 'utf8'), mutant), loader: 'ts' };
    });
  },
});

/** A script that puts the exports of the file into the variable `bundled`. */
async function scriptOf(file: string, mutant: Mutant | undefined): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: [join(import.meta.dirname, file)],
    globalName: 'bundled',
    plugins: [withoutNode, ...(mutant ? [mutated(mutant)] : [])],
    bundle: true,
    minify: true,
    format: 'iife',
    target: 'es2023',
    write: false,
  });
  return outputFiles[0]!.text;
}

export const workerScript = (mutant?: Mutant): Promise<string> => scriptOf('worker.ts', mutant);

/**
 * The class `Session` with a copy of the reference of its own, so that one process can run several mutants.
 */
export const sessionWith = async (mutant?: Mutant): Promise<typeof Session> =>
  new Function(`${await scriptOf('model/session.ts', mutant)}; return bundled.Session;`)();
