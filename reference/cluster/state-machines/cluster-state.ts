/**
 * What the controller of ZooKeeper mode knows of the cluster: live brokers, topics, partitions and the states
 * of their replicas.
 *
 * Shape   readers see readonly objects. Only the methods of `ClusterState` change them, and they maintain the
 *         indexes from brokers and leaders to partitions. So a broker failure touches only the partitions of
 *         that broker.
 * Units   a broker epoch is the czxid of the broker's znode, a partition epoch the version of the state
 *         znode.
 * Source  kafka@3.9:core/src/main/scala/kafka/controller/ControllerContext.scala
 */
import type { BrokerRegistration } from '../../zookeeper/znodes/broker.ts';
import type { ReplicaAssignment, StoredPartitionState } from '../../zookeeper/znodes/topic.ts';
import { isReassigned } from './assignment.ts';
import type { PartitionState, ReplicaState } from './transitions.ts';

export interface LiveBroker extends BrokerRegistration {
  readonly id: number;
  readonly epoch: number;
}

export interface LeaderAndIsr extends StoredPartitionState {
  readonly partitionEpoch: number;
}

export interface Partition {
  readonly topic: Topic;
  readonly number: number;
  readonly assignment: ReplicaAssignment;
  /** `undefined` until the partition has its state znode. */
  readonly leaderAndIsr: LeaderAndIsr | undefined;
  readonly state: PartitionState;
  /** Only replicas that exist. */
  readonly replicaStates: ReadonlyMap<number, ReplicaState>;
}

export interface Topic {
  readonly name: string;
  readonly id: string | undefined;
  readonly partitions: ReadonlyMap<number, Partition>;
}

/** One replica of a partition, by its broker. */
export interface Replica {
  readonly partition: Partition;
  readonly brokerId: number;
}

type Mutable<T> = { -readonly [Field in keyof T]: T[Field] };
type OwnPartition = Omit<Mutable<Partition>, 'replicaStates'> & { replicaStates: Map<number, ReplicaState> };
type OwnTopic = Omit<Topic, 'partitions'> & { readonly partitions: Map<number, OwnPartition> };

export const NO_LEADER = -1;

export class ClusterState {
  /** Brokers with a znode, those that are stopping included. */
  readonly brokers: Map<number, LiveBroker> = new Map();
  /** Brokers that have sent ControlledShutdown: they may serve, but not lead and not be in sync. */
  readonly stoppingBrokers: Set<number> = new Set();
  /** Replicas in failed log directories, by broker. */
  readonly failedReplicas: Map<number, ReadonlySet<Partition>> = new Map();
  /** Topics in `/admin/delete_topics`. */
  readonly deletedTopics: Set<string> = new Set();
  /** The deleted topics whose brokers have been notified. */
  readonly begunDeletions: Set<string> = new Set();
  /** The deleted topics that wait for a broker, or for the end of a reassignment. */
  readonly haltedDeletions: Set<string> = new Set();
  readonly #topics = new Map<string, OwnTopic>();
  readonly #namesById = new Map<string, string>();
  readonly #byBroker = new Map<number, Set<Partition>>();
  readonly #byLeader = new Map<number, Set<Partition>>();
  readonly #leaderless = new Set<Partition>();
  readonly #reassigned = new Set<Partition>();

  get topics(): ReadonlyMap<string, Topic> {
    return this.#topics;
  }

  /** Partitions in the states NewPartition and OfflinePartition. */
  get leaderlessPartitions(): ReadonlySet<Partition> {
    return this.#leaderless;
  }

  get reassignedPartitions(): ReadonlySet<Partition> {
    return this.#reassigned;
  }

  *partitions(): Iterable<Partition> {
    for (const topic of this.#topics.values()) yield* topic.partitions.values();
  }

  partition(topic: string, number: number): Partition | undefined {
    return this.#topics.get(topic)?.partitions.get(number);
  }

  topicById(id: string): Topic | undefined {
    return this.#topics.get(this.#namesById.get(id) ?? '');
  }

  partitionsOn(brokerId: number): ReadonlySet<Partition> {
    return this.#byBroker.get(brokerId) ?? new Set();
  }

  partitionsLedBy(brokerId: number): ReadonlySet<Partition> {
    return this.#byLeader.get(brokerId) ?? new Set();
  }

  /** Partitions whose leader is lost, stopping or has lost its log directory. */
  partitionsWithOfflineLeader(): Partition[] {
    return [...this.#byLeader].flatMap(([leader, led]) => {
      if (!this.isLive(leader)) return [...led];
      return [...(this.failedReplicas.get(leader) ?? [])].filter((partition) => led.has(partition));
    });
  }

  isLive(brokerId: number): boolean {
    return this.brokers.has(brokerId) && !this.stoppingBrokers.has(brokerId);
  }

  isOnline(brokerId: number, partition: Partition): boolean {
    return this.isLive(brokerId) && this.isServed(brokerId, partition);
  }

  /** Like `isOnline`, but also while the broker is stopping. */
  isServed(brokerId: number, partition: Partition): boolean {
    return this.brokers.has(brokerId) && this.failedReplicas.get(brokerId)?.has(partition) !== true;
  }

  addTopic(name: string, id: string | undefined): void {
    this.#topics.set(name, { name, id, partitions: new Map() });
    if (id !== undefined) this.#namesById.set(id, name);
  }

  removeTopic(name: string): void {
    const topic = this.#topics.get(name);
    if (topic === undefined) return;
    for (const partition of topic.partitions.values()) this.#forget(partition);
    this.#topics.delete(name);
    if (topic.id !== undefined) this.#namesById.delete(topic.id);
    for (const deletions of [this.deletedTopics, this.begunDeletions, this.haltedDeletions])
      deletions.delete(name);
  }

  /** Sets the replicas of a partition, which is created if it is missing. */
  assign(topicName: string, number: number, assignment: ReplicaAssignment): Partition {
    const topic = this.#topics.get(topicName)!;
    let partition = topic.partitions.get(number);
    if (partition === undefined) {
      partition = { topic, number, assignment, ...BEFORE_CREATION, replicaStates: new Map() };
      topic.partitions.set(number, partition);
    }
    for (const id of partition.assignment.replicas) this.#byBroker.get(id)?.delete(partition);
    for (const id of assignment.replicas) add(this.#byBroker, id, partition);
    partition.assignment = assignment;
    if (isReassigned(assignment)) this.#reassigned.add(partition);
    return partition;
  }

  /** The reassignment is over, also in ZooKeeper. */
  endReassignment(partition: Partition): void {
    this.#reassigned.delete(partition);
  }

  setLeaderAndIsr(partition: Partition, leaderAndIsr: LeaderAndIsr): void {
    if (partition.leaderAndIsr !== undefined)
      this.#byLeader.get(partition.leaderAndIsr.leader)?.delete(partition);
    (partition as OwnPartition).leaderAndIsr = leaderAndIsr;
    add(this.#byLeader, leaderAndIsr.leader, partition);
  }

  setPartitionState(partition: Partition, state: PartitionState): void {
    (partition as OwnPartition).state = state;
    if (state === 'NewPartition' || state === 'OfflinePartition') this.#leaderless.add(partition);
    else this.#leaderless.delete(partition);
  }

  setReplicaState({ partition, brokerId }: Replica, state: ReplicaState): void {
    const { replicaStates } = partition as OwnPartition;
    if (state === 'NonExistentReplica') replicaStates.delete(brokerId);
    else replicaStates.set(brokerId, state);
  }

  #forget(partition: Partition): void {
    for (const id of partition.assignment.replicas) this.#byBroker.get(id)?.delete(partition);
    if (partition.leaderAndIsr !== undefined)
      this.#byLeader.get(partition.leaderAndIsr.leader)?.delete(partition);
    this.#leaderless.delete(partition);
    this.#reassigned.delete(partition);
  }
}

const BEFORE_CREATION = { leaderAndIsr: undefined, state: 'NonExistentPartition' } as const;

function add(index: Map<number, Set<Partition>>, id: number, partition: Partition): void {
  const partitions = index.get(id);
  if (partitions === undefined) index.set(id, new Set([partition]));
  else partitions.add(partition);
}

export const replicasOf = (partition: Partition): Replica[] =>
  partition.assignment.replicas.map((brokerId) => ({ partition, brokerId }));

export const replicaStateOf = ({ partition, brokerId }: Replica): ReplicaState =>
  partition.replicaStates.get(brokerId) ?? 'NonExistentReplica';
