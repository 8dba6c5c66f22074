/**
 * Log directories: several on one node, failing ones, and replicas that move between them.
 *
 * Shape   spliced by id into `spec/text/18-directories.md`.
 * Units   sizes are bytes; offsets count records.
 * Source  LogManager, ReplicaManager, MetaPropertiesEnsemble; KIP-112, KIP-113, KIP-858.
 */
import { area, must, should } from './define.ts';

const both = { modes: ['zk', 'kraft'], since: '1.1' } as const;
const kraft = { modes: ['kraft'], since: '3.9' } as const;
const manager = 'kafka@4.3.1:core/src/main/scala/kafka/log/LogManager.scala';
const replicas = 'kafka@4.3.1:core/src/main/scala/kafka/server/ReplicaManager.scala';
const controller =
  'kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/ReplicationControlManager.java';
const ensemble =
  'kafka@4.3.1:metadata/src/main/java/org/apache/kafka/metadata/properties/MetaPropertiesEnsemble.java#verify';

/** Append only: a number is never given twice. */
export const dir = area('DIR', {
  'DIR-004': must({
    title: 'A node exits when the directory of its metadata log fails',
    text: `When the log directory with the metadata log fails, the broker MUST exit, whatever other log directories
      remain.`,
    why: 'Without its metadata log a node can neither lead nor follow.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${replicas}#handleLogDirFailure`, 'KIP-858'],
  }),
  'DIR-005': must({
    title: 'Partitions in an offline log directory get KAFKA_STORAGE_ERROR',
    text: `While the log directory of a partition is offline, Produce and Fetch for that partition MUST get
      KAFKA_STORAGE_ERROR (56), and partitions in other directories MUST be served.`,
    why: 'KAFKA_STORAGE_ERROR makes clients look for another leader.',
    profile: 'apache',
    harm: 'client',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${replicas}#getPartitionOrError`, 'KIP-112', 'KAFKA-16234'],
    observed: [
      '3.9.2 and 4.3.1 (KRaft): KAFKA_STORAGE_ERROR (56) for both, from the first write to the failed directory',
    ],
  }),
  'DIR-006': must({
    title: 'Every log directory contains its identity',
    text: `Every log directory MUST contain a meta.properties with the cluster.id and node.id of its broker and,
      from version 1 on, its own directory.id, which MUST NOT change between starts.`,
    why: 'Disks can be moved, copied or mounted in the wrong place.',
    profile: 'disk',
    harm: 'other',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['disk', 'lifecycle'],
    source: [ensemble, 'KIP-858'],
  }),
  'DIR-007': must({
    title: 'New partitions are created in the log directory with the fewest logs',
    text: `A new partition MUST be created in exactly one log directory. If there are several, it SHOULD be
      the one with the fewest logs.`,
    why: 'Choosing the directory with the fewest logs spreads them evenly by count, though not by size.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'disk'],
    source: [`${manager}#nextLogDirs`],
  }),
  'DIR-008': must({
    title: 'A partition in two log directories prevents startup',
    text: `When two log directories contain the same partition, the broker MUST refuse to start and name the
      partition, unless it has recorded that one of the two replaces the other at the end of a move, or it
      renames one of them to -stray (RCV-022).`,
    why: 'A restored or copied disk can bring an older copy, and serving the wrong one would lose records.',
    profile: 'disk',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['disk', 'lifecycle'],
    source: [`${manager}#loadLog`],
  }),
  'DIR-009': must({
    title: 'Each log directory has its own checkpoints and marker',
    text: `Every log directory MUST have its own checkpoint files, which contain exactly the partitions in that
      directory, and after a clean stop its own clean-shutdown marker.`,
    why: 'One directory can be lost or restored from a backup without affecting the others.',
    profile: 'disk',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['disk', 'lifecycle'],
    source: [`${manager}#checkpointRecoveryOffsetsInDir`],
  }),
  'DIR-010': must({
    title: 'metadata.log.dir determines where the metadata log is',
    text: `The metadata log MUST be in metadata.log.dir or, if that is not set, in the first entry of log.dirs.`,
    why: 'A node that looks in another directory would find no metadata and start an empty cluster.',
    profile: 'disk',
    harm: 'other',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['disk', 'lifecycle'],
    source: ['kafka@4.3.1:core/src/main/scala/kafka/server/KafkaRaftServer.scala#initializeLogDirs'],
  }),
  'DIR-011': must({
    title: 'DescribeLogDirs lists every log directory with its partitions',
    text: `DescribeLogDirs MUST list every log directory of the broker once, with exactly those of the requested
      partitions that are in it (all partitions for a null list of topics), each with the number of bytes in
      its segments. Partitions that are not on the broker MUST be omitted.`,
    why: 'Operators use DescribeLogDirs to see how disk space is used.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${replicas}#describeLogDirs`, 'KIP-113'],
  }),
  'DIR-012': must({
    title: 'DescribeLogDirs returns lag and free space',
    text: `A replica that is the leader MUST be listed with offset_lag 0 and is_future_key false. From version 4 on, an
      online directory MUST have total_bytes and usable_bytes of its device, with 0 ≤ usable_bytes ≤ total_bytes, or
      −1 for both.`,
    why: 'Tools wait for lag 0 after a move and check the free space before it.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${replicas}#describeLogDirs`, 'KIP-113', 'KIP-827'],
  }),
  'DIR-013': must({
    title: 'DescribeLogDirs lists offline log directories with an error',
    text: 'An offline log directory MUST be listed with error KAFKA_STORAGE_ERROR (56) and no topics.',
    why: 'A directory that is missing in the list would look as if it were not configured.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${replicas}#describeLogDirs`, 'KIP-112'],
  }),
  'DIR-014': must({
    title: 'AlterReplicaLogDirs moves a replica with all of its records and state',
    text: `AlterReplicaLogDirs MUST move a replica to the requested directory. When DescribeLogDirs lists the
      replica there and no longer as a future replica, every record MUST be served with its offset, timestamp
      and leader epoch, and the sequence numbers of producers MUST continue. Soon after, no other directory
      may contain the partition.`,
    why: 'Producers and consumers must not notice that disks are rebalanced.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'disk'],
    source: [`${manager}#replaceCurrentWithFutureLog`, 'KIP-113'],
  }),
  'DIR-015': must({
    title: 'AlterReplicaLogDirs returns an error for an unknown directory or partition',
    text: `AlterReplicaLogDirs MUST return LOG_DIR_NOT_FOUND (57) for a path that is not a log directory of the
      broker and UNKNOWN_TOPIC_OR_PARTITION (3) for an unknown partition. For the directory that already
      contains the replica it MUST return no error and move nothing.`,
    why: 'Each partition has its own result, so one wrong path does not affect the others.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'invalid',
    applies: both,
    seenBy: ['wire'],
    source: [`${replicas}#alterReplicaLogDirs`, 'KIP-113'],
    observed: ['3.9.2 and 4.3.1 (KRaft): as stated, in versions 1 and 2'],
  }),
  'DIR-016': must({
    title: 'A replica that is being copied has a name that ends in -future',
    text: `Until a moving replica has caught up, its files MUST be in <topic>-<partition>.<32 hex digits>-future in
      the target directory. A node that was stopped or killed during the move MUST start, serve every record
      of the partition, and complete the move when it is requested again.`,
    why: 'An incomplete copy must not be served.',
    profile: 'disk',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${manager}#getOrCreateLog`, 'KIP-113'],
  }),
  'DIR-017': must({
    title: 'An existing partition is not created again while its log directory is offline',
    text: `A broker that starts while a log directory is offline MUST NOT create an existing partition in another
      directory, unless the KRaft controller has not yet learned the directory of that replica (DIR-029).
      Partitions that are created while the broker runs MUST be placed in an online directory.`,
    why: `The log may be on the failed disk. An empty log in its place would look as if all records were lost.`,
    profile: 'disk',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${manager}#getOrCreateLog`, 'KIP-112', 'KAFKA-16234'],
  }),
  'DIR-018': must({
    title: 'After an I/O error a log directory accepts no more appends',
    text: `When an append, a flush or a checkpoint fails with an I/O error (EIO, ENOSPC, EROFS or any other), the
      directory MUST go offline, and no append to a log in it may succeed before the broker is restarted.`,
    why: 'The state of the file after a failed write is unknown.',
    profile: 'disk',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['mechanism'],
    source: [`${manager}#handleLogDirFailure`, 'KIP-112', 'KAFKA-10778'],
  }),
  'DIR-019': should({
    title: 'AlterReplicaLogDirs can choose the directory of a partition that does not exist yet',
    text: `For a partition that does not exist yet, a broker SHOULD return UNKNOWN_TOPIC_OR_PARTITION (3) and
      create the partition in the requested directory later.`,
    why: 'There is no other way to choose the directory of a new partition.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${manager}#maybeUpdatePreferredLogDir`, 'KIP-113'],
  }),
  'DIR-020': must({
    title: 'Two log directories with the same directory.id prevent startup',
    text: `A broker MUST refuse to start when two of its log directories contain the same directory.id.`,
    why: 'One directory is a copy of the other, and the broker cannot know which of them is current.',
    profile: 'disk',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['disk', 'lifecycle'],
    source: [ensemble, 'KIP-858'],
  }),
  'DIR-021': must({
    title: 'Moves between log directories are throttled',
    text: `The moves of a broker together MUST NOT copy more bytes per second on average than
      replica.alter.log.dirs.io.max.bytes.per.second.`,
    why: 'A move competes with producers and consumers for the same disks.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: ['kafka 4.3.1: core/src/main/scala/kafka/server/LocalLeaderEndPoint.scala#buildFetch', 'KIP-113'],
  }),
  'DIR-022': must({
    title: 'DescribeLogDirs lists a moving replica in both directories',
    text: `While a replica moves, DescribeLogDirs MUST list it in its old directory with is_future_key false, and in the new one
      with is_future_key true and the number of offsets that are still missing as offset_lag. This holds for leaders and
      followers.`,
    why: 'Tools use the lag of the future replica to show the progress of a move and to wait for its end.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${replicas}#describeLogDirs`, 'KIP-113'],
  }),
  'DIR-023': must({
    title: 'A move continues after a restart',
    text: `A broker that was stopped or killed while a replica moved MUST complete the move after the next start without
      another request.`,
    why: 'The tool that requested the move may have ended long ago.',
    profile: 'disk',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'lifecycle'],
    source: [
      'kafka 4.3.1: core/src/main/scala/kafka/server/ReplicaManager.scala#maybeAddLogDirFetchers',
      'KIP-113',
    ],
  }),
  'DIR-024': must({
    title: 'The last request determines the target directory of a moving replica',
    text: `While a replica moves, a request for the same directory MUST keep the copy. A request for another
      directory, including the one that holds the replica, MUST remove the copy, and so MUST the deletion of
      the topic. The replica MUST end up in the directory of the last request, with the log start offset,
      batches, producers and transactions that it would have without a move, even after a restart.`,
    why: 'A move takes hours, in which clients write and delete, and operators change their plans.',
    profile: 'disk',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${replicas}#alterReplicaLogDirs`],
  }),
  'DIR-025': must({
    title: 'A replica is not moved if the name of its future directory would be too long',
    text: `If the directory name of the future replica would have more than 255 characters, an Apache broker MUST answer
      AlterReplicaLogDirs with INVALID_TOPIC_EXCEPTION (17) and leave the replica where it is. It MUST move a
      replica whose future directory has a name of 255 characters.`,
    why: 'A directory that cannot be created would count as a failed disk.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['wire', 'disk'],
    source: [`${replicas}#alterReplicaLogDirs`],
  }),
  'DIR-026': must({
    title: 'Replica moves and old consumers get an error for an offline log directory',
    text: `An Apache broker MUST answer AlterReplicaLogDirs with KAFKA_STORAGE_ERROR (56) if the replica or
      the target is in an offline log directory. Up to version 5, a Fetch of such a replica MUST get
      NOT_LEADER_OR_FOLLOWER (6) instead.`,
    why: 'Consumers that use Fetch up to version 5 do not know KAFKA_STORAGE_ERROR, and would not refresh their metadata.',
    profile: 'apache',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['wire', 'disk'],
    source: [`${replicas}#alterReplicaLogDirs`, 'KIP-112'],
  }),
  'DIR-027': must({
    title: 'The partitions of a failed log directory fail over to their other replicas',
    text: `When a log directory of a running broker goes offline, each replica in it MUST leave an ISR that has other
      members. One of the other members MUST lead the partition, with every acknowledged record. The replicas in the
      other directories of the broker MUST remain in sync. The exception of DIR-028 for new replicas applies here too.`,
    why: 'A broker with a failed disk keeps its session. Without a failover its partitions would be unavailable, although other brokers have their records.',
    profile: 'apache',
    harm: 'client',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'disk'],
    source: [`${replicas}#handleLogDirFailure`, `${controller}#handleDirectoriesOffline`, 'KIP-858'],
    observed: [
      '4.3.1: after an offline follower has left the ISR, writes with acks=−1 still time out while it counts as caught up (replica.lag.time.max.ms)',
    ],
  }),
  'DIR-028': must({
    title: 'A replica in an offline log directory is listed as offline and is not elected',
    text: `Metadata MUST list a replica in an offline log directory in offline_replicas. The replica MUST NOT be
      elected, even after a restart of its broker: a partition without another replica has leader −1. When the
      broker starts with the repaired directory, the replica MUST be online again and rejoin the ISR of its leader.
      This does not apply to a replica that was just created or moved, whose directory the controller does not know yet.`,
    why: 'An offline replica could only return errors as leader. Operators find the affected partitions in offline_replicas.',
    profile: 'apache',
    harm: 'client',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [
      `${controller}#LeaderAcceptor`,
      'kafka@4.3.1:metadata/src/main/java/org/apache/kafka/metadata/KRaftMetadataCache.java#getOfflineReplicas',
    ],
  }),
  'DIR-029': must({
    title: 'AssignReplicasToDirs returns a result for each partition',
    text: `The controller MUST answer AssignReplicasToDirs with STALE_BROKER_EPOCH (77) for an earlier broker epoch.
      For the current one it MUST return each partition under its directory and topic: with UNKNOWN_TOPIC_ID (100) or
      UNKNOWN_TOPIC_OR_PARTITION (3) if it does not exist, with NOT_LEADER_OR_FOLLOWER (6) if the broker has no
      replica of it, and otherwise without an error.`,
    why: 'A topic can be deleted or reassigned while the request is on its way.',
    profile: 'internal',
    harm: 'other',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${controller}#handleAssignReplicasToDirs`, 'KIP-858'],
  }),
  'DIR-030': must({
    title: 'The controller replaces the leaders in a directory that a heartbeat reports as offline',
    text: `When offline_log_dirs of a BrokerHeartbeat names a directory, the controller MUST remove each leader that is
      assigned to it from the ISR and elect another in-sync replica, if there is one. It MUST do the same for a
      leader that is assigned to this directory later, and MUST keep the leaders in other directories.`,
    why: 'A directory can fail before the broker has reported the replicas in it.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${controller}#handleDirectoriesOffline`, `${controller}#handleAssignReplicasToDirs`, 'KIP-858'],
  }),
  'DIR-031': must({
    title: 'A broker that returns without a failed log directory causes no loss of records',
    text: `If a broker stops cleanly and starts without one of its log directories, a partition with min.insync.replicas=2
      that had a replica there MUST keep the records that were acknowledged with acks=all, even if its other replica was
      stopped cleanly before and returns later.`,
    why: 'Operators remove a dead disk from log.dirs. The broker then creates its replicas again, and they are empty although it has stopped cleanly.',
    profile: 'disk',
    harm: 'data',
    trigger: 'fault',
    settings: ['min.insync.replicas'],
    applies: { modes: ['kraft'], since: '4.1' },
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: ['KIP-858', 'KIP-966'],
  }),
  'DIR-032': must({
    title: 'A topic that was in an offline directory can be created again',
    text: `If a topic with a partition in an offline log directory is deleted, all partitions of a new topic with the same name
      MUST accept records.`,
    why: 'The state of the offline partition belongs to a topic id, not to its name.',
    profile: 'apache',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${replicas}#getOrCreatePartition`],
  }),
});
