/**
 * What must hold for the metadata at every moment, and how often leaders and in-sync replicas change.
 *
 * Errors  `Violation`.
 * Source  the invariants LeaderInIsr and the shape of ISR and eligible leaders (KIP-966)
 */
import type { MetadataImage, PartitionImage, TopicImage } from '../../cluster/metadata/image.ts';
import type { Journal } from '../journal.ts';
import { UNCLEAN_TOPIC } from '../tiered-run.ts';
import { Violation } from '../violation.ts';

export class MetadataChecks {
  readonly #journal: Journal;
  #isZk = false;
  /** Each partition as it was at the last check. */
  readonly #seen = new Map<string, PartitionImage>();
  elections = 0;
  /** The number of unclean elections in the topic that allows them. */
  uncleanElections = 0;
  isrShrinks = 0;
  isrExpands = 0;

  constructor(journal: Journal) {
    this.#journal = journal;
  }

  /**
   * `isZk`: they are read from ZooKeeper, whose partition epochs cannot be compared with those of a metadata
   * log.
   */
  check({ topics, brokers }: MetadataImage, isZk = false): void {
    if (isZk !== this.#isZk) this.#seen.clear();
    this.#isZk = isZk;
    for (const topic of topics.values())
      for (const partition of topic.partitions.values()) this.#checkOne(topic, partition, brokers);
  }

  #checkOne(topic: TopicImage, partition: PartitionImage, brokers: MetadataImage['brokers']): void {
    const key = `${topic.id}-${partition.partition}`;
    const before = this.#seen.get(key);
    if (before !== undefined && isSame(before, partition)) return;
    this.#seen.set(key, partition);
    this.#journal.note(`${topic.name}-${partition.partition}: ${stateOf(partition)}`);
    let fault = faultOf(partition, this.#isZk) ?? (before && stepFaultOf(before, partition));
    // A quorum can commit several changes at once, and these rules are about one.
    if (!this.#isZk && before !== undefined && partition.partitionEpoch === before.partitionEpoch + 1)
      fault ??= joinFaultOf(before, partition, brokers) ?? reassignmentFaultOf(before, partition);
    if (fault !== undefined) throw new Violation(`${topic.name}-${partition.partition}: ${fault}`);
    if (before === undefined) return;
    if (partition.leader !== before.leader && partition.leader >= 0) this.elections++;
    if (topic.name === UNCLEAN_TOPIC && partition.leader >= 0 && !before.isr.includes(partition.leader))
      this.uncleanElections++;
    if (before.isr.some((id) => !partition.isr.includes(id))) this.isrShrinks++;
    if (partition.isr.some((id) => !before.isr.includes(id))) this.isrExpands++;
  }
}

/** A controller that has started again has other objects. */
const isSame = (one: PartitionImage, other: PartitionImage): boolean =>
  one === other || JSON.stringify(one) === JSON.stringify(other);

const stateOf = ({ leader, leaderEpoch, replicas, isr, eligibleLeaders = [] }: PartitionImage): string =>
  `leader ${leader}, epoch ${leaderEpoch}, replicas ${replicas}, in sync ${isr}${eligibleLeaders.length > 0 ? `, eligible ${eligibleLeaders}` : ''}`;

/** In ZooKeeper mode replicas and ISR are in two znodes, which change one after the other. */
function faultOf(
  { replicas, isr, eligibleLeaders = [], leader }: PartitionImage,
  isZk: boolean,
): string | undefined {
  if (!isZk && !isr.every((id) => replicas.includes(id))) return 'a broker without a replica is in sync';
  if (leader >= 0 && !isr.includes(leader)) return 'the leader is not in sync';
  if (eligibleLeaders.some((id) => isr.includes(id) || !replicas.includes(id)))
    return 'an eligible leader is in sync, or has no replica';
  return undefined;
}

function stepFaultOf(
  before: PartitionImage,
  { leader, leaderEpoch, partitionEpoch }: PartitionImage,
): string | undefined {
  if (partitionEpoch <= before.partitionEpoch) return 'the partition changes, but its epoch does not rise';
  if (leaderEpoch < before.leaderEpoch) return 'the leader epoch goes back';
  if (leader !== before.leader && leaderEpoch === before.leaderEpoch)
    return 'another leader has the same leader epoch';
  return undefined;
}

/**
 * A fenced broker leaves the in-sync replicas in the same moment, and comes back after its registration is
 * confirmed (KIP-841).
 */
function joinFaultOf(
  before: PartitionImage,
  { isr }: PartitionImage,
  brokers: MetadataImage['brokers'],
): string | undefined {
  const fenced = isr.find((id) => !before.isr.includes(id) && brokers.get(id)?.fenced);
  return fenced === undefined ? undefined : `broker ${fenced} joins the ISR while it is fenced`;
}

/** A reassignment ends when its new replicas are in sync, or is cancelled, which removes them. */
function reassignmentFaultOf(
  before: PartitionImage,
  { replicas, isr, addingReplicas = [] }: PartitionImage,
): string | undefined {
  if (addingReplicas.length > 0) return undefined;
  const behind = before.addingReplicas?.find((id) => replicas.includes(id) && !isr.includes(id));
  return behind === undefined ? undefined : `the reassignment ends before broker ${behind} is in sync`;
}
