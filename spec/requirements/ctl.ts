/**
 * Requirements of the requests from the controller to the brokers in ZooKeeper mode: LeaderAndIsr,
 * UpdateMetadata and StopReplica.
 *
 * Shape   spliced by id into `spec/text/31-leader-and-isr.md`. Numbers from 010 are about LeaderAndIsr at the
 *         broker, from 020 about StopReplica, from 030 about UpdateMetadata.
 */
import { area, must } from './define.ts';

const CHANNEL = 'kafka@3.9.2:core/src/main/scala/kafka/controller/ControllerChannelManager.scala';
const CONTROLLER = 'kafka@3.9.2:core/src/main/scala/kafka/controller/KafkaController.scala';
const REPLICAS = 'kafka@3.9.2:core/src/main/scala/kafka/server/ReplicaManager.scala';
const CACHE = 'kafka@3.9.2:core/src/main/scala/kafka/server/metadata/ZkMetadataCache.scala';
const zk = { modes: ['zk'], since: '2.8', until: '4.0' } as const;

/** Append only: a number is never given twice. */
export const ctl = area('CTL', {
  'CTL-001': must({
    title: 'The controller sends a broker one request at a time',
    text: `The controller MUST NOT send a broker its next request before the broker has answered the last one. If the
      connection ends without the response, the controller MUST send the same request again, before later ones.`,
    why: 'Requests that overtake each other, or are lost, would leave the broker with an old state.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${CHANNEL}#RequestSendThread`],
    observed: ['3.9.2: as stated'],
  }),
  'CTL-002': must({
    title: 'LeaderAndIsr goes to replicas, UpdateMetadata to all brokers',
    text: `When the state of a partition changes, the controller MUST send LeaderAndIsr to the live brokers that hold a
      replica of it and to no others, and then UpdateMetadata to every live broker.`,
    why: 'Only replicas can lead or follow, but clients ask every broker for the leader.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${CHANNEL}#AbstractControllerBrokerRequestBatch`],
    observed: ['3.9.2: as stated; after a change of the ISR by its leader only UpdateMetadata follows'],
  }),
  'CTL-003': must({
    title: 'LeaderAndIsr marks new replicas',
    text: `In the first LeaderAndIsr for a new partition is_new MUST be true. It MUST be false when the controller repeats a
      partition for a broker that has returned.`,
    why: 'A broker that has lost a log directory must not recreate the replicas that were in it.',
    profile: 'internal',
    harm: 'other',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${CHANNEL}#addLeaderAndIsrRequestForBrokers`, 'KIP-112'],
    observed: ['3.9.2: as stated'],
  }),
  'CTL-004': must({
    title: 'A replica in a failed log directory loses its leadership',
    text: `If a broker answers LeaderAndIsr with KAFKA_STORAGE_ERROR (56) for a partition that it leads, the controller MUST
      elect another in-sync replica.`,
    why: 'The other directories of the broker still work, so its session does not expire.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${CONTROLLER}#processLeaderAndIsrResponseReceived`, 'KIP-112'],
  }),
  'CTL-010': must({
    title: 'Control requests with a stale broker epoch are refused',
    text: `If the broker epoch in LeaderAndIsr, UpdateMetadata or StopReplica is lower than that of the broker's
      registration and not −1, the broker MUST answer STALE_BROKER_EPOCH (77) and change nothing, whatever the
      controller epoch is.`,
    why: 'A request with a stale broker epoch was meant for the process that ran before the last restart.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [
      'kafka@3.9.2:core/src/main/scala/kafka/server/ZkBrokerEpochManager.scala#isBrokerEpochStale',
      'KIP-380',
      'KAFKA-9839',
    ],
    observed: ['3.9.2: as stated; a higher epoch is accepted, because the controller may know it first'],
  }),
  'CTL-011': must({
    title: 'Requests from a former controller are refused',
    text: `If the controller epoch in LeaderAndIsr, UpdateMetadata or StopReplica is lower than the highest one that the
      broker has received in any of them, the broker MUST answer STALE_CONTROLLER_EPOCH (11) and change nothing.`,
    why: 'A controller that was paused continues to send requests until it notices that it was replaced.',
    designRule: 'A broker ignores a controller once it has heard from a later one.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [
      `${REPLICAS}#becomeLeaderOrFollower`,
      `${REPLICAS}#stopReplicas`,
      `${REPLICAS}#maybeUpdateMetadataCache`,
    ],
    observed: ['3.9.2: as stated'],
  }),
  'CTL-012': must({
    title: 'Only a higher leader epoch changes a partition',
    text: `If the leader epoch of a partition in LeaderAndIsr is not higher than the one that the broker has, the broker
      MUST answer STALE_CONTROLLER_EPOCH (11) for this partition and leave it as it is.`,
    why: 'After each failover the controller resends state that the broker already has. That must not restart leaders or followers.',
    designRule: 'A broker never returns to an earlier leader epoch of a partition.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${REPLICAS}#becomeLeaderOrFollower`],
    observed: ['3.9.2, 2.8.2: as stated, not FENCED_LEADER_EPOCH'],
  }),
  'CTL-013': must({
    title: 'LeaderAndIsr with a different topic id is rejected',
    text: `If LeaderAndIsr has a different topic id than the log of the partition, the broker MUST answer
      INCONSISTENT_TOPIC_ID (103) for this partition, whatever its leader epoch is.`,
    why: 'A different topic id means that the topic was deleted and created again under its name while the broker was offline.',
    designRule:
      'A broker does not take the log of a deleted topic for that of a new topic with the same name.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${REPLICAS}#becomeLeaderOrFollower`, 'KIP-516'],
    observed: ['3.9.2: as stated'],
  }),
  'CTL-014': must({
    title: 'A broker refuses partitions that it does not hold',
    text: `If the broker is not in the replicas of a partition in LeaderAndIsr, it MUST answer UNKNOWN_TOPIC_OR_PARTITION
      (3) for this partition.`,
    why: 'A partition whose replica list does not include the broker was meant for another broker.',
    profile: 'internal',
    harm: 'other',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${REPLICAS}#becomeLeaderOrFollower`],
    observed: ['3.9.2: as stated'],
  }),
  'CTL-015': must({
    title: 'A broker becomes leader or follower according to LeaderAndIsr',
    text: `After LeaderAndIsr with a higher leader epoch the broker MUST accept records from producers in this epoch if it
      is the leader. Otherwise it MUST answer them with NOT_LEADER_OR_FOLLOWER (6) and fetch from the leader. If the
      request names the leader −1, or one that the last UpdateMetadata has not listed as live, the broker MAY keep its
      former leader and leader epoch instead.`,
    why: 'LeaderAndIsr is the only way in which a broker learns its role for a partition.',
    designRule: 'A broker leads or follows a partition as the controller has last decided.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${REPLICAS}#makeLeaders`, `${REPLICAS}#makeFollowers`],
    observed: ['3.9.2: as stated; with a leader that is not in its metadata the broker keeps its role'],
  }),
  'CTL-016': must({
    title: 'Each partition of LeaderAndIsr has one result',
    text: `The response to LeaderAndIsr MUST contain exactly one error code for each partition of the request, even for one
      that the request names twice, and an error of one partition MUST NOT affect the others.`,
    why: 'The controller marks replicas offline or online according to the error code of each partition.',
    profile: 'internal',
    harm: 'other',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${REPLICAS}#becomeLeaderOrFollower`],
  }),
  'CTL-020': must({
    title: 'StopReplica with an old leader epoch is refused',
    text: `If the leader epoch of a partition in StopReplica is lower than that of the broker and neither −1 nor −2, the
      broker MUST answer FENCED_LEADER_EPOCH (74) for this partition and leave it as it is.`,
    why: 'The partition may have been assigned to the broker again, and a delayed StopReplica would delete its new records.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: { ...zk, since: '3.9' },
    seenBy: ['wire'],
    source: [`${REPLICAS}#stopReplicas`, 'KIP-570'],
    observed: ['3.9.2: as stated', '2.8.2: an equal epoch is refused too'],
  }),
  'CTL-021': must({
    title: 'StopReplica deletes the replica only with delete_partition',
    text: `After StopReplica with delete_partition the broker MUST NOT have the records of the partition any more, even if a
      later LeaderAndIsr creates it again. Without delete_partition it MUST keep them.`,
    why: 'Brokers get StopReplica without delete_partition whenever they stop, and must find their records again.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire', 'disk'],
    source: [`${REPLICAS}#stopPartitions`],
    observed: ['3.9.2: the directory is renamed to <topic>-<partition>.<id>-delete at once'],
  }),
  'CTL-022': must({
    title: 'StopReplica for an unknown partition succeeds',
    text: `For a partition that the broker does not have, StopReplica MUST return error code NONE.`,
    why: 'The controller retries StopReplica until it succeeds, so an error would block the deletion of the topic forever.',
    profile: 'internal',
    harm: 'other',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${REPLICAS}#stopReplicas`],
    observed: ['3.9.2: as stated'],
  }),
  'CTL-030': must({
    title: 'Metadata returns the state from UpdateMetadata',
    text: `After UpdateMetadata, Metadata MUST list exactly the live brokers of the request and show its partitions. A
      partition with the leader −2 MUST disappear, and partitions that the request does not name MUST stay.`,
    why: 'Brokers in ZooKeeper mode have no other source of metadata.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${CACHE}#updateMetadata`],
    observed: ['3.9.2: as stated; also if the leader epoch is lower than before'],
  }),
  'CTL-005': must({
    title: 'A broker that does not respond delays only its own requests',
    text: `While a registered broker does not answer, the controller MUST leave its partitions as they are and MUST continue
      to send requests to the other brokers. When the broker answers again, it MUST get the requests that it has missed.`,
    why: 'Only ZooKeeper decides whether a broker is alive. A slow one must not hold back the others.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire', 'lifecycle'],
    source: [`${CHANNEL}#RequestSendThread`],
    observed: ['3.9.2: as stated'],
  }),
});
