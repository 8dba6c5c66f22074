/**
 * The code of cases and other files, for digests that suggest what to run first.
 *
 * Shape   comments, types, formatting and imports are left out. So are the helpers of a case: one full run
 *         before a release covers the test kit and the runner.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { transformSync } from 'esbuild';

const root = join(import.meta.dirname, '..');
const texts = new Map<string, string>();
const codes = new Map<string, string>();

/** A file of the clone, or nothing if it does not exist. */
export function sourceText(path: string): string {
  if (!texts.has(path))
    texts.set(path, existsSync(join(root, path)) ? readFileSync(join(root, path), 'utf8') : '');
  return texts.get(path)!;
}

/** Returns the text of a file; for TypeScript, only its code. */
export function sourceCode(path: string): string {
  if (!path.endsWith('.ts')) return sourceText(path);
  if (!codes.has(path)) {
    const body = sourceText(path).replace(/^import [^;]*;$/gm, '');
    codes.set(path, transformSync(body, { loader: 'ts', minifyWhitespace: true }).code);
  }
  return codes.get(path)!;
}

/** The path of the file that defines a case. */
export const caseFile = (id: string): string =>
  id.startsWith('properties/')
    ? 'conformance/properties/property-cases.ts'
    : `conformance/suites/${id}.case.ts`;

/** The code in the file of a case. */
export const caseCode = (id: string): string => sourceCode(caseFile(id));
