/**
 * Stored reports and baselines may have the ids of cases that no longer exist. This table says which case has
 * replaced each of them. That may be a part of a *situation*, which injects one fault into partitions in many
 * states. A *cell* is one of its checks (`question`) of the partition in one state.
 */
interface Replacement {
  readonly caseId: string;
  /** The name of the test that has the cell in a default run. */
  readonly result: string;
  /** The pattern that selects the cell alone. */
  readonly cell: string;
}

const replacedByCell = (caseId: string, situation: string, state: string, question: string): Replacement => ({
  caseId,
  result: `${caseId}[situation=${situation}]`,
  cell: `${caseId}[question=${question},situation=${situation},state=${state}]`,
});

const replacedByCase = (caseId: string): Replacement => ({ caseId, result: caseId, cell: caseId });

export const replacedCases: ReadonlyMap<string, Replacement> = new Map([
  [
    'replication/producers-after-truncation',
    replacedByCell('situations/pause', 'truncated-at-start', 'idle', 'writes'),
  ],
  ['guarantees/kills-under-load', replacedByCase('properties/fault-rounds-on-one-broker')],
  ['properties/majorities', replacedByCase('properties/fault-rounds')],
  ['properties/majorities-with-faults', replacedByCase('properties/fault-rounds')],
]);
