/**
 * The requests by which a KRaft controller directs brokers that still run in ZooKeeper mode.
 *
 *     requests.sendEverything(image);            // once, when the metadata are copied
 *     requests.sendChanges(delta, image);        // after each change
 *
 * Shape   follows the image with a `ClusterState`, from which the requests are made as in ZooKeeper mode.
 *         Only migrating brokers have a connection; the others read the metadata log.
 * Units   the broker epoch is that of the registration with the KRaft controller.
 * Errors  none: a broker that does not answer is asked again.
 * Source  kafka@3.9:core/src/main/scala/kafka/migration/MigrationPropagator.scala; KIP-866
 */
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import { ControlBatch, type ControlContext } from '../control-requests/control-batch.ts';
import type { ControlChannels } from '../control-requests/control-channel.ts';
import { ControlSenders } from '../control-requests/control-senders.ts';
import { type KRaftOrigin, peerEndpoint } from '../control-requests/request-bodies.ts';
import type { MetadataDelta } from '../metadata/delta.ts';
import type { BrokerImage, MetadataImage, PartitionImage, TopicImage } from '../metadata/image.ts';
import { ClusterState, type LiveBroker, type Partition } from '../state-machines/cluster-state.ts';

export interface BrokerRequestsOptions {
  readonly controllerId: number;
  /** The epoch with which this controller has claimed the cluster in ZooKeeper. */
  readonly controllerEpoch: number;
  readonly channels: ControlChannels;
  readonly config: () => BrokerConfig;
}

/** The type of a request: it names what has changed, or everything that the broker is to have. */
const INCREMENTAL = 1;
const FULL = 2;

export class BrokerRequests {
  readonly #cluster = new ClusterState();
  readonly #control: ControlContext;

  constructor({ controllerId, controllerEpoch, channels, config }: BrokerRequestsOptions) {
    const cluster = this.#cluster;
    const senders = new ControlSenders({
      channels,
      clientId: `${controllerId}`,
      requestTimeoutMs: config().number('request.timeout.ms'),
      addressOf(id) {
        const broker = cluster.brokers.get(id);
        return broker && (peerEndpoint(broker, config()) ?? broker.endpoints[0]);
      },
    });
    this.#control = {
      brokerId: controllerId,
      epoch: controllerEpoch,
      cluster,
      senders,
      config,
      // What a broker could not do shows in its heartbeats and in AlterPartition.
      leaderAndIsrAnswered: () => undefined,
      replicasStopped: () => undefined,
    };
  }

  /** The other topics of the brokers are gone. @requirement MIG-016 */
  sendEverything(image: MetadataImage): void {
    for (const broker of image.brokers.values()) this.#follow(broker.id, broker);
    for (const topic of image.topics.values())
      for (const partition of topic.partitions.values()) this.#update(topic, partition);
    this.#welcome([...this.#cluster.brokers.keys()]);
  }

  /** @requirement MIG-015 */
  sendChanges(delta: MetadataDelta, image: MetadataImage): void {
    const joined = [...delta.changedBrokers].filter((id) => this.#follow(id, image.brokers.get(id)));
    for (const { name } of delta.deletedTopics) this.#deleteTopic(name);
    const batch = this.#batch(INCREMENTAL);
    for (const [topicId, numbers] of delta.changedPartitions) {
      const topic = image.topicsById.get(topicId);
      if (topic === undefined) continue;
      for (const number of numbers) {
        const before = this.#cluster.partition(topic.name, number)?.assignment.replicas ?? [];
        const partition = this.#update(topic, topic.partitions.get(number)!);
        const replicas = replicasOn(partition);
        for (const id of replicas) batch.leaderAndIsr([id], partition, !before.includes(id));
        for (const id of before) if (!replicas.includes(id)) batch.stopReplica(id, partition, true);
      }
    }
    if (delta.changedBrokers.size > 0) batch.updateMetadata([]);
    batch.send();
    if (joined.length > 0) this.#welcome(joined);
  }

  close(): void {
    this.#control.senders.removeAll();
  }

  #batch(type: KRaftOrigin['type']): ControlBatch {
    return new ControlBatch({ ...this.#control, origin: { isKRaftController: true, type } });
  }

  /**
   * The brokers learn everything, and forget the topics that were deleted while they heard nothing
   * (KAFKA-16180).
   */
  #welcome(ids: readonly number[]): void {
    const metadata = this.#batch(FULL);
    metadata.updateMetadata(this.#cluster.partitions(), ids);
    metadata.send();
    const batch = this.#batch(FULL);
    for (const partition of this.#cluster.partitions()) {
      const own = replicasOn(partition).filter((id) => ids.includes(id));
      if (own.length > 0) batch.leaderAndIsr(own, partition);
    }
    batch.updateMetadata([], []); // Another full one would name only these partitions.
    batch.send();
  }

  /** Returns whether the broker is new to this controller and needs requests. */
  #follow(id: number, broker: BrokerImage | undefined): boolean {
    const { cluster, senders } = this.#control;
    const known = cluster.brokers.get(id);
    const isLive = broker !== undefined && !broker.fenced;
    if (known !== undefined && (!isLive || known.epoch !== broker.epoch)) {
      senders.remove(id);
      cluster.brokers.delete(id);
    }
    if (!isLive) return false;
    if (broker.inControlledShutdown) cluster.stoppingBrokers.add(id);
    else cluster.stoppingBrokers.delete(id);
    if (cluster.brokers.has(id)) return false;
    cluster.brokers.set(id, liveBroker(broker));
    if (broker.isMigrating === true) senders.add(id);
    return broker.isMigrating === true;
  }

  #update(topic: TopicImage, partition: PartitionImage): Partition {
    const { cluster, epoch } = this.#control;
    if (cluster.topics.get(topic.name)?.id !== topic.id) cluster.addTopic(topic.name, topic.id);
    const { replicas, addingReplicas = [], removingReplicas = [] } = partition;
    const assignment = { replicas, addingReplicas, removingReplicas };
    const updated = cluster.assign(topic.name, partition.partition, assignment);
    const { leader, leaderEpoch, isr, partitionEpoch, recoveryState = 0 } = partition;
    const state = { leader, leaderEpoch, isr, partitionEpoch, isRecovering: recoveryState === 1 };
    cluster.setLeaderAndIsr(updated, { ...state, controllerEpoch: epoch });
    return updated;
  }

  #deleteTopic(name: string): void {
    const { cluster } = this.#control;
    const partitions = [...(cluster.topics.get(name)?.partitions.values() ?? [])];
    cluster.deletedTopics.add(name);
    const batch = this.#batch(INCREMENTAL);
    for (const partition of partitions)
      for (const id of replicasOn(partition)) batch.stopReplica(id, partition, true);
    batch.updateMetadata(partitions);
    batch.send();
    cluster.removeTopic(name);
  }
}

const replicasOn = ({ assignment }: Partition): readonly number[] => assignment.replicas;

const liveBroker = ({ id, epoch, endPoints, rack }: BrokerImage): LiveBroker => ({
  id,
  epoch,
  endpoints: endPoints,
  rack: rack ?? undefined,
  features: new Map(),
});
