/** The rules of the reference, those of Apache Kafka, and the former with one rule switched off. */
import type { Rules } from './rules.ts';

export interface DurabilityVariant {
  readonly title: string;
  readonly changedRules: Partial<Rules>;
  /** The rule that makes the missing one redundant, so that there is no counterexample. */
  readonly coveredBy?: keyof Rules;
}

const without = (rule: keyof Rules, title: string, coveredBy?: keyof Rules): DurabilityVariant => ({
  title,
  changedRules: { [rule]: false },
  ...(coveredBy && { coveredBy }),
});

const ofApacheKafka: Partial<Rules> = {
  takesIsrFromMetadata: false,
  appliesMinimumNoLater: false,
  refusesAbandonedCopies: false,
  keepsCandidatesWithoutLeader: false,
};

export const durabilityVariants: Readonly<Record<string, DurabilityVariant>> = {
  reference: { title: 'the rules of the reference', changedRules: {} },
  'apache-kafka': { title: 'the rules of Apache Kafka 4.3', changedRules: ofApacheKafka },
  'minimum-raises-epoch': {
    title: 'the rules of Apache Kafka 4.3, and a new minimum raises the partition epoch',
    changedRules: { ...ofApacheKafka, raisesEpochWithNewMinimum: true },
  },
  'early-acknowledgement': without(
    'acknowledgesOnlyCommitted',
    'a leader acknowledges records above the high watermark',
  ),
  'early-read': without('servesOnlyCommitted', 'consumers read above the high watermark'),
  'unconfirmed-shrink': without(
    'waitsForLeavingFollower',
    'a leader stops waiting for a follower when it proposes its removal',
  ),
  'unawaited-join': without(
    'waitsForJoiningFollower',
    'a leader does not wait for a follower that it has proposed to add',
  ),
  'unchecked-leader-epoch': without(
    'checksLeaderEpoch',
    'the controller ignores the leader epoch of a proposal',
    'checksPartitionEpoch',
  ),
  'unchecked-sender': without(
    'checksSender',
    'the controller accepts proposals of any broker',
    'checksPartitionEpoch',
  ),
  'unchecked-partition-epoch': without(
    'checksPartitionEpoch',
    'the controller ignores the partition epoch of a proposal',
  ),
  'abandoned-proposal': without(
    'refusesAbandonedCopies',
    'the controller accepts a late copy of a proposal that it has refused',
  ),
  'commit-below-minimum': without('stopsBelowMinimum', 'the high watermark advances below the minimum'),
  'eligible-at-minimum': without(
    'clearsEligibleAtMinimum',
    'replicas stay eligible when the ISR reaches the minimum',
  ),
  'eligible-after-new-minimum': without(
    'clearsEligibleWithNewMinimum',
    'replicas stay eligible when the minimum changes',
  ),
  'own-minimum': without('sharesMinimum', 'the brokers have a lower minimum than the controller'),
  'late-minimum': without('takesIsrFromMetadata', 'a leader takes its ISR from the response to its proposal'),
  'isr-before-minimum': without(
    'appliesMinimumNoLater',
    'a leader applies a new ISR before the minimum that precedes it',
  ),
  'minimum-before-isr': without(
    'appliesMinimumNoEarlier',
    'a leader applies a new minimum before the ISR that precedes it',
  ),
  'join-below-high-watermark': without('joinsAtHighWatermark', 'a follower joins below the high watermark'),
  'join-before-epoch-start': without(
    'joinsAtEpochStart',
    'a follower joins below the start of the leader epoch',
  ),
  'join-with-old-broker-epoch': without(
    'checksBrokerEpoch',
    'the controller ignores the broker epoch of a joining follower',
  ),
  'leader-outside-isr': without('electsFromLists', 'the controller elects any replica'),
  'unnoticed-restart': without('registersBeforeLeading', 'a broker that has crashed resumes its role'),
  'leader-after-power-failure': without('removesCrashedBroker', 'a broker that has crashed stays eligible'),
  'leader-truncates': without('leaderKeepsLog', 'a new leader truncates to its high watermark'),
  'follower-truncates': without('followerKeepsLog', 'a follower truncates to its high watermark'),
  'unnoticed-divergence': without('truncatesDivergence', 'a follower compares only the lengths of the logs'),
  'unchecked-fetch-epoch': without('checksFetchEpoch', 'a leader answers a Fetch of another leader epoch'),
  'late-fetch-response': without(
    'ignoresLateFetch',
    'a follower applies the response to a Fetch of an earlier epoch',
  ),
};
