/**
 * What the cluster is, as far as the metadata log has been read: topics, partitions, brokers, configs,
 * features, the next producer id, and the records that are kept whole.
 *
 * Shape   maps that only `apply.ts` writes; a reader sees whole records and never half of one. Partitions are
 *         replaced, never modified, so a reader can keep one.
 * Units   `nextOffset` is exclusive; uuids are 32 hex digits; node ids are numbers, −1 is "none".
 * Source  kafka@4.3.1:metadata/src/main/java/org/apache/kafka/image/MetadataImage.java
 */
import { assert } from '../../core/base/assert.ts';
import type { LeaderEpoch, PartitionEpoch } from '../../core/base/ids.ts';
import type { EntityQuotas, QuotaTable } from '../../security/quotas/quota-table.ts';
import { type ChangeableMap, LayeredMap, merged } from './layered-map.ts';
import type { Endpoint, KeptRecord } from './records.ts';

export interface PartitionImage {
  readonly partition: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  /**
   * The replicas that a reassignment adds and that are not in sync yet, and those that it removes at its end.
   */
  readonly addingReplicas?: readonly number[];
  readonly removingReplicas?: readonly number[];
  /** Out of sync, but known to hold everything below the high watermark (KIP-966). */
  readonly eligibleLeaders?: readonly number[];
  /** The last leader of a partition that has none, while its ISR is empty (KIP-966). */
  readonly lastKnownLeaders?: readonly number[];
  /** 1 after an unclean election, until the leader changes the ISR. */
  readonly recoveryState?: number;
  /** −1 when there is none. */
  readonly leader: number;
  readonly leaderEpoch: LeaderEpoch;
  readonly partitionEpoch: PartitionEpoch;
  readonly directories: readonly string[];
  /** Replicas that cannot be used, if the controller tells them: in ZooKeeper mode. */
  readonly offlineReplicas?: readonly number[];
}

export interface TopicImage {
  readonly name: string;
  readonly id: string;
  /** In the order of their numbers, which are dense from 0. */
  readonly partitions: ReadonlyMap<number, PartitionImage>;
}

/** The levels of a feature that a node supports. */
export interface LevelRange {
  readonly min: number;
  readonly max: number;
}

export interface BrokerImage {
  readonly id: number;
  /** −1 if the metadata do not tell it, as in ZooKeeper mode. */
  readonly epoch: number;
  readonly incarnationId: string;
  readonly endPoints: readonly Endpoint[];
  readonly rack: string | null;
  readonly fenced: boolean;
  readonly inControlledShutdown: boolean;
  readonly logDirs: readonly string[];
  /** Log directories that get no new replicas (KIP-1066). */
  readonly cordonedLogDirs?: readonly string[];
  /** The levels that the broker supports, by feature. */
  readonly features?: ReadonlyMap<string, LevelRange>;
  /** It is still registered in ZooKeeper (KIP-866). */
  readonly isMigrating?: boolean;
}

/** The image for readers. */
export interface MetadataImage {
  /**
   * One past the last record applied: the offset that ApiVersions shows as the epoch of the finalized
   * features is one less.
   */
  readonly nextOffset: number;
  /** In ZooKeeper mode a broker learns of the topics in several requests, so an unknown topic may exist. */
  readonly mayLackTopics?: boolean;
  readonly topics: ReadonlyMap<string, TopicImage>;
  readonly topicsById: ReadonlyMap<string, TopicImage>;
  readonly brokers: ReadonlyMap<number, BrokerImage>;
  readonly features: ReadonlyMap<string, number>;
  readonly nextProducerId: number;
  /** What is set, by `type:name` of the resource. */
  readonly configs: ReadonlyMap<string, ReadonlyMap<string, string>>;
  readonly quotas: QuotaTable;
  /** ACLs, credentials, tokens, controllers and the state of a migration, by `keyOf` (`kept-records.ts`). */
  readonly kept: ReadonlyMap<string, KeptRecord>;
  /** Overrides of one topic, by config name. */
  topicConfig(name: string): ReadonlyMap<string, string>;
  /**
   * What is set for a resource, by the type's number and the name; of all brokers together the name is empty.
   */
  configOf(resourceType: number, name: string): ReadonlyMap<string, string>;
}

export interface MutableTopic {
  readonly name: string;
  readonly id: string;
  partitions: ChangeableMap<number, PartitionImage>;
}

const NO_OVERRIDES: ReadonlyMap<string, string> = new Map();

/** The image for its one writer. */
export class MutableImage implements MetadataImage {
  nextOffset = 0;
  topics: ChangeableMap<string, MutableTopic> = new Map();
  topicsById: ChangeableMap<string, MutableTopic> = new Map();
  brokers: ChangeableMap<number, BrokerImage> = new Map();
  features: ChangeableMap<string, number> = new Map();
  configs: ChangeableMap<string, ReadonlyMap<string, string>> = new Map();
  quotas: ChangeableMap<string, EntityQuotas> = new Map();
  kept: ChangeableMap<string, KeptRecord> = new Map();
  nextProducerId = 0;
  /** The image that this one began as; it keeps its own changes apart. */
  #below: MutableImage | undefined;

  /** An image that begins as this one. Afterwards this one may only change as the other has done before. */
  ahead(): MutableImage {
    const ahead = new MutableImage();
    ahead.#beginAs(this);
    return ahead;
  }

  /** The image below has caught up: nothing needs to be kept apart. */
  caughtUp(): void {
    const below = this.#below;
    assert(below === undefined || below.nextOffset >= this.nextOffset, 'the image below has every change');
    if (below !== undefined) this.#beginAs(below);
  }

  /**
   * The image as it is now, for a reader that comes back to it while this one changes. Call `thaw` when it
   * has finished.
   */
  freeze(): MetadataImage {
    assert(this.#below === undefined, 'an image has one reader that comes back');
    const frozen = new MutableImage();
    frozen.become(this);
    this.#beginAs(frozen);
    return frozen;
  }

  /** Nobody reads the frozen image any more. */
  thaw(): void {
    if (this.#below === undefined) return;
    const { topicsById } = this;
    if (topicsById instanceof LayeredMap)
      for (const topic of topicsById.changed()) topic.partitions = merged(topic.partitions);
    this.topics = merged(this.topics);
    this.topicsById = merged(topicsById);
    this.brokers = merged(this.brokers);
    this.features = merged(this.features);
    this.configs = merged(this.configs);
    this.quotas = merged(this.quotas);
    this.kept = merged(this.kept);
    this.#below = undefined;
  }

  #beginAs(below: MutableImage): void {
    this.#below = below;
    this.nextOffset = below.nextOffset;
    this.nextProducerId = below.nextProducerId;
    this.topics = new LayeredMap(below.topics);
    this.topicsById = new LayeredMap(below.topicsById);
    this.brokers = new LayeredMap(below.brokers);
    this.features = new LayeredMap(below.features);
    this.configs = new LayeredMap(below.configs);
    this.quotas = new LayeredMap(below.quotas);
    this.kept = new LayeredMap(below.kept);
  }

  /** Takes over everything of another image, which must not be changed afterwards. */
  become(other: MutableImage): void {
    Object.assign(this, other);
    this.#below = undefined;
  }

  /** The topic with this id, whose partitions may be changed. */
  topicToChange(id: string): MutableTopic | undefined {
    const topic = this.topicsById.get(id);
    if (topic === undefined || topic !== this.#below?.topicsById.get(id)) return topic;
    const own = { ...topic, partitions: new LayeredMap(topic.partitions) };
    this.topics.set(own.name, own);
    this.topicsById.set(id, own);
    return own;
  }

  topicConfig(name: string): ReadonlyMap<string, string> {
    return this.configOf(2, name);
  }

  configOf(resourceType: number, name: string): ReadonlyMap<string, string> {
    return this.configs.get(`${resourceType}:${name}`) ?? NO_OVERRIDES;
  }
}

/** Brokers that answer clients: registered and not fenced. */
export function* liveBrokers(image: MetadataImage): Iterable<BrokerImage> {
  for (const broker of image.brokers.values()) if (!broker.fenced) yield broker;
}
