/**
 * The replication rules since KIP-320, each as a function that emits the states it can lead to.
 *
 * Shape   `by` names the replicas that take part, for the text of a counterexample. Requests and answers
 *         between two replicas are one step.
 * Source  github.com/hachikuji/kafka-specification, modules KafkaReplication and Kip320, restated.
 */
import {
  add,
  agreeAt,
  type Bounds,
  drop,
  endOffset,
  has,
  isLeader,
  members,
  none,
  type ReplicaSet,
  type State,
  withReplica,
} from './state.ts';

export type Emit = (next: State, ...by: number[]) => void;
export type Rule = (state: State, emit: Emit, bounds: Bounds) => void;

/** Calls `each` for every leader, by its own belief, with every other replica. */
export function forPairs(state: State, each: (leader: number, follower: number) => void): void {
  for (let leader = 0; leader < state.replicas.length; leader++)
    if (isLeader(state, leader))
      for (let follower = 0; follower < state.replicas.length; follower++)
        if (follower !== leader) each(leader, follower);
}

/** The controller gives out a new leader epoch and tells the replicas. */
function decide(state: State, { maxEpoch }: Bounds, leader: number, isr: ReplicaSet): State | undefined {
  if (state.requests.length > maxEpoch) return undefined;
  const controller = { leader, isr };
  return { ...state, controller, requests: [...state.requests, controller] };
}

/** Any member of the ISR may be elected at any time. */
const controllerElectsLeader: Rule = (state, emit, bounds) => {
  const { leader, isr } = state.controller;
  for (const elected of members(isr)) {
    const next = elected === leader ? undefined : decide(state, bounds, elected, isr);
    if (next) emit(next, elected);
  }
};

/**
 * A broker fails or shuts down. A leader that leaves has no successor yet, and stays in the ISR if it is its
 * last member. As in the TLA+ model, the ISR may become empty while there is no leader.
 */
const controllerShrinksIsr: Rule = (state, emit, bounds) => {
  const { leader, isr } = state.controller;
  for (const failed of members(isr)) {
    const rest = drop(isr, failed);
    const isLastLeader = failed === leader && members(rest).length === 0;
    const next = decide(state, bounds, failed === leader ? none : leader, isLastLeader ? isr : rest);
    if (next) emit(next, failed);
  }
};

const becomesLeader: Rule = (state, emit) => {
  state.requests.forEach(({ leader, isr }, leaderEpoch) => {
    if (leader !== none && leaderEpoch > state.replicas[leader]!.leaderEpoch)
      emit(withReplica(state, leader, { leaderEpoch, leader, isr }), leader);
  });
};

const leaderAppends: Rule = (state, emit, { records, logSize }) => {
  if (state.written === records) return;
  state.replicas.forEach(({ leader, leaderEpoch, log }, at) => {
    if (leader !== at || log.length === logSize) return;
    const entry = { id: state.written, epoch: leaderEpoch };
    emit({ ...withReplica(state, at, { log: [...log, entry] }), written: state.written + 1 }, at);
  });
};

/**
 * The follower knows the leader in the leader's own epoch, so that neither accepts the other's requests of
 * another epoch.
 */
export const followsInEpoch = ({ replicas }: State, follower: number, leader: number): boolean =>
  replicas[follower]!.leader === leader && replicas[follower]!.leaderEpoch === replicas[leader]!.leaderEpoch;

/** The follower copies the next record and the high watermark. */
export function fetch(state: State, emit: Emit, leader: number, follower: number): void {
  const { log, highWatermark } = state.replicas[leader]!;
  const copy = state.replicas[follower]!.log;
  const entry = log[copy.length];
  if (entry === undefined) return;
  const change = { log: [...copy, entry], highWatermark: Math.min(highWatermark, copy.length + 1) };
  emit(withReplica(state, follower, change), follower, leader);
}

const followerFetches: Rule = (state, emit) => {
  forPairs(state, (leader, follower) => {
    if (followsInEpoch(state, follower, leader)) fetch(state, emit, leader, follower);
  });
};

/**
 * The high watermark advances over a record that every member of the ISR has, if `follows` holds for all of
 * them.
 */
export const advancesHighWatermark =
  (follows: typeof followsInEpoch): Rule =>
  (state, emit) => {
    state.replicas.forEach(({ leader, highWatermark, isr }, at) => {
      if (leader !== at || endOffset(state.replicas[at]!) <= highWatermark) return;
      const hasRecord = (follower: number): boolean => endOffset(state.replicas[follower]!) > highWatermark;
      if (members(isr).every((follower) => follows(state, follower, at) && hasRecord(follower)))
        emit(withReplica(state, at, { highWatermark: highWatermark + 1 }), at);
    });
  };

/** Only the leader that the controller has elected last may change the ISR. */
export function changeIsr(state: State, emit: Emit, leader: number, follower: number, isr: ReplicaSet): void {
  const isCurrent = state.replicas[leader]!.leaderEpoch === state.requests.length - 1;
  if (!isCurrent || state.controller.leader !== leader) return;
  const controller = { leader, isr };
  emit({ ...withReplica(state, leader, { isr }), controller }, leader, follower);
}

const leaderShrinksIsr: Rule = (state, emit) => {
  forPairs(state, (leader, follower) => {
    const { isr } = state.replicas[leader]!;
    const lags = endOffset(state.replicas[follower]!) < endOffset(state.replicas[leader]!);
    if (has(isr, follower) && (lags || !followsInEpoch(state, follower, leader)))
      changeIsr(state, emit, leader, follower, drop(isr, follower));
  });
};

/** A condition for a follower that may enter the ISR. */
export type Admission = (state: State, leader: number, follower: number) => boolean;

export const hasReachedHighWatermark: Admission = ({ replicas }, leader, follower) =>
  endOffset(replicas[follower]!) >= replicas[leader]!.highWatermark;

/**
 * KAFKA-7128: a new leader does not know how far its predecessor had committed. The ISR may only grow once
 * everything from before the leader's epoch is committed.
 */
export const hasCommittedEarlierEpochs: Admission = ({ replicas }, at) => {
  const { log, highWatermark, leaderEpoch } = replicas[at]!;
  return highWatermark === log.length || log[highWatermark]?.epoch === leaderEpoch;
};

export const expandsIsr =
  (...conditions: readonly Admission[]): Rule =>
  (state, emit) => {
    forPairs(state, (leader, follower) => {
      const { isr } = state.replicas[leader]!;
      if (!has(isr, follower) && conditions.every((holds) => holds(state, leader, follower)))
        changeIsr(state, emit, leader, follower, add(isr, follower));
    });
  };

export const isInEpoch: Admission = (state, leader, follower) => followsInEpoch(state, follower, leader);

/** The end of the last record that both logs have. */
export function commonEnd(state: State, leader: number, follower: number): number {
  const [one, other] = [state.replicas[leader]!, state.replicas[follower]!];
  let end = Math.min(endOffset(one), endOffset(other));
  while (end > 0 && !agreeAt(one, other, end - 1)) end--;
  return end;
}

/** Where a follower truncates its log when it hears of a leader epoch. `undefined` if it has to wait. */
export type Truncation = (
  state: State,
  leader: number,
  follower: number,
  leaderEpoch: number,
) => number | undefined;

export const becomesFollower =
  (truncation: Truncation): Rule =>
  (state, emit) => {
    state.requests.forEach(({ leader, isr }, leaderEpoch) => {
      if (leader === none) return;
      state.replicas.forEach(({ log, highWatermark, leaderEpoch: known }, follower) => {
        if (follower === leader || leaderEpoch <= known) return;
        const end = truncation(state, leader, follower, leaderEpoch);
        if (end === undefined || end > log.length) return;
        const change = { log: log.slice(0, end), highWatermark: Math.min(end, highWatermark) };
        emit(withReplica(state, follower, { ...change, leaderEpoch, leader, isr }), follower, leader);
      });
    });
  };

/** The leader answers only once it leads in the epoch of the question. */
export const inLeadersEpoch =
  (truncation: Truncation): Truncation =>
  (state, leader, follower, leaderEpoch) =>
    isLeader(state, leader) && state.replicas[leader]!.leaderEpoch === leaderEpoch
      ? truncation(state, leader, follower, leaderEpoch)
      : undefined;

/** KIP-320. */
export const currentRules = {
  controllerElectsLeader,
  controllerShrinksIsr,
  becomesLeader,
  becomesFollower: becomesFollower(inLeadersEpoch(commonEnd)),
  leaderAppends,
  followerFetches,
  leaderAdvancesHighWatermark: advancesHighWatermark(followsInEpoch),
  leaderShrinksIsr,
  leaderExpandsIsr: expandsIsr(isInEpoch, hasReachedHighWatermark, hasCommittedEarlierEpochs),
} satisfies Record<string, Rule>;
