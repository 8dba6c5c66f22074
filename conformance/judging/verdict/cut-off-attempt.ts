/**
 * Decides what remains of an attempt that the end of the run has cut off. Such an attempt keeps its
 * violations and its completed rounds of faults, but meets no requirement. With neither of these it has no
 * result.
 */

import { isUndecided } from '../../driver/gaps.ts';
import type { CaseResult } from '../result.ts';
import type { Trace } from './attempt.ts';
import { withGaps, withVerdict } from './change-result.ts';

export interface CutOffFacts {
  /** What the case or its final read was waiting for, as a noun phrase. */
  readonly awaited: string | undefined;
  /** One of its waits had lasted longer than a failover. */
  readonly isLate: boolean;
}

/** Whether an attempt that was cut off has seen anything that can give it a result. */
export function hasSeenAnything(trace: Trace): boolean {
  const { ending, observations, earlierEndings = [], wrongResponses = [], gaps = [], counters } = trace;
  const hasEndedBadly =
    ending?.kind === 'inconclusive'
      ? ending.cause !== 'dismissed'
      : ending?.kind === 'unexpected' || ending?.kind === 'gone';

  return (
    hasEndedBadly ||
    earlierEndings.length + wrongResponses.length > 0 ||
    observations.some(({ passed }) => !passed) ||
    gaps.some(isUndecided) ||
    Boolean(counters.rounds)
  );
}

/**
 * Returns the result of an attempt that was cut off. A failure stays, and so does a result that is
 * inconclusive for another reason. With completed rounds of faults or a warning it passes or warns, but meets
 * no requirement; without them, or if a round was late, it is inconclusive.
 */
export function resultAtCutOff(result: CaseResult, { awaited, isLate }: CutOffFacts): CaseResult {
  const { verdict, checks, reqs, vacuity } = result;
  const { ending, reason: _reason, exchange: _exchange, ...unended } = result;
  const isUnremarkable = ['pass', 'warn', 'inapplicable', 'untestable'].includes(verdict);
  if (!isUnremarkable && ending?.cause !== 'dismissed') return result;

  const { rounds } = vacuity.got;
  const when = rounds ? `after round ${rounds}` : 'during the case';
  const reason = `the run ended ${when}${awaited ? `, while it was waiting for ${awaited}` : ''}`;
  const hasWarning = checks.some((check) => check.verdict === 'warn');

  if (!rounds && !hasWarning)
    return withVerdict(result, 'inconclusive', { ending: { cause: 'dismissed' }, reason });
  if (rounds && isLate)
    return withVerdict(result, 'inconclusive', { ending: { cause: 'time-limit' }, reason });
  const partial = withVerdict(unended, hasWarning ? 'warn' : 'pass', { endedEarly: true });
  const text = `the rest of the case, because ${reason}`;
  return withGaps(partial, [{ cause: 'time', text, requirements: reqs }]);
}
