/**
 * The requests that tell the brokers of one change of the cluster: each broker gets at most one LeaderAndIsr,
 * one UpdateMetadata and one StopReplica, in this order, however many partitions changed.
 *
 *     const batch = new ControlBatch(control);
 *     batch.leaderAndIsr(replicas, partition); // also adds the partition to UpdateMetadata for all brokers
 *     batch.send();
 *
 * Shape   collects partitions by broker. The requests show the cluster as it is at `send`, but StopReplica
 *         has the leader epoch of the moment at which the partition was added.
 * Units   epochs.
 * Errors  none; brokers without a znode are left out.
 * Source  kafka@3.9:core/src/main/scala/kafka/controller/ControllerChannelManager.scala#AbstractControllerBrokerRequestBatch
 */
import type { Now } from '../../core/base/actor.ts';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import type { Messages } from '../../core/protocol/codec.ts';
import type { ClusterState, Partition } from '../state-machines/cluster-state.ts';
import type { ControlSenders } from './control-senders.ts';
import {
  type KRaftOrigin,
  leaderAndIsrBody,
  type StoppedReplica,
  stopReplicaBodies,
  updateMetadataBody,
} from './request-bodies.ts';
import { requestVersions } from './request-versions.ts';

/** The controller's state that the requests contain, and the callbacks for their responses. */
export interface ControlContext {
  readonly brokerId: number;
  readonly epoch: number;
  readonly cluster: ClusterState;
  readonly senders: ControlSenders;
  readonly config: () => BrokerConfig;
  readonly origin?: KRaftOrigin;
  readonly leaderAndIsrAnswered: (
    brokerId: number,
    answer: Messages['LeaderAndIsrResponse'],
    now: Now,
  ) => void;
  /** Only for requests that delete replicas. */
  readonly replicasStopped: (
    brokerId: number,
    answer: Messages['StopReplicaResponse'],
    stopped: ReadonlyMap<Partition, StoppedReplica>,
  ) => void;
}

export class ControlBatch {
  readonly #control: ControlContext;
  readonly #leaderAndIsr = new Map<number, Map<Partition, boolean>>();
  readonly #updated = new Set<Partition>();
  #updatedBrokers: Iterable<number> = [];
  readonly #stopped = new Map<number, Map<Partition, StoppedReplica>>();

  constructor(control: ControlContext) {
    this.#control = control;
  }

  /** @requirement CTL-002 FAI-004 */
  leaderAndIsr(brokerIds: readonly number[], partition: Partition, isNew = false): void {
    for (const id of brokerIds) {
      const partitions = entryOf(this.#leaderAndIsr, id);
      partitions.set(partition, isNew || partitions.get(partition) === true);
    }
    this.updateMetadata([partition]);
  }

  /** For all brokers, or only for some. */
  updateMetadata(
    partitions: Iterable<Partition>,
    brokerIds: Iterable<number> = this.#control.cluster.brokers.keys(),
  ): void {
    this.#updatedBrokers = brokerIds;
    for (const partition of partitions) this.#updated.add(partition);
  }

  stopReplica(brokerId: number, partition: Partition, isDeleted: boolean): void {
    const partitions = entryOf(this.#stopped, brokerId);
    const isQueued = this.#control.cluster.deletedTopics.has(partition.topic.name);
    const leaderEpoch = isQueued ? EPOCH_DURING_DELETION : (partition.leaderAndIsr?.leaderEpoch ?? -1);
    const wasDeleted = partitions.get(partition)?.isDeleted === true;
    partitions.set(partition, { leaderEpoch, isDeleted: isDeleted || wasDeleted });
  }

  send(): void {
    const { cluster, senders, config, leaderAndIsrAnswered } = this.#control;
    const versions = requestVersions(config().text('inter.broker.protocol.version') ?? '');
    for (const [id, partitions] of this.#leaderAndIsr) {
      const broker = cluster.brokers.get(id);
      if (broker === undefined) continue;
      const body = leaderAndIsrBody(this.#control, broker, partitions, versions.leaderAndIsr);
      senders.send(id, 'LeaderAndIsr', versions.leaderAndIsr, body, (answer, now) =>
        leaderAndIsrAnswered(id, answer, now),
      );
    }
    this.#sendUpdateMetadata(versions.updateMetadata);
    for (const [id, partitions] of this.#stopped) this.#sendStopReplica(id, partitions, versions.stopReplica);
  }

  #sendUpdateMetadata(version: number): void {
    const { cluster, senders } = this.#control;
    const shared = updateMetadataBody(this.#control, this.#updated, version);
    for (const id of this.#updatedBrokers) {
      const brokerEpoch = cluster.brokers.get(id)?.epoch;
      if (brokerEpoch === undefined) continue;
      senders.send(id, 'UpdateMetadata', version, { ...shared, brokerEpoch }, () => undefined);
    }
  }

  #sendStopReplica(id: number, partitions: ReadonlyMap<Partition, StoppedReplica>, version: number): void {
    const { cluster, senders, replicasStopped } = this.#control;
    const broker = cluster.brokers.get(id);
    if (broker === undefined) return;
    for (const body of stopReplicaBodies(this.#control, broker, partitions, version))
      senders.send(id, 'StopReplica', version, body, (answer) => replicasStopped(id, answer, partitions));
  }
}

/** A sentinel that the broker does not compare with its own leader epoch. */
const EPOCH_DURING_DELETION = -2;

function entryOf<Value>(index: Map<number, Map<Partition, Value>>, brokerId: number): Map<Partition, Value> {
  const known = index.get(brokerId);
  if (known !== undefined) return known;
  const entry = new Map<Partition, Value>();
  index.set(brokerId, entry);
  return entry;
}
