/** Describes a problem in one line, and names the row of a baseline that records it. */

import { type BaselineRow, idOfRow } from '../judging/baseline.ts';
import { type Acceptance, type Identity, idOfProblem, type Problem } from '../judging/problem.ts';
import { rowText } from './result-fields.ts';

type Named = Omit<Identity, 'harm'> & { readonly harm?: string };

/** Appends to an id what tells its problems apart, as in `ACK-002 (lost after kill)`. */
function withIdentity(id: string, { clause, harm, fault, api, error }: Named): string {
  const after = fault === 'random' ? 'after random faults' : fault && fault !== 'none' && `after ${fault}`;
  const words = [harm, after, api !== id && api, error].filter(Boolean);
  return `${id}${clause === undefined ? '' : `.${clause}`}${words.length > 0 ? ` (${words.join(' ')})` : ''}`;
}

const problemName = (problem: Problem): string => withIdentity(idOfProblem(problem), problem);

export const rowName = (row: BaselineRow): string => withIdentity(idOfRow(row), row);

/** Describes a problem in one line, with the excuse that accepts it. */
export function problemLine(problem: Problem): string {
  const { kind, requirement, row, excuse } = problem;
  if (row) return `Fixed, but still in the baseline: ${rowText(row)}`;
  const name = `${requirement ? `${kind}: ` : ''}${problemName(problem)}`;
  return excuse ? `Accepted problem: ${name}; ${excuseText(excuse)}` : `Problem: ${name}`;
}

function excuseText(excuse: Acceptance): string {
  switch (excuse.by) {
    case 'baseline':
      return `the baseline lists it (${rowText(excuse.row)})`;
    case 'known-bug':
      return `it is the known bug ${excuse.bug}`;
    case 'retry':
      return 'another attempt has decided the test';
    case 'machine':
      return 'trouble of the machine explains it';
    case 'neighbour':
      return 'another test has ended the broker';
  }
}
