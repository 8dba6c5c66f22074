/** The flags of `npm run mutants -- --generated`, `--fields` and `--bugs`, once they are checked. */
import type { CaseDefinition } from '../../../conformance/case.ts';

export interface ScoreRequest {
  /** A part of the id, path or field name of the bugs to try. */
  readonly only: string;
  /** The number of bugs in a sample. */
  readonly size: number;
  readonly seed: number;
  readonly cases: readonly CaseDefinition[];
  readonly hasAllCases: boolean;
  /** Only the bugs for which the record names no case. */
  readonly isChangedOnly: boolean;
  /** Only the cases that the record names. */
  readonly isOwnOnly: boolean;
  readonly jobs: number;
  readonly isContinued: boolean;
  readonly isWritten: boolean;
}
