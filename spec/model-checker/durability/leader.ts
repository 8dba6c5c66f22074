/**
 * The actions of a broker that believes it is the leader.
 *
 * Shape   the high watermark advances in a step of its own, at any time when it may. That includes a leader
 *         that also waits for caught-up replicas outside the ISR.
 */
import { add, drop, has, members, none, type ReplicaSet } from '../replication/state.ts';
import { isCurrent, mayDecide } from './controller.ts';
import { afterFetch, forFetches, needsTruncation } from './follower.ts';
import type { Action, Rules, Setup } from './rules.ts';
import {
  type Broker,
  commonLength,
  type Log,
  mostProposals,
  noReplicas,
  type State,
  withBroker,
} from './state.ts';

function forLeaders({ brokers }: State, each: (leader: Broker, id: number) => void): void {
  for (let id = 0; id < brokers.length; id++) if (brokers[id]!.view.leader === id) each(brokers[id]!, id);
}

/** Notes that clients may rely on these records. */
function promise(state: State, records: Log): State {
  const common = commonLength(records, state.promised);
  if (common === records.length) return state;
  return common === state.promised.length ? { ...state, promised: records } : { ...state, hasConflict: true };
}

const appends: Action = (state, emit, { records }) => {
  if (state.records === records) return;
  forLeaders(state, (leader, id) => {
    const log = [...leader.log, leader.view.leaderEpoch];
    emit(withBroker({ ...state, records: state.records + 1 }, id, { ...leader, log }), id);
  });
};

/** The replicas that must have a record before the leader commits it. */
function awaitedReplicas({ view, proposed }: Broker, rules: Rules): ReplicaSet {
  if (proposed === noReplicas) return view.isr;
  const isGrowing = members(proposed).length > members(view.isr).length;
  if (isGrowing) return rules.waitsForJoiningFollower ? proposed : view.isr;
  return rules.waitsForLeavingFollower ? view.isr : proposed;
}

const commits: Action = (state, emit, { rules }) => {
  forLeaders(state, (leader, id) => {
    const { view, log } = leader;
    const minIsr = rules.sharesMinimum ? view.minIsr : 1;
    if (rules.stopsBelowMinimum && members(view.isr).length < minIsr) return;

    const highWatermark = leader.highWatermark + 1;
    const followers = members(drop(awaitedReplicas(leader, rules), id));
    if (log.length < highWatermark || followers.some((each) => leader.positions[each]! < highWatermark))
      return;

    const positions = leader.positions.map((position) => (position > highWatermark ? position : 0));
    const next = withBroker(state, id, { ...leader, highWatermark, positions });
    emit(promise(next, log.slice(0, highWatermark)), id);
  });
};

/** Makes the action that shows the whole log to clients if a rule is switched off. */
const exposesWithout =
  (rule: keyof Rules): Action =>
  (state, emit, { rules }) => {
    if (!rules[rule]) forLeaders(state, ({ log }, id) => emit(promise(state, log), id));
  };

/** Sends a proposal, unless the controller could never accept it: it would only hold the leader back. */
function propose(
  state: State,
  leader: number,
  isr: ReplicaSet,
  joiner: number,
  setup: Setup,
): State | undefined {
  const broker = state.brokers[leader]!;
  if (broker.proposed !== noReplicas || state.proposals.length === mostProposals) return undefined;

  const { leaderEpoch, partitionEpoch } = broker.view;
  const joinerEpoch = joiner === none ? 0 : state.brokers[joiner]!.brokerEpoch;
  const proposal = { leader, leaderEpoch, partitionEpoch, isr, joiner, joinerEpoch };
  if (!mayDecide(state, setup) || !isCurrent(proposal, state.controller, setup.rules)) return undefined;

  const proposals = [...state.proposals, proposal];
  return withBroker({ ...state, proposals }, leader, { ...broker, proposed: isr });
}

const proposesRemoval: Action = (state, emit, setup) => {
  forLeaders(state, ({ view }, id) => {
    for (const follower of members(drop(view.isr, id))) {
      const next = propose(state, id, drop(view.isr, follower), none, setup);
      if (next) emit(next, id, follower);
    }
  });
};

function hasCaughtUp(leader: Broker, { log }: Broker, rules: Rules): boolean {
  const epochStart = leader.log.filter((epoch) => epoch < leader.view.leaderEpoch).length;
  return (
    (!rules.joinsAtHighWatermark || log.length >= leader.highWatermark) &&
    (!rules.joinsAtEpochStart || log.length >= epochStart)
  );
}

const proposesJoin: Action = (state, emit, setup) => {
  const { rules } = setup;
  if (!mayDecide(state, setup)) return;

  forFetches(state, rules, (leader, follower, joiner) => {
    const { isr, leader: id } = leader.view;
    if (has(isr, joiner) || needsTruncation(leader, follower, rules) || !hasCaughtUp(leader, follower, rules))
      return;
    const next = propose(state, id, add(isr, joiner), joiner, setup);
    if (next) emit(afterFetch(next, joiner, follower), id, joiner);
  });
};

/** Takes the ISR from the response to AlterPartition, which does not contain the minimum. */
const appliesResponse: Action = (state, emit) => {
  forLeaders(state, (leader, id) => {
    if (!leader.isAccepted) return;
    const view = { ...leader.view, isr: leader.proposed, partitionEpoch: leader.view.partitionEpoch + 1 };
    emit(withBroker(state, id, { ...leader, view, proposed: noReplicas, isAccepted: false }), id);
  });
};

export const leaderActions = {
  appends,
  commits,
  acknowledgesEarly: exposesWithout('acknowledgesOnlyCommitted'),
  servesEarly: exposesWithout('servesOnlyCommitted'),
  proposesRemoval,
  proposesJoin,
  appliesResponse,
};
