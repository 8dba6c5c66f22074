/** Tells a broker that promptly returns a retriable error until a deadline from one that is only slow. */

import { exchangeOf } from '../../checks/exchanges.ts';
import { isRetriableName } from '../../driver/client/retriable-errors.ts';
import type { Cause, Ending } from '../../driver/endings.ts';
import { thresholds } from '../../driver/thresholds.ts';
import type { CaseRun } from './case-run.ts';

const afterDeadlines: readonly Cause[] = ['time-limit', 'not-reached', 'refused', 'declined'];
/** A node that stalls returns fewer within a recovery. */
const fewestResponses = thresholds.recoveryMs / thresholds.stallMs;

/**
 * Whether the error says that the coordinator is absent or loading. With other retriable errors a correct
 * broker shows what it declines, such as creating a topic on first use.
 */
const isUnavailableCoordinator = (error = ''): boolean =>
  ['COORDINATOR_NOT_AVAILABLE', 'COORDINATOR_LOAD_IN_PROGRESS'].includes(error);

/**
 * Returns the failure that replaces a missed deadline if a request has kept returning an error. While a fault
 * lasts, only a requirement can promise a service.
 */
export function lastingError(run: CaseRun, ending: Ending | undefined): Ending | undefined {
  const { transcript, caseSubject } = run;
  if (ending?.kind === 'unexpected' && ending.diagnosis === 'timed-out') {
    const { requirement, after = transcript.recent() } = ending;
    return requirement && run.failedRequestBehind({ requirement, after });
  }

  if (ending?.kind !== 'inconclusive' && ending?.kind !== 'untestable') return undefined;
  if (run.client.waits.hasFailed || !afterDeadlines.includes(ending.cause)) return undefined;
  if (caseSubject.hasStoppedNode() || caseSubject.mayBeCutOff()) return undefined;

  const isDefect = ending.cause === 'declined' ? isUnavailableCoordinator : isRetriableName;
  for (const exchange of transcript.recent()) {
    const { api } = exchange.at(-1) ?? {};
    const errors = transcript.frames
      .filter((frame) => frame.direction === 'received' && (frame.api === api || frame.what !== 'frame'))
      .slice(-fewestResponses)
      .map((frame) => exchangeOf([frame])?.error);
    if (errors.length < fewestResponses || !errors.every(isDefect)) continue;
    const message = `${api} returned ${errors.at(-1)} until the deadline: ${ending.reason}`;
    return { kind: 'unexpected', diagnosis: 'timed-out', message, after: [exchange] };
  }
  return undefined;
}
