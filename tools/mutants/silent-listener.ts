/** The listener of a run of which only the results count. */
import type { RunListener } from '../../conformance/runner/execution/run-options.ts';

export const silent: RunListener = {
  opened: () => {},
  started: () => {},
  judged: () => {},
  note: () => {},
  keepEvidence: () => [],
};
