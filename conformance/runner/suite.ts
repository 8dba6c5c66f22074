/**
 * Loads all cases from `suites/**` and `properties/property-cases.ts`.
 *
 * Shape   `loadSuite()` returns the definitions in the order of their ids.
 * Errors  `BrokenSuite` if a case file does not load or its id differs from its path.
 */
import type { CaseDefinition } from '../case.ts';

/** A case file that cannot be used. */
export class BrokenSuite extends Error {
  override readonly name = 'BrokenSuite';
}

/** The id that a case must have: its path below `suites/`. */
export const idOfFile = (file: string): string => file.replace(/^suites\//, '').replace(/\.case\.ts$/, '');

const ownCases: CaseDefinition[] = [];

/** Makes the cases of a user part of the suite of this process. */
export const addOwnCases = (cases: readonly CaseDefinition[]): void => void ownCases.push(...cases);

export async function loadSuite(): Promise<CaseDefinition[]> {
  const { caseFiles } = await import('./case-files.ts');
  const definitions = await Promise.all(caseFiles().map(loadFile));
  const { propertyCases } = await import('../properties/property-cases.ts');
  return [...definitions, ...propertyCases, ...ownCases].sort((a, b) => (a.id < b.id ? -1 : 1));
}

/** Loads only these cases of `suites/`, which takes a clone a fraction of the time. */
export async function loadCases(ids: readonly string[]): Promise<CaseDefinition[]> {
  return await Promise.all(ids.map((id) => loadFile(`suites/${id}.case.ts`)));
}

async function loadFile(file: string): Promise<CaseDefinition> {
  const { importCase } = await import('./case-files.ts');
  let definition: CaseDefinition | undefined;
  try {
    definition = await importCase(file);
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
