/**
 * Importing a thousand case files takes longer than most commands. So commands select, list and explain cases
 * by an index of their *outlines*, which are the cases without their code, and load only those that run.
 * `npm run update` writes the index (tools/case-index.ts).
 */
import type { CaseOutline } from '../case.ts';
import generated from './case-index.json' with { type: 'json' };

/** A case for libraries or clients. */
export interface OperationsOutline extends CaseOutline {
  readonly operations: readonly string[];
  readonly anyOperations?: readonly string[];
}

export interface CaseIndex {
  readonly brokers: CaseOutline[];
  readonly libraries: OperationsOutline[];
  readonly clients: OperationsOutline[];
}

/** Each list is in the order of the ids. `--cases` adds to the lists of libraries and clients. */
export const caseIndex = generated as unknown as CaseIndex;
