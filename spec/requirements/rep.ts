/**
 * Replication: how the log of a follower becomes that of its leader.
 *
 * Shape   spliced by id into `spec/text/23-replication.md`.
 * Source  AbstractFetcherThread, ReplicaFetcherThread, UnifiedLog; KIP-101, KIP-279,
 *         KIP-320, KIP-595.
 */
import { area, must } from './define.ts';

const both = { modes: ['zk', 'kraft'], since: '2.7' } as const;
const fetcher = 'kafka@4.3.1:core/src/main/scala/kafka/server/AbstractFetcherThread.scala';
const partition = 'kafka@4.3.1:core/src/main/scala/kafka/cluster/Partition.scala';
const unifiedLog = 'kafka@4.3.1:storage/src/main/java/org/apache/kafka/storage/internals/log/UnifiedLog.java';
const remoteLeaderEndPoint = 'kafka@4.3.1:core/src/main/scala/kafka/server/RemoteLeaderEndPoint.scala';
const fetchSessionHandler =
  'kafka@4.3.1:clients/src/main/java/org/apache/kafka/clients/FetchSessionHandler.java';
const serverPackage = 'kafka@4.3.1:core/src/main/scala/kafka/server';

/** Append only: a number is never given twice. */
export const rep = area('REP', {
  'REP-001': must({
    title: 'A follower truncates the records that its leader does not have',
    text: `If the log of a follower and that of its leader have different records from an offset on, the follower MUST
      remove its records from that offset on, and MUST NOT remove a record below it.`,
    why: 'A leader that died may have records that no other replica had. Two replicas would return different records for one offset.',
    designRule: "A follower truncates its log exactly to the offset at which it diverges from the leader's.",
    profile: 'isr',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${fetcher}#getOffsetTruncationState`, 'KIP-101', 'KIP-279'],
    observed: ['4.3.1: a killed leader with records 2 to 4 of epoch 0 returned and truncated to offset 2'],
  }),
  'REP-002': must({
    title: "A follower that is behind the leader's log start offset restarts at that offset",
    text: `If the log end offset of a follower is below the log start offset of its leader, the follower MUST remove all
      its records and continue at the log start offset of the leader.`,
    why: 'The leader has deleted the records below its log start offset, so the follower can no longer fetch them.',
    designRule:
      "A follower whose log ends below the leader's log start offset restarts with an empty log at that offset.",
    profile: 'isr',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${fetcher}#fetchOffsetAndTruncate`],
  }),
  'REP-003': must({
    title: 'No checkpoint contains an offset that a follower has truncated',
    text: `After a follower removed records, recovery-point-offset-checkpoint and replication-offset-checkpoint MUST NOT
      contain an offset above its log end offset when it appends the next record.`,
    why: 'After a crash, a stale checkpoint would make new records at the truncated offsets count as committed.',
    designRule:
      'A truncation lowers every stored offset of the log, such as the recovery point and the first dirty offset, before the follower appends again.',
    profile: 'disk',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['disk', 'lifecycle'],
    source: ['kafka@4.3.1:core/src/main/scala/kafka/log/LogManager.scala#truncateTo', 'KAFKA-14704'],
  }),
  'REP-004': must({
    title: 'A follower does not append corrupt batches',
    text: `If a Fetch response contains a batch that is incomplete, has a wrong checksum, an unknown format or an impossible length,
      or has offsets that do not follow the log of the
      follower, the follower MUST NOT append it, and MUST fetch from its log end offset again.`,
    why: 'Corruption on one disk or in the network must not reach the other replicas.',
    designRule: 'A follower appends only intact batches that follow its log.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'lifecycle'],
    source: [`${fetcher}#processFetchRequest`, `${unifiedLog}#analyzeAndValidateRecords`],
  }),
  'REP-005': must({
    title: 'A follower does not append batches of a later leader epoch than it asked for',
    text: `A follower MUST NOT append a batch whose partition leader epoch is higher than the current leader epoch in its
      Fetch request.`,
    why: 'The leader may have changed while it read the records, so they may not follow the log of the follower.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '4.1' },
    seenBy: ['wire', 'lifecycle'],
    source: ['KAFKA-18723'],
  }),
  'REP-006': must({
    title: 'An empty follower accepts a batch that contains the log start offset',
    text: `If the log start offset of the leader is inside a batch, a follower without records MUST store this batch
      whole and begin at that log start offset.`,
    why: 'DeleteRecords can move the log start offset into a batch. New replicas could otherwise never join.',
    designRule: 'An empty follower accepts a first batch that begins below the log start offset.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${partition}#appendRecordsToFollowerOrFutureReplica`, 'KAFKA-6975'],
  }),
  'REP-007': must({
    title: 'A broker deletes a replica that is no longer assigned to it',
    text: `When the assignment of a partition changes and a broker is no longer one of its replicas, the broker MUST remove
      the directory of the partition.`,
    why: 'The records of an unassigned replica would take disk space, and become stale.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.3' },
    seenBy: ['disk', 'lifecycle'],
    source: [`${serverPackage}/ReplicaManager.scala#applyDelta`],
  }),
  'REP-008': must({
    title: 'A follower reads up to the log end offset',
    text: `For a Fetch from a replica of the partition, the leader MUST return the records up to its log end
      offset, including those at or above the high watermark.`,
    why: 'The high watermark can advance only after the followers have fetched the records above it.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'lifecycle'],
    source: [
      'kafka@4.3.1:server-common/src/main/java/org/apache/kafka/server/storage/log/FetchIsolation.java',
    ],
  }),
  'REP-009': must({
    title: 'The fetch offset of a follower counts as its log end offset',
    text: `The leader MUST regard the fetch offset of a follower as its log end offset. The Fetch response contains the high
      watermark from before this Fetch.`,
    why: 'A follower may have received records without storing them. Only its next fetch offset confirms that it has them.',
    designRule:
      'The leader counts a record as replicated only when the follower reports that it has appended it.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'lifecycle'],
    source: [`${partition}#updateFollowerFetchState`],
    observed: ['4.3.1: followers learn a new high watermark with their next Fetch, up to 500 ms later'],
  }),
  'REP-010': must({
    title: 'A follower whose log diverges gets the diverging epoch and no records',
    text: `If the last fetched epoch in a Fetch of version 12 or later ended in the log of the leader below the fetch
      offset, or is missing there although a lower one is not, the leader MUST answer with the diverging epoch and its
      end offset and without records, and MUST NOT regard the fetch offset as the log end offset of the follower. An
      epoch below all those of the leader ends where the first of them begins. For an epoch above its own the leader
      MUST answer OFFSET_OUT_OF_RANGE (1) instead.`,
    why: "A diverged follower has different records below its fetch offset, so the leader's records would wrongly count as replicated.",
    designRule:
      'The leader compares the last epoch of a follower, and the end of that epoch, with its own log. The position of a follower that diverges does not count.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'lifecycle'],
    source: [`${partition}#readRecords`, 'KIP-595', 'KAFKA-13141'],
    observed: ['4.3.1: a killed leader returned, asked from 5 with epoch 0, and got "epoch 0 ends at 2"'],
  }),
  'REP-028': must({
    title: 'A consumer gets the right diverging epoch',
    text: `A leader that returns diverging epochs to consumers MUST return one exactly if the last fetched
      epoch of the Fetch ends below the fetch offset, or is missing in its log although a lower one is not:
      the largest epoch of its log that is not above the requested one, with its end offset. An epoch below all
      those of the leader ends where the first of them begins, and is itself the diverging epoch.`,
    why: 'A reader whose last records are not in the log would otherwise continue after records that it has never seen.',
    profile: 'isr',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire'],
    source: [`${partition}#readRecords`, 'KIP-595'],
  }),
  'REP-011': must({
    title: 'A follower sends its log end offset and its last fetched epoch',
    text: `In its Fetch requests a follower MUST send its log end offset as fetch offset, with the last leader epoch
      of its log and the leader epoch of the partition.`,
    why: 'The leader uses the fetch offset and the last fetched epoch to check that the logs match up to that offset.',
    designRule:
      'A follower reports its log end offset, the epoch of its last batch, and the leader epoch that it knows.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'lifecycle'],
    source: [`${fetcher}#processFetchRequest`, 'KIP-595'],
    observed: ['4.3.1: never sends OffsetForLeaderEpoch to other brokers'],
  }),
  'REP-012': must({
    title: "A follower adopts the leader's high watermark and log start offset",
    text: `A follower MUST adopt the high watermark of its leader, but not above its own log end offset, and the log start
      offset if it is higher than its own.`,
    why: 'A follower may be the next leader, and must return neither uncommitted nor deleted records.',
    designRule:
      "A follower adopts the leader's high watermark and log start offset, as far as its own log reaches.",
    profile: 'isr',
    harm: 'client',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${serverPackage}/ReplicaFetcherThread.scala#processPartitionData`],
  }),
  'REP-013': must({
    title: 'A follower ignores responses from an earlier leader epoch',
    text: `A follower MUST NOT append, truncate or move its high watermark based on the response to a Fetch
      that it sent in an earlier leader epoch of the partition. It MUST NOT truncate its log based on the response to
      such a ListOffsets either.`,
    why: 'The former leader may have had other records. Before 3.9.1, Apache Kafka appends such a response to a Fetch.',
    designRule: 'A follower ignores every response to a request that it has sent in an earlier leader epoch.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: { ...both, since: '3.9' },
    seenBy: ['wire', 'lifecycle'],
    source: [`${fetcher}#processFetchRequest`, 'KAFKA-18991'],
  }),
  'REP-014': must({
    title: "A follower truncates epoch by epoch until its log matches the leader's",
    text: `If the diverging epoch in a Fetch response is one of which the follower has no records, the follower MUST
      truncate its log to the end of its largest lower epoch, and no further, and fetch from there with this epoch. It
      MUST NOT raise its high watermark because of this response.`,
    why: 'After several quick elections neither log has all epochs. Only the next response shows where they diverge.',
    designRule:
      "A follower that lacks the leader's diverging epoch truncates to the end of its next lower epoch, and asks again. Until the logs match, its high watermark does not rise.",
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'lifecycle'],
    source: [`${fetcher}#getOffsetTruncationState`, 'KIP-279', 'KAFKA-6361', 'KAFKA-7164'],
  }),
  'REP-015': must({
    title: 'A fully truncated follower has a high watermark at or above its log start offset',
    text: `When a follower has removed all its records and continues at the log start offset of the leader, its high
      watermark MUST be at least this offset.`,
    why: 'The follower may be elected before the next Fetch response, and cannot lead with a high watermark below its log start offset.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'lifecycle'],
    source: [`${unifiedLog}#truncateFullyAndStartAt`, 'KAFKA-9491'],
  }),
  'REP-016': must({
    title: 'In a fetch session a follower lists only the partitions that have changed',
    text: `When a leader has answered a Fetch with the id of a fetch session, the next Fetch of an Apache follower MUST name
      this session, with an epoch that is higher by 1, and MUST list only the partitions whose fetch offset, last fetched
      epoch, log start offset or leader epoch differs from that in the last Fetch that listed them.`,
    why: 'Most partitions of a broker are idle. Their entries would be most of the traffic between brokers.',
    profile: 'internal',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'lifecycle'],
    source: [`${remoteLeaderEndPoint}#buildFetch`, fetchSessionHandler, 'KIP-227'],
    observed: ['4.3.1, 3.9.2: as stated'],
  }),
  'REP-017': must({
    title: 'A follower whose fetch session has ended lists all its partitions',
    text: `After a Fetch response with FETCH_SESSION_ID_NOT_FOUND (70) or INVALID_FETCH_SESSION_EPOCH (71) a follower MUST
      list all partitions that it fetches from this leader in the next Fetch, and MUST NOT continue the session.`,
    why: 'The leader may have restarted, or given the slot to another client. It no longer knows the partitions.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'lifecycle'],
    source: [`${fetchSessionHandler}#handleResponse`],
    observed: ['4.3.1, 3.9.2: as stated'],
  }),
  'REP-018': must({
    title: 'Truncated batches no longer count for duplicate detection',
    text: `A replica that has removed batches of an idempotent producer and leads later MUST append a retry of such a batch, and MUST still
      recognise a retry of a batch that it has kept.`,
    why: 'If the retry of a truncated batch counted as a duplicate, it would be acknowledged although no log has its records.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'node-loss',
    applies: both,
    seenBy: ['wire', 'lifecycle'],
    source: [`${unifiedLog}#truncateTo`],
  }),
  'REP-019': must({
    title: 'The state of a follower is derived from the batches in its log',
    text: `After a follower has appended batches, truncated its log, or restarted the log at a new offset, its last
      fetched epoch, its producer state, its last stable offset and its aborted transactions MUST match the batches
      in its log.`,
    why: 'The follower may be elected at any moment, and consumers may read from it.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${unifiedLog}#truncateTo`],
  }),
  'REP-020': must({
    title: 'A truncation leaves no file beyond the end of the log',
    text: `After a follower has removed batches, its segments MUST contain exactly the batches that it has kept, and it
      MUST NOT have a segment or a producer snapshot above its log end offset.`,
    why: 'The next start would load leftover segments and producer snapshots as part of the log.',
    profile: 'disk',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['disk'],
    source: [`${unifiedLog}#truncateTo`],
  }),
  'REP-021': must({
    title: 'A follower retries a Fetch after a transient error',
    text: `If its partition gets NOT_LEADER_OR_FOLLOWER (6), KAFKA_STORAGE_ERROR (56) or UNKNOWN_LEADER_EPOCH (75),
      a follower MUST ignore the records and offsets in the response, and MUST fetch from the same offset
      again, but not before replica.fetch.backoff.ms has passed. A new leader or leader epoch ends this wait.`,
    why: 'A leader often learns of its election later than its followers.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${fetcher}#processFetchRequest`],
  }),
  'REP-022': must({
    title: 'A follower stores compacted batches and old messages unchanged',
    text: `A follower MUST append batches with gaps between or inside them, batches and markers without records, markers with
      an older producer epoch or coordinator epoch, and messages of formats 0 and 1, byte for byte as its leader sends
      them.`,
    why: 'A new replica of an old or compacted partition gets batches that no producer could send.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${unifiedLog}#appendAsFollower`],
  }),
  'REP-023': must({
    title: 'A follower without leader epochs truncates to its high watermark',
    text: `If none of its records has a leader epoch, a follower MUST remove those at and above its high watermark when a
      new leader epoch begins.`,
    why: 'Without leader epochs the leader cannot tell the follower where their logs diverge.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${fetcher}#truncateToHighWatermark`, 'KIP-101'],
  }),
  'REP-024': must({
    title: 'The fetch session of a follower contains exactly the partitions that it follows',
    text: `A follower MUST update its fetch session to contain exactly the partitions that it follows from
      this leader, each with its log start offset and log end offset. This MUST also hold after a topic was
      created or deleted, after a transient error or OFFSET_OUT_OF_RANGE (1) for a partition, and after a
      closed connection.`,
    why: 'The leader commits records and completes DeleteRecords based on the offsets in the session.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [fetchSessionHandler, 'KIP-227'],
  }),
  'REP-025': must({
    title: 'The settings of a follower limit its Fetch requests',
    text: `An Apache follower MUST send its broker id as replica id, replica.fetch.wait.max.ms as max_wait_ms,
      replica.fetch.min.bytes as min_bytes, replica.fetch.response.max.bytes as max_bytes, and replica.fetch.max.bytes
      as partition_max_bytes.`,
    why: 'Operators tune the latency and memory use of replication with the replica.fetch settings.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${remoteLeaderEndPoint}#buildFetch`],
  }),
  'REP-026': must({
    title: "After OFFSET_OUT_OF_RANGE a follower truncates only to the leader's log end offset",
    text: `If a follower gets OFFSET_OUT_OF_RANGE (1) and the log of its leader ends below its own, it MUST truncate its log to
      the log end offset of the leader. If its log end offset is within the log of the leader, both ends included, it MUST
      keep its records and fetch from the same offset again. It MUST do the same if the leader answers its ListOffsets
      with a retriable error.`,
    why: 'The log of the leader can change between the error and the request for its start and end offsets.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${fetcher}#fetchOffsetAndTruncate`],
  }),
  'REP-027': must({
    title: 'A replica that has truncated its log derives its state from the remaining batches',
    text: `If a replica has removed records that its leader did not have, and leads later, its last stable offset, its
      aborted transactions, its producer state, the results of its lookups by time and the end offsets of its leader
      epochs MUST match the batches in its log.`,
    why: 'An index or a transaction that outlives its records sends consumers to wrong offsets, or stops them permanently.',
    designRule:
      'After a truncation, the indexes, the producer state and the open transactions match the remaining batches.',
    profile: 'isr',
    harm: 'data',
    trigger: 'node-loss',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire', 'lifecycle'],
    source: [`${unifiedLog}#truncateTo`],
  }),
  'REP-029': must({
    title: 'A follower uses the current address of its leader',
    text: `If a leader has registered with another address, its followers MUST fetch from that address in the next leader epoch
      at the latest.`,
    why: 'A broker can return at another address, and a follower may learn of its loss and its return at once.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${serverPackage}/AbstractFetcherManager.scala#addFetcherForPartitions`],
  }),
  'REP-030': must({
    title: "A follower that diverges below the leader's log start offset restarts at that offset",
    text: `If the log of a follower diverges from that of its leader at an offset that the leader has deleted, the follower
      MUST continue at the log start offset of the leader and rejoin the ISR, even if that offset is inside a batch.`,
    why: 'The leader can no longer say where the logs diverge, and its first batch may overlap the records that the follower has kept.',
    designRule:
      "A follower that may diverge below the leader's log start offset restarts with an empty log at that offset.",
    profile: 'isr',
    harm: 'client',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'lifecycle'],
    source: [`${partition}#appendRecordsToFollowerOrFutureReplica`],
    observed: [
      '4.3.1, 3.9.2: the follower keeps its records below that offset, and does not rejoin (FAULT-12)',
    ],
  }),
  'REP-031': must({
    title: 'Truncated records do not return after a power loss',
    text: `If a follower loses power after it has truncated its log and appended records of its leader, it MUST NOT have the
      removed records when it is in the ISR again.`,
    why: `Its stored leader epochs say that these offsets hold records of the new leader, so the leader sees no divergence.
      This is a rule of the reference broker. Apache Kafka 4.3.1 flushes nothing here, and leaves it to the file system.`,
    designRule: 'A truncation is on disk before the next append.',
    profile: 'isr',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'lifecycle'],
    source: ['KIP-101'],
  }),
  'REP-032': must({
    title: 'A power loss during a truncation leaves no gap in the log',
    text: `If a replica loses power while it truncates its log, the log MUST NOT have a removed record after a missing one when
      the replica starts again.`,
    why: `Recovery cannot tell such a gap from one that compaction has left, and a follower fetches only from the end of its
      log. This is a rule of the reference broker. Apache Kafka 4.3.1 breaks it, because it removes the earliest segment first.`,
    profile: 'disk',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['disk', 'lifecycle'],
    source: ['KIP-101'],
  }),
});
