/**
 * Finds and imports the files of the built-in cases. A clone reads the folders; in the package the build
 * replaces this module with one that contains the cases (tools/bundle-cases.ts).
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { CaseDefinition } from '../case.ts';

const home = fileURLToPath(new URL('..', import.meta.url));

/** Returns the paths of all case files, relative to `conformance/`, sorted. */
export function caseFiles(): string[] {
  return readdirSync(join(home, 'suites'), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.case.ts'))
    .map((file) => `suites/${file.replaceAll('\\', '/')}`)
    .sort();
}

/** Imports the default export of a case file. */
export const importCase = async (file: string): Promise<CaseDefinition | undefined> =>
  (await import(pathToFileURL(join(home, file)).href)).default;
