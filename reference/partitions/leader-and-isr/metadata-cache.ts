/**
 * The cluster metadata that this broker has received by UpdateMetadata. It serves Metadata requests, and
 * followers find their leaders in it.
 *
 * Shape   an image of its own. It may differ for a while from the state in ZooKeeper and from what this
 *         broker leads.
 * Units   −1 is "none"; the topic id is zeros if the controller sends none.
 * Errors  none: only the controller epoch protects it, and an older state of a partition replaces a newer
 *         one.
 * Source  kafka@3.9:core/src/main/scala/kafka/server/metadata/ZkMetadataCache.scala#updateMetadata
 */
import { MetadataDelta } from '../../cluster/metadata/delta.ts';
import { type BrokerImage, MutableImage, type MutableTopic } from '../../cluster/metadata/image.ts';
import type { ChangeableMap } from '../../cluster/metadata/layered-map.ts';
import type { Endpoint } from '../../cluster/metadata/records.ts';
import { leaderEpoch, partitionEpoch, ZERO_UUID } from '../../core/base/ids.ts';
import type { Messages } from '../../core/protocol/codec.ts';

type UpdateMetadata = Messages['UpdateMetadataRequest'];
type TopicState = Omit<UpdateMetadata['topicStates'][number], 'unknownTags'>;
type PartitionState = TopicState['partitionStates'][number];

/** The leader id of a partition whose topic is being deleted. */
const LEADER_DURING_DELETE = -2;
/** The type of a request that names all topics. */
const FULL = 2;
/** The name of the listener for clients. */
const CLIENT_LISTENER = 'PLAINTEXT';
/** By their numbers; in old versions a listener has the name of its protocol. */
const SECURITY_PROTOCOLS = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'];

export class MetadataCache {
  readonly image: MutableImage = Object.assign(new MutableImage(), { mayLackTopics: true });
  #controllerId = -1;
  #isKRaftController = false;

  get controllerId(): number {
    return this.#controllerId;
  }

  /** Whether the controller is a member of the metadata quorum instead of a broker. */
  get isKRaftController(): boolean {
    return this.#isKRaftController;
  }

  /**
   * Replaces the brokers and the controller, and changes the partitions that are named. A full request of a
   * KRaft controller also removes the topics that it omits.
   * @requirement CTL-030
   */
  update(request: UpdateMetadata): MetadataDelta {
    const delta = new MetadataDelta();
    this.#controllerId = Math.max(-1, request.controllerId);
    this.#isKRaftController = request.isKRaftController;
    this.image.brokers = new Map(request.liveBrokers.map((broker) => [broker.id, brokerOf(broker)]));
    if (request.isKRaftController && request.type === FULL) this.#removeOthers(request.topicStates, delta);
    for (const topic of topicsIn(request)) this.#updateTopic(topic, delta);
    return delta;
  }

  /** Removes the topics whose ids are not among these, also those that have the name of one of them. */
  #removeOthers(topics: readonly TopicState[], delta: MetadataDelta): void {
    const named = new Set(topics.map(({ topicId }) => topicId));
    for (const topic of [...this.image.topicsById.values()])
      if (!named.has(topic.id)) this.#remove(topic, delta); // MIG-021
  }

  #remove(topic: MutableTopic, delta: MetadataDelta): void {
    this.image.topics.delete(topic.name);
    this.image.topicsById.delete(topic.id);
    delta.deletedTopics.push(topic);
  }

  /** Stores or deletes the named partitions of a topic, and removes the topic if none is left. */
  #updateTopic({ topicName, topicId, partitionStates }: TopicState, delta: MetadataDelta): void {
    const topic = this.#findOrAddTopic(topicName, topicId);
    for (const state of partitionStates) {
      if (state.leader === LEADER_DURING_DELETE) topic.partitions.delete(state.partitionIndex);
      else topic.partitions.set(state.partitionIndex, partitionImageOf(state));
      delta.partitionChanged(topic.id, state.partitionIndex);
    }
    if (topic.partitions.size === 0) this.#remove(topic, delta);
    else sortByNumber(topic.partitions);
  }

  /**
   * Returns the topic with this name, and creates it if necessary. A different id replaces its previous one.
   */
  #findOrAddTopic(name: string, id: string): MutableTopic {
    const { topics, topicsById } = this.image;
    const known = topics.get(name);
    if (known?.id === id) return known;
    if (known !== undefined) topicsById.delete(known.id);
    const topic = { name, id, partitions: known?.partitions ?? new Map() };
    topics.set(name, topic);
    if (id !== ZERO_UUID) topicsById.set(id, topic);
    return topic;
  }
}

/**
 * The partition states of a request of any version, grouped by topic. Versions before 5 name the topic with
 * each partition.
 */
function topicsIn({ topicStates, ungroupedPartitionStates }: UpdateMetadata): Iterable<TopicState> {
  const topics = new Map<string, { topicName: string; topicId: string; partitionStates: PartitionState[] }>();
  for (const { topicName, ...state } of ungroupedPartitionStates) {
    const topic = topics.get(topicName) ?? { topicName, topicId: ZERO_UUID, partitionStates: [] };
    topic.partitionStates.push(state);
    topics.set(topicName, topic);
  }
  return [...topicStates, ...topics.values()];
}

const partitionImageOf = (state: PartitionState) => ({
  partition: state.partitionIndex,
  replicas: state.replicas,
  isr: state.isr,
  leader: state.leader,
  leaderEpoch: leaderEpoch(state.leaderEpoch),
  partitionEpoch: partitionEpoch(state.zkVersion),
  directories: [],
  offlineReplicas: state.offlineReplicas,
});

/** Converts a live broker of the request to its image, with the listener for clients first. */
function brokerOf({
  id,
  rack,
  endpoints,
  v0Host,
  v0Port,
}: UpdateMetadata['liveBrokers'][number]): BrokerImage {
  const listeners = endpoints.map(({ listener, securityProtocol, host, port }): Endpoint => {
    const name = listener || (SECURITY_PROTOCOLS[securityProtocol] ?? '');
    return { name, host, port, securityProtocol };
  });
  const only = { name: CLIENT_LISTENER, host: v0Host, port: v0Port, securityProtocol: 0 };
  const first = (listeners.length === 0 ? [only] : listeners).toSorted(
    (one, other) => Number(one.name !== CLIENT_LISTENER) - Number(other.name !== CLIENT_LISTENER),
  );

  return {
    id,
    rack,
    epoch: -1,
    incarnationId: '',
    endPoints: first,
    logDirs: [],
    fenced: false,
    inControlledShutdown: false,
  };
}

/** Sorts the partitions of a topic by number, in place. */
function sortByNumber<Value>(partitions: ChangeableMap<number, Value>): void {
  const numbers = [...partitions.keys()];
  if (numbers.every((number, at) => at === 0 || numbers[at - 1]! < number)) return;
  const sorted = [...partitions].sort(([one], [other]) => one - other);
  for (const [number, value] of sorted) {
    partitions.delete(number);
    partitions.set(number, value);
  }
}
