/** Stores the requests and responses of a test in the report, so that `ktck recheck` can judge it again. */

import type { Evidence } from '../judging/result.ts';
import type { FrameStore } from '../runner/execution/evidence.ts';
import type { JudgedRun } from '../runner/execution/run-options.ts';

/**
 * Stores all requests and responses of a case that did not pass, or of each if `everything` is set. A record
 * that would be too large is left out.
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
