/**
 * The actions of a follower.
 *
 * Shape   a Fetch and its response are one step. A follower learns of its leader as late as possible, in that
 *         step. The leader learns its new position as early as possible, which can only permit more commits.
 */
import { has, none } from '../replication/state.ts';
import { following } from './metadata.ts';
import type { Action, Rules } from './rules.ts';
import { type Broker, commonLength, type State, truncated, withBroker } from './state.ts';

export const needsTruncation = (leader: Broker, { log }: Broker, rules: Rules): boolean =>
  (rules.truncatesDivergence ? commonLength(log, leader.log) : leader.log.length) < log.length;

/** Calls `each` for every leader and every broker that it would answer, with that broker as its follower. */
export function forFetches(
  { brokers }: State,
  rules: Rules,
  each: (leader: Broker, follower: Broker, id: number) => void,
): void {
  brokers.forEach((leader, leaderId) => {
    if (leader.view.leader !== leaderId) return;
    brokers.forEach((broker, id) => {
      const { view } = broker;
      const passesCheck = view.leaderEpoch === leader.view.leaderEpoch || !rules.checksFetchEpoch;
      if (id !== leaderId && view.leader === leaderId && passesCheck) each(leader, broker, id);
      if (view.leaderEpoch < leader.view.leaderEpoch) each(leader, following(leader, broker, id, rules), id);
    });
  });
}

/** The entry in `positions` that a Fetch of the follower gives. It is 0 where it cannot decide a commit. */
function positionAt(leader: Broker, { log }: Broker, id: number): number {
  const isAwaited = has(leader.view.isr, id) || has(leader.proposed, id);
  return isAwaited && log.length > leader.highWatermark ? log.length : 0;
}

/** Stores the follower, and its position at its leader. */
export function afterFetch(state: State, id: number, follower: Broker): State {
  const leader = state.brokers[follower.view.leader]!;
  const positions = leader.positions.with(id, positionAt(leader, follower, id));
  return withBroker(withBroker(state, id, follower), follower.view.leader, { ...leader, positions });
}

/** A Fetch whose response is empty or lost. */
const reportsPosition: Action = (state, emit, { rules }) => {
  forFetches(state, rules, (leader, follower, id) => {
    const isNews = positionAt(leader, follower, id) > leader.positions[id]!;
    if (isNews && !needsTruncation(leader, follower, rules)) emit(afterFetch(state, id, follower), id);
  });
};

const copies: Action = (state, emit, { rules }) => {
  forFetches(state, rules, (leader, follower, id) => {
    if (follower.log.length >= leader.log.length || needsTruncation(leader, follower, rules)) return;
    const log = [...follower.log, leader.log[follower.log.length]!];
    emit(afterFetch(state, id, { ...follower, log, lateFetchEpoch: none }), id);
  });
};

const truncates: Action = (state, emit, { rules }) => {
  forFetches(state, rules, (leader, follower, id) => {
    if (needsTruncation(leader, follower, rules))
      emit(afterFetch(state, id, truncated(follower, commonLength(follower.log, leader.log))), id);
  });
};

/** Learns of a leader without a response from it. That has an effect only if one of two rules is off. */
const follows: Action = (state, emit, { rules }) => {
  if (rules.followerKeepsLog && rules.ignoresLateFetch) return;
  forFetches(state, rules, (_, follower, id) => emit(withBroker(state, id, follower), id));
};

/** Truncates as a former leader demands in its response to a Fetch of its own epoch. */
const truncatesLate: Action = (state, emit, { rules }) => {
  if (rules.ignoresLateFetch) return;
  state.brokers.forEach((follower, id) => {
    const former = state.brokers.find(
      ({ view }, at) => view.leader === at && view.leaderEpoch === follower.lateFetchEpoch,
    );
    if (former === undefined || !needsTruncation(former, follower, rules)) return;
    emit(
      withBroker(state, id, truncated(follower, commonLength(follower.log, former.log))),
      id,
      former.view.leader,
    );
  });
};

export const followerActions = { reportsPosition, copies, truncates, follows, truncatesLate };
