/**
 * The log of a partition: its files, when it rolls, its ordering guarantees.
 *
 * Shape   spliced by id into `spec/text/12-log.md`.
 * Units   sizes and positions are bytes; base offsets are the 20 digits of a file's name.
 * Source  UnifiedLog, LocalLog, LogSegment, LogManager; KIP-32, KIP-516.
 */
import { area, must } from './define.ts';

const both = { modes: ['zk', 'kraft'], since: '1.0' } as const;
const unifiedLog = 'kafka@4.3.1:storage/src/main/java/org/apache/kafka/storage/internals/log/UnifiedLog.java';
const localLog = 'kafka@4.3.1:storage/src/main/java/org/apache/kafka/storage/internals/log/LocalLog.java';
const segment = 'kafka@4.3.1:storage/src/main/java/org/apache/kafka/storage/internals/log/LogSegment.java';
const logManager = 'kafka@4.3.1:core/src/main/scala/kafka/log/LogManager.scala';
const logPackage = 'kafka@4.3.1:storage/src/main/java/org/apache/kafka/storage/internals/log';

/** Append only: a number is never given twice. */
export const log = area('LOG', {
  'LOG-001': must({
    title: 'Files are named by their first offset',
    text: `The files of a segment MUST be named by a base offset in 20 digits, at or below the base offset of the
      first batch in it; the segments of a log MUST follow one another without overlap.`,
    why: 'The file names serve as an index: a broker needs nothing else to find the right segment.',
    profile: 'disk',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['disk'],
    source: [`${logPackage}/LogFileUtils.java#filenamePrefixFromOffset`],
  }),
  'LOG-002': must({
    title: 'The batches of a log are complete and in order',
    text: `A .log file MUST consist of batches in sequence, with nothing before, between or after them. Below the
      log end offset each batch MUST have a base offset above the last offset of the previous one, a leader
      epoch not below that of the previous one, and a valid checksum.`,
    why: 'Every reader of a segment assumes that its batches are complete, valid and in order.',
    profile: 'disk',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['disk'],
    source: [`${segment}#append`],
  }),
  'LOG-003': must({
    title: 'partition.metadata contains the topic id',
    text: `Before the first batch is written, a partition directory MUST contain a file partition.metadata with the
      topic id that Metadata returns.`,
    why: 'A broker that was offline uses the topic id to detect that a topic was deleted and created again.',
    profile: 'disk',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.0' },
    seenBy: ['disk'],
    // Apache Kafka 2.8.2 returns topic ids, but does not persist those of new partitions.
    source: [`${unifiedLog}#append`, 'KIP-516'],
  }),
  'LOG-004': must({
    title: 'A segment rolls before it exceeds segment.bytes',
    text: `An append that would make the active segment larger than segment.bytes MUST go to a new segment, so that
      no .log file is larger than segment.bytes.`,
    why: 'Retention, compaction and recovery work on whole segments.',
    profile: 'disk',
    harm: 'other',
    trigger: 'fault',
    settings: ['segment.bytes'],
    applies: both,
    seenBy: ['disk'],
    source: [`${segment}#shouldRoll`],
  }),
  'LOG-005': must({
    title: 'A segment rolls by the timestamps of its records',
    text: `An append whose largest timestamp is more than segment.ms after the timestamp of the first batch in the
      active segment MUST go to a new segment, whatever the current time is.`,
    why: `A mirrored topic contains old timestamps. Its segments should cover the same periods as those of the
      original.`,
    profile: 'disk',
    harm: 'other',
    trigger: 'fault',
    settings: ['segment.ms'],
    applies: both,
    seenBy: ['disk'],
    source: [`${segment}#shouldRoll`, 'KIP-32'],
  }),
  'LOG-006': must({
    title: 'A segment covers at most 2³¹ offsets',
    text: `The last offset of a segment MUST be at most its base offset + 2³¹ − 1. An append beyond that MUST go to
      a new segment.`,
    why: 'Index entries contain offsets as 32 bits relative to the base offset.',
    profile: 'disk',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['mechanism'],
    source: [`${segment}#shouldRoll`, 'KAFKA-4451', 'KAFKA-5413', 'KAFKA-6264'],
  }),
  'LOG-007': must({
    title: 'Closed segments have trimmed indexes',
    text: `The indexes of a segment that is no longer active MUST be as long as their entries: a multiple of 8
      bytes for .index and of 12 for .timeindex, with no empty tail. After a clean stop this MUST hold for the
      last segment too.`,
    why: 'Readers derive the number of entries from the length of the file.',
    profile: 'disk',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['disk', 'lifecycle'],
    source: [`${unifiedLog}#roll`],
  }),
  'LOG-008': must({
    title: 'A locked log directory cannot be used by a second process',
    text: 'A broker MUST refuse to start on a log directory that is locked by another running process.',
    why: 'Two brokers would write to the same files.',
    profile: 'disk',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['lifecycle'],
    source: [`${logManager}#lockLogDirs`],
  }),
  'LOG-009': must({
    title: 'A deleted topic is renamed at once, so that its name can be used again',
    text: `After a topic is deleted, its partition directories MUST be removed or renamed to a name that ends in
      -delete. A topic created later under the same name MUST have a different topic id, begin at offset 0 and
      contain none of the old records.`,
    why: 'Deleting the files takes longer than creating the next topic.',
    profile: 'disk',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire', 'disk'],
    source: [`${logManager}#asyncDelete`, 'KIP-516'],
  }),
  'LOG-010': must({
    title: 'A segment is renamed first and deleted after file.delete.delay.ms',
    text: `When a segment is removed from the log, each of its files MUST get the suffix .deleted at once and MUST
      be deleted after file.delete.delay.ms.`,
    why: 'The delay lets reads in progress finish, and the suffix tells a broker which files to delete after a crash.',
    profile: 'disk',
    harm: 'other',
    trigger: 'fault',
    settings: ['file.delete.delay.ms'],
    applies: both,
    seenBy: ['disk'],
    source: [`${localLog}#deleteSegmentFiles`],
  }),
  'LOG-011': must({
    title: 'Every valid topic name works as a directory name',
    text: `Topics whose names contain dashes, dots and underscores or are 249 characters long MUST be served after
      a restart and MUST be gone after their deletion.`,
    why: `The partition number follows the last dash, and the names of deleted directories have to be shortened to
      fit the file system's limit.`,
    profile: 'protocol',
    harm: 'crash',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'lifecycle'],
    source: [`${localLog}#parseTopicPartitionName`, `${localLog}#logDeleteDirName`],
  }),
  'LOG-012': must({
    title: 'Acknowledged records survive a clean restart',
    text: `After a clean restart every acknowledged record of a partition with one replica MUST be served at its offset with the same timestamp,
      key, value and headers, and the next append MUST get the log end offset.`,
    why: 'A producer does not resend an acknowledged record, so the loss is permanent.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'node-loss',
    applies: both,
    seenBy: ['wire', 'lifecycle'],
    source: [`${unifiedLog}#close`],
  }),
  'LOG-013': must({
    title: 'A segment rolls when one of its indexes is full',
    text: `An append to a segment whose offset index has as many entries as segment.index.bytes allows, or whose
      time index has one fewer than that, MUST go to a new segment, so that no .index and no .timeindex file
      is larger than segment.index.bytes.`,
    why: `One entry of the time index stays free for the largest timestamp, which is added when the segment rolls.`,
    profile: 'disk',
    harm: 'other',
    trigger: 'fault',
    settings: ['segment.index.bytes'],
    applies: both,
    seenBy: ['disk'],
    source: [`${segment}#shouldRoll`, `${logPackage}/TimeIndex.java#isFull`],
  }),
  'LOG-014': must({
    title: 'Preallocated space contains no records',
    text: `With preallocate=true the .log file of a new segment MUST have a size of segment.bytes from the
      beginning. The zeros after its records MUST NOT be served or counted, and MUST be truncated when the
      segment rolls and at a clean stop. After a kill the log MUST end after its last record.`,
    why: 'Some file systems write faster to allocated space.',
    profile: 'disk',
    harm: 'data',
    trigger: 'fault',
    settings: ['preallocate', 'segment.bytes'],
    applies: both,
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [
      'kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/record/internal/FileRecords.java#open',
      `${segment}#onBecomeInactiveSegment`,
    ],
  }),
  'LOG-015': must({
    title: 'flush.messages and flush.ms limit the amount of unflushed data',
    text: `An append that increases the number of records above the recovery point to flush.messages MUST flush the
      log and move the recovery point to the log end offset. The flush scheduler MUST do the same when
      flush.ms has passed since the last flush.`,
    why: 'With one replica the disk is the only protection against data loss.',
    profile: 'disk',
    harm: 'data',
    trigger: 'fault',
    settings: ['flush.messages', 'flush.ms'],
    applies: both,
    seenBy: ['disk'],
    source: [`${unifiedLog}#append`, `${logManager}#flushDirtyLogs`],
  }),
  'LOG-016': must({
    title: 'segment.jitter.ms makes segments roll earlier, never later',
    text: `With segment.jitter.ms each segment MUST roll by time as if segment.ms were reduced by a random number
      for that segment, at least 0 and below segment.jitter.ms.`,
    why: 'Otherwise all partitions of a topic would roll at the same time.',
    profile: 'disk',
    harm: 'other',
    trigger: 'fault',
    settings: ['segment.jitter.ms', 'segment.ms'],
    applies: both,
    seenBy: ['disk'],
    source: [`${segment}#shouldRoll`, `${logPackage}/LogConfig.java#randomSegmentJitter`],
  }),
  'LOG-017': must({
    title: 'A node without free file handles continues to serve its existing partitions',
    text: `When a partition cannot be created because the process has no free file handle, the node MUST continue
      to serve its other partitions, unless a write to one of them or a checkpoint fails too (DIR-018).
      Requests for the new one MUST get KAFKA_STORAGE_ERROR (56) or NOT_LEADER_OR_FOLLOWER (6), and a start
      with enough handles MUST create it.`,
    why: 'The limit on file handles applies to the process. Reaching it does not mean that the disk has failed.',
    profile: 'disk',
    harm: 'crash',
    trigger: 'fault',
    applies: both,
    seenBy: ['mechanism'],
    source: [`${logManager}#getOrCreateLog`],
    observed: [
      '4.3.1, 3.9.2: CreateTopics succeeds and Metadata names a leader; all new partitions of the topic return NOT_LEADER_OR_FOLLOWER until the next start, others are served',
    ],
  }),
  'LOG-018': must({
    title: 'A segment rolls only when one of its limits requires it',
    text: `An Apache broker MUST append a batch to the active segment unless a limit on size, time, index size or offset
      range requires a new segment (LOG-004, LOG-005, LOG-006, LOG-013). A batch that fills the segment to exactly
      segment.bytes still belongs to it.`,
    why: 'Retention deletes whole segments, and each segment takes file handles.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    settings: ['segment.bytes'],
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['disk'],
    source: [`${segment}#shouldRoll`],
  }),
  'LOG-019': must({
    title: 'The directory of a deleted partition is removed after a delay',
    text: `An Apache broker MUST remove the directory of a deleted partition with all its files when
      log.segment.delete.delay.ms has passed, and not before. This includes directories that end in -delete when the
      broker starts.`,
    why: 'The delay lets reads in progress finish before the disk space is freed.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['disk', 'time'],
    source: [`${logManager}#deleteLogs`],
  }),
  'LOG-020': must({
    title: 'A segment without a first timestamp rolls by the clock',
    text: `If the first batch of the active segment has no timestamp, an append MUST go to a new segment once more than
      segment.ms have passed since the segment was created or loaded, and MUST NOT do so earlier because of
      its age.`,
    why: 'Otherwise retention would never reach the records of producers that send no timestamps.',
    profile: 'disk',
    harm: 'other',
    trigger: 'fault',
    settings: ['segment.ms'],
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['disk', 'time'],
    source: [`${segment}#timeWaitedForRoll`],
  }),
});
