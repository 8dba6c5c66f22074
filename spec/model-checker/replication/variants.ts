/**
 * The replication rules of earlier releases, and the current rules with one of them broken.
 *
 * Shape   every variant but `kip-320` has a counterexample of `steps` steps.
 * Source  github.com/hachikuji/kafka-specification, restated; KIP-101, KIP-279, KIP-320, KAFKA-7128.
 */
import {
  type Admission,
  advancesHighWatermark,
  becomesFollower,
  changeIsr,
  commonEnd,
  currentRules,
  expandsIsr,
  fetch,
  forPairs,
  hasCommittedEarlierEpochs,
  hasReachedHighWatermark,
  inLeadersEpoch,
  isInEpoch,
  type Rule,
  type Truncation,
} from './rules.ts';
import { drop, endOffset, has, type State, withReplica } from './state.ts';

export interface Variant {
  readonly title: string;
  readonly rules: Readonly<Record<string, Rule>>;
  /** The length of the shortest counterexample of each broken invariant. */
  readonly steps: { readonly WeakIsr?: number; readonly StrongIsr?: number };
}

/** The follower knows the leader, in whatever epoch. */
const follows = ({ replicas }: State, follower: number, leader: number): boolean =>
  replicas[follower]!.leader === leader;

const truncateToHighWatermark: Truncation = ({ replicas }, _, follower) => replicas[follower]!.highWatermark;

/**
 * KIP-101: the end of the follower's last epoch in the leader's log; the high watermark if the leader does
 * not know it.
 */
const endOfLastEpoch: Truncation = ({ replicas }, leader, follower) => {
  const { log, highWatermark } = replicas[follower]!;
  const leaderLog = replicas[leader]!.log;
  const last = log.at(-1)?.epoch;
  if (last === undefined) return 0;
  if (leaderLog.at(-1)?.epoch === last) return leaderLog.length;
  const end = leaderLog.findIndex(({ epoch }) => epoch > last);
  return end < 0 ? highWatermark : end;
};

const anyFollowerFetches: Rule = (state, emit) => {
  forPairs(state, (leader, follower) => {
    if (follows(state, follower, leader)) fetch(state, emit, leader, follower);
  });
};

const anyLaggingShrinks: Rule = (state, emit) => {
  forPairs(state, (leader, follower) => {
    const { isr } = state.replicas[leader]!;
    const lags = endOffset(state.replicas[follower]!) < endOffset(state.replicas[leader]!);
    if (has(isr, follower) && (lags || !follows(state, follower, leader)))
      changeIsr(state, emit, leader, follower, drop(isr, follower));
  });
};

const knowsLeader: Admission = (state, leader, follower) => follows(state, follower, leader);

/** No request between replicas carries an epoch. */
const withoutFencing = (truncation: Truncation): Readonly<Record<string, Rule>> => ({
  ...currentRules,
  becomesFollower: becomesFollower(truncation),
  followerFetches: anyFollowerFetches,
  leaderAdvancesHighWatermark: advancesHighWatermark(follows),
  leaderShrinksIsr: anyLaggingShrinks,
  leaderExpandsIsr: expandsIsr(knowsLeader, hasReachedHighWatermark),
});

/** The last record before the offset has the same epoch in both logs. */
function hasSameEpochBefore({ replicas }: State, leader: number, follower: number, offset: number): boolean {
  if (offset === 0) return true;
  const entry = replicas[leader]!.log[offset - 1];
  return entry !== undefined && entry.epoch === replicas[follower]!.log[offset - 1]?.epoch;
}

/**
 * The first draft of KIP-320: a fetch carries the epoch of the follower's last record, not the epoch in which
 * it follows.
 */
const firstDraft: Readonly<Record<string, Rule>> = {
  ...currentRules,
  becomesFollower: becomesFollower(({ replicas }, _, follower) => endOffset(replicas[follower]!)),
  followerTruncates: (state, emit) => {
    forPairs(state, (leader, follower) => {
      const { log, highWatermark } = state.replicas[follower]!;
      const other = state.replicas[leader]!.log;
      const last = log.length - 1;
      const differs = log.length > other.length || log[last]?.epoch !== other[last]?.epoch;
      if (!follows(state, follower, leader) || !differs) return;
      const end = commonEnd(state, leader, follower);
      const change = { log: log.slice(0, end), highWatermark: Math.min(end, highWatermark) };
      emit(withReplica(state, follower, change), follower, leader);
    });
  },
  followerFetches: (state, emit) => {
    forPairs(state, (leader, follower) => {
      const end = endOffset(state.replicas[follower]!);
      if (follows(state, follower, leader) && hasSameEpochBefore(state, leader, follower, end))
        fetch(state, emit, leader, follower);
    });
  },
  leaderAdvancesHighWatermark: advancesHighWatermark(
    (state, follower, leader) =>
      follows(state, follower, leader) &&
      hasSameEpochBefore(state, leader, follower, state.replicas[leader]!.highWatermark + 1),
  ),
  leaderShrinksIsr: (state, emit) => {
    forPairs(state, (leader, follower) => {
      const { isr, log } = state.replicas[leader]!;
      const isCaughtUp =
        follows(state, follower, leader) && hasSameEpochBefore(state, leader, follower, log.length);
      if (has(isr, follower) && !isCaughtUp) changeIsr(state, emit, leader, follower, drop(isr, follower));
    });
  },
  leaderExpandsIsr: expandsIsr(
    (state, leader, follower) =>
      follows(state, follower, leader) &&
      hasSameEpochBefore(state, leader, follower, state.replicas[leader]!.highWatermark),
    hasCommittedEarlierEpochs,
  ),
};

export const variants = {
  'kip-320': { title: 'the rules since KIP-320', rules: currentRules, steps: {} },
  'before-kip-101': {
    title: 'before KIP-101: a follower truncates to its high watermark',
    rules: withoutFencing(truncateToHighWatermark),
    steps: { WeakIsr: 8, StrongIsr: 8 },
  },
  'kip-101': {
    title: 'KIP-101: a follower truncates to the end of its last epoch in the log of the leader',
    rules: withoutFencing(endOfLastEpoch),
    steps: { WeakIsr: 10, StrongIsr: 10 },
  },
  'kip-279': {
    title: 'KIP-279: a follower truncates to the last record that both logs have',
    rules: withoutFencing(commonEnd),
    steps: { WeakIsr: 10, StrongIsr: 10 },
  },
  'kip-320-draft': {
    title: 'first draft of KIP-320: a fetch has the epoch of the last record only',
    rules: firstDraft,
    steps: { WeakIsr: 11, StrongIsr: 12 },
  },
  'expand-without-waiting': {
    title: 'before KAFKA-7128: a follower enters the ISR before all earlier epochs are committed',
    rules: { ...currentRules, leaderExpandsIsr: expandsIsr(isInEpoch, hasReachedHighWatermark) },
    steps: { WeakIsr: 13, StrongIsr: 11 },
  },
  'expand-below-high-watermark': {
    title: 'a follower enters the ISR before it has reached the high watermark',
    rules: { ...currentRules, leaderExpandsIsr: expandsIsr(isInEpoch, hasCommittedEarlierEpochs) },
    steps: { WeakIsr: 8, StrongIsr: 8 },
  },
  'unfenced-truncation': {
    title: 'a replica of any epoch, leader or not, tells a follower where to truncate',
    rules: { ...currentRules, becomesFollower: becomesFollower(commonEnd) },
    steps: { WeakIsr: 13, StrongIsr: 13 },
  },
  'unfenced-fetch': {
    title: 'a leader answers the fetches of followers in other epochs',
    rules: { ...currentRules, followerFetches: anyFollowerFetches },
    steps: { WeakIsr: 12 },
  },
  'unfenced-high-watermark': {
    title: 'the high watermark advances over followers in other epochs',
    rules: { ...currentRules, leaderAdvancesHighWatermark: advancesHighWatermark(follows) },
    steps: { WeakIsr: 12, StrongIsr: 12 },
  },
  'truncate-to-high-watermark': {
    title: 'current fencing, but a follower truncates to its high watermark',
    rules: { ...currentRules, becomesFollower: becomesFollower(inLeadersEpoch(truncateToHighWatermark)) },
    steps: { WeakIsr: 11, StrongIsr: 11 },
  },
  'truncate-to-end-of-epoch': {
    title: 'current fencing, but a follower truncates as in KIP-101',
    rules: { ...currentRules, becomesFollower: becomesFollower(inLeadersEpoch(endOfLastEpoch)) },
    steps: { WeakIsr: 13, StrongIsr: 13 },
  },
  'no-truncation': {
    title: 'a follower never truncates',
    rules: {
      ...currentRules,
      becomesFollower: becomesFollower(
        inLeadersEpoch(({ replicas }, _, follower) => endOffset(replicas[follower]!)),
      ),
    },
    steps: { WeakIsr: 9, StrongIsr: 9 },
  },
} satisfies Record<string, Variant>;

export type VariantName = keyof typeof variants;
