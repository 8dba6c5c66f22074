/**
 * Tiered storage: a short retention on the disks of the brokers, a long one in a remote tier.
 *
 * Shape   spliced by id into `spec/text/45-tiered.md`. Profile `protocol` has what holds for any broker with a remote tier, also for one that
 *         keeps everything there. Segments, settings, the metadata topic and files are Apache Kafka's design.
 * Units   offsets count records; sizes are bytes; times are milliseconds.
 * Source  `kafka@1eb7644`, RemoteLogManager, TierStateMachine, UnifiedLog; KIP-405, KIP-950, KIP-1005, KIP-1023, KIP-1075.
 */
import { area, must, should } from './define.ts';

const both = { modes: ['zk', 'kraft'], since: '3.9' } as const;
const disabling = { modes: ['kraft'], since: '3.9' } as const;
const since = (release: string) => ({ modes: ['kraft'], since: release }) as const;
const manager = 'kafka@1eb7644:core/src/main/java/kafka/log/remote/RemoteLogManager.java';
const follower = 'kafka@1eb7644:core/src/main/java/kafka/server/TierStateMachine.java';
const log = 'kafka@1eb7644:core/src/main/scala/kafka/log/UnifiedLog.scala';
const replicas = 'kafka@1eb7644:core/src/main/scala/kafka/server/ReplicaManager.scala';
const internals = 'kafka@1eb7644:storage/src/main/java/org/apache/kafka/storage/internals/log';
const metadata = 'kafka@1eb7644:storage/src/main/java/org/apache/kafka/server/log/remote/metadata/storage';

/** Append only: a number is never given twice. */
export const tir = area('TIR', {
  'TIR-001': must({
    title: 'A compacted topic cannot be tiered',
    text: `The broker MUST refuse with INVALID_CONFIG (40) to create or change a topic so that it has remote.storage.enable=true and compact in
      its cleanup.policy.`,
    why: 'The cleaner rewrites only local segments, so the remote tier would keep values that were replaced or deleted.',
    profile: 'apache',
    harm: 'other',
    applies: both,
    seenBy: ['wire'],
    source: [`${internals}/LogConfig.java#validateNoRemoteStorageForCompactedTopic`, 'KIP-405'],
  }),
  'TIR-002': must({
    title: 'The local retention of a tiered topic is at most its total retention',
    text: `For a tiered topic the broker MUST refuse with INVALID_CONFIG (40) a local.retention.ms or local.retention.bytes that is above the
      limit in retention.ms or retention.bytes, that is −1 while there is such a limit, or that is below −2. It MUST accept an equal value and
      −2, and MUST NOT compare the two on other topics.`,
    why: 'The local records are a part of all records.',
    profile: 'apache',
    harm: 'other',
    applies: both,
    seenBy: ['wire'],
    source: [`${internals}/LogConfig.java#validateRemoteStorageRetentionSize`],
  }),
  'TIR-003': must({
    title: 'Copying can be disabled only with equal local and total retention',
    text: `For a tiered topic with delete in its cleanup.policy the broker MUST refuse remote.log.copy.disable=true with INVALID_CONFIG (40) unless
      local.retention.ms and local.retention.bytes are each −2 or equal to the total retention.`,
    why: 'Segments that are not copied stay on the disk for the total retention, which a shorter local retention would hide.',
    profile: 'apache',
    harm: 'other',
    applies: disabling,
    seenBy: ['wire'],
    source: [`${internals}/LogConfig.java#validateRetentionConfigsWhenRemoteCopyDisabled`, 'KIP-950'],
  }),
  'TIR-004': must({
    title: 'Tiering can be turned off only together with remote.log.delete.on.disable',
    text: `The broker MUST refuse with INVALID_CONFIG (40) to set remote.storage.enable of a tiered topic to false, or to remove it, unless the
      topic then has remote.log.delete.on.disable=true.`,
    why: 'Turning tiering off deletes the remote records, so the operator must ask for that.',
    profile: 'apache',
    harm: 'data',
    applies: disabling,
    seenBy: ['wire'],
    source: [`${internals}/LogConfig.java#validateTurningOffRemoteStorageWithDelete`, 'KIP-950'],
  }),
  'TIR-005': must({
    title: 'A broker without a remote tier refuses tiered topics',
    text: `Without remote.log.storage.system.enable=true the broker MUST refuse remote.storage.enable=true with INVALID_CONFIG (40).`,
    why: 'The topic would fill the disk that its local retention is meant to protect.',
    profile: 'apache',
    harm: 'other',
    applies: both,
    seenBy: ['wire'],
    source: [`${internals}/LogConfig.java#validateRemoteStorageOnlyIfSystemEnabled`],
  }),
  'TIR-006': must({
    title: 'The leader copies every closed segment, and not the active one',
    text: `The leader of a tiered partition MUST copy each closed segment, oldest first and without waiting for a further
      Produce, including the segments that were written before the topic became tiered. It MUST NOT copy the active segment.`,
    why: 'Only a closed segment no longer changes, and only a copied one can leave the disk.',
    profile: 'apache',
    harm: 'other',
    applies: both,
    seenBy: ['wire'],
    source: [`${manager}#candidateLogSegments`, 'KAFKA-15272'],
  }),
  'TIR-007': must({
    title: 'Segments that reach the last stable offset are not copied',
    text: `The leader MUST NOT copy a segment with an offset at or above the last stable offset. It MUST copy the segment once the transaction has
      ended.`,
    why: 'A remote segment is never truncated, and the result of each of its transactions must be known.',
    profile: 'apache',
    harm: 'data',
    applies: both,
    seenBy: ['wire'],
    source: [`${manager}#candidateLogSegments`],
    observed: ['4.3.1: a transaction that is open from offset 7 lets only the segment 0–4 be copied'],
  }),
  'TIR-008': must({
    title: 'Local retention deletes no record that is not in the remote tier',
    text: `Whatever the local retention is, the broker MUST keep a record of a tiered topic locally until its copy in the remote tier is complete,
      or until it is below the log start offset.`,
    why: 'Until then the local record is the only one.',
    profile: 'protocol',
    harm: 'data',
    applies: both,
    seenBy: ['wire'],
    source: [`${log}#deletableSegments`],
  }),
  'TIR-009': must({
    title: 'A failed copy is retried, and does not stop the partition',
    text: `While the remote tier cannot be written, the broker MUST continue serving Produce and Fetch from its local log.
      When the remote tier works again, it MUST copy the segments that are left.`,
    why: 'An outage of the remote tier then only costs disk space.',
    profile: 'apache',
    harm: 'client',
    applies: both,
    seenBy: ['wire', 'disk'],
    source: [`${manager}#copyLogSegment`, 'KAFKA-17062', 'KAFKA-17428'],
    observed: ['4.3.1: each attempt has a new segment id, and the states 0, 2 and 3'],
  }),
  'TIR-010': must({
    title: 'local.retention.bytes limits the local segments',
    text: `Each retention check MUST delete the oldest copied segments from the disk as long as the remaining local
      segments hold at least local.retention.bytes, and no others because of size. The log start offset MUST stay as it
      is. −2 means retention.bytes.`,
    why: 'The disk needs room only for the newest records.',
    profile: 'apache',
    harm: 'other',
    applies: both,
    seenBy: ['wire'],
    source: [`${log}#localRetentionSize`],
    observed: ['4.3.1: of 4,600 bytes in segments of 1,000, a limit of 2,000 leaves 2,600'],
  }),
  'TIR-011': must({
    title: 'local.retention.ms limits the age of the local segments',
    text: `Each retention check MUST delete the oldest copied segments from the disk whose largest timestamp is more
      than local.retention.ms ago, and no others because of age. If the active segment is that old, the broker MUST
      close it, so that it is copied and deleted too. −2 means retention.ms.`,
    why: 'An idle partition needs no disk space.',
    profile: 'apache',
    harm: 'other',
    applies: both,
    seenBy: ['wire'],
    source: [`${log}#localRetentionMs`, 'KAFKA-15047'],
    observed: ['4.3.1: segments with timestamps in the future are copied and stay local'],
  }),
  'TIR-012': must({
    title: 'retention.bytes counts each record of a tiered topic once',
    text: `Retention by size MUST move the log start offset of a tiered partition that is larger than retention.bytes by a segment or more. It MUST
      NOT leave fewer than retention.bytes in both tiers together, where a record that is in both tiers counts once.`,
    why: 'A broker that counts the local and the remote copy keeps half of what it has promised.',
    profile: 'protocol',
    harm: 'data',
    applies: both,
    seenBy: ['wire'],
    source: [`${manager}#buildRetentionSizeData`, 'KAFKA-15479', 'KAFKA-15352'],
    observed: ['4.3.1: of 4,600 bytes in segments of 1,000, a limit of 3,000 deletes one segment'],
  }),
  'TIR-013': must({
    title: 'retention.ms applies to both tiers',
    text: `Retention by time MUST move the log start offset of a tiered partition past the segments whose largest timestamp is more than
      retention.ms ago, and MUST NOT move it past a younger record. An idle partition whose records have all expired MUST become empty, and keep
      its log end offset.`,
    why: 'Records that must be gone after some time must be gone from both tiers.',
    profile: 'protocol',
    harm: 'data',
    applies: both,
    seenBy: ['wire'],
    source: [`${manager}#cleanupExpiredRemoteLogSegments`, 'KAFKA-15272'],
  }),
  'TIR-014': must({
    title: 'DeleteRecords applies to both tiers',
    text: `After DeleteRecords to an offset in either tier, that offset MUST be the log start offset. A Fetch below it MUST get OFFSET_OUT_OF_RANGE
      (1), and the records from it on MUST be served.`,
    why: 'A remote segment is deleted only as a whole, and still has records below the log start offset.',
    profile: 'protocol',
    harm: 'data',
    applies: both,
    seenBy: ['wire'],
    source: [`${log}#maybeIncrementLogStartOffset`, 'KIP-405'],
  }),
  'TIR-015': must({
    title: 'Remote segments below the log start offset, and those of a deleted topic, are removed',
    text: `The broker MUST remove the objects of a remote segment that lies wholly below the log start offset, and those of all segments of a deleted
      topic. It MUST keep a segment that has a record at or above the log start offset.`,
    why: 'The remote tier is paid for by size, and deleted records must not stay there.',
    profile: 'apache',
    harm: 'other',
    applies: both,
    seenBy: ['wire', 'disk'],
    source: [`${manager}#deleteLogStartOffsetBreachedSegments`, `${manager}#deleteRemoteLogPartition`],
  }),
  'TIR-016': must({
    title: 'A new topic does not get the remote records of a deleted one',
    text: 'A tiered topic that has the name of a deleted one MUST begin empty, and MUST serve only its own records from the remote tier.',
    why: 'Objects are removed long after their topic, and both topics have the same offsets.',
    profile: 'protocol',
    harm: 'data',
    applies: both,
    seenBy: ['wire'],
    source: ['KIP-405', 'KIP-516'],
  }),
  'TIR-017': must({
    title: 'remote.log.copy.disable stops copying and keeps the remote records',
    text: `While a tiered topic has remote.log.copy.disable=true, the leader MUST NOT copy further segments, and MUST
      continue serving the remote ones and applying the total retention. When it is false again, copying MUST resume where
      it stopped.`,
    why: 'A topic can leave the remote tier without a loss: its remote records expire as usual.',
    profile: 'apache',
    harm: 'other',
    applies: disabling,
    seenBy: ['wire'],
    source: ['KIP-950'],
  }),
  'TIR-018': must({
    title: 'Turning tiering off deletes the remote records',
    text: `When a tiered topic gets remote.storage.enable=false with remote.log.delete.on.disable=true, its log start offset MUST become the local
      log start offset, ListOffsets −5 MUST return −1, and the broker MUST remove its remote segments. The local records MUST stay.`,
    why: 'Consumers must not be sent to offsets that no tier has.',
    profile: 'apache',
    harm: 'data',
    applies: disabling,
    seenBy: ['wire'],
    source: ['KIP-950'],
  }),
  'TIR-019': must({
    title: 'A topic that is tiered again keeps its records',
    text: `If tiering is turned off for a topic and then on again, the broker MUST keep every record from the log start
      offset on for the total retention, even one that had a copy in the remote tier before.`,
    why: 'The earlier copies were deleted. A broker that still counts them deletes the only local copy.',
    profile: 'protocol',
    harm: 'data',
    applies: disabling,
    seenBy: ['wire'],
    source: ['KIP-950'],
    observed: ['4.3.1 violates it: the segments are not copied again, and local retention deletes them'],
  }),
  'TIR-020': must({
    title: 'A consumer reads the same records from both tiers',
    text: `A Fetch of a consumer at any offset from the log start offset to the high watermark MUST be served with the records that were written
      there, with their offsets, timestamps, keys, values and headers, whichever tier has them. It MUST NOT get
      OFFSET_MOVED_TO_TIERED_STORAGE (109).`,
    why: 'Clients do not know that there are tiers.',
    profile: 'protocol',
    harm: 'data',
    applies: both,
    seenBy: ['wire'],
    source: [`${manager}#read`, `${replicas}#handleOffsetOutOfRangeError`],
  }),
  'TIR-021': must({
    title: 'A Fetch from the remote tier reports the offsets of the whole partition',
    text: `The response to a Fetch from the remote tier MUST have the high watermark, the last stable offset and the log start offset of the whole
      partition. Below the log start offset and above the log end offset the error MUST be OFFSET_OUT_OF_RANGE (1).`,
    why: 'Consumers compute their lag from them, and reset their position only if the records are gone.',
    profile: 'protocol',
    harm: 'client',
    applies: both,
    seenBy: ['wire'],
    source: ['kafka@1eb7644:core/src/main/scala/kafka/server/DelayedRemoteFetch.scala#onComplete'],
  }),
  'TIR-022': must({
    title: 'No Fetch is out of range while records change their tier',
    text: `While local segments are being copied and deleted, a Fetch between the log start offset and the high watermark MUST NOT get
      OFFSET_OUT_OF_RANGE (1).`,
    why: 'The consumer would reset its position, and skip or repeat records.',
    profile: 'protocol',
    harm: 'data',
    applies: both,
    seenBy: ['wire'],
    source: ['KAFKA-16073'],
  }),
  'TIR-023': must({
    title: 'A Fetch from the remote tier respects the size limits, apart from one first batch',
    text: `The records of a response, remote and local together, MUST stay within max_bytes, and those of a partition within its
      partition_max_bytes. Only the first batch of the first partition with records may be larger, and with limits above 0 it MUST be whole.`,
    why: 'The limits bound the memory of a consumer, and a batch that is larger must not stop it.',
    profile: 'protocol',
    harm: 'client',
    applies: since('4.1'),
    seenBy: ['wire'],
    source: ['KIP-74', 'KAFKA-19462'],
    observed: ['4.3.1: a limit of 0 gives no remote records; 3.9.2 gives one batch'],
  }),
  'TIR-024': should({
    title: 'A Fetch from the remote tier returns one segment, without waiting for min_bytes',
    text: `A Fetch from the remote tier SHOULD return the batches from the requested offset to the end of their segment, as far as the limits allow.
      It SHOULD wait for the remote tier even with max_wait_ms 0, and SHOULD NOT wait for min_bytes.`,
    why: 'One Fetch then costs one read of one object.',
    profile: 'apache',
    harm: 'other',
    applies: both,
    seenBy: ['wire'],
    source: [`${manager}#read`],
  }),
  'TIR-025': should({
    title: 'A Fetch serves all of its remote partitions',
    text: 'A Fetch with several partitions whose offsets are in the remote tier SHOULD return records for each of them, as far as the limits allow.',
    why: 'Otherwise a consumer reads old records one partition at a time.',
    profile: 'apache',
    harm: 'other',
    applies: since('4.2'),
    seenBy: ['wire'],
    source: ['KAFKA-14915'],
    observed: ['4.3.1 serves all, 3.9.2 only the first'],
  }),
  'TIR-026': must({
    title: 'A read_committed Fetch from the remote tier lists the aborted transactions',
    text: `A Fetch with read_committed from the remote tier MUST list every aborted transaction that has records in the response, whether its marker
      is in the same segment, in a later remote one or in a local one. It MUST NOT list a committed one.`,
    why: 'The consumer drops the records of the listed transactions, and delivers all others.',
    profile: 'protocol',
    harm: 'data',
    applies: both,
    seenBy: ['wire'],
    source: [`${manager}#collectAbortedTransactions`],
  }),
  'TIR-027': must({
    title: 'A Fetch in a gap of a remote segment gets the next record',
    text: `If a topic was compacted before it became tiered, a Fetch at an offset that compaction removed MUST be served
      from the next batch that remains, even if that is in the next segment or in the other tier.`,
    why: 'An empty response at the end of a segment would stop the consumer forever.',
    profile: 'protocol',
    harm: 'client',
    applies: both,
    seenBy: ['wire'],
    source: ['KAFKA-15388'],
  }),
  'TIR-028': must({
    title: 'ListOffsets −2 and −1 span both tiers',
    text: `ListOffsets MUST answer −2 with the first offset that either tier serves, and −1 with the end of the partition,
      even if no record is local. The next record MUST get that offset.`,
    why: 'A consumer that begins at the earliest offset expects all records.',
    profile: 'protocol',
    harm: 'data',
    applies: both,
    seenBy: ['wire'],
    source: [`${log}#fetchOffsetByTimestamp`],
  }),
  'TIR-029': must({
    title: 'ListOffsets −4 and −5 name the boundaries of the tiers',
    text: `On a tiered topic ListOffsets MUST answer −4 with the local log start offset, which is not below the log start offset, and −5 with the
      highest offset that was copied, or with −1 if none was. Each has the leader epoch of its offset. −5 stays when its segment is deleted.`,
    why: 'New followers begin there, and operators see the progress of copying.',
    profile: 'apache',
    harm: 'other',
    applies: both,
    seenBy: ['wire'],
    source: [`${log}#fetchOffsetByTimestamp`, 'KIP-405', 'KIP-1005'],
    observed: ['4.3.1: after the deletion of its segment −5 has the leader epoch −1'],
  }),
  'TIR-030': should({
    title: 'ListOffsets −6 names the first offset that is still to be copied',
    text: `From version 11 on ListOffsets SHOULD answer −6 on a tiered topic with the offset after the highest copied one, or with the log start offset
      if that is higher.`,
    why: 'A new follower can begin there, and fetch only what the remote tier does not have.',
    profile: 'apache',
    harm: 'other',
    applies: since('4.3'),
    seenBy: ['wire'],
    source: ['KIP-1023'],
    observed: ['4.3.1: −1 if no local record has that offset'],
  }),
  'TIR-031': must({
    title: 'A lookup by time searches both tiers',
    text: `ListOffsets with a timestamp MUST return the first record at or above the log start offset whose timestamp is
      at least that, whichever tier has it, even if the timestamps are out of order.`,
    why: 'A consumer that seeks to a time must not miss the older records.',
    profile: 'protocol',
    harm: 'data',
    applies: both,
    seenBy: ['wire'],
    source: [`${manager}#findOffsetByTimestamp`],
    observed: ['4.3.1, 3.9.2: the timestamp −3 searches only the local segments'],
  }),
  'TIR-032': must({
    title: 'A lookup by time ignores unfinished and deleted copies',
    text: `A lookup by time MUST NOT fail, or return another offset, because of a remote segment whose copy is unfinished or whose deletion has
      begun.`,
    why: 'The metadata names such segments, but their objects may not exist.',
    profile: 'apache',
    harm: 'client',
    applies: both,
    seenBy: ['wire', 'disk'],
    source: ['KAFKA-15802'],
  }),
  'TIR-033': must({
    title: 'Leader epochs also cover the remote tier',
    text: `OffsetForLeaderEpoch, and the leader epochs in the responses of ListOffsets and Fetch, MUST be the same for remote offsets as they were
      while these were local.`,
    why: 'A consumer checks its position against them after each change of the leader.',
    profile: 'protocol',
    harm: 'data',
    applies: both,
    seenBy: ['wire'],
    source: ['KIP-405', 'KIP-320'],
  }),
  'TIR-034': must({
    title: 'A missing remote object does not make a consumer skip records',
    text: `If an object of the remote tier is missing, a Fetch or a lookup by time that needs it MUST NOT be answered with later records or with
      OFFSET_OUT_OF_RANGE (1). When the object is back, the records MUST be served again.`,
    why: 'The records still count as stored, and the operator may restore them.',
    profile: 'protocol',
    harm: 'data',
    applies: both,
    seenBy: ['wire', 'disk'],
    source: [`${manager}#read`],
    observed: ['4.3.1: UNKNOWN_SERVER_ERROR (−1)'],
  }),
  'TIR-035': must({
    title: 'A truncated remote object does not make a consumer skip records',
    text: `If an object of the remote tier is shorter than it was written, a Fetch at an offset in its lost part MUST NOT be answered with later
      records or with OFFSET_OUT_OF_RANGE (1).`,
    why: 'The consumer treats the lost offsets as a gap, and the loss goes unnoticed.',
    profile: 'protocol',
    harm: 'data',
    applies: both,
    seenBy: ['wire', 'disk'],
    source: [`${manager}#read`],
    observed: ['4.3.1 violates it: the Fetch gets the first batch of the next segment'],
  }),
  'TIR-036': must({
    title: 'A failed remote read is an error of its partition only',
    text: `If the remote tier cannot deliver the records for one partition of a Fetch, that partition MUST get an error,
      and the other partitions MUST be served. Produce and local reads of the same partition MUST continue.`,
    why: 'One lost object must not stop the consumers of other records.',
    profile: 'apache',
    harm: 'client',
    applies: both,
    seenBy: ['wire', 'disk'],
    source: ['kafka@1eb7644:core/src/main/scala/kafka/server/DelayedRemoteFetch.scala#onComplete'],
  }),
  'TIR-037': should({
    title: 'A slow remote tier delays a request only for a limited time',
    text: `If the remote tier does not answer within remote.fetch.max.wait.ms, the broker SHOULD answer the Fetch with no records and no error for that
      partition, and with the records of the others. A lookup by time SHOULD get REQUEST_TIMED_OUT (7) after its timeout_ms.`,
    why: 'Requests on a connection are answered in order, so one that waits holds up all later ones.',
    profile: 'apache',
    harm: 'client',
    applies: since('4.0'),
    seenBy: ['mechanism'],
    source: ['KIP-1018', 'KIP-1075'],
    observed: ['4.3.1: after 500 ms, although max_wait_ms is 5,000'],
  }),
  'TIR-038': must({
    title: 'A damaged file in the index cache is fetched again',
    text: `If a crash has left a segment in remote-log-index-cache with one index missing and another damaged, the broker MUST serve the segment
      with the indexes from the remote tier.`,
    why: 'The cache is not synced, and holds only copies.',
    profile: 'disk',
    harm: 'client',
    applies: both,
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${internals}/RemoteIndexCache.java`, 'KAFKA-15511'],
  }),
  'TIR-039': must({
    title: 'A restart keeps the log start offset and the remote records',
    text: `After a restart a tiered partition MUST have the same log start offset, even if that is below its first local
      record, and MUST serve all records from there on.`,
    why: 'The local files alone suggest a later start, and retention would then delete the remote records.',
    profile: 'protocol',
    harm: 'data',
    applies: both,
    seenBy: ['wire', 'lifecycle'],
    source: ['KAFKA-16146'],
  }),
  'TIR-040': must({
    title: 'A broker does not answer from incomplete remote metadata',
    text: `Until a broker knows all remote segments of a partition, it MUST answer a Fetch or a lookup by time that needs them with an error or with no
      records, unless it has the right answer. It MUST NOT answer with OFFSET_OUT_OF_RANGE (1) or with another offset.`,
    why: 'After a start or a change of the leader the metadata takes a while to load.',
    profile: 'protocol',
    harm: 'data',
    applies: both,
    seenBy: ['wire', 'lifecycle'],
    source: [`${metadata}/RemotePartitionMetadataStore.java`, 'KAFKA-15181'],
    observed: [
      '4.3.1: first UNKNOWN_SERVER_ERROR (−1), then REPLICA_NOT_AVAILABLE (9); offset −1 for ListOffsets −5',
    ],
  }),
  'TIR-041': must({
    title: 'A follower that fetches below the local log start offset gets OFFSET_MOVED_TO_TIERED_STORAGE',
    text: `The leader MUST answer a Fetch of a follower from the log start offset to below the local log start offset with
      OFFSET_MOVED_TO_TIERED_STORAGE (109) and without records.`,
    why: 'The follower shares the remote tier, and need not copy what is there.',
    profile: 'internal',
    harm: 'other',
    applies: both,
    seenBy: ['wire'],
    source: [`${replicas}#handleOffsetOutOfRangeError`, 'KIP-405'],
  }),
  'TIR-042': must({
    title: 'A new follower begins at the local log start offset of the leader',
    text: `After OFFSET_MOVED_TO_TIERED_STORAGE (109) a follower MUST begin its local log at the offset that the leader
      gives for ListOffsets −4. When it leads, it MUST give its own local log start offset for −4.`,
    why: 'A new replica is in sync after the local records, however many the remote tier has.',
    profile: 'apache',
    harm: 'other',
    applies: both,
    seenBy: ['wire'],
    source: [`${follower}#start`, 'KAFKA-15695'],
  }),
  'TIR-043': must({
    title: 'A new replica serves the records that were remote before it began',
    text: `A replica that was added when a part of the partition was only in the remote tier MUST, as leader, have the same log start offset and leader
      epochs as its predecessor, and MUST serve all records.`,
    why: 'It has never had these records on its disk.',
    profile: 'protocol',
    harm: 'data',
    applies: both,
    seenBy: ['wire'],
    source: [`${follower}#buildRemoteLogAuxState`, 'KAFKA-15695'],
  }),
  'TIR-044': must({
    title: 'A new replica knows the producers and transactions of the remote records',
    text: `A replica that was added when a part of the partition was only in the remote tier MUST, as leader, list an
      aborted transaction from its first offset on, even if that is remote. It MUST NOT append a repeated batch of an
      idempotent producer whose original is remote.`,
    why: 'Otherwise consumers with read_committed get aborted records, and retries become duplicates.',
    profile: 'protocol',
    harm: 'data',
    applies: both,
    seenBy: ['wire'],
    source: [`${follower}#buildProducerSnapshotFile`],
    observed: ['4.3.1 violates it: the follower deletes the producer snapshot that it has downloaded'],
  }),
  'TIR-045': should({
    title: 'A new follower can begin after the last copied offset',
    text: `With follower.fetch.last.tiered.offset.enable=true an empty follower that gets OFFSET_MOVED_TO_TIERED_STORAGE
      (109) SHOULD begin its local log at the offset that the leader gives for ListOffsets −6.`,
    why: 'The follower then fetches nothing that the remote tier has.',
    profile: 'apache',
    harm: 'other',
    applies: since('4.3'),
    seenBy: ['wire'],
    source: ['KIP-1023'],
  }),
  'TIR-046': must({
    title: 'A new leader resumes copying',
    text: `A new leader, and a leader after a restart, MUST continue copying after the highest offset of its log that is
      in the remote tier. It MUST NOT copy a segment again that lies wholly below that offset.`,
    why: 'A gap would lose records, and a second copy costs space.',
    profile: 'apache',
    harm: 'data',
    applies: both,
    seenBy: ['wire'],
    source: [`${manager}#findHighestRemoteOffset`],
  }),
  'TIR-047': must({
    title: 'After an unclean election the remote tier serves the log of the new leader',
    text: `If offsets are reused for different records after an unclean election, consumers MUST get the records of the
      new leader there, even after these have left its disk. The broker MUST NOT serve the remote records of the old
      leader at these offsets.`,
    why: 'The remote tier then has two segments for the same offsets. Only their leader epochs tell them apart.',
    profile: 'protocol',
    harm: 'data',
    applies: both,
    seenBy: ['wire', 'lifecycle'],
    source: [`${manager}#findHighestRemoteOffset`, 'KAFKA-15241'],
  }),
  'TIR-048': must({
    title: '__remote_log_metadata has the states of each remote segment',
    text: `For each copy the leader MUST write a RemoteLogSegmentMetadataRecord with the state 0 to __remote_log_metadata, with its first and last
      offset, size, largest timestamp and leader epochs, and then a RemoteLogSegmentMetadataUpdateRecord with the state 1. A deletion MUST write
      the states 2 and 3. The partition is the murmur2 hash of the hash code of topic id and partition, modulo the number of partitions.`,
    why: 'Every replica learns from this topic what the remote tier has.',
    profile: 'internal',
    harm: 'data',
    applies: both,
    seenBy: ['wire'],
    source: [
      `${metadata}/RemoteLogMetadataTopicPartitioner.java`,
      `${metadata}/serialization/RemoteLogMetadataSerde.java`,
    ],
  }),
  'TIR-049': must({
    title: '__remote_log_metadata keeps all of its records',
    text: `The broker MUST create __remote_log_metadata with cleanup.policy=delete, retention.ms=-1 and remote.storage.enable=false.`,
    why: 'Without its record a remote segment cannot be found.',
    profile: 'internal',
    harm: 'data',
    applies: both,
    seenBy: ['wire'],
    source: [`${metadata}/TopicBasedRemoteLogMetadataManager.java#createRemoteLogMetadataTopicRequest`],
    observed: ['4.3.1: Metadata does not call the topic internal'],
  }),
  'TIR-050': must({
    title: 'A remote segment has the bytes of the local one, its indexes, producers and epochs',
    text: `The copy of a segment MUST consist of its log, offset index and time index, its transaction index if it has one, the producer snapshot at its
      end, and the leader epochs up to its end, each in the format of the local file.`,
    why: 'Any replica reads the copy with the code for local files, and a new follower builds its state from it.',
    profile: 'disk',
    harm: 'data',
    applies: both,
    seenBy: ['wire', 'disk'],
    source: [`${manager}#copyLogSegment`],
  }),
  'TIR-051': must({
    title: 'The checkpoints of a tiered partition cover its remote offsets',
    text: `log-start-offset-checkpoint MUST have the log start offset of every tiered partition, even if it is 0, and
      leader-epoch-checkpoint MUST keep the epochs of the remote offsets.`,
    why: 'The names of the local segments no longer show where the log begins.',
    profile: 'disk',
    harm: 'data',
    applies: both,
    seenBy: ['disk', 'lifecycle'],
    source: [
      'kafka@1eb7644:core/src/main/scala/kafka/log/LogManager.scala#checkpointLogStartOffsetsInDir',
      'KAFKA-16146',
    ],
  }),
  'TIR-052': should({
    title: 'DescribeLogDirs counts only local bytes',
    text: 'The size of a tiered partition in DescribeLogDirs SHOULD be that of its local segments.',
    why: 'Tools that balance disks use it.',
    profile: 'apache',
    harm: 'other',
    applies: both,
    seenBy: ['wire'],
    source: [`${replicas}#describeLogDirs`],
  }),
  'TIR-053': should({
    title: 'A follower serves consumers from the remote tier',
    text: 'A follower SHOULD serve a Fetch of a consumer below its local log start offset from the remote tier, as the leader does.',
    why: 'A consumer that reads from a follower would otherwise have to return to the leader for old records.',
    profile: 'apache',
    harm: 'client',
    applies: both,
    seenBy: ['wire'],
    source: [`${replicas}#handleOffsetOutOfRangeError`, 'KIP-392'],
  }),
  'TIR-054': should({
    title: 'A new follower does not join without the remote producer snapshot',
    text: `While the producer snapshot of the remote segment before its first offset is missing, a new follower SHOULD stay out of the ISR. It SHOULD
      join when the snapshot is back.`,
    why: 'As leader it would not know the open transactions and the last sequence numbers.',
    profile: 'apache',
    harm: 'data',
    applies: both,
    seenBy: ['wire', 'disk'],
    source: [`${follower}#buildProducerSnapshotFile`],
  }),
  'TIR-055': must({
    title: 'Remote segments that an unclean election has cut off are removed',
    text: `If an unclean election has cut off all records of a remote segment, the leader MUST remove its objects once
      the log start offset has moved to a later leader epoch than all epochs of the segment, even if its offsets are
      above the log start offset.`,
    why: 'No retention reaches these segments, because their records are not in the log.',
    profile: 'apache',
    harm: 'other',
    applies: both,
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${manager}#cleanupExpiredRemoteLogSegments`],
    observed: [
      '4.3.1: a segment that was cut off only in part stays, if the new leader copies one with the same first offset',
    ],
  }),
  'TIR-056': should({
    title: 'A new follower does not join without the remote leader epochs',
    text: `While the leader epochs of the remote segment before its first offset are missing, or have another version, a wrong
      count or a malformed row, a new follower SHOULD stay out of the ISR. It SHOULD join when they are back.`,
    why: 'As leader it would not find the remote segments, which are looked up by leader epoch.',
    profile: 'apache',
    harm: 'data',
    applies: both,
    seenBy: ['wire', 'disk'],
    source: [`${follower}#readLeaderEpochCheckpoint`],
  }),
  'TIR-057': must({
    title: 'A damaged remote record or a shortened index does not make a consumer skip records',
    text: `If the value of a record has changed in the remote tier, or a remote offset index or time index is shorter than it was
      written, a Fetch or a lookup by time that needs it MUST NOT be answered with later records or with OFFSET_OUT_OF_RANGE
      (1).`,
    why: 'A consumer that is led past a damaged record never learns of the loss.',
    profile: 'protocol',
    harm: 'data',
    applies: both,
    seenBy: ['wire', 'disk'],
    source: [`${manager}#read`, `${internals}/RemoteIndexCache.java`],
  }),
  'TIR-058': must({
    title: 'A default cleanup policy deletes no remote record',
    text: `If log.cleanup.policy of all brokers or of one broker contains compact for a time, a tiered topic MUST afterwards have the same
      log start offset, and the broker MUST serve all of its records. The broker MAY refuse the change.`,
    why: 'The default is meant for other topics, and TIR-001 does not cover it.',
    profile: 'apache',
    harm: 'data',
    applies: both,
    seenBy: ['wire'],
    source: [`${log}#remoteLogEnabled`],
    observed: [
      '4.3.1 accepts the change, and answers a Fetch of a remote offset with OFFSET_OUT_OF_RANGE until it is removed',
    ],
  }),
  'TIR-059': must({
    title: 'A kill does not bring deleted remote records back',
    text: `After DeleteRecords to an offset in a segment that is then only in the remote tier, and a kill of the broker, a Fetch below that
      offset MUST get OFFSET_OUT_OF_RANGE (1), and the records from it on MUST be served.`,
    why: 'The remote segment still has the deleted records.',
    profile: 'apache',
    harm: 'data',
    applies: both,
    seenBy: ['wire', 'lifecycle'],
    source: [`${manager}#read`],
    observed: [
      '4.3.1 reports the base offset of the segment as log start offset, unless it has written its checkpoint before the kill',
    ],
  }),
  'TIR-060': must({
    title: 'Losing producer snapshots does not expose aborted remote records',
    text: `After a kill and the loss of its local producer snapshots, the broker MUST list an aborted transaction whose records are remote
      and whose marker is local.`,
    why: 'Otherwise consumers with read_committed get aborted records. The remote tier has a copy of each snapshot.',
    profile: 'disk',
    harm: 'data',
    applies: both,
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${log}#rebuildProducerState`],
    observed: [
      '4.3.1 violates it: recovery rebuilds the transaction index without the producers at the local log start offset',
    ],
  }),
  'TIR-061': must({
    title: '__remote_log_metadata gets the replication factor that is set',
    text: `If rlmm.config.remote.log.metadata.topic.replication.factor is set, the broker MUST NOT create __remote_log_metadata with fewer
      replicas. Until there are enough brokers it MUST keep and serve the records of tiered topics.`,
    why: 'No remote segment can be read without this topic.',
    profile: 'internal',
    harm: 'data',
    applies: both,
    seenBy: ['wire'],
    source: [`${metadata}/TopicBasedRemoteLogMetadataManager.java`],
  }),
  'TIR-062': must({
    title: 'Losing the leader-epoch-checkpoint loses no remote records',
    text: `After a start without the leader-epoch-checkpoint of a tiered partition, the broker MUST keep its log start offset, and MUST serve
      all records from there on.`,
    why: 'The remote metadata has the leader epochs of every segment.',
    profile: 'disk',
    harm: 'data',
    applies: both,
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${manager}#read`],
    observed: ['4.3.1 violates it: the log start offset moves to the local log start offset'],
  }),
});
