/** The actions in which a broker reads the metadata log, as late as it likes. */
import { none } from '../replication/state.ts';
import type { Action, Rules } from './rules.ts';
import { type Broker, type Metadata, noReplicas, truncated, viewFor, withBroker } from './state.ts';

/** Applies a state of the metadata. A new partition epoch ends the open proposal. */
function withView(
  broker: Broker,
  id: number,
  view: Metadata,
  unread: readonly Metadata[],
  rules: Rules,
): Broker {
  const before = broker.view;
  const settled = { ...broker, view, unread, proposed: noReplicas, isAccepted: false };
  if (view.leaderEpoch === before.leaderEpoch)
    return view.partitionEpoch > before.partitionEpoch
      ? settled
      : { ...broker, unread, view: { ...before, minIsr: view.minIsr } };

  const staysFollower = view.leader !== id && before.leader !== id;
  const lateFetchEpoch = staysFollower && !rules.ignoresLateFetch ? before.leaderEpoch : none;
  const inNewRole = { ...settled, lateFetchEpoch, positions: broker.positions.map(() => 0) };
  const keepsLog = view.leader === id ? rules.leaderKeepsLog : rules.followerKeepsLog;
  return keepsLog ? inNewRole : truncated(inNewRole, broker.highWatermark);
}

/** Returns the broker after it has read the metadata up to the election of this leader. */
export function following(leader: Broker, broker: Broker, id: number, rules: Rules): Broker {
  const unread = broker.unread.filter(({ leaderEpoch }) => leaderEpoch > leader.view.leaderEpoch);
  return withView(broker, id, viewFor(id, leader.view), unread, rules);
}

/** Applies one or more changes at once. */
const readsMetadata: Action = (state, emit, { rules }) => {
  state.brokers.forEach((broker, id) => {
    broker.unread.forEach((view, at) => {
      emit(withBroker(state, id, withView(broker, id, view, broker.unread.slice(at + 1), rules)), id);
    });
  });
};

/** Applies the ISR of several changes, and their minimum only later. */
const readsOnlyIsr: Action = (state, emit, { rules }) => {
  if (rules.appliesMinimumNoLater) return;
  state.brokers.forEach((broker, id) => {
    const { leader, minIsr } = broker.view;
    broker.unread.forEach((next, at) => {
      if (leader !== id || next.minIsr === minIsr) return;
      emit(
        withBroker(state, id, withView(broker, id, { ...next, minIsr }, broker.unread.slice(at), rules)),
        id,
      );
    });
  });
};

/** Applies the newest minimum, and the changes of the partition before it only later. */
const readsOnlyMinimum: Action = (state, emit, { rules }) => {
  if (rules.appliesMinimumNoEarlier) return;
  const { minIsr } = state.controller;
  state.brokers.forEach((broker, id) => {
    if (broker.view.leader === id)
      emit(withBroker(state, id, { ...broker, view: { ...broker.view, minIsr } }), id);
  });
};

export const metadataActions = { readsMetadata, readsOnlyIsr, readsOnlyMinimum };
