/**
 * Lists a failure under the more basic failure that explains it.
 *
 * Shape   only under one that has occurred in the run, and never under one that ranks lower or has a milder
 *         consequence for records.
 */
import { isHarmless } from '../driver/consequences.ts';
import { grouped } from '../runner/grouped.ts';
import { type Failure, severityOf } from './failures.ts';

/** The failures by the key of their entry. */
export function groupedByCause(failures: readonly Failure[]): Map<string, Failure[]> {
  const byKey = grouped(failures, ({ key }) => key);
  const rootOf = (failure: Failure, seen: readonly string[]): string => {
    const causes = (failure.followsFrom ?? []).filter((id) => !seen.includes(id));
    const cause = causes.flatMap((id) => byKey.get(id) ?? []).find((each) => explains(each, failure));
    return cause ? rootOf(cause, [...seen, cause.key]) : failure.key;
  };
  return grouped(failures, (failure) => rootOf(failure, [failure.key]));
}

function explains(cause: Failure, follower: Failure): boolean {
  if (cause.trigger === 'invalid' && follower.trigger !== 'invalid') return false;
  if (severityOf(cause) > severityOf(follower)) return false;
  if (isHarmless(cause.consequence)) return cause.consequence === follower.consequence;
  return (
    follower.consequence !== 'records' || cause.consequence === 'records' || cause.consequence === 'lost'
  );
}
