/**
 * Requirements of metadata snapshots.
 *
 * Shape   spliced by id into `spec/text/36-metadata-snapshots.md`.
 */
import { area, must } from './define.ts';

const WRITER = 'kafka@4.3.1:raft/src/main/java/org/apache/kafka/snapshot';
const KAFKA_RAFT_LOG = 'kafka@4.3.1:raft/src/main/java/org/apache/kafka/raft/internals/KafkaRaftLog.java';
const kraft = { modes: ['kraft'], since: '3.9' } as const;

/** Append only: a number is never given twice. */
export const snp = area('SNP', {
  'SNP-001': must({
    title: 'A snapshot holds the state before its end offset',
    text: `The records of a snapshot MUST produce the same state as the records of the metadata log before the end offset
      in its name: brokers, controllers, topics, partitions, configurations, features, quotas, ACLs, credentials, tokens and
      the next producer id. Voters and a kraft.version that are in the log MUST be in the snapshot, too.`,
    why: 'The log before the snapshot is deleted, and nodes that load the snapshot must agree with those that read the log.',
    profile: 'disk',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['disk'],
    source: ['KIP-630', 'kafka@4.3.1:metadata/src/main/java/org/apache/kafka/image/MetadataImage.java#write'],
  }),
  'SNP-002': must({
    title: 'The file name of a snapshot contains its end offset and epoch',
    text: `A snapshot MUST be the file <end offset, 20 digits>-<epoch, 10 digits>.checkpoint in the directory of the metadata log.
      A batch of the log MUST end just before this offset, and have this epoch.`,
    why: 'A node continues after the snapshot, and compares its epoch with that of the leader.',
    profile: 'disk',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['disk'],
    source: [`${WRITER}/Snapshots.java#filenameFromSnapshotId`, `${KAFKA_RAFT_LOG}#createNewSnapshot`],
  }),
  'SNP-003': must({
    title: 'A snapshot gets its final file name only when it is durable',
    text: `A snapshot MUST be written to a file whose name ends in .checkpoint.part. It MUST be durable before it gets its name.`,
    why: 'The newest snapshot is loaded at the next start, even after a power failure.',
    profile: 'apache',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['disk', 'lifecycle'],
    source: [`${WRITER}/FileRawSnapshotWriter.java#freeze`],
  }),
  'SNP-004': must({
    title: 'Incomplete and deleted snapshots are not used',
    text: `On startup a node MUST ignore files in the directory of the metadata log that end in .checkpoint.part or
      .checkpoint.deleted.`,
    why: 'Their contents may be incomplete, and a crash may leave them at any time.',
    profile: 'apache',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${KAFKA_RAFT_LOG}#recoverSnapshots`],
  }),
  'SNP-005': must({
    title: 'A node does not start without a snapshot that it needs',
    text: `When the metadata log does not begin at offset 0 and there is no snapshot that ends there or later, or when the snapshot
      has a wrong checksum or a record of an unknown type, the node MUST refuse to start.`,
    why: 'It would serve a cluster without some of its topics, and delete their records as strays.',
    profile: 'apache',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${KAFKA_RAFT_LOG}#recoverSnapshots`, `${WRITER}/RecordsSnapshotReader.java`],
  }),
  'SNP-006': must({
    title: 'Snapshots are written as the log grows',
    text: `When metadata.log.max.record.bytes.between.snapshots bytes were committed since the last snapshot, or
      metadata.log.max.snapshot.interval.ms has passed and a further batch is committed, the node MUST write a snapshot
      that ends at a batch boundary. It MUST NOT end within a metadata transaction.`,
    why: 'A start reads the log after the newest snapshot, so this limits how long a start takes.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['disk', 'time'],
    source: [
      'kafka@4.3.1:metadata/src/main/java/org/apache/kafka/image/publisher/SnapshotGenerator.java#publishLogDelta',
      'KIP-630',
      'KIP-868',
    ],
  }),
  'SNP-007': must({
    title: 'Old snapshots are deleted with the log before them',
    text: `While the metadata log and its snapshots are together larger than metadata.max.retention.bytes, or the last
      record in the oldest snapshot is older than metadata.max.retention.ms, the node MUST delete the oldest snapshot and
      the segments that end before the next one. It MUST keep the newest snapshot and the log after it.`,
    why: 'Otherwise the metadata of a small cluster with many changes would fill the disk.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['disk', 'time'],
    source: [`${KAFKA_RAFT_LOG}#maybeClean`],
    observed: ['4.3.1: looks once a minute'],
  }),
  'SNP-008': must({
    title: 'A snapshot can replace the log before it',
    text: `A node whose metadata log is missing or ends before the end offset of its newest snapshot MUST start from the snapshot,
      serve everything that is in it, and continue the log at its end offset.`,
    why: 'A follower may stop after it has loaded a snapshot and before it has truncated its log.',
    profile: 'apache',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${KAFKA_RAFT_LOG}#truncateToLatestSnapshot`],
  }),
  'SNP-009': must({
    title: 'A node loads the snapshot that its leader names',
    text: `When the leader answers a Fetch with the id of a snapshot, the node MUST load this snapshot by FetchSnapshot,
      replace its log and its state by it, and continue to fetch at its end offset. If the snapshot is no longer there, it
      MUST fetch the log again. After a closed connection or another error it MUST still load the whole snapshot.`,
    why: 'The leader has deleted the records that the node is missing.',
    profile: 'apache',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [
      'kafka@4.3.1:raft/src/main/java/org/apache/kafka/raft/KafkaRaftClient.java#handleFetchSnapshotResponse',
      'KIP-630',
    ],
  }),
  'SNP-010': must({
    title: 'A controller that starts from a snapshot has the same state as before',
    text: `A controller that starts from a snapshot MUST have the broker epochs, incarnation ids, partition epochs, recovery states and reassignments from
      before, and MUST NOT give out a producer id again.`,
    why: 'These fields are in no Metadata response, so a loss shows only in the next change.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'lifecycle'],
    source: ['KIP-630'],
  }),
  'SNP-011': must({
    title: 'Snapshots are neither written nor deleted too early',
    text: `While the size limits are not reached, a running node MUST NOT write snapshots more often than every
      metadata.log.max.snapshot.interval.ms, and MUST NOT delete one that is younger than metadata.max.retention.ms.`,
    why: 'Each snapshot holds all metadata, and a node whose log was deleted must load a whole one.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['disk', 'time'],
    source: [`${KAFKA_RAFT_LOG}#maybeClean`, 'KIP-876'],
  }),
});
