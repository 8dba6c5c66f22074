/**
 * Once a log has lost data, most later checks of it fail too, under requirements that the broker may well
 * meet. So these checks stay in the result, but do not count. Checks that show the loss itself still count,
 * and so does a request that was wrongly accepted.
 *
 * The `Trace` is what the case has compared (`observations`) and how it has ended early (`ending`,
 * `earlierEndings`).
 *
 * Units   milliseconds of the journal.
 */

import { consequenceOfObservation } from '../../driver/checks/consequences.ts';
import type { Observation } from '../../driver/checks/expectations.ts';
import type { Unexpected } from '../../driver/endings.ts';
import type { Violation } from '../acknowledged/acknowledged-data.ts';
import type { Frames } from '../acknowledged/state/events.ts';
import type { Journal } from '../acknowledged/state/journal.ts';
import { PartitionScope } from '../acknowledged/state/partition-scope.ts';
import { checkedFrames } from '../diagnosis/checked-field.ts';
import { ofLogs } from '../diagnosis/dependence.ts';
import type { Trace } from './attempt.ts';

/** Returns the time of the first response that has contradicted the data of a violation. */
function firstSeenMs({ scope, earlier, event }: Violation): number {
  const times = scope.allContradictions
    .filter((each) => each.about === 'data' && each.event.atMs > earlier.atMs)
    .map((each) => each.event.atMs);
  return Math.min(event.atMs, ...times);
}

/** Returns the names of the logs that an exchange reads or writes. */
function logsOf(journal: Journal, frames: Frames): string[] {
  const decoded = ofLogs.includes(frames[0]?.api ?? '') ? journal.decodedOf(frames) : undefined;
  return decoded?.events.flatMap(({ scope }) => (scope instanceof PartitionScope ? scope.name : [])) ?? [];
}

/**
 * Excuses what has gone wrong with a log after the test had seen it lose data. `violations` are those of the
 * checker of acknowledged data, which reports the loss.
 */
export function withoutConclusionsAfterLoss(
  trace: Trace,
  journal: Journal,
  violations: readonly Violation[],
): Trace {
  const lostAtMs = new Map<string, number>();
  for (const violation of violations.filter(({ isLoss }) => isLoss)) {
    const { name } = violation.scope;
    lostAtMs.set(name, Math.min(lostAtMs.get(name) ?? Infinity, firstSeenMs(violation)));
  }
  if (lostAtMs.size === 0) return trace;

  const isOfDamagedLog = (frames: Frames): boolean => {
    const logs = logsOf(journal, frames);
    const sentMs = frames[0]?.atMs ?? -Infinity;
    return logs.length > 0 && logs.every((name) => (lostAtMs.get(name) ?? Infinity) < sentMs);
  };
  const followsLoss = (each: Observation): boolean =>
    !each.passed &&
    !each.excusedBy &&
    !['lost', 'accepted'].includes(consequenceOfObservation(each)) &&
    isOfDamagedLog(checkedFrames(each));
  const endsAfterLoss = (each: Unexpected): boolean =>
    !each.excusedBy &&
    each.consequence !== 'lost' &&
    isOfDamagedLog(each.after?.[0] ?? trace.after?.[0] ?? []);

  const { observations, wrongResponses = [], earlierEndings = [], ending } = trace;
  // A case that got stuck at a damaged log becomes untestable instead of failed.
  const hasEndedSo = ending?.kind === 'unexpected' && endsAfterLoss(ending);
  const endings = hasEndedSo ? [...earlierEndings, ending] : earlierEndings;
  return {
    ...trace,
    observations: observations.map((each) => (followsLoss(each) ? { ...each, excusedBy: 'loss' } : each)),
    wrongResponses: wrongResponses.filter(
      ({ exchange }) => !isOfDamagedLog([exchange.sent, exchange.received]),
    ),
    earlierEndings: endings.map((each) => (endsAfterLoss(each) ? { ...each, excusedBy: 'loss' } : each)),
    ...(hasEndedSo && {
      ending: {
        kind: 'untestable',
        cause: 'declined',
        reason: 'it cannot go on with a log that has lost data',
      },
    }),
  };
}
