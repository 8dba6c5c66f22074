/**
 * The cases that can meet each requirement, and the feature of each case. `npm run update` derives both from
 * the mutants and cases.
 */
import table from './deciding-cases.json' with { type: 'json' };

/**
 * For each mutant of a requirement, the cases that it fails: its `killedBy` and its `secondCase`. A
 * requirement without a mutant has the cases of mutants/source/named-cases.ts, or else the only one that
 * checks it.
 */
export const decidingCases: Readonly<Record<string, readonly (readonly string[])[]>> = table.requirements;

const byFeature = Map.groupBy(Object.entries(table.features), ([, feature]) => feature);

export const casesOfFeature = (id: string): string[] => (byFeature.get(id) ?? []).map(([caseId]) => caseId);
