/**
 * Loads all cases from `suites/**` and `properties/**`. In a clone it reads the folders; the published package contains the generated index.
 *
 * Shape   `loadSuite()` returns the definitions in the order of their ids; generate-index.ts writes `suites/index.ts`.
 * Errors  `BrokenSuite` if a case file does not load or its id differs from its path.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { CaseDefinition } from '../case.ts';

/** A case file that cannot be used. */
export class BrokenSuite extends Error {
  override readonly name = 'BrokenSuite';
}

const home = fileURLToPath(new URL('..', import.meta.url));

/** The paths of all case files, relative to `conformance/`, sorted. */
export function caseFiles(): string[] {
  const below = (folder: string, ending: string): string[] =>
    readdirSync(join(home, folder), { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith(ending))
      .map((file) => `${folder}/${file.replaceAll('\\', '/')}`);
  return [...below('suites', '.case.ts'), ...below('properties', '.property.ts')].sort();
}

/** The id that a case must have: its path below `suites/`, or its path with `properties/`. */
export const idOfFile = (file: string): string =>
  file.replace(/^suites\//, '').replace(/\.(case|property)\.ts$/, '');

const ownCases: CaseDefinition[] = [];

/** Makes the cases of a user part of the suite of this process. */
export const addOwnCases = (cases: readonly CaseDefinition[]): void => void ownCases.push(...cases);

export const isOwnCase = (id: string): boolean => id.startsWith('own/');

export async function loadSuite(): Promise<CaseDefinition[]> {
  const definitions = isClone ? await Promise.all(caseFiles().map(loadFile)) : await loadIndex();
  return [...definitions, ...ownCases].sort((a, b) => (a.id < b.id ? -1 : 1));
}

/** Loads only these cases of `suites/`, which takes a clone a fraction of the time. */
export async function loadCases(ids: readonly string[]): Promise<CaseDefinition[]> {
  if (isClone) return await Promise.all(ids.map((id) => loadFile(`suites/${id}.case.ts`)));
  return (await loadIndex()).filter(({ id }) => ids.includes(id));
}

const isClone = import.meta.url.endsWith('.ts');

async function loadIndex(): Promise<CaseDefinition[]> {
  return [...(await import('../suites/index.ts')).cases];
}

async function loadFile(file: string): Promise<CaseDefinition> {
  let definition: CaseDefinition | undefined;
  try {
    const module = (await import(pathToFileURL(join(home, file)).href)) as { default?: CaseDefinition };
    definition = module.default;
  } catch (error) {
    throw new BrokenSuite(
      `conformance/${file} does not load: ${error instanceof Error ? error.message : String(error)}`,
    );
  }
  if (!definition) throw new BrokenSuite(`conformance/${file} has no default export.`);
  if (definition.id !== idOfFile(file)) {
    throw new BrokenSuite(
      `conformance/${file} has the id ${definition.id}, but its path requires ${idOfFile(file)}.`,
    );
  }
  return definition;
}
