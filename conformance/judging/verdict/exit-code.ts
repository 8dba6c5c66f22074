/** The failures that do not count for the exit code of a run. */
import type { CaseResult } from '../result.ts';

/**
 * Whether the baseline of the run or a known bug of the release has exactly this failure, so that it does not
 * count.
 */
export const isKnownFailure = ({ expectation, baselineRow, knownFault }: CaseResult): boolean =>
  knownFault !== undefined || (expectation === 'expected' && baselineRow !== undefined);
