/**
 * Membership in ZooKeeper mode: how the controller notices that a broker has joined or failed.
 *
 * A failed broker cannot say so. Each broker therefore keeps a session with ZooKeeper, and registers with an
 * *ephemeral* znode, which ZooKeeper deletes when that session ends: after 18 s without a ping by default.
 * The id of the transaction that created the znode is the *broker epoch*, so a later registration has a
 * higher one.
 *
 *     broker 2       creates /brokers/ids/2 ── pings ── is killed
 *     ZooKeeper              │                                   └─ the session expires, the znode is deleted
 *     controller             └→ lists the znodes (1), adds 2 (2)      └→ lists them (1), replaces 2 (3)
 *
 * The invariant: the controller elects only brokers that it has seen registered. It stores each new state of
 * a partition in ZooKeeper before it sends LeaderAndIsr to the replicas, and UpdateMetadata to all brokers.
 *
 * The broker's half is `node/zookeeper/registration.ts`. The rules are in
 * `spec/text/29-zookeeper-membership.md`. `OURS` marks a difference from Apache Kafka.
 *
 * Shape   each `yield*` waits for a response from ZooKeeper.
 * Errors  a malformed registration counts as absent.
 * Source  kafka@3.9:core/src/main/scala/kafka/controller/KafkaController.scala#processBrokerChange,
 *         #onBrokerStartup, #onBrokerFailure, #onReplicasBecomeOffline
 */
import { isZkFailure } from '../../zookeeper/api/zookeeper.ts';
import { type BrokerRegistration, decodeBroker } from '../../zookeeper/znodes/broker.ts';
import { BROKER_IDS_PATH, brokerPath } from '../../zookeeper/znodes/paths.ts';
import { ControlBatch } from '../control-requests/control-batch.ts';
import { targetReplicas } from '../state-machines/assignment.ts';
import type { LiveBroker, Partition, Replica } from '../state-machines/cluster-state.ts';
import { bringOnline, setPartitionStates } from './change-partitions.ts';
import { changeReplicas } from './change-replicas.ts';
import type { Control } from './control.ts';
import { reassign } from './reassignment.ts';
import { ask, askAll, type Steps } from './steps.ts';
import { failDeletions, resumeDeletionsOf } from './topic-deletion.ts';

/**
 * Handles the brokers that have joined, restarted or left. It runs when the watch on `/brokers/ids` fires.
 */
export function* changeBrokers(control: Control): Steps<void> {
  const { brokers } = control.cluster;

  // A watch fires once for any number of changes, and does not say which. So read all registrations (1), and
  // compare them with the known brokers.
  const current = yield* readBrokers(control);
  const added = [...current.values()].filter(({ id }) => !brokers.has(id));
  const bounced = [...current.values()].filter(({ id, epoch }) => epoch > (brokers.get(id)?.epoch ?? epoch));
  const lost = [...brokers.keys()].filter((id) => !current.has(id));

  // A new broker gets the metadata and its replicas (2).
  if (added.length > 0) yield* addBrokers(control, added);

  // A quick restart shows only in a higher broker epoch. It is handled as a loss and a return, because the
  // new process may lack records.
  if (bounced.length > 0) {
    const ids = bounced.map(({ id }) => id);
    yield* loseBrokers(control, ids); // MEM-009
    yield* addBrokers(control, bounced);
  }

  // The partitions of a lost broker get other leaders, and ISRs without it (3).
  if (lost.length > 0) yield* loseBrokers(control, lost);
}

// ── 1. Read the registrations ──

/**
 * Reads the valid and compatible registrations of all brokers, by id, and watches for brokers that join or
 * leave.
 */
export function* readBrokers({ features }: Control): Steps<ReadonlyMap<number, LiveBroker>> {
  const listed = yield* ask({ op: 'getChildren', path: BROKER_IDS_PATH, watch: true });
  const ids = isZkFailure(listed) ? [] : listed.children.map(Number).sort((a, b) => a - b);
  const answers = yield* askAll(ids.map((id) => ({ op: 'getData', path: brokerPath(id) }) as const));

  const brokers = new Map<number, LiveBroker>();
  for (const [at, answer] of answers.entries()) {
    const registration = isZkFailure(answer) ? undefined : decodeBroker(answer.data); // MEM-010
    if (registration === undefined || isZkFailure(answer)) continue; // MEM-011
    if (!isCompatible(registration, features)) continue;
    const id = ids[at]!;
    brokers.set(id, { id, epoch: answer.stat.czxid, ...registration });
  }
  return brokers;
}

/** Whether a broker supports every finalized feature of the cluster. Other brokers are ignored (KIP-584). */
const isCompatible = ({ features }: BrokerRegistration, finalized: ReadonlyMap<string, number>): boolean =>
  [...finalized].every(([name, level]) => {
    const { minVersion, maxVersion } = features.get(name) ?? { minVersion: 1, maxVersion: 0 };
    return minVersion <= level && level <= maxVersion;
  });

// ── 2. A broker joins ──

/**
 * Adds brokers to the cluster, and resumes the work that has waited for them.
 * @requirement MEM-007 MEM-008 FAI-005
 */
function* addBrokers(control: Control, added: readonly LiveBroker[]): Steps<void> {
  const { cluster, senders } = control;
  const ids = added.map(({ id }) => id);
  const others = [...cluster.brokers.keys()];
  for (const broker of added) {
    cluster.failedReplicas.delete(broker.id);
    cluster.brokers.set(broker.id, broker);
    senders.add(broker.id);
  }

  // The others learn of the new brokers, and these learn of all partitions.
  announce(control, others, false);
  announce(control, ids, true);

  // LeaderAndIsr starts their replicas. A partition without a leader may now have a candidate again.
  const replicas = ids.flatMap((id) => replicasOn(control, id));
  yield* changeReplicas(control, replicas, 'OnlineReplica');
  yield* electMissingLeaders(control);

  // Reassignments and deletions cannot end without all their replicas.
  for (const partition of [...cluster.reassignedPartitions]) {
    const { assignment } = partition;
    if (targetReplicas(assignment).some((id) => ids.includes(id)))
      yield* reassign(control, partition, assignment);
  }
  yield* resumeDeletionsOf(control, new Set(replicas.map(({ partition }) => partition.topic.name)));
  yield* watchBrokers(ids);
}

/** Sends UpdateMetadata with the live brokers, with or without all partitions. */
function announce(control: Control, brokerIds: readonly number[], withPartitions: boolean): void {
  const { cluster } = control;
  const partitions = withPartitions ? [...cluster.partitions()] : [];
  const batch = new ControlBatch(control);
  batch.updateMetadata(
    partitions.filter(({ topic }) => !cluster.deletedTopics.has(topic.name)),
    brokerIds,
  );
  batch.send();
}

export const replicasOn = ({ cluster }: Control, brokerId: number): Replica[] =>
  [...cluster.partitionsOn(brokerId)].map((partition) => ({ partition, brokerId }));

// ── 3. A broker is lost ──

/** Removes brokers from the controller's state, and takes their replicas offline. */
function* loseBrokers(control: Control, ids: readonly number[]): Steps<void> {
  const { cluster, senders } = control;
  for (const id of ids) {
    senders.remove(id);
    cluster.brokers.delete(id);
    cluster.stoppingBrokers.delete(id); // STM-032
    cluster.failedReplicas.delete(id);
  }
  yield* loseReplicas(
    control,
    ids.flatMap((id) => replicasOn(control, id)),
  );
}

/**
 * Takes replicas offline, because their broker is lost or their log directory has failed.
 * @requirement FAI-001 FAI-006
 */
export function* loseReplicas(control: Control, replicas: readonly Replica[]): Steps<void> {
  const { cluster } = control;
  const isDeleted = ({ partition }: Pick<Replica, 'partition'>): boolean =>
    cluster.deletedTopics.has(partition.topic.name);

  // A partition that has lost its leader gets the first live replica that is in its ISR. Without one it stays
  // offline, unless its topic allows an unclean election.
  const leaderless = cluster
    .partitionsWithOfflineLeader()
    .filter((partition) => needsLeader(control, partition));
  setPartitionStates(control, leaderless, 'OfflinePartition');
  const elected = yield* electMissingLeaders(control);

  // The replicas leave their ISRs, so that the leaders commit without them. The last member of an ISR stays,
  // because only it is known to have all committed records. A deletion waits for their return.
  const kept = replicas.filter((replica) => !isDeleted(replica));
  yield* changeReplicas(control, kept, 'OfflineReplica');
  yield* failDeletions(control, replicas.filter(isDeleted));
  if (kept.length > 0 || elected > 0) return;

  // No other request has told the brokers of the new set of live brokers.
  const batch = new ControlBatch(control);
  batch.updateMetadata([]);
  batch.send();
}

/**
 * Whether a partition should have a leader: its topic is not to be deleted, or the deletion waits for its
 * reassignment. OURS: a deletion that waits for the end of a reassignment does not take the leader away,
 * without which the reassignment would never end. Apache Kafka elects none, and the topic stays.
 */
function needsLeader({ cluster }: Control, partition: Partition): boolean {
  const { name } = partition.topic;
  const isWaiting = cluster.reassignedPartitions.has(partition) && !cluster.begunDeletions.has(name);
  return isWaiting || !cluster.deletedTopics.has(name);
}

/**
 * Retries the election for the leaderless partitions that need a leader, of one topic or of all. Returns how
 * many that had a leader before have one again.
 */
export function* electMissingLeaders(control: Control, topic?: string): Steps<number> {
  const partitions = [...control.cluster.leaderlessPartitions].filter(
    (partition) => needsLeader(control, partition) && (topic === undefined || topic === partition.topic.name),
  );
  return (yield* bringOnline(control, partitions)).size;
}

// ── A live broker changes its endpoints ──

/** Watches the znodes of these brokers for a change of their endpoints. */
export function* watchBrokers(ids: Iterable<number>): Steps<void> {
  yield* askAll([...ids].map((id) => ({ op: 'exists', path: brokerPath(id), watch: true }) as const));
}

/**
 * Reads the changed znode of a live broker, and tells all brokers if its endpoints or features are new.
 * @requirement MEM-013
 */
export function* changeBroker(control: Control, id: number): Steps<void> {
  const { brokers } = control.cluster;
  const answer = yield* ask({ op: 'getData', path: brokerPath(id), watch: true });
  const registration = isZkFailure(answer) ? undefined : decodeBroker(answer.data);
  const known = brokers.get(id);
  if (registration === undefined || known === undefined) return;

  const isSame =
    JSON.stringify([registration.endpoints, [...registration.features]]) ===
    JSON.stringify([known.endpoints, [...known.features]]);
  if (isSame) return;
  brokers.set(id, { ...known, ...registration });
  announce(control, [...brokers.keys()], false);
}
