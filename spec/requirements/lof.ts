/**
 * ListOffsets: looking up an offset by time or by a special timestamp.
 *
 * Shape   spliced by id into `spec/text/11-offsets.md`.
 * Units   timestamps are milliseconds since 1970; negative ones are special values.
 * Source  Partition#fetchOffsetForTimestamp, UnifiedLog#fetchOffsetByTimestamp; KIP-734,
 *         KIP-405, KIP-1005.
 */
import { area, must, should } from './define.ts';

const both = { modes: ['zk', 'kraft'], since: '1.0' } as const;
const unifiedLog = 'kafka@4.3.1:storage/src/main/java/org/apache/kafka/storage/internals/log/UnifiedLog.java';
const partition = 'kafka@4.3.1:core/src/main/scala/kafka/cluster/Partition.scala';
const replicaManager = 'kafka@4.3.1:core/src/main/scala/kafka/server/ReplicaManager.scala';
const kafkaApis = 'kafka@4.3.1:core/src/main/scala/kafka/server/KafkaApis.scala';

/** Append only: a number is never given twice. */
export const lof = area('LOF', {
  'LOF-001': must({
    title: 'Timestamp −1 returns the high watermark or the last stable offset',
    text: `For timestamp −1 a leader that knows its high watermark (LOF-016) MUST return the high watermark with isolation
      level 0 and the last stable offset with isolation level 1. Both MUST match the offsets in a Fetch response.`,
    why: `A consumer that starts at "latest" and a tool that computes its lag have to use the same offset.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'ordinary',
    applies: both,
    seenBy: ['wire'],
    source: [`${partition}#fetchOffsetForTimestamp`],
  }),
  'LOF-002': must({
    title: 'Timestamp −2 returns the log start offset',
    text: `For timestamp −2 ListOffsets MUST return the log start offset. A Fetch at that offset MUST succeed.`,
    why: 'Consumers that read everything start there.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'ordinary',
    applies: both,
    seenBy: ['wire'],
    source: [`${unifiedLog}#fetchOffsetByTimestamp`],
  }),
  'LOF-003': must({
    title: 'A lookup by time returns the first record at or after that time',
    text: `For a timestamp ≥ 0 ListOffsets MUST return the first record, by offset, whose stored timestamp is that
      time or later, and no later one, also inside compressed batches and when timestamps are out of order. It MUST
      NOT return an earlier offset either, such as the first one of that record's batch.`,
    why: `A consumer that seeks to a time misses records if the offset is too late, and gets records from before that time if
      it is too early.`,
    designRule:
      'A lookup by time finds the first record at or after that time, also if timestamps are out of order. An index therefore stores the largest timestamp so far.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'ordinary',
    applies: both,
    seenBy: ['wire'],
    source: [`${unifiedLog}#fetchOffsetByTimestamp`, 'KIP-79'],
  }),
  'LOF-004': must({
    title: 'A timestamp after the last record returns offset −1 without an error',
    text: `When no readable record has the requested timestamp or a later one, ListOffsets MUST return error code NONE,
      offset −1 and timestamp −1.`,
    why: 'Offset −1 lets the client choose between waiting and starting at the end of the log.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'ordinary',
    applies: both,
    seenBy: ['wire'],
    source: [`${replicaManager}#fetchOffset`],
  }),
  'LOF-005': must({
    title: 'Timestamp −3 returns the first record with the largest timestamp',
    text: `For timestamp −3 (from version 7 on) ListOffsets MUST return the offset and timestamp of the first
      record with the largest timestamp of the log, also inside compressed batches, and −1 and −1 for an empty
      log. A restart MUST NOT change the response. The broker MAY count records that DeleteRecords has
      removed.`,
    why: 'Monitoring uses the largest timestamp to see how recent the data of a topic is.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.0' },
    seenBy: ['wire'],
    source: [`${unifiedLog}#fetchOffsetByTimestamp`, 'KIP-734', 'KAFKA-16310', 'KAFKA-16342'],
    observed: ['3.9.2, 4.3.1: after DeleteRecords the offset can be below the log start offset'],
    ambiguity: 'AMB-LOF-3',
  }),
  'LOF-006': should({
    title: 'Special timestamps need a minimum version',
    text: `ListOffsets SHOULD return UNSUPPORTED_VERSION (35), for that partition only, for timestamp −3 below version 7,
      −4 below version 8, −5 below version 9, and any other undefined negative timestamp.`,
    why: `This error tells the application that the broker lacks the feature. LOF-022 says what every broker
      has to do. According to its documentation or source, Redpanda treats such a timestamp as an ordinary
      time.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'invalid',
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${replicaManager}#fetchOffset`],
    observed: [
      '3.9.2, 4.3.1: UNSUPPORTED_VERSION; 2.8.2 treats −3 to −7 as ordinary timestamps',
      '4.3.1: −6 is known from version 11',
    ],
  }),
  'LOF-008': must({
    title: 'A lookup by time returns the timestamp of the record it found',
    text: `A lookup by time that finds a record MUST return the timestamp of that record, which is not before the
      requested one. With LogAppendTime it is the timestamp of the batch.`,
    why: 'Clients continue their search from the returned timestamp.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${unifiedLog}#fetchOffsetByTimestamp`],
  }),
  'LOF-009': must({
    title: 'Timestamp −1 returns the current leader epoch',
    text: `From version 4 on, the response for timestamp −1 MUST contain the current leader epoch, even when no
      record was appended in it yet.`,
    why: 'Clients use the leader epoch to detect log truncation. With an older epoch they could miss a truncation.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '2.1' },
    seenBy: ['wire'],
    source: [`${partition}#fetchOffsetForTimestamp`, 'KAFKA-10613'],
  }),
  'LOF-010': must({
    title: 'A partition that occurs twice in ListOffsets is rejected',
    text: 'A partition that occurs twice in one ListOffsets request MUST get INVALID_REQUEST (42).',
    why: 'The response could not show which result belongs to which entry.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${replicaManager}#fetchOffset`],
  }),
  'LOF-011': must({
    title: 'ListOffsets checks current_leader_epoch',
    text: `From version 4 on, a current_leader_epoch of 0 or more MUST get FENCED_LEADER_EPOCH (74) if it is below
      that of the leader and UNKNOWN_LEADER_EPOCH (75) if it is above. The value −1 MUST be accepted.`,
    why: 'A stale leader may return an offset that does not match the log of the current leader.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '2.1' },
    seenBy: ['wire'],
    source: [`${partition}#checkCurrentLeaderEpoch`, 'KIP-320'],
  }),
  'LOF-012': must({
    title: 'Without tiered storage, timestamp −4 returns the log start offset and −5 returns −1',
    text: `On a topic without tiered storage, ListOffsets MUST answer timestamp −4 (from version 8 on) like −2, and
      −5 (from version 9 on) with error code NONE and offset −1.`,
    why: 'Tools use these timestamps without knowing whether a topic has tiered storage.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${unifiedLog}#fetchOffsetByTimestamp`, 'KIP-405', 'KIP-1005'],
    observed: ['4.3.1 and 3.9.2: −5 returns no error and offset −1'],
  }),
  'LOF-013': must({
    title: 'In ListOffsets an unknown topic or partition does not affect the others',
    text: `An unknown topic or partition MUST get UNKNOWN_TOPIC_OR_PARTITION (3), and the other partitions of the
      request MUST be answered as usual.`,
    why: 'One deleted topic must not affect the others.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${replicaManager}#fetchOffset`],
  }),
  'LOF-014': must({
    title: 'A current_leader_epoch below −1 is an old epoch, except in Fetch',
    text: `An Apache broker MUST answer a current_leader_epoch below −1 with FENCED_LEADER_EPOCH (74) in
      ListOffsets and OffsetForLeaderEpoch, and MUST treat it like −1 in Fetch.`,
    why: 'Only −1 stands for "no epoch"; Fetch is more tolerant because it maps every negative number to it.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '2.1' },
    seenBy: ['wire'],
    source: [
      `${replicaManager}#fetchOffset`,
      `${replicaManager}#lastOffsetForLeaderEpoch`,
      'kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/requests/FetchRequest.java#optionalEpoch',
    ],
    observed: ['3.9.2, 4.3.1: −2, −5 and −2,147,483,648 as stated'],
    ambiguity: 'AMB-LOF-4',
  }),
  'LOF-015': must({
    title: 'ListOffsets v0 rejects a negative number of offsets',
    text: `ListOffsets of version 0 with a negative max_num_offsets MUST be answered by an Apache broker with
      UNKNOWN_SERVER_ERROR (−1) and without offsets.`,
    why: 'An empty list without an error would imply that the partition has no offsets.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '1.0', until: '4.0' },
    seenBy: ['wire'],
    source: ['kafka@3.9.2:core/src/main/scala/kafka/log/UnifiedLog.scala#legacyFetchOffsetsBefore'],
    observed: ['3.9.2: UNKNOWN_SERVER_ERROR for −1 and −5; 0 gets an empty list and no error'],
  }),
  'LOF-016': must({
    title: 'A new leader returns no latest offset before it knows the high watermark',
    text: `While the high watermark of a leader is below the start offset of its leader epoch, ListOffsets of a client for
      timestamp −1, or for a time without a readable record, MUST get OFFSET_NOT_AVAILABLE (78) from version 5 on, and
      LEADER_NOT_AVAILABLE (5) before. A change of the ISR within a leader epoch does not move its start offset.`,
    why: 'The offset would be lower than the one that the former leader returned.',
    designRule:
      'A new leader reports no latest offset until its high watermark has reached the start of its epoch.',
    profile: 'isr',
    harm: 'data',
    trigger: 'node-loss',
    applies: { modes: ['zk', 'kraft'], since: '2.2' },
    seenBy: ['wire', 'lifecycle'],
    source: [`${partition}#fetchOffsetForTimestamp`, 'KIP-207', 'KAFKA-2334'],
  }),
  'LOF-017': must({
    title: 'ListOffsets returns the leader epoch of the offset that it has found',
    text: `From version 4 on, a lookup by time MUST return the leader epoch of the batch with the record that it has found, and timestamp
      −2 that of the batch with the log start offset. If a kill has brought deleted records back (DRC-002), timestamp −2 may return the
      epoch −1.`,
    why: 'A consumer asks for the end of this epoch to learn whether the log was truncated. With a later epoch it would miss a truncation.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire', 'lifecycle'],
    source: ['KIP-320'],
    observed: ['4.3.1: the epoch −1 for timestamp −2 after DeleteRecords and a kill'],
  }),
  'LOF-018': must({
    title: 'ListOffsets from a replica sees the whole log',
    text: `An Apache leader MUST answer the ListOffsets of a replica up to its log end offset, and that of a client for the
      earliest offset or the time of a committed record, even while its high watermark is below the start of its
      leader epoch.`,
    why: 'A follower that has lost its position needs the end of the log before anything can be committed.',
    profile: 'apache',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${partition}#fetchOffsetForTimestamp`],
  }),
  'LOF-019': must({
    title: 'Each partition of a ListOffsets has its own result',
    text: `The response to a ListOffsets that names several topics and partitions, each once, MUST contain exactly one result for
      each partition, under its topic and for the timestamp that was asked for this partition.`,
    why: 'A consumer asks for the offsets of all its partitions on a broker with one request.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire'],
    source: [`${kafkaApis}#handleListOffsetRequest`],
  }),
  'LOF-020': must({
    title: 'Replica id −2 reads the offsets of any replica',
    text: `An Apache follower MUST answer a ListOffsets with replica id −2 from its own log: with its log end offset for timestamp
      −1, and with its log start offset for −2.`,
    why: 'Operators compare the replicas of a partition in this way.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${kafkaApis}#handleListOffsetRequest`],
  }),
  'LOF-021': must({
    title: 'The earliest and the latest offset have no timestamp',
    text: 'For the timestamps −1 and −2, ListOffsets MUST return timestamp −1.',
    why: `The admin clients of Java, librdkafka, franz-go, Sarama, kafka-python and @platformatic/kafka return it with the
      offset, and any other value is the time of a record there.`,
    profile: 'protocol',
    harm: 'other',
    trigger: 'ordinary',
    applies: both,
    seenBy: ['wire'],
    source: [`${partition}#fetchOffsetForTimestamp`],
  }),
  'LOF-022': must({
    title: 'A special timestamp of a later version gets no wrong offset',
    text: `For timestamp −3 below version 7, −4 below version 8 and −5 below version 9, ListOffsets MUST return an error,
      or the offset that the later version defines.`,
    why: `The admin clients of librdkafka (−3) and franz-go (all three) send these timestamps in whichever version the
      broker offers. If it takes them for a time, the application gets the oldest record without an error.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${replicaManager}#fetchOffset`],
    ambiguity: 'AMB-LOF-2',
  }),
});
