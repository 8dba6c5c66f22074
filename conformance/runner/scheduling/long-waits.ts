/**
 * Keeps the versions of a case from waiting for the same deadline one after the other.
 *
 * Shape   after a case has waited long without passing, its other axis values run at the same time, unless it
 *         needs a cluster to itself.
 * Units   real milliseconds, scaled like the deadlines.
 */
import type { CaseOutline } from '../../case.ts';
import type { Session } from '../../driver/subject/session.ts';
import type { CaseResult, Verdict } from '../../judging/result.ts';
import type { AxisValues } from '../parameters.ts';

/** A case that shares a cluster and gets its answers takes a fraction of this. */
const longMs = 5_000;
const withoutPass: readonly Verdict[] = ['fail', 'warn', 'inconclusive'];

/** Few enough for any broker to serve them at the same time. */
export const mostAtOnce = 32;

/** Whether the case has failed, warned or stayed inconclusive after a long time on a real clock. */
export function failedSlowly(result: CaseResult, session: Session): boolean {
  const limitMs = session.deadlines.scaled(longMs);
  return (
    session.subject.clock === 'real' && withoutPass.includes(result.verdict) && result.durationMs >= limitMs
  );
}

/** Whether the two sets of axis values are equal except, at most, for versions of APIs. */
export const isOtherVersion = ({ axes = {} }: CaseOutline, a: AxisValues, b: AxisValues): boolean =>
  Object.entries(axes).every(([name, axis]) => 'api' in axis || name === 'version' || a[name] === b[name]);
