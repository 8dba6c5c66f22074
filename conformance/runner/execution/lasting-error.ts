/**
 * A case that misses a deadline is inconclusive, because the broker may only be slow. But a broker that has
 * promptly refused a valid request until the deadline is not slow. This file finds that in the last
 * responses, and turns the ending of the case into a failure.
 */
import { isRetriableName } from '../../driver/client/retriable-errors.ts';
import type { Cause, Ending } from '../../driver/endings.ts';
import { thresholds } from '../../driver/thresholds.ts';
import { exchangeOf } from '../../judging/diagnosis/exchanges.ts';
import type { CaseRun } from './case-run.ts';

const causesOfMissedDeadline: readonly Cause[] = ['time-limit', 'not-reached', 'refused', 'declined'];
/** These errors say that a write has failed, and not that its records or its topic are unsupported. */
const failuresOfWrites = [
  'REQUEST_TIMED_OUT',
  'NETWORK_EXCEPTION',
  'KAFKA_STORAGE_ERROR',
  'UNKNOWN_SERVER_ERROR',
];
/** A node that hangs now and then returns fewer responses than these within the time for a recovery. */
const fewestResponses = thresholds.recoveryMs / thresholds.stallMs;

/**
 * Whether the error says that the coordinator is absent or loading. With other retriable errors a correct
 * broker shows what it declines, such as creating a topic on first use.
 */
const isUnavailableCoordinator = (error = ''): boolean =>
  ['COORDINATOR_NOT_AVAILABLE', 'COORDINATOR_LOAD_IN_PROGRESS'].includes(error);

/**
 * Returns the failure that replaces a missed deadline if a request has kept returning an error. While a fault
 * lasts, a correct broker may keep refusing requests, unless a requirement says otherwise.
 */
export function lastingError(run: CaseRun, ending: Ending | undefined): Ending | undefined {
  const { transcript, caseSubject } = run;
  if (ending?.kind === 'unexpected' && ending.diagnosis === 'timed-out') {
    const { requirement, after = transcript.recent() } = ending;
    return requirement && run.failedRequestBehind({ requirement, after });
  }

  if (ending?.kind !== 'inconclusive' && ending?.kind !== 'untestable') return undefined;
  const failure =
    transcript.responses.isSteady && (unservedTopic(run, ending.cause) ?? failedWrite(run, ending.cause));
  if (failure) return failure;
  if (run.client.waits.hasFailed || !causesOfMissedDeadline.includes(ending.cause)) return undefined;
  if (caseSubject.hasStoppedNode() || caseSubject.mayBeCutOff()) return undefined;

  const isDefect = ending.cause === 'declined' ? isUnavailableCoordinator : isRetriableName;
  for (const exchange of transcript.recent()) {
    const { api } = exchange.at(-1) ?? {};
    const error = repeatedError(run, api, isDefect);
    if (error === undefined) continue;
    const message = `${api} returned ${error} until the deadline: ${ending.reason}`;
    return { kind: 'unexpected', diagnosis: 'timed-out', message, after: [exchange] };
  }
  return undefined;
}

/**
 * Returns the last error of the API, if all its recent responses have come promptly and with such an error.
 */
function repeatedError(
  { transcript }: CaseRun,
  api: string | undefined,
  isDefect: (error: string | undefined) => boolean,
): string | undefined {
  const errors = transcript.frames
    .filter((frame) => frame.direction === 'received' && (frame.api === api || frame.what !== 'frame'))
    .slice(-fewestResponses)
    .map((frame) => exchangeOf([frame])?.error);
  return errors.length === fewestResponses && errors.every(isDefect) ? errors.at(-1) : undefined;
}

/** Returns a failure if the case has ended because a topic was created, and then never served. */
function unservedTopic(run: CaseRun, cause: Cause): Ending | undefined {
  const error = cause === 'no-topic' && repeatedError(run, 'ListOffsets', isRetriableName);
  if (!error) return undefined;

  const message = `the broker has acknowledged a new topic, but ListOffsets returned ${error} for it until the deadline`;
  const after = run.transcript.recent().filter((frames) => frames.at(-1)?.api === 'ListOffsets');
  return { kind: 'unexpected', diagnosis: 'not-served', requirement: 'TOP-007', message, after };
}

/** Returns a failure if the case has ended because a write that it needs has failed. */
function failedWrite({ transcript }: CaseRun, cause: Cause): Ending | undefined {
  if (cause !== 'refused' && cause !== 'declined') return undefined;
  const [last = []] = transcript.recent();
  const { api, error = '' } = exchangeOf(last) ?? {};
  if (api !== 'Produce' || !failuresOfWrites.includes(error)) return undefined;

  const message = `Produce returned ${error}`;
  return { kind: 'unexpected', diagnosis: 'error-answer', message, consequence: 'error', after: [last] };
}
