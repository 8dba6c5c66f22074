/**
 * A pass needs more evidence than a failure. Any case can violate a requirement, but only a case that is
 * known to fail on one of its mutants (the reference broker with a deliberate bug) can meet it. That includes
 * the case's form for ZooKeeper mode. `npm run update` derives these *deciding cases*, and the feature of
 * each case.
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
