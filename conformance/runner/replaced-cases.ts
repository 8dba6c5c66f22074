/** Cases that a cell of `situations/*` has replaced. Their ids still work in selections and baselines. */

interface Replacement {
  readonly caseId: string;
  /** The result that has the cell in a default run. */
  readonly result: string;
  /** The pattern that selects the cell alone. */
  readonly cell: string;
}

const cell = (caseId: string, situation: string, state: string, question: string): Replacement => ({
  caseId,
  result: `${caseId}[situation=${situation}]`,
  cell: `${caseId}[question=${question},situation=${situation},state=${state}]`,
});

export const replacedCases: ReadonlyMap<string, Replacement> = new Map([
  [
    'replication/producers-after-truncation',
    cell('situations/pause', 'truncated-at-start', 'idle', 'writes'),
  ],
]);

/** The result that a name in a baseline stands for. */
export const currentName = (name: string): string => replacedCases.get(name)?.result ?? name;
