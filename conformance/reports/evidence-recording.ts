/** Stores the record of a case, from which `ktck recheck` judges it again. */

import type { Evidence } from '../result.ts';
import type { FrameStore } from '../runner/execution/evidence.ts';
import type { JudgedRun } from '../runner/execution/run-options.ts';

/**
 * For a case that did not pass, or for each if `everything` is set; none if the record would be too large.
 */
export function recordingEvidence(
  { judgement, recorder, observed }: JudgedRun,
  store: FrameStore,
  everything: boolean,
): Evidence[] {
  const hasNoFailure = judgement.verdict === 'pass' || judgement.verdict === 'inapplicable';
  const recording =
    hasNoFailure && !everything ? undefined : (recorder?.recording() ?? observed.storedJournal?.());
  if (recording === undefined) return [];
  return [
    {
      kind: 'history',
      ...store.store(recording),
      bytes: recording.length,
      label: 'all requests and responses',
    },
  ];
}
