/**
 * Members that are silent, or too slow in a rebalance, are removed when their time is over.
 *
 * Units   milliseconds.
 * Errors  none: a removal that cannot be written is tried again.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Now } from '../../core/base/actor.ts';
import { Changes } from './changes.ts';
import type { ConsumerGroup } from './consumer-group.ts';
import type { ConsumerMember } from './member.ts';
import type { TimerKind } from './member-timers.ts';
import { removeMembers } from './remove-members.ts';
import { settingOf } from './settings.ts';
import type { ConsumerGroupTools } from './tools.ts';

const RETRY_MS = 500;

/** The member was heard of. @requirement CGP-006 */
export function keepSession(
  group: ConsumerGroup,
  { id, classic }: ConsumerMember,
  tools: ConsumerGroupTools,
  now: Now,
): void {
  const timeoutMs =
    classic?.sessionTimeoutMs ??
    settingOf(group.id, 'consumer.session.timeout.ms', tools.config(), tools.image());
  limitTime(group, id, 'session', timeoutMs, tools, now);
}

/** A member that was told to give up partitions has its rebalance timeout for it. @requirement CGP-007 */
export function limitRevocation(
  group: ConsumerGroup,
  { id, classic, progress, rebalanceTimeoutMs }: ConsumerMember,
  tools: ConsumerGroupTools,
  now: Now,
): void {
  if (progress !== 'UNREVOKED_PARTITIONS')
    group.timers.cancel(id, 'revocation', tools.timers); // CGP-024
  else if (classic === null) limitTime(group, id, 'revocation', rebalanceTimeoutMs, tools, now);
}

/** Removes the member after this time, unless the timer is cancelled. */
export function limitTime(
  group: ConsumerGroup,
  memberId: string,
  kind: TimerKind,
  timeoutMs: number,
  tools: ConsumerGroupTools,
  now: Now,
): void {
  if (!tools.holds(group)) return;
  const timer = tools.timers.start(now, timeoutMs, (then) => {
    const member = group.members.get(memberId);
    if (member === undefined) return;
    const changes = new Changes(group);
    removeMembers(changes, [member], tools);
    tools.write(changes, then, (errorCode, later) => {
      const isStillThere = errorCode !== errorCodes.NONE && group.members.has(memberId);
      if (isStillThere) limitTime(group, memberId, kind, RETRY_MS, tools, later);
    });
  });
  group.timers.set(memberId, kind, timer, tools.timers);
}
