/** Cases that a cell of `situations/*` has replaced. Their ids still work in selections and baselines. */

interface Replacement {
  readonly caseId: string;
  /** The result that has the cell in a default run. */
  readonly result: string;
  /** The pattern that selects the cell alone. */
  readonly cell: string;
  /** What a baseline calls the failure of the cell. */
  readonly diagnosis: string;
}

const cell = (
  caseId: string,
  situation: string,
  state: string,
  question: string,
  diagnosis: string,
): Replacement => ({
  caseId,
  diagnosis,
  result: `${caseId}[situation=${situation}]`,
  cell: `${caseId}[question=${question},situation=${situation},state=${state}]`,
});

export const replacedCases: ReadonlyMap<string, Replacement> = new Map([
  [
    'replication/producers-after-truncation',
    cell('situations/pause', 'truncated-at-start', 'idle', 'writes', 'equals lost'),
  ],
]);
