/**
 * Loads the code of a mutant: it imports modules of this project after one text in one source file was
 * replaced.
 *
 * Shape   a clone changes the source while Node.js loads it. The package has the modules compiled to
 *         CommonJS, in the file that tools/bundle-mutants.ts writes, and the texts of its mutants refer to
 *         that code.
 * Errors  if the text does not occur exactly once, the import fails.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { posix } from 'node:path';
import { compileFunction } from 'node:vm';
import { gunzipSync } from 'node:zlib';
import type { Mutant, Replacement } from '../../conformance/mutants/source/format.ts';
import { replaceOnce, replaceWhenLoaded } from '../../conformance/mutants/source/replace-when-loaded.ts';
import { resolveSourcesQuickly } from '../common/resolve-sources.ts';

export interface CompiledMutants {
  /** The code of each module, by its path in the clone. */
  readonly modules: Readonly<Record<string, string>>;
  readonly mutants: Mutant[];
}

export const compiledMutantsFile = 'mutants.json.gz';

/** In the compiled code this variable stands for `import.meta.url`. */
export const urlVariable = 'importMetaUrl';

let compiled: CompiledMutants | undefined;

/** Reads the compiled modules and mutants of the package. A clone has none. */
export function compiledMutants(): CompiledMutants | undefined {
  if (import.meta.url.endsWith('.ts')) return undefined;
  const file = new URL(compiledMutantsFile, import.meta.url);
  compiled ??= JSON.parse(gunzipSync(readFileSync(file)).toString());
  return compiled;
}

export interface ChangedProject {
  /** Imports a module by the path of its source file in the clone. */
  import<Exports>(path: string): Promise<Exports>;
  /** Whether an import has loaded the changed file. */
  isReplaced(): boolean;
}

export function changedProject(replacement: Replacement): ChangedProject {
  const modules = compiledMutants()?.modules;
  if (modules !== undefined) return fromCompiled(modules, replacement);
  resolveSourcesQuickly();
  return {
    import: async (path) => await import(new URL(`../../${path}`, import.meta.url).href),
    isReplaced: replaceWhenLoaded(replacement),
  };
}

function fromCompiled(modules: Readonly<Record<string, string>>, replacement: Replacement): ChangedProject {
  const requirePackage = createRequire(import.meta.url);
  const loaded = new Map<string, { exports: unknown }>();
  const load = (path: string): unknown => {
    if (loaded.has(path)) return loaded.get(path)!.exports;
    const module = { exports: {} };
    loaded.set(path, module);
    const code = path === replacement.file ? replaceOnce(modules[path]!, replacement) : modules[path]!;
    const require = (name: string): unknown =>
      name.startsWith('.') ? load(posix.join(path, '..', name)) : requirePackage(name);
    const run = compileFunction(code, ['module', 'require', urlVariable], { filename: path });
    run(module, require, import.meta.url);
    return module.exports;
  };
  return { import: async (path) => load(path) as never, isReplaced: () => loaded.has(replacement.file) };
}
