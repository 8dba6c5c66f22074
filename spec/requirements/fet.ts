/**
 * Fetch: what a reader of a partition may rely on.
 *
 * Shape   spliced by id into `spec/text/10-fetch.md`.
 * Units   offsets count records, every end is exclusive; limits are bytes; waits are milliseconds.
 * Source  ReplicaManager, Partition, LocalLog, DelayedFetch, KafkaApis; KIP-74, KIP-98,
 *         KIP-227, KIP-320, KIP-516.
 */

import { checkedClients } from './checked-clients.ts';
import { area, must, should } from './define.ts';
import { inkless, redpanda, warpstreamCompression } from './other-brokers.ts';

const both = { modes: ['zk', 'kraft'], since: '1.0' } as const;
const server = 'kafka@4.3.1:core/src/main/scala/kafka/server';
const partition = 'kafka@4.3.1:core/src/main/scala/kafka/cluster/Partition.scala';
const localLog = 'kafka@4.3.1:storage/src/main/java/org/apache/kafka/storage/internals/log/LocalLog.java';
const segment = 'kafka@4.3.1:storage/src/main/java/org/apache/kafka/storage/internals/log/LogSegment.java';
const fetchManager = 'kafka@4.3.1:server/src/main/java/org/apache/kafka/server/FetchManager.java';

/** Append only: a number is never given twice. */
export const fet = area('FET', {
  'FET-001': must({
    title: 'A Fetch outside the log gets OFFSET_OUT_OF_RANGE',
    text: `A Fetch offset that is negative, below the log start offset or above the log end offset MUST get
      OFFSET_OUT_OF_RANGE (1). A Fetch offset equal to the log end offset MUST get error code NONE and no records.`,
    why: `A consumer at the end of the log waits for new records. A consumer outside the log has to choose a new
      position.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'ordinary',
    applies: both,
    seenBy: ['wire'],
    source: [`${localLog}#read`],
    observed: [
      '2.8.2, 3.9.2, 4.3.1: beyond the end, −1 and −2 get OFFSET_OUT_OF_RANGE with high watermark −1',
    ],
  }),
  'FET-003': must({
    title: 'Consumers get no records at or above the high watermark',
    text: `A broker MUST NOT return to a consumer a record at or above the high watermark. Records below it MUST be readable. The response can
      report the high watermark from before the read, so the returned records may extend beyond the reported value.`,
    why: 'A record above the high watermark can still be lost in a leader change.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'ordinary',
    applies: both,
    seenBy: ['wire'],
    source: [`${partition}#fetchRecords`, 'KIP-101'],
  }),
  'FET-004': must({
    title: 'A Fetch returns at least one complete batch',
    text: `From version 3 on, when a partition in the request has data, the first such partition in the order of
      the request MUST return at least one complete batch, even if that batch is larger than
      partition_max_bytes and max_bytes.`,
    why: 'Otherwise one large batch would stop its consumers forever.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: both,
    seenBy: ['wire'],
    source: [`${server}/ReplicaManager.scala#readFromLog`, 'KIP-74'],
    observed: ['3.9.2, 4.3.1: partition limit 1 and max_bytes 0 return the first batch whole'],
  }),
  'FET-005': must({
    title: 'max_bytes and partition_max_bytes limit everything after the first batch',
    text: `Beyond the first batch that FET-004 allows, the records in a response MUST NOT exceed max_bytes, and
      those of a partition MUST NOT exceed its partition_max_bytes.`,
    why: `Clients limit their memory with these settings. According to its documentation or source, WarpStream
      changes these sizes unless it has -autoTuneFetchLimits=false.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${server}/ReplicaManager.scala#readFromLog`, 'KIP-74'],
  }),
  'FET-006': must({
    title: 'Only the last batch of a partition may be incomplete',
    text: `The records of a partition in a response MUST be complete batches in sequence, of which only the last
      may be incomplete.`,
    why: `Clients ignore an incomplete batch at the end and fetch it again. They cannot recover from a gap.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: both,
    seenBy: ['wire'],
    source: [`${segment}#read`],
  }),
  'FET-007': must({
    title: 'A Fetch waits for min_bytes or max_wait_ms',
    text: `When less than min_bytes is available and no partition has an error, a broker MUST delay the response
      until min_bytes are available or max_wait_ms has passed, whichever comes first, and MUST NOT respond
      earlier, unless the response has no room for further batches (FET-049). With min_bytes=0 or max_wait_ms ≤ 0 it MUST respond at once.`,
    why: 'Waiting at the broker gives idle consumers few requests and new records a low latency.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: both,
    seenBy: ['wire', 'time'],
    source: [`${server}/DelayedFetch.scala#tryComplete`, `${server}/ReplicaManager.scala#fetchMessages`],
  }),
  'FET-008': must({
    title: 'A Fetch with a failed partition does not wait',
    text: `When reading the log of any partition fails (an offset out of range, a leader epoch that does not
      match), a broker MUST respond at once and include the available records of the other partitions.`,
    why: 'The client has to react to the error, and the other partitions must not be delayed by it.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'time'],
    source: [`${server}/ReplicaManager.scala#fetchMessages`],
    observed: ['3.9.2, 4.3.1: OFFSET_OUT_OF_RANGE ends the wait'],
  }),
  'FET-009': must({
    title: 'High watermark, last stable offset and log start offset are consistent',
    text: `For a partition without an error a response MUST contain its high watermark, from version 4 on its last stable
      offset and from version 5 on its log start offset, with log start offset ≤ last stable offset ≤ high watermark,
      except as MARK-003 allows. Within one leader epoch these offsets MUST NOT decrease.`,
    why: 'Clients compute lag, isolation and truncation from these three offsets.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: both,
    seenBy: ['wire'],
    source: [`${partition}#fetchRecords`],
  }),
  'FET-010': must({
    title: 'Fetch checks current_leader_epoch',
    text: `From version 9 on, a current_leader_epoch of 0 or more MUST get FENCED_LEADER_EPOCH (74) if it is below
      that of the leader and UNKNOWN_LEADER_EPOCH (75) if it is above, both without records. The value −1 MUST be
      accepted.`,
    why: 'A consumer with outdated metadata must not read from a different history of the log.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '2.1' },
    seenBy: ['wire'],
    source: [`${partition}#checkCurrentLeaderEpoch`, 'KIP-320'],
    observed: ['2.8.2, 3.9.2, 4.3.1: epoch 9 on a fresh partition gets UNKNOWN_LEADER_EPOCH'],
  }),
  'FET-014': must({
    title: 'A Fetch by topic id never reads a later topic of the same name',
    text: `From version 13 on, a topic id that does not exist or no longer exists MUST get UNKNOWN_TOPIC_ID (100)
      (or INCONSISTENT_TOPIC_ID (103) while caches differ), never records of a topic that was created later
      with the same name. FSN-022 covers a topic that is deleted during a fetch session.`,
    why: 'A consumer of a deleted topic must not continue in its successor unnoticed.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.1' },
    seenBy: ['wire'],
    source: [`${server}/KafkaApis.scala#handleFetchRequest`, 'KIP-516'],
  }),
  'FET-015': must({
    title: 'Every Fetch of an offset returns the same record',
    text: `Every Fetch of the same offset, in every version that supports the batch format and with any
      limits, MUST return the same key, value, headers and timestamp, in a batch with a valid checksum.`,
    why: `All consumers of a partition have to see the same records. A broker may encode them anew for each
      response, as WarpStream does.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'ordinary',
    applies: both,
    seenBy: ['wire'],
    source: [`${segment}#read`, warpstreamCompression],
  }),
  'FET-016': must({
    title: 'A Fetch inside a batch begins with a batch that contains its offset',
    text: `From version 4 on, the response to a Fetch at an offset inside a batch MUST begin with a complete
      batch that contains it, and with no later one, which would skip records. It MUST NOT begin with an earlier
      batch either, which uses up the limits of the request.`,
    why: `Consumers skip the records before their offset, so a broker may split or merge the batches of producers. Only VAL-014
      asks for the same batches.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'ordinary',
    applies: both,
    seenBy: ['wire'],
    source: [`${segment}#read`, `${segment}#translateOffset`],
  }),
  'FET-020': should({
    title: 'An unknown isolation level gets an error',
    text: `An isolation_level other than 0 and 1 SHOULD get an error, and the broker SHOULD continue to serve other
      requests.`,
    why: 'With a guessed isolation level a consumer could read aborted records.',
    profile: 'protocol',
    harm: 'crash',
    trigger: 'invalid',
    applies: both,
    seenBy: ['wire'],
    source: ['kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/IsolationLevel.java#forId'],
    observed: ['3.9.2, 4.3.1: isolation 7 gets UNKNOWN_SERVER_ERROR for the whole request'],
  }),
  'FET-021': must({
    title: 'A waiting Fetch is answered as soon as enough records are appended',
    text: `A waiting Fetch MUST be answered as soon as an append makes min_bytes available, even when the append
      happens between the first check and the start of the wait.`,
    why: 'A missed notification delays every record by up to max_wait_ms.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: both,
    seenBy: ['wire', 'time'],
    source: [`${server}/DelayedFetch.scala#tryComplete`, 'KAFKA-14334'],
  }),
  'FET-023': should({
    title: 'A Fetch without partitions is answered at once',
    text: `A Fetch without partitions and without a session SHOULD be answered at once with error code NONE and no
      partitions, whatever its max_wait_ms.`,
    why: 'There is no partition to wait for.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'invalid',
    applies: both,
    seenBy: ['wire', 'time'],
    source: [`${server}/ReplicaManager.scala#fetchMessages`],
  }),
  'FET-024': must({
    title: 'Fetching an unknown topic or partition returns an error and creates nothing',
    text: `A Fetch by name of an unknown topic or partition MUST get UNKNOWN_TOPIC_OR_PARTITION (3) for that
      partition and MUST NOT create the topic.`,
    why: 'Reading must not have side effects.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${server}/KafkaApis.scala#handleFetchRequest`],
  }),
  'FET-025': must({
    title: 'A broker may decline to create a fetch session',
    text: `The response to a Fetch that requests a session (id 0, epoch 0) MUST contain either a session id above 0
      that the broker then knows, or 0. The response to a Fetch without a session (epoch −1) MUST contain 0.
      In both cases every partition of the request MUST be answered.`,
    why: 'Sessions are an optimisation. Clients must be able to work without them.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: { modes: ['zk', 'kraft'], since: '1.1' },
    seenBy: ['wire'],
    source: [`${fetchManager}#newContext`, 'KIP-227'],
  }),
  'FET-026': must({
    title: 'An unknown fetch session gets FETCH_SESSION_ID_NOT_FOUND',
    text: `A Fetch with an unknown session id and an epoch above 0 MUST get FETCH_SESSION_ID_NOT_FOUND (70) as top-level
      error.`,
    why: 'This error makes the client send its full list of partitions again.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '1.1' },
    seenBy: ['wire'],
    source: [`${fetchManager}#newContext`, 'KIP-227'],
    observed: ['3.9.2, 4.3.1: session 77 with epoch 3 gets FETCH_SESSION_ID_NOT_FOUND'],
  }),
  'FET-027': should({
    title: 'Aborted transactions are listed only for READ_COMMITTED',
    text: `With isolation_level 1 the list of aborted transactions of a partition SHOULD be present, and empty if
      there are none in the returned records. With isolation_level 0 it SHOULD NOT contain any (Apache Kafka
      returns null).`,
    why: `Clients treat a null list like an empty one; a strict decoder may not. MARK-007 specifies what the list contains.
      ${checkedClients}`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${server}/KafkaApis.scala#handleFetchRequest`, 'KIP-98'],
  }),
  'FET-028': should({
    title: 'A Fetch from a broker that is not a replica is rejected',
    text: `A Fetch with the id of a broker that is not a replica of the partition SHOULD get NOT_LEADER_OR_FOLLOWER
      (6), or UNKNOWN_LEADER_EPOCH (75) if it contains a leader epoch, and no records.`,
    why: 'The leader must not count a broker that is not a replica as one.',
    profile: 'internal',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.3' },
    seenBy: ['wire'],
    source: [`${partition}#fetchRecords`, 'KIP-903'],
    observed: ['3.9.2, 4.3.1: NOT_LEADER_OR_FOLLOWER; 2.8.2: records and no error'],
  }),
  'FET-029': must({
    title: 'An acknowledged record can be read at once from a partition with one replica',
    text: `On a partition with one replica, a Fetch after an acknowledged Produce on any connection MUST return the
      records without waiting, and its high watermark MUST be above them.`,
    why: `A producer may tell a consumer where to read, and a partition without followers has nothing to wait for. A broker
      that serves reads from a cache or from other nodes has to name the node that has the records as the leader.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'ordinary',
    applies: both,
    seenBy: ['wire'],
    source: [`${partition}#appendRecordsToLeader`],
  }),
  'FET-030': should({
    title: 'A Fetch from a closed segment returns at once, even below min_bytes',
    text: `A Fetch offset in a segment that is followed by others, below the highest readable offset, SHOULD be
      answered at once with the records of that segment, even if they are fewer than min_bytes.`,
    why: `A closed segment does not grow. A consumer that reads old records would otherwise wait max_wait_ms at
      the end of each segment.`,
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'time'],
    source: [`${server}/DelayedFetch.scala#tryComplete`],
  }),
  'FET-031': must({
    title: 'A partition that does not exist does not end the wait of a Fetch',
    text: `When a Fetch names partitions that exist together with topics, topic ids or partitions that do not, an
      Apache broker MUST wait for min_bytes or max_wait_ms as if only the existing ones were named, and MUST then answer
      all of them. When none exists it MUST answer at once.`,
    why: `Consumers fetch again as soon as they get a response. One deleted topic among many would turn their long
      polls into a busy loop until they have new metadata.`,
    profile: 'apache',
    harm: 'client',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'time'],
    source: [`${server}/KafkaApis.scala#handleFetchRequest`, `${server}/ReplicaManager.scala#fetchMessages`],
    observed: ['3.9.2, 4.3.1: the whole max_wait_ms, in each version from 0 to 18'],
  }),
  'FET-032': must({
    title: 'A negative size limit of a Fetch is an error',
    text: `A partition that has records at the fetch offset MUST be answered by an Apache broker with
      UNKNOWN_SERVER_ERROR (−1) and without records when its partition_max_bytes is negative, and, if it is the
      first partition of the request that exists, also when max_bytes is negative.`,
    why: 'A negative limit is a bug in the client, and should be visible.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${segment}#read`, `${server}/ReplicaManager.scala#readFromLog`],
    observed: [
      '3.9.2, 4.3.1: UNKNOWN_SERVER_ERROR for the first partition; the later ones are read as with max_bytes 0; no error at the log end',
    ],
  }),
  'FET-033': must({
    title: 'A follower refuses consumers, or from version 11 on serves committed records',
    text: `A replica that is not the leader MUST answer a Fetch of a consumer below version 11 with NOT_LEADER_OR_FOLLOWER (6).
      From version 11 on it MUST either do the same, or return the records below the high watermark that it knows and
      check current_leader_epoch as a leader does (FET-010).`,
    why: `Older consumers do not know that a follower may be behind. Newer ones read from a follower only if the leader
      sends them there (FET-034), so a broker that never does so needs no reads from followers.`,
    profile: 'isr',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '2.4' },
    seenBy: ['wire', 'lifecycle'],
    source: [
      'kafka@4.3.1:server-common/src/main/java/org/apache/kafka/server/storage/log/FetchParams.java',
      'KIP-392',
    ],
    observed: [
      'kafkajs 2.2.4 and kcat 1.7.1 with a rack read every record across three elections while followers refuse all consumers',
    ],
  }),
  'FET-043': must({
    title: 'A follower answers a waiting Fetch when its high watermark rises',
    text: `A follower at which the Fetch of a consumer waits MUST answer it as soon as its high watermark
      makes min_bytes available.`,
    why: 'A consumer that reads from a follower would otherwise get each record only after max_wait_ms.',
    profile: 'isr',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '2.4' },
    seenBy: ['wire'],
    source: ['KAFKA-14334'],
  }),
  'FET-034': must({
    title: 'A leader sends a consumer to a replica in its rack',
    text: `If \`replica.selector.class\` is org.apache.kafka.common.replica.RackAwareReplicaSelector, a leader MUST answer a
      Fetch from version 11 on with preferred_read_replica and without records if an in-sync follower with the offset, but
      not the leader, has the rack_id of the request as its \`broker.rack\`. Otherwise it MUST answer with records and −1.`,
    why: 'Traffic between racks or data centres is slow and costs money.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '2.4' },
    seenBy: ['wire', 'lifecycle'],
    source: [
      'kafka 4.3.1: core/src/main/scala/kafka/server/ReplicaManager.scala#findPreferredReadReplica',
      'kafka 4.3.1: clients/src/main/java/org/apache/kafka/common/replica/RackAwareReplicaSelector.java',
      'KIP-392',
    ],
  }),
  'FET-035': must({
    title: 'A consumer is not sent to a replica that is out of sync',
    text: `preferred_read_replica MUST NOT name a replica that is not in the ISR.`,
    why: 'The consumer would fall behind together with the replica, and would be sent to it again and again.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '2.4' },
    seenBy: ['wire', 'lifecycle'],
    source: [
      'kafka 4.3.1: core/src/main/scala/kafka/server/ReplicaManager.scala#findPreferredReadReplica',
      'KAFKA-14372',
    ],
  }),
  'FET-036': must({
    title: 'A consumer that fetches above the high watermark gets no error',
    text: `A Fetch of a consumer at an offset above the high watermark and below the log end offset MUST get error code
      NONE and no records.`,
    why: 'After an election the leader may know a lower high watermark than the consumer. An error would make it reset its position.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'lifecycle'],
    source: [`${partition}#fetchRecords`, 'KAFKA-725'],
  }),
  'FET-037': should({
    title: 'A leadership error in Fetch includes the current leader',
    text: `From version 16 on, a broker that answers a partition with NOT_LEADER_OR_FOLLOWER (6) or
      FENCED_LEADER_EPOCH (74) and knows its leader SHOULD name it in \`current_leader\`, and give its address
      in \`node_endpoints\`.`,
    why: 'The consumer can continue at once, without a Metadata request. Versions 12 to 15 have `current_leader` too, but Apache Kafka fills it there only for the metadata log.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.7' },
    seenBy: ['wire'],
    source: [`${server}/KafkaApis.scala#getCurrentLeader`, 'KIP-951'],
    observed: ['4.3.1: as stated'],
  }),
  'FET-038': must({
    title: 'The leader in a Fetch response matches Metadata',
    text: `If a Fetch response names a leader in \`current_leader\`, its id and epoch MUST be those in the Metadata
      of this broker. Each entry of \`node_endpoints\` MUST have the host and port that Metadata gives for this
      broker id.`,
    why: 'The consumer connects to this address. That of another listener, or of a broker behind a proxy, may be unreachable.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.7' },
    seenBy: ['wire'],
    source: [`${server}/KafkaApis.scala#getCurrentLeader`, 'KIP-951'],
    observed: ['4.3.1: as stated'],
  }),
  'FET-039': must({
    title: 'An unknown partition has an empty list of aborted transactions',
    text: `For a partition that does not exist, an Apache broker MUST return an empty list of aborted transactions,
      not null, with both isolation levels.`,
    why: 'The list has no meaning after an error, but the bytes of the response differ.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.0' },
    seenBy: ['wire'],
    source: [`${server}/KafkaApis.scala#handleFetchRequest`],
    observed: ['4.3.1: as stated', '2.8.2: null'],
  }),
  'FET-040': must({
    title: 'Of several followers in the rack, the one with the longest log is preferred',
    text: `Of the in-sync followers in the rack of the consumer whose log start offset is at most the fetch offset and
      whose log end offset is at least that, an Apache leader MUST name the one with the highest log end offset, and
      none if there is none.`,
    why: 'A consumer that is sent to a follower without its offset comes back with an error.',
    profile: 'apache',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${server}/ReplicaManager.scala#findPreferredReadReplica`, 'KIP-392'],
  }),
  'FET-041': must({
    title: 'Each partition of a Fetch has its own result',
    text: `The response to a Fetch without a session that names several topics and partitions MUST contain exactly one result for
      each partition, under its topic, with the high watermark and only the records of this partition.`,
    why: 'A consumer reads all its partitions on a broker with one request.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'ordinary',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire'],
    source: [`${server}/KafkaApis.scala#handleFetchRequest`],
  }),
  'FET-042': must({
    title: 'A partition with nothing to return has an empty records field, not null',
    text: `For a partition with error code NONE and no records to return, the field records of a Fetch response MUST be
      empty, and MUST NOT be null.`,
    why: 'The schema allows null, but kafka-python fails with a TypeError on it.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire'],
    source: [
      'kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/requests/FetchResponse.java#recordsOrFail',
      redpanda('kafka/server/handlers/fetch.cc'),
      inkless('consume/FetchCompleter.java'),
    ],
  }),
  'FET-044': must({
    title: 'A partition for which max_bytes leaves no room has no error',
    text: `If the earlier partitions of a Fetch have used up max_bytes, a partition that could otherwise be read MUST have
      the error code NONE, at both isolation levels.`,
    why: 'Most responses to a consumer that lags are full. An error ends its poll.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${server}/ReplicaManager.scala#readFromLog`, 'KIP-74'],
  }),
  'FET-045': must({
    title: 'A preferred replica is returned at once, also in a fetch session',
    text: `A leader that names a preferred replica MUST respond without waiting for max_wait_ms, and MUST list the partition in
      an incremental response even if nothing else has changed.`,
    why: 'The leader returns no records to this consumer, which stalls until it learns of the replica.',
    profile: 'apache',
    harm: 'client',
    trigger: 'ordinary',
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [
      'kafka@4.3.1:server/src/main/java/org/apache/kafka/server/FetchSession.java#maybeUpdateResponseData',
    ],
  }),
  'FET-046': must({
    title: 'The consumers of known clients work',
    text: `In each version that it advertises, a broker MUST serve the requests with which the known clients
      find offsets and read records, and return responses that these clients can use.`,
    why: 'Libraries differ in their limits, and in their use of sessions and leader epochs.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire'],
    source: ['spec/fixtures/client-requests.json'],
  }),
  'FET-047': must({
    title: 'A consumer gets every record once and in order',
    text: `A consumer that fetches each time at the offset after its last complete batch MUST get every record from its first
      offset on, once and in the order of the log. This holds with any limits, in closed segments, and while producers append.
      Its requests MUST NOT get an error unless the leader changes or records are deleted.`,
    why: 'A consumer takes a missing offset for a compacted one, so it does not notice that a response has skipped records.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'ordinary',
    applies: both,
    seenBy: ['wire'],
    source: [`${localLog}#read`, `${segment}#read`],
  }),
  'FET-048': should({
    title: 'A Fetch of a backlog uses the room of its limits',
    text: `While further batches can be read and would fit, a response SHOULD fill at least half of the room that max_bytes
      and partition_max_bytes leave. It may end earlier at the end of a segment.`,
    why: 'A consumer has one Fetch in flight at each broker. With one batch in each response it falls behind its producers.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'ordinary',
    applies: both,
    seenBy: ['wire'],
    source: [`${segment}#read`],
  }),
  'FET-049': should({
    title: 'A Fetch does not wait for bytes that its response cannot hold',
    text: `A Fetch SHOULD be answered without waiting once the available bytes reach min_bytes or max_bytes, whichever is
      less, even if the batches that fit into the response have fewer. A partition counts with at most its
      partition_max_bytes.`,
    why: 'Otherwise a consumer whose min_bytes is near or above one of its limits reads a backlog with one response for each max_wait_ms.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'time'],
    source: [`${server}/KafkaApis.scala#handleFetchRequest`, `${server}/DelayedFetch.scala#tryComplete`],
  }),
});
