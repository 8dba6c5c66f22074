/**
 * Opens a mutant in the current thread. Only the changed file and the modules that import it are loaded
 * again, so the others stay compiled. Unlike `openMutant`, this cannot end a mutant that loops, and it never
 * frees the modules.
 */
import { readFileSync } from 'node:fs';
import { registerHooks, stripTypeScriptTypes } from 'node:module';
import type { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import type { Bug } from '../../conformance/mutants/source/format.ts';
import { changesOf, replaceOnce } from '../../conformance/mutants/source/replace-when-loaded.ts';

const urlOf = (path: string): string => new URL(`../../${path}`, import.meta.url).href;
const entry = urlOf('adapters/reference/reference-adapter.ts');
const sourceOf = (url: string): string => readFileSync(new URL(url), 'utf8');

const importers = new Map<string, string[]>([[entry, []]]);
for (const url of importers.keys())
  for (const [, path] of sourceOf(url).matchAll(
    /^(?:import|export) (?!type )[^;]*? from '(\.[^']*\.ts)';/gm,
  )) {
    const imported = new URL(path!, url).href;
    importers.set(imported, [...(importers.get(imported) ?? []), url]);
  }

const stripped = new Map<string, string>();
let loaded = 0;

function codeOf(url: string, mutant: Bug): string {
  const changes = changesOf(mutant).filter(({ file }) => urlOf(file) === url);
  if (changes.length > 0) return stripTypeScriptTypes(changes.reduce(replaceOnce, sourceOf(url)));
  if (!stripped.has(url)) stripped.set(url, stripTypeScriptTypes(sourceOf(url)));
  return stripped.get(url)!;
}

/** Returns `openSimulated` of the mutant. */
export async function loadInThread(mutant: Bug): Promise<typeof openSimulated> {
  const files = changesOf(mutant).map(({ file }) => file);
  const foreign = files.find((file) => !importers.has(urlOf(file)));
  if (foreign) throw new Error(`${foreign} is not loaded by the reference`);

  const affected = new Set(files.map(urlOf));
  for (const url of affected) for (const importer of importers.get(url)!) affected.add(importer);
  const query = `?mutant-${++loaded}`;
  const hooks = registerHooks({
    resolve(specifier, context, next) {
      const url = new URL(specifier, context.parentURL).href;
      return affected.has(url) ? { url: url + query, shortCircuit: true } : next(specifier, context);
    },
    load: (url, context, next) =>
      url.endsWith(query)
        ? { format: 'module', source: codeOf(url.slice(0, -query.length), mutant), shortCircuit: true }
        : next(url, context),
  });
  try {
    return (await import(entry + query)).openSimulated;
  } finally {
    hooks.deregister();
  }
}
