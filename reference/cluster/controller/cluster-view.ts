/**
 * The input of the controller's decisions: the image, the partitions of each broker, colliding topic names,
 * and the settings for elections.
 *
 * Shape   indexes that follow the image, so that no decision scans the whole cluster. Stale entries in the
 *         index from brokers to partitions are removed when they are read.
 * Units   ids of topics are 32 hex digits.
 * Source  kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/BrokersToIsrs.java
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { checkEpoch } from '../../core/fencing/epoch-rules.ts';
import type { Int64 } from '../../core/protocol/int64.ts';
import type { MetadataDelta } from '../metadata/delta.ts';
import type { MetadataImage, PartitionImage, TopicImage } from '../metadata/image.ts';
import { ELIGIBLE_LEADER_REPLICAS } from '../metadata/metadata-version.ts';
import { BROKER_RESOURCE } from '../metadata/records.ts';
import { collisionKey } from '../metadata/topic-name.ts';
import { MIN_ISR } from './min-isr-changes.ts';
import type { TopicConfigs } from './topic-configs.ts';

export interface PartitionOfTopic {
  readonly topic: TopicImage;
  readonly partition: PartitionImage;
}

type Settings = Pick<TopicConfigs, 'valueOf' | 'release'>;

export class ClusterView {
  readonly image: MetadataImage;
  readonly #settings: Settings;
  /** Broker → topic id → partitions. */
  readonly #partitionsByBroker: Map<number, Map<string, Set<number>>>;
  /** Topics with a '.' or '_' in their names, by the normalized name. */
  readonly #names: Map<string, string>;

  /** Indexes the image, or shares the indexes of `other`. */
  constructor(image: MetadataImage, settings: Settings, other?: ClusterView) {
    this.image = image;
    this.#settings = settings;
    this.#partitionsByBroker = other === undefined ? new Map() : other.#partitionsByBroker;
    this.#names = other === undefined ? new Map() : other.#names;
    if (other !== undefined) return;
    for (const topic of image.topics.values()) this.#addTopic(topic);
  }

  /**
   * Returns a view with the same indexes for an image that is equal, or will be after `takeBack`. This view
   * must not be used any more.
   */
  over(image: MetadataImage): ClusterView {
    return new ClusterView(image, this.#settings, this);
  }

  /** Reverts the indexes for changes that were applied to another image and never committed. */
  takeBack(delta: MetadataDelta, decided: MetadataImage): void {
    for (const topicId of delta.changedPartitions.keys()) {
      const name = decided.topicsById.get(topicId)?.name;
      if (name !== undefined && !this.image.topicsById.has(topicId)) this.#removeName(name);
    }
    for (const { id, name } of delta.deletedTopics) {
      const topic = this.image.topicsById.get(id);
      if (topic === undefined) this.#removeName(name);
      else this.#addTopic(topic);
    }
    this.follow({ deletedTopics: [], changedPartitions: delta.changedPartitions });
  }

  /** Updates the indexes for changes that were applied to the image. */
  follow(delta: Pick<MetadataDelta, 'deletedTopics' | 'changedPartitions'>): void {
    for (const { id, name } of delta.deletedTopics) {
      this.#removeName(name);
      for (const index of this.#partitionsByBroker.values()) index.delete(id);
    }
    for (const [topicId, numbers] of delta.changedPartitions) {
      const topic = this.image.topicsById.get(topicId);
      if (topic !== undefined) this.#addName(topic.name);
      for (const number of numbers) {
        this.#addReplicas(topic?.partitions.get(number)?.replicas ?? [], topicId, number);
      }
    }
  }

  /** Adds the name and the replicas of a topic to the indexes. */
  #addTopic({ id, name, partitions }: TopicImage): void {
    this.#addName(name);
    for (const { partition, replicas } of partitions.values()) this.#addReplicas(replicas, id, partition);
  }

  /** Removes a topic from the index of colliding names. */
  #removeName(name: string): void {
    if (this.collidingTopic(name) === name) this.#names.delete(collisionKey(name)); // TOP-045
  }

  /** Adds a topic to the index of colliding names if its name has a '.' or '_'. */
  #addName(name: string): void {
    if (/[._]/.test(name)) this.#names.set(collisionKey(name), name);
  }

  /** The topic whose metric names would collide with those of a topic with this name. */
  readonly collidingTopic = (name: string): string | undefined => this.#names.get(collisionKey(name));

  /** Adds a partition to the index of each of these brokers. */
  #addReplicas(brokers: readonly number[], topicId: string, partition: number): void {
    for (const broker of brokers) {
      const topics = this.#partitionsByBroker.get(broker) ?? new Map<string, Set<number>>();
      this.#partitionsByBroker.set(broker, topics);
      const partitions = topics.get(topicId);
      if (partitions === undefined) topics.set(topicId, new Set([partition]));
      else partitions.add(partition);
    }
  }

  /**
   * Yields every partition that has a replica on the broker, and removes the stale index entries that it
   * meets.
   */
  *partitionsOf(broker: number): Iterable<PartitionOfTopic> {
    const topics = this.#partitionsByBroker.get(broker) ?? new Map<string, Set<number>>();
    for (const [topicId, numbers] of topics) {
      const topic = this.image.topicsById.get(topicId);
      for (const number of numbers) {
        const partition = topic?.partitions.get(number);
        if (topic !== undefined && partition?.replicas.includes(broker)) yield { topic, partition };
        else numbers.delete(number);
      }
      if (numbers.size === 0) topics.delete(topicId);
    }
  }

  /**
   * Whether the broker is registered, not fenced and not in controlled shutdown, so that it may lead and be
   * in an ISR.
   */
  readonly isActive = (id: number): boolean => {
    const broker = this.image.brokers.get(id);
    return broker !== undefined && !broker.fenced && !broker.inControlledShutdown; // REG-045
  };

  /** The error for a request with this broker id and epoch; NONE if they match the registration. */
  checkBrokerEpoch(id: number, epoch: Int64): number {
    // FEN-002
    return errorCodes[checkEpoch('brokerEpoch', Number(epoch), this.image.brokers.get(id)?.epoch ?? -2)];
  }

  get keepsEligibleLeaders(): boolean {
    return (this.image.features.get(ELIGIBLE_LEADER_REPLICAS) ?? 0) > 0;
  }

  /** Whether the controller behaves like a release before 4.0. */
  get isBefore4(): boolean {
    return this.#settings.release === '3.9.2';
  }

  /**
   * The min.insync.replicas in force for a topic. It reads the image, because the node's own configuration
   * lacks uncommitted changes, which a decision must see.
   */
  minIsrOf(topic: string): number {
    const own = this.image.topicConfig(topic);
    const nearest =
      own.has(MIN_ISR) || !this.keepsEligibleLeaders ? own : this.image.configOf(BROKER_RESOURCE, '');
    return Number(this.#settings.valueOf(nearest, MIN_ISR) ?? 1);
  }

  allowsUncleanElection(topic: string): boolean {
    // ELE-002, ELE-024
    return this.#settings.valueOf(this.image.topicConfig(topic), 'unclean.leader.election.enable') === true;
  }
}
