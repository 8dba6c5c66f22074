/**
 * Loading a log: how a broker recovers a log directory at startup.
 *
 * Shape   spliced by id into `spec/text/12-log.md`.
 * Source  LogLoader, LogManager#loadLogs, ProducerStateManager; KAFKA-10471, KAFKA-15375.
 */
import { area, must, should } from './define.ts';

const both = { modes: ['zk', 'kraft'], since: '1.0' } as const;
const loader = 'kafka@4.3.1:storage/src/main/java/org/apache/kafka/storage/internals/log/LogLoader.java';
const manager = 'kafka@4.3.1:core/src/main/scala/kafka/log/LogManager.scala';
const ensemble =
  'kafka@4.3.1:metadata/src/main/java/org/apache/kafka/metadata/properties/MetaPropertiesEnsemble.java';
const producerStateManager =
  'kafka@4.3.1:storage/src/main/java/org/apache/kafka/storage/internals/log/ProducerStateManager.java';
const logManager = 'kafka@4.3.1:storage/src/main/java/org/apache/kafka/storage/internals/log/LogManager.java';
const brokerMetadataPublisher =
  'kafka@4.3.1:core/src/main/scala/kafka/server/metadata/BrokerMetadataPublisher.scala';
const logPackage = 'kafka@4.3.1:storage/src/main/java/org/apache/kafka/storage/internals/log';
const propertiesPackage = 'kafka@4.3.1:metadata/src/main/java/org/apache/kafka/metadata/properties';

/** Append only: a number is never given twice. */
export const rcv = area('RCV', {
  'RCV-001': must({
    title: 'A killed broker loses no flushed record',
    text: `After the process was killed or has lost power at any moment and was started again, the broker MUST serve every acknowledged
      and flushed record of a partition with one replica exactly once, at its offset and in order, and MUST NOT serve a record that was never
      sent. With flush.messages=1 every acknowledged record is flushed, and so it is on a broker that claims to sync every write.`,
    why: 'Replication assumes that a replica keeps its flushed records across a crash.',
    designRule: 'After a crash the log has every flushed record, and no gap below its end.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'node-loss',
    settings: ['flush.messages'],
    applies: both,
    seenBy: ['wire', 'lifecycle'],
    source: [`${loader}#load`],
  }),
  'RCV-002': must({
    title: 'An incomplete batch at the end of the log is removed',
    text: `When the last .log file ends inside its last batch and there is no clean-shutdown marker, the log end
      offset MUST be the base offset of that batch after startup, the file MUST end there, and the next
      append MUST get that offset.`,
    why: 'Records appended after an incomplete batch could not be read.',
    designRule: 'Recovery removes an incomplete batch at the end of the log before anything is appended.',
    profile: 'disk',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${loader}#recoverLog`],
  }),
  'RCV-003': must({
    title: 'The log ends before a damaged batch',
    text: `When a bit of a batch above the recovery point was flipped and there is no clean-shutdown marker, the
      log MUST end at the base offset of that batch after startup, and the broker MUST NOT serve any record
      after it.`,
    why: 'Records after the damage may depend on the lost ones.',
    designRule: 'Recovery ends the log before the first damaged batch, and removes everything after it.',
    profile: 'disk',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${loader}#recoverLog`],
  }),
  'RCV-004': must({
    title: 'An interrupted replacement of segments is completed or reverted',
    text: `Before the log opens, the broker MUST resolve files that an interrupted replacement of segments left: it
      deletes .deleted and .cleaned files, and ignores every .swap file at or above the lowest .cleaned one.`,
    why: `Files are renamed to .swap from the highest base offset down. A remaining .cleaned file means that not
      all of them were renamed.`,
    profile: 'disk',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['disk', 'lifecycle'],
    source: [`${loader}#removeTempFilesAndCollectSwapFiles`],
  }),
  'RCV-005': must({
    title: 'Unexpected files in a partition directory are ignored',
    text: `An index without its log, a leftover .tmp, .deleted or .cleaned file, an unneeded snapshot or an unknown file or
      folder in a partition directory MUST NOT prevent startup or change the served records. Files with the suffix of a
      segment file but no offset in their name are excepted (RCV-031).`,
    why: 'A crash can leave files behind at every step.',
    profile: 'disk',
    harm: 'crash',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${loader}#removeTempFilesAndCollectSwapFiles`],
  }),
  'RCV-006': must({
    title: 'Zeros at the end of the log are removed',
    text: `When zero bytes follow the last batch of the last .log file and there is no clean-shutdown marker, the
      broker MUST remove them at startup, and every record MUST be served as before.`,
    why: 'File systems can extend a file before its data is written.',
    profile: 'disk',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${loader}#recoverLog`],
  }),
  'RCV-007': must({
    title: 'The clean-shutdown marker exists only while the broker is stopped',
    text: `A clean stop MUST leave a file .kafka_cleanshutdown in the log directory. While the broker runs, and
      after it was killed, the file MUST NOT exist.`,
    why: 'The marker makes the next start skip recovery, which is safe only after a clean shutdown.',
    profile: 'disk',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['disk', 'lifecycle'],
    source: [`${manager}#loadLogs`, 'KAFKA-10471', 'KAFKA-15375'],
  }),
  'RCV-008': must({
    title: 'An unrecognised directory in a log directory prevents startup',
    text: `A directory in a log directory whose name is not that of a partition and has none of Kafka's own suffixes MUST
      make the broker refuse to start, with a message that names the directory.`,
    why: 'The directory may be a partition whose name was damaged; serving without it would silently lose data.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['disk', 'lifecycle'],
    source: [`${manager}#loadLogs`],
  }),
  'RCV-009': must({
    title: 'A renamed segment file does not change the offsets of its records',
    text: `After a segment file was renamed to another base offset, the broker MUST NOT serve a record at an offset
      other than the one stored in its batch.`,
    why: 'The stored batch, not the file name, determines the offset.',
    profile: 'disk',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${loader}#recoverLog`],
  }),
  'RCV-010': must({
    title: 'A log directory of another node is rejected',
    text: `A broker MUST refuse to start on a log directory whose meta.properties contains a node.id other than its
      own, or a cluster.id other than that of another of its log directories.`,
    why: 'The partitions on a disk that was moved to the wrong machine must not be served there.',
    profile: 'disk',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['disk', 'lifecycle'],
    source: [`${ensemble}#verify`],
    observed: [
      '4.3.1 and 3.9.2 (KRaft): a different node.id prevents startup',
      '4.3.1 (KRaft), one directory: a different cluster.id is adopted, because nothing else stores the old one',
    ],
  }),
  'RCV-011': must({
    title: 'A failed log directory does not affect the others',
    text: `When a log directory fails, its partitions MUST get KAFKA_STORAGE_ERROR (56) and all others MUST be
      served as before. The broker may exit instead if the directory holds the metadata log (DIR-004), if it
      cannot report the failure to the KRaft controller within log.dir.failure.timeout.ms, or during a
      migration to KRaft. A broker without any remaining log directory MUST exit.`,
    why: 'A broker with many disks has to survive the failure of one.',
    profile: 'disk',
    harm: 'crash',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${manager}#handleLogDirFailure`, 'KIP-112'],
  }),
  'RCV-012': should({
    title: 'Recovery reads only data above the recovery point',
    text: `The time to start after a crash SHOULD depend on the number of bytes above the recovery point, not on
      the size of the log.`,
    why: 'A broker with terabytes of data has to be available again within minutes.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['mechanism'],
    source: [`${loader}#recoverLog`],
  }),
  'RCV-013': must({
    title: 'A partition directory without segments is an empty log',
    text: `A partition directory whose segment files were all deleted while the broker was stopped MUST load as an
      empty log that can be written and read.`,
    why: 'A broker that is killed while it creates a partition leaves a directory without segments.',
    profile: 'disk',
    harm: 'crash',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${loader}#load`, 'KAFKA-6388', 'KAFKA-10101', 'KAFKA-13603'],
  }),
  'RCV-014': must({
    title: 'Damaged producer snapshots are ignored',
    text: `When the producer snapshots of a partition were damaged and the broker was killed, it MUST start, serve
      every record, and still reject a gap in the sequence numbers of a producer whose batches are in the log.`,
    why: 'Producer state can be rebuilt from the log.',
    profile: 'disk',
    harm: 'crash',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${producerStateManager}#loadFromSnapshot`],
  }),
  'RCV-020': must({
    title: 'After a clean stop the log is not verified',
    text: `When the clean-shutdown marker exists, the broker MUST start without verifying batches. A batch with a
      flipped bit in its records is served unchanged, with its wrong checksum, and every other batch as
      before.`,
    why: `Verifying every log would make each start slow. Clients verify the checksum and detect the damage.`,
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${loader}#load`],
  }),
  'RCV-021': must({
    title: 'A log that was emptied at startup has no producer state',
    text: `When a log is emptied at startup because it ended below its log start offset (RCV-023), the producers in
      its snapshots MUST be forgotten, and the next batch of each MUST be accepted with any sequence number.`,
    why: "The batches with the producers' last sequence numbers no longer exist.",
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${loader}#load`],
  }),
  'RCV-022': must({
    title: 'A partition directory that belongs to no topic is renamed to -stray',
    text: `A partition directory with batches whose partition.metadata is missing, or contains a different topic id
      than the metadata has for that topic name, MUST be renamed to a name that ends in -stray and keep its
      files. The partition MUST begin as an empty log. The directory of a partition that the metadata does not assign
      to the broker, for example a copied one, MUST be renamed in the same way.`,
    why: `The directory may belong to a deleted topic. Serving it would mix two topics, and deleting it would lose
      data.`,
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.9' },
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${logManager}#isStrayReplica`, `${brokerMetadataPublisher}#initializeManagers`],
  }),
  'RCV-023': must({
    title: 'The log start offset checkpoint is applied at startup',
    text: `When log-start-offset-checkpoint contains an offset inside the log, the log MUST start there. When it
      contains one above the log end offset, the log MUST be empty, with start and end at that offset, and the
      next append MUST get it. Without an entry the log MUST start at its first segment.`,
    why: 'Offsets of deleted records must not be used again.',
    profile: 'disk',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${loader}#load`, `${loader}#deleteSegmentsIfLogStartGreaterThanLogEnd`],
  }),
  'RCV-024': must({
    title: 'A segment with too many offsets is split during recovery',
    text: `When recovery after an unclean stop finds a valid batch whose last offset is more than 2³¹ − 1 above the
      base offset of its segment, it MUST split the segment into segments that satisfy LOG-006, and every
      batch MUST be served as before.`,
    why: 'Compaction in brokers before 1.1 could create segments whose offset range does not fit the index.',
    profile: 'disk',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '1.1' },
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [
      `${loader}#retryOnOffsetOverflow`,
      `${logPackage}/LocalLog.java#splitOverflowedSegment`,
      'KAFKA-6264',
    ],
  }),
  'RCV-025': must({
    title: 'Log directories without valid identity are rejected',
    text: `A broker MUST refuse to start when one of its log directories contains logs but no meta.properties. A
      directory whose meta.properties has an unknown version, no node id or no cluster.id, or a directory.id
      that is not a valid uuid or is a reserved one MUST NOT be served, and a broker without any other log directory
      MUST NOT start. A uuid is reserved when its upper 64 bits are 0 and its lower 64 bits, as a signed number, are below
      100.`,
    why: 'Logs without an identity may belong to any node.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.9' },
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${ensemble}#verify`, `${ensemble}#load`, 'KIP-858'],
    observed: [
      '3.9.2 and 4.3.1 (KRaft): all of these prevent startup; a file without a version counts as version 0',
      '3.9.2 and 4.3.1, two directories: one without meta.properties prevents startup, formatted before or not; one whose file has an unknown version is offline, and the other is served',
    ],
  }),
  'RCV-026': must({
    title: 'meta.properties is parsed as a Java properties file',
    text: `In meta.properties the broker MUST ignore whitespace before and after a key and before a value, comments and
      unknown keys, and of two lines with the same key the last MUST apply. Whitespace after a value is part of it: a node.id or
      directory.id that ends in whitespace MUST be refused like any other invalid value (RCV-025). A directory with a version 0 file, which gives the node id as
      broker.id, MUST be served like one with version 1.`,
    why: 'People edit the file by hand, and directories come from releases that wrote less into it.',
    profile: 'disk',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.9' },
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [
      `${propertiesPackage}/MetaProperties.java#Builder`,
      `${propertiesPackage}/PropertiesUtils.java#loadRequiredIntProp`,
      `${ensemble}#verify`,
    ],
    observed: [
      '3.9.2 and 4.3.1 (KRaft): version 0 is left as it is; a file without a directory.id is given one, and the partitions are without a leader until the controller knows of it',
      '4.3.1 (KRaft): whitespace after the version is ignored; whitespace after a cluster.id becomes part of the id',
    ],
  }),
  'RCV-027': must({
    title: 'The cluster id is read from the log directories',
    text: `A broker whose log directories all contain the same cluster.id MUST start, serve its logs and return
      that cluster.id in Metadata, whatever it was before.`,
    why: 'meta.properties is the only file that contains the cluster id.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.9' },
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${ensemble}#verify`],
    observed: [
      '3.9.2 and 4.3.1 (KRaft), one directory and two: the new cluster.id is returned, everything is served',
    ],
  }),
  'RCV-028': must({
    title: 'The metadata log is recovered at every start',
    text: `With or without a clean-shutdown marker, at startup the broker MUST remove an incomplete batch, zeros, or a batch
      with a wrong checksum at the end of the metadata log and MUST rebuild its missing indexes and leader
      epochs. Every topic created before MUST be served as before.`,
    why: 'All other logs depend on the metadata log, and it is small enough to be read completely.',
    profile: 'disk',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.9' },
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [
      'kafka@4.3.1:raft/src/main/java/org/apache/kafka/raft/internals/KafkaRaftLog.java#createLog',
      'KIP-595',
    ],
  }),
  'RCV-029': must({
    title: 'Partitions that are missing in the metadata are renamed to -stray',
    text: `When the metadata log lost the records that created a topic, through a flipped bit or completely, the
      broker MUST start without the topic, rename its partition directories to names that end in -stray, keep
      their files, and create a new topic of the same name with offset 0.`,
    why: 'The metadata itself may have been damaged, so the records must stay available for repair.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.9' },
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${logManager}#isStrayReplica`, `${brokerMetadataPublisher}#initializeManagers`, 'KAFKA-14616'],
    observed: [
      '3.9.2 and 4.3.1, one voter: a flipped bit in any batch up to the one that created the topic ends the metadata log there',
    ],
  }),
  'RCV-030': must({
    title: 'A file with the name of a partition directory is ignored unless the partition exists',
    text: `A file in a log directory that has the name of a partition directory MUST be ignored when no such
      partition exists. When the metadata assigns the partition to that log directory, the log directory MUST
      go offline, and a broker without any other MUST NOT start.`,
    why: 'When expected data is missing, the disk cannot be trusted.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.9' },
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${manager}#createLogDirectory`],
  }),
  'RCV-031': must({
    title: 'A segment file without an offset in its name prevents startup',
    text: `A broker MUST refuse to start when a file in a partition directory has a name that ends in .log, .index,
      .timeindex, .txnindex, .snapshot, .cleaned or .swap and no number before its first dot.`,
    why: 'The file name gives the offset of the file in the log. Starting without the file could skip a segment.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.9' },
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${logPackage}/LogFileUtils.java#offsetFromFileName`],
    observed: [
      '4.3.1 (KRaft): also in directories of deleted and of stray partitions, and in the metadata log',
    ],
  }),
  'RCV-032': must({
    title: 'A partition.metadata without a topic id prevents startup',
    text: `A broker MUST NOT serve a log directory in which the partition.metadata of a partition is empty or has no uuid
      for a topic_id; without any other directory it MUST refuse to start.`,
    why: 'Without the id the broker cannot tell whether the records belong to the topic of that name.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.9' },
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [
      'kafka@4.3.1:storage/src/main/java/org/apache/kafka/storage/internals/checkpoint/PartitionMetadataFile.java#read',
    ],
  }),
  'RCV-033': must({
    title: 'Flushed segments are not recovered again',
    text: `After an unclean stop an Apache broker MUST NOT verify the batches of a segment that ends at or below the
      recovery point. After a clean stop it MUST keep the entries of valid indexes.`,
    why: 'Otherwise each start would read the whole log.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['disk', 'lifecycle'],
    source: [`${loader}#recoverLog`],
  }),
  'RCV-034': must({
    title: 'After a restart the state of a log is derived from its batches',
    text: `After a start, the producer state, the last stable offset, the aborted transactions, the end offsets of leader
      epochs and the results of lookups by time MUST match the batches in the log. This MUST also hold if recovery
      has removed batches, and if indexes, producer snapshots or leader epochs above the recovery point were missing
      or outdated.`,
    why: 'A transaction whose marker was lost is open again, and a batch that was lost is not a duplicate.',
    designRule:
      'After a start, the leader epochs, the producer state and the indexes match the batches that recovery has kept.',
    profile: 'disk',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['disk', 'lifecycle'],
    source: [`${loader}#load`],
  }),
  'RCV-035': must({
    title: 'Producer snapshots are written at segment boundaries',
    text: `An Apache broker MUST write a producer snapshot at the base offset of each segment that it rolls, and at the log
      end offset when it stops cleanly. At startup it MUST remove the snapshots above the log end offset, and those below
      the active segment that are not at a base offset.`,
    why: 'Recovery reads the log only from the last snapshot on, and a snapshot beyond the log end offset would describe lost batches.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['disk', 'lifecycle'],
    source: [`${producerStateManager}#removeStraySnapshots`],
  }),
  'RCV-036': must({
    title: 'Startup keeps valid producer snapshots',
    text: `After a clean stop an Apache broker MUST keep the producer snapshot at the base offset of each segment above the log
      start offset, if the files of the partition are valid.`,
    why: 'Without producer snapshots, a truncation or a recovery has to read the log from its start.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['disk', 'lifecycle'],
    source: [`${loader}#load`],
  }),
  'RCV-037': must({
    title: 'Records written after a recovery survive the next restart',
    text: `After a crash has left an incomplete batch or zeros at the end of a log, the broker MUST serve each record that it acknowledges
      afterwards at its offset, also after a clean stop and another start.`,
    why: 'A broker that appends after the damaged bytes serves the new records from memory, and loses them when it reads the log again.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'node-loss',
    applies: both,
    seenBy: ['wire', 'lifecycle'],
    source: [`${loader}#recoverLog`],
  }),
});
