/**
 * The actions of the controller.
 *
 * Shape   the model has no timers and no sessions: the controller may take any broker for fenced or for
 *         active at any time.
 */
import { add, drop, has, members, none, type ReplicaSet, setOf } from '../replication/state.ts';
import type { Action, Rules, Setup } from './rules.ts';
import {
  type Broker,
  canBeElected,
  emptyBroker,
  type Metadata,
  noMetadata,
  noReplicas,
  type Proposal,
  type State,
  viewFor,
  withBroker,
} from './state.ts';

/** Whether the epochs and the sender of a proposal pass the checks of the controller. */
export const isCurrent = (proposal: Proposal, controller: Metadata, rules: Rules): boolean =>
  (!rules.checksLeaderEpoch || proposal.leaderEpoch === controller.leaderEpoch) &&
  (!rules.checksSender || proposal.leader === controller.leader) &&
  (!rules.checksPartitionEpoch || proposal.partitionEpoch === controller.partitionEpoch);

/** Records a decision, and sends it to the leader. Proposals that it makes stale are forgotten. */
function decide(state: State, controller: Metadata, eligible: ReplicaSet, rules: Rules): State {
  const brokers = state.brokers.map((broker, id) =>
    id === controller.leader ? { ...broker, unread: [...broker.unread, controller] } : broker,
  );
  const proposals = state.proposals.filter((proposal) => isCurrent(proposal, controller, rules));
  return { ...state, controller, eligible, brokers, proposals, changes: state.changes + 1 };
}

/** Sets the leader and the ISR. A replica that leaves an ISR below the minimum becomes eligible. */
function changePartition(state: State, leader: number, isr: ReplicaSet, rules: Rules): State {
  const before = state.controller;
  const isBelowMinimum = members(isr).length < before.minIsr;
  const kept = isBelowMinimum || !rules.clearsEligibleAtMinimum ? state.eligible : noReplicas;
  const candidates = isBelowMinimum ? members(before.isr).reduce(add, kept) : kept;

  const controller = {
    leader,
    leaderEpoch: before.leaderEpoch + (leader === before.leader ? 0 : 1),
    partitionEpoch: before.partitionEpoch + 1,
    isr,
    minIsr: before.minIsr,
  };
  return decide(state, controller, members(isr).reduce(drop, candidates), rules);
}

/** The states after a broker has left the ISR: one for each possible successor, if it was the leader. */
function withoutMember(state: State, id: number, rules: Rules): State[] {
  const { leader } = state.controller;
  const isr = drop(state.controller.isr, id);
  const successors = isr === noReplicas ? [none] : members(isr);
  return (leader === id ? successors : [leader]).map((next) => changePartition(state, next, isr, rules));
}

export const mayDecide = (state: State, { changes }: Setup): boolean =>
  state.controller.minIsr > 0 && state.changes < changes;

/** Begins with any minimum and any size of the ISR, which saves the decisions that would lead there. */
const begins: Action = (state, emit, { replicas }) => {
  if (state.controller.minIsr > 0) return;

  const ids = state.brokers.map((_, id) => id);
  for (let size = replicas; size >= 1; size--)
    for (let minIsr = 1; minIsr <= replicas; minIsr++) {
      const controller = { ...noMetadata, leader: 0, isr: setOf(ids.slice(0, size)), minIsr };
      const brokers = state.brokers.map((broker, id) => ({ ...broker, view: viewFor(id, controller) }));
      emit({ ...state, controller, brokers, eligible: setOf(ids.slice(size, minIsr)) });
    }
};

const fences: Action = (state, emit, setup) => {
  if (!mayDecide(state, setup)) return;
  for (const id of members(state.controller.isr))
    for (const next of withoutMember(state, id, setup.rules)) emit(next, id);
};

const elects: Action = (state, emit, setup) => {
  if (!mayDecide(state, setup)) return;

  const { leader, isr } = state.controller;
  const { rules } = setup;
  for (let id = 0; id < setup.replicas; id++) {
    const isListed = has(isr === noReplicas ? state.eligible : isr, id);
    if (id === leader || (rules.electsFromLists && !isListed)) continue;
    // As in the reference, an election removes only the new leader from the eligible replicas.
    const next = changePartition(state, id, add(isr, id), rules);
    emit({ ...next, eligible: drop(state.eligible, id) }, id);
  }
};

/** The lists of eligible replicas that can follow a change of the minimum. */
function eligibleAfter({ controller, eligible }: State, minIsr: number, rules: Rules): ReplicaSet[] {
  if (!rules.clearsEligibleWithNewMinimum || eligible === noReplicas) return [eligible];
  if (controller.isr !== noReplicas || !rules.keepsCandidatesWithoutLeader) return [noReplicas];
  return minIsr > 1 ? [eligible] : members(eligible).map((id) => setOf([id]));
}

const changesMinimum: Action = (state, emit, setup) => {
  if (!mayDecide(state, setup)) return;

  const { controller } = state;
  const { rules } = setup;
  for (let minIsr = 1; minIsr <= setup.replicas; minIsr++) {
    if (minIsr === controller.minIsr) continue;
    for (const eligible of eligibleAfter(state, minIsr, rules)) {
      const raisesEpoch = eligible !== state.eligible || rules.raisesEpochWithNewMinimum;
      const partitionEpoch = controller.partitionEpoch + (raisesEpoch ? 1 : 0);
      emit(decide(state, { ...controller, minIsr, partitionEpoch }, eligible, rules));
    }
  }
};

/**
 * A broker crashes, keeps any number of its records, registers, and reads the metadata up to its
 * registration. That is one step, because a broker that is down is the same as one that does nothing.
 */
const restarts: Action = (state, emit, setup) => {
  const crashes = state.brokers.reduce((sum, { brokerEpoch }) => sum + brokerEpoch, 0);
  if (!mayDecide(state, setup) || crashes === setup.crashes) return;

  const { rules } = setup;
  state.brokers.forEach(({ log, brokerEpoch }, id) => {
    const isRemoved = canBeElected(state, id) && rules.registersBeforeLeading;
    const results = isRemoved ? withoutMember(state, id, rules) : [{ ...state, changes: state.changes + 1 }];
    for (const next of results) {
      const eligible = rules.removesCrashedBroker ? drop(next.eligible, id) : next.eligible;
      const broker = {
        ...emptyBroker(setup.replicas),
        view: viewFor(id, next.controller),
        brokerEpoch: brokerEpoch + 1,
      };
      for (let length = 0; length <= log.length; length++)
        emit(withBroker({ ...next, eligible }, id, { ...broker, log: log.slice(0, length) }), id);
    }
  });
};

const awaits = ({ view, proposed }: Broker, proposal: Proposal): boolean =>
  proposed === proposal.isr && view.partitionEpoch === proposal.partitionEpoch;

const accepts: Action = (state, emit, setup) => {
  if (!mayDecide(state, setup)) return;

  const { rules } = setup;
  const { leader } = state.controller;
  for (const proposal of state.proposals) {
    const { joiner, joinerEpoch, isr } = proposal;
    const hasRestarted = joiner !== none && state.brokers[joiner]!.brokerEpoch !== joinerEpoch;
    if (!has(isr, leader) || (hasRestarted && rules.checksBrokerEpoch)) continue;

    const next = changePartition(state, leader, isr, rules);
    const sender = next.brokers[proposal.leader]!;
    const isAccepted = !rules.takesIsrFromMetadata && awaits(sender, proposal);
    emit(withBroker(next, proposal.leader, { ...sender, isAccepted }), proposal.leader);
  }
};

/** Answers one copy of a proposal with INELIGIBLE_REPLICA, after which its leader gives the proposal up. */
const refuses: Action = (state, emit, { rules }) => {
  for (const proposal of state.proposals) {
    const sender = state.brokers[proposal.leader]!;
    const isUndecided = proposal.partitionEpoch === state.controller.partitionEpoch;
    if (proposal.joiner === none || !isUndecided || !awaits(sender, proposal)) continue;

    const proposals = state.proposals.filter((each) => each !== proposal || !rules.refusesAbandonedCopies);
    const next = withBroker({ ...state, proposals }, proposal.leader, { ...sender, proposed: noReplicas });
    emit(next, proposal.leader, proposal.joiner);
  }
};

export const controllerActions = { begins, changesMinimum, accepts, refuses, fences, elects, restarts };
