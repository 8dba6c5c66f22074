/** The source files of a case, for digests that say whether it has to run again. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, normalize } from 'node:path';

const root = join(import.meta.dirname, '..');
const texts = new Map<string, string>();

/** A file of the clone, or nothing if it does not exist. */
export function sourceText(path: string): string {
  if (!texts.has(path))
    texts.set(path, existsSync(join(root, path)) ? readFileSync(join(root, path), 'utf8') : '');
  return texts.get(path)!;
}

/** The text of a case and of the helpers in its suite, its model and the test kit that it imports, directly or not. */
export function caseTexts(path: string, seen = new Map<string, string>()): Map<string, string> {
  if (seen.has(path)) return seen;
  const text = sourceText(path);
  seen.set(path, text);
  for (const [, specifier] of text.matchAll(/from '(\.[^']+\.ts)'/g)) {
    const imported = normalize(join(dirname(path), specifier!));
    if (/^conformance\/(suites|properties|testkit)\//.test(imported)) caseTexts(imported, seen);
  }
  return seen;
}
