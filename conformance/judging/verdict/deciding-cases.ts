/**
 * The cases that can meet each requirement, and the feature of each case. `npm run update` derives both from
 * the mutants and cases.
 */
import { grouped } from '../../driver/grouped.ts';
import table from './deciding-cases.json' with { type: 'json' };

/**
 * For each mutant of a requirement, the cases that it fails. A requirement without a mutant has the case that
 * it names.
 */
export const decidingCases: Readonly<Record<string, readonly (readonly string[])[]>> = table.requirements;

const byFeature = grouped(Object.entries(table.features), ([, feature]) => feature);

export const casesOfFeature = (id: string): string[] => (byFeature.get(id) ?? []).map(([caseId]) => caseId);
