/**
 * Divides the tests of `npm start` into batches, in the order of the rows that it prints.
 *
 * Shape   pure functions. Each batch gets new clusters, so the results do not depend on the number of
 *         threads.
 */
import type { CaseDefinition, CaseOutline } from '../../conformance/case.ts';
import type { NpmStart } from '../../conformance/judging/report.ts';
import { coreMechanisms } from '../../conformance/judging/verdict/core-faults.ts';
import { clusterKeyOf } from '../../conformance/runner/case-groups.ts';
import { type FeatureId, featureOf, featureOfCase, features } from '../../spec/features/index.ts';

export interface Batch {
  /** The first row that needs it. */
  readonly row: FeatureId;
  readonly caseIds: readonly string[];
  /** The listed tests of these cases. */
  readonly tests: readonly string[];
  /** For `--all`: the batch has the other tests of its cases. */
  readonly isRest: boolean;
}

export const rowOrder: readonly FeatureId[] = [
  ...new Set([...coreMechanisms, ...features.map(({ id }) => id)]),
];

const caseIdOf = (test: string): string => test.split('[')[0]!;

/** Cases that can share a cluster stay together. */
const byCluster = (cases: readonly CaseOutline[]): CaseOutline[][] => [
  ...Map.groupBy(cases, (each) =>
    each.destructive ? each.id : clusterKeyOf(each as CaseDefinition),
  ).values(),
];

export function batchesOf({ tests, hasAllCases }: NpmStart, suite: readonly CaseOutline[]): Batch[] {
  const listed = Map.groupBy([...new Set(Object.values(tests).flat())], caseIdOf);
  const byRow = Map.groupBy(Object.entries(tests), ([id]) => featureOf(id)!.id);
  const others = Map.groupBy(
    suite.filter(({ id }) => hasAllCases && !listed.get(id)?.includes(id)),
    ({ checks }) => featureOfCase(checks)?.id ?? rowOrder.at(-1)!,
  );
  const planned = new Set<string>();
  return rowOrder.flatMap((row) => {
    const needed = new Set(byRow.get(row)?.flatMap(([, own]) => own.map(caseIdOf)));
    const added = suite.filter(({ id }) => needed.has(id) && !planned.has(id));
    for (const { id } of added) planned.add(id);
    const batchOf = (cases: readonly CaseOutline[], isRest: boolean): Batch => ({
      row,
      caseIds: cases.map(({ id }) => id),
      tests: cases.flatMap(({ id }) => listed.get(id) ?? []),
      isRest,
    });
    // The largest come first, so that the threads finish a row at about the same time.
    return [
      ...byCluster(added).map((cases) => batchOf(cases, false)),
      ...byCluster(others.get(row) ?? []).map((cases) => batchOf(cases, true)),
    ].sort((a, b) => b.caseIds.length - a.caseIds.length);
  });
}
