/**
 * Loads the cases for brokers: the files in `suites`, the generated cases of `properties`, and the user's
 * own. A case file that does not load, or whose id differs from its path, throws `BrokenSuite`.
 */
import type { CaseDefinition, CaseOutline } from '../case.ts';
import { caseFiles, importCase } from './case-files.ts';
import { caseIndex } from './case-index.ts';

/** A case file that cannot be used. */
export class BrokenSuite extends Error {
  override readonly name = 'BrokenSuite';
}

/** Returns the id that a case must have, which is its path below `suites/`. */
export const idOfFile = (file: string): string => file.replace(/^suites\//, '').replace(/\.case\.ts$/, '');

const ownCases: CaseDefinition[] = [];

/** Makes the cases of a user part of the suite of this process. */
export const addOwnCases = (cases: readonly CaseDefinition[]): void => void ownCases.push(...cases);

const byId = (a: CaseOutline, b: CaseOutline): number => (a.id < b.id ? -1 : 1);

const isProperty = (id: string): boolean => id.startsWith('properties/');

const loadProperties = async (): Promise<readonly CaseDefinition[]> =>
  (await import('../properties/property-cases.ts')).propertyCases;

/** Loads all cases for brokers with their code, also those of the user, in the order of their ids. */
export async function loadSuite(): Promise<CaseDefinition[]> {
  const definitions = await Promise.all(caseFiles().map(loadFile));
  return [...definitions, ...(await loadProperties()), ...ownCases].sort(byId);
}

/**
 * Lists the cases of `loadSuite` from the index, without their code. A file that is not in the index yet is
 * loaded, so it can be selected before `npm run update`.
 */
export async function outlineSuite(): Promise<CaseOutline[]> {
  const indexed = new Map(caseIndex.brokers.map((each) => [each.id, each]));
  const ofFiles = await Promise.all(caseFiles().map((file) => indexed.get(idOfFile(file)) ?? loadFile(file)));
  return [...ofFiles, ...caseIndex.brokers.filter(({ id }) => isProperty(id)), ...ownCases].sort(byId);
}

/**
 * Loads the cases with these ids, in this order. It throws `BrokenSuite` for an unknown id or a broken file.
 */
export async function loadCases(ids: readonly string[]): Promise<CaseDefinition[]> {
  const withoutFile = [...ownCases, ...(ids.some(isProperty) ? await loadProperties() : [])];
  return await Promise.all(
    ids.map((id) => withoutFile.find((each) => each.id === id) ?? loadFile(`suites/${id}.case.ts`)),
  );
}

/** Imports the case of a file. Throws `BrokenSuite` if that fails, or if its id does not match the path. */
async function loadFile(file: string): Promise<CaseDefinition> {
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
