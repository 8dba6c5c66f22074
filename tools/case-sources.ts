/**
 * The code of cases and other files, for digests that say whether something has to run again.
 *
 * Shape   comments, types, formatting and the functions of a helper that the case does not use are left out, so that they cause no run.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildSync, transformSync } from 'esbuild';

const root = join(import.meta.dirname, '..');
const texts = new Map<string, string>();
const codes = new Map<string, string>();

/** A file of the clone, or nothing if it does not exist. */
export function sourceText(path: string): string {
  if (!texts.has(path))
    texts.set(path, existsSync(join(root, path)) ? readFileSync(join(root, path), 'utf8') : '');
  return texts.get(path)!;
}

/** Of a TypeScript file only its code. */
export function sourceCode(path: string): string {
  if (!path.endsWith('.ts')) return sourceText(path);
  if (!codes.has(path))
    codes.set(path, transformSync(sourceText(path), { loader: 'ts', minifyWhitespace: true }).code);
  return codes.get(path)!;
}

const fileOf = (id: string): string =>
  id.startsWith('properties/') ? `conformance/${id}.property.ts` : `conformance/suites/${id}.case.ts`;

/** What the runner provides to every case. */
const external = [
  'spec/*',
  'conformance/case.ts',
  ...['driver', 'wire', 'history', 'inspect'].map((name) => `conformance/${name}/*`),
];

/** The code of each case, with all that it uses of its suite, its model and the test kit. One call for many cases is much faster. */
export function caseCodes(ids: readonly string[]): string[] {
  const missing = [...new Set(ids)].filter((id) => !codes.has(id));
  if (missing.length > 0) bundle(missing);
  return ids.map((id) => codes.get(id)!);
}

function bundle(ids: readonly string[]): void {
  const { outputFiles } = buildSync({
    absWorkingDir: root,
    entryPoints: ids.map((id, at) => ({ in: fileOf(id), out: String(at) })),
    external: external.map((path) => `./${path}`),
    packages: 'external',
    platform: 'node',
    format: 'esm',
    bundle: true,
    minifyWhitespace: true,
    outdir: 'unused',
    write: false,
  });
  for (const { path, text } of outputFiles) {
    const at = Number(/(\d+)\.js$/.exec(path)![1]);
    // Imports stay even if only unused functions need them.
    codes.set(ids[at]!, text.replace(/import(\{[^}]*\}from| [\w$]+ from)?"[^"]+";/g, ''));
  }
}
