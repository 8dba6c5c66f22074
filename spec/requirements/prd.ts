/**
 * Produce: the guarantees that a partition leader gives to producers.
 *
 * Shape   spliced by id into `spec/text/07-produce.md`.
 * Units   sizes are bytes of the whole batch, header included; timeouts are milliseconds.
 * Source  KafkaApis, ReplicaManager, UnifiedLog, DelayedProduce; KIP-98, KIP-110, KIP-467,
 *         KIP-516.
 */
import { area, must, should } from './define.ts';
import { redpandaProperty } from './other-brokers.ts';

const both = { modes: ['zk', 'kraft'], since: '1.0' } as const;
const server = 'kafka@4.3.1:core/src/main/scala/kafka/server';
const requests = 'kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/requests';
const unifiedLog = 'kafka@4.3.1:storage/src/main/java/org/apache/kafka/storage/internals/log/UnifiedLog.java';
const partition = 'kafka@4.3.1:core/src/main/scala/kafka/cluster/Partition.scala';
const delayedProduce =
  'kafka@4.3.1:server/src/main/java/org/apache/kafka/server/purgatory/DelayedProduce.java';

/** Append only: a number is never given twice. */
export const prd = area('PRD', {
  'PRD-001': must({
    title: 'Produce with acks=0 is appended and gets no response',
    text: `A broker MUST NOT send a byte in response to a Produce request with acks=0. If any of its partitions
      fails, the broker MUST close the connection. The records of a valid request with acks=0 MUST be appended.`,
    why: `The client would read the response as that of its next request. Closing the connection is the only way
      to report an error.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: both,
    seenBy: ['wire'],
    source: [`${server}/KafkaApis.scala#handleProduceRequest`],
    observed: ['2.8.2, 3.9.2, 4.3.1'],
  }),
  'PRD-002': must({
    title: 'Produce accepts acks −1, 0 and 1 only',
    text: `With any other value of acks, every partition MUST get INVALID_REQUIRED_ACKS (21),
      and the broker MUST NOT append the records.`,
    why: 'A client must not get a success for a guarantee that does not exist.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'invalid',
    applies: both,
    seenBy: ['wire'],
    source: [`${server}/ReplicaManager.scala#isValidRequiredAcks`],
    observed: ['2.8.2, 3.9.2, 4.3.1: acks 2 and −2 get INVALID_REQUIRED_ACKS, base offset −1'],
  }),
  'PRD-006': must({
    title: 'min.insync.replicas is limited to the number of replicas',
    text: `With acks=−1 a partition MUST NOT require more in-sync replicas than it has replicas. With one replica
      and min.insync.replicas=3 the append MUST succeed.`,
    why: 'A default for all topics must not make topics with fewer replicas read-only.',
    profile: 'isr',
    harm: 'client',
    trigger: 'fault',
    exceptionTo: 'ISR-021',
    settings: ['min.insync.replicas'],
    applies: { modes: ['zk', 'kraft'], since: '3.7' },
    seenBy: ['wire'],
    source: [`${partition}#effectiveMinIsr`, 'KAFKA-15583'],
  }),
  'PRD-007': must({
    title: 'Appended records get consecutive offsets without gaps',
    text: `The base offset in a successful response MUST be the log end offset before the append, and the records
      MUST get consecutive offsets from it on. Producers that write at the same time MUST get ranges that do
      not overlap and leave no gap.`,
    why: 'The offset identifies a record for as long as it exists.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'ordinary',
    applies: both,
    seenBy: ['wire'],
    source: [`${unifiedLog}#append`],
  }),
  'PRD-008': must({
    title: 'Produce treats each partition independently',
    text: `The response MUST contain exactly one result for each partition of the request. An error in the batch or name of
      one partition MUST NOT prevent the append to the others. PRD-035 lists the exceptions.`,
    why: 'A request contains batches of many independent partitions.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [
      `${server}/ReplicaManager.scala#appendRecordsToLeader`,
      `${server}/KafkaApis.scala#handleProduceRequest`,
    ],
  }),
  'PRD-009': must({
    title: 'An acknowledged record can be read',
    text: `After a successful response for acks=−1, a Fetch at the returned offset MUST return the records. On a partition
      with one replica this also applies to acks=1, without delay.`,
    why: 'A producer may tell other clients where to find the record.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'ordinary',
    applies: both,
    seenBy: ['wire'],
    source: [`${partition}#appendRecordsToLeader`],
  }),
  'PRD-010': must({
    title: 'A batch with a wrong checksum gets CORRUPT_MESSAGE',
    text: 'A batch with a wrong checksum MUST get CORRUPT_MESSAGE (2) and MUST NOT be appended.',
    why: `The batch was damaged in transit. The error is retriable because the producer still has the correct
      data.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'invalid',
    applies: both,
    seenBy: ['wire'],
    source: [`${unifiedLog}#analyzeAndValidateRecords`],
    observed: ['2.8.2, 3.9.2, 4.3.1: CORRUPT_MESSAGE'],
  }),
  'PRD-011': must({
    title: 'Produce v3 and later accept only record format 2',
    text: `In a Produce request of version 3 or above, records of any format except 2 MUST get an error and MUST
      NOT be appended.`,
    why: 'Version 3 was introduced with format 2, so that a broker does not have to guess the format.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'invalid',
    applies: both,
    seenBy: ['wire'],
    source: [`${requests}/ProduceRequest.java#validateRecords`, 'KIP-98'],
    observed: ['3.9.2, 4.3.1: magic 0 or 1 gets INVALID_RECORD, magic 3 gets CORRUPT_MESSAGE'],
  }),
  'PRD-012': must({
    title: 'Produce v3 and later accept one batch per partition',
    text: `From version 3 on, records of a partition with more than one batch MUST get an error and MUST NOT be
      appended, not even partly.`,
    why: 'The sequence check, the base offset and the error code of a partition refer to one batch.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'invalid',
    applies: both,
    seenBy: ['wire'],
    source: [`${requests}/ProduceRequest.java#validateRecords`],
    observed: ['2.8.2, 3.9.2, 4.3.1: INVALID_RECORD'],
  }),
  'PRD-013': should({
    title: 'Produce v3 and later reject an empty record set',
    text: 'From version 3 on, records of zero bytes SHOULD get an error.',
    why: 'A success would contain no offset.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'invalid',
    applies: both,
    seenBy: ['wire'],
    source: [`${requests}/ProduceRequest.java#validateRecords`],
    observed: ['3.9.2, 4.3.1: INVALID_RECORD'],
  }),
  'PRD-014': must({
    title: 'Unsupported compression codecs are rejected',
    text: `A zstd batch in a Produce request below version 7 MUST get UNSUPPORTED_COMPRESSION_TYPE (76). The codec
      numbers 5, 6 and 7 MUST get an error. The broker MUST NOT append either.`,
    why: 'Clients of the older versions cannot read zstd, and no client can read an undefined codec.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'invalid',
    applies: { modes: ['zk', 'kraft'], since: '2.1' },
    seenBy: ['wire'],
    source: [`${requests}/ProduceRequest.java#validateRecords`, 'KIP-110'],
    observed: ['2.8.2, 3.9.2, 4.3.1: codec number 7 gets UNKNOWN_SERVER_ERROR'],
  }),
  'PRD-015': should({
    title: 'Clients cannot write to internal topics',
    text: `Records for an existing internal topic (marked as internal in Metadata) SHOULD get INVALID_TOPIC_EXCEPTION (17)
      and SHOULD NOT be appended.`,
    why: `An unexpected record in __consumer_offsets can make a coordinator fail when it loads the partition.
      Applications have no reason to write there, and a broker may leave the refusal to ACLs. According to its documentation or
      source, Redpanda lets producers write to internal topics.`,
    profile: 'protocol',
    harm: 'other',
    trigger: 'invalid',
    applies: both,
    seenBy: ['wire'],
    source: [`${server}/ReplicaManager.scala#appendToLocalLog`],
  }),
  'PRD-017': must({
    title: 'max.message.bytes is an inclusive limit for the compressed batch',
    text: `A batch of exactly max.message.bytes, compressed and including its 61-byte header, MUST be accepted. One
      byte more MUST get MESSAGE_TOO_LARGE (10) and MUST NOT be appended.`,
    why: `On this error a producer splits its batch. With a different limit it would do so again and again.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    settings: ['max.message.bytes'],
    applies: both,
    seenBy: ['wire'],
    source: [`${unifiedLog}#analyzeAndValidateRecords`],
  }),
  'PRD-018': must({
    title: 'A batch larger than segment.bytes is rejected',
    text: `A batch that is larger than segment.bytes, although within max.message.bytes, MUST get
      RECORD_LIST_TOO_LARGE (18) and MUST NOT be appended. A batch that exceeds both limits MUST get
      MESSAGE_TOO_LARGE (10).`,
    why: `A batch is never split over two segments. The Java producer splits a batch only after MESSAGE_TOO_LARGE.
      Redpanda raises a small segment size to its minimum.`,
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    settings: ['max.message.bytes', 'segment.bytes'],
    applies: both,
    seenBy: ['wire'],
    source: [`${unifiedLog}#append`, redpandaProperty('cluster', 'log_segment_size_min')],
  }),
  'PRD-019': should({
    title: 'acks=−1 with a timeout of 0 succeeds when no other replica is needed',
    text: `With acks=−1 and a timeout of 0 or below, an append that needs no other replica SHOULD get error code NONE.`,
    why: 'The broker checks the condition once before it starts to wait.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${delayedProduce}#tryComplete`],
  }),
  'PRD-020': must({
    title: 'The Produce response contains the log append time',
    text: `On success, the log append time MUST be −1 on a topic with CreateTime (except for recognised duplicates) and the
      time of the leader on a topic with LogAppendTime.`,
    why: 'Clients return the log append time to the application as the timestamp of the record.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${server}/ReplicaManager.scala#appendRecords`, 'KIP-32', 'KIP-107'],
  }),
  'PRD-021': must({
    title: 'A rejected batch does not affect later ones',
    text: `After a rejected batch the partition MUST accept the next valid one at the log end offset, as if the
      rejected batch had not been sent.`,
    why: 'One faulty producer must not affect the others.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'invalid',
    applies: both,
    seenBy: ['wire'],
    source: [`${unifiedLog}#append`],
  }),
  'PRD-022': must({
    title: 'A transactional batch needs a transactional id in the request',
    text: `A batch with the transactional bit (attribute bit 4) in a request without a transactional id MUST get an
      error and MUST NOT be appended.`,
    why: 'No coordinator could end that transaction, and it would block all READ_COMMITTED consumers.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'invalid',
    applies: both,
    seenBy: ['wire'],
    source: [`${server}/KafkaApis.scala#handleProduceRequest`, 'KIP-98'],
    observed: ['2.8.2, 3.9.2, 4.3.1: TRANSACTIONAL_ID_AUTHORIZATION_FAILED'],
  }),
  'PRD-023': should({
    title: 'The size of a batch is checked before its checksum',
    text: `A batch that is larger than max.message.bytes and also has a wrong checksum SHOULD get MESSAGE_TOO_LARGE
      (10).`,
    why: 'Comparing a length is faster than reading all bytes of a batch that is too large.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    settings: ['max.message.bytes'],
    applies: both,
    seenBy: ['wire'],
    source: [`${unifiedLog}#analyzeAndValidateRecords`],
  }),
  'PRD-024': should({
    title: 'Each kind of invalid batch has its own error code',
    text: `From version 3 on, the error SHOULD be INVALID_RECORD (87) for format 0 or 1, for no batch, for more
      than one batch and for a truncated batch; CORRUPT_MESSAGE (2) for any other format and for a batch
      length below 14, for every partition of the request; TRANSACTIONAL_ID_AUTHORIZATION_FAILED (53) for a
      transactional batch without a transactional id, also for every partition; and UNKNOWN_SERVER_ERROR (−1)
      for codec numbers 5 to 7.`,
    why: `Operators rely on the error code. Apache Kafka checks the first batch of every partition before it
      processes any of them.`,
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.0' },
    seenBy: ['wire'],
    source: [
      `${requests}/RequestUtils.java#flag`,
      `${requests}/ProduceRequest.java#validateRecords`,
      `${server}/KafkaApis.scala#handleProduceRequest`,
    ],
    observed: ['3.9.2, 4.3.1'],
  }),
  'PRD-025': must({
    title: 'Producing to an unknown topic or partition returns an error and creates nothing',
    text: `Records for an unknown topic or partition MUST get UNKNOWN_TOPIC_OR_PARTITION (3), and from version 13
      on UNKNOWN_TOPIC_ID (100) for an unknown topic id. Produce MUST NOT create the topic.`,
    why: 'On both errors clients refresh their metadata and retry.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${server}/KafkaApis.scala#handleProduceRequest`, 'KIP-516'],
    observed: [
      '2.8.2, 3.9.2, 4.3.1: UNKNOWN_TOPIC_OR_PARTITION for an unknown topic, an unknown partition and an illegal name',
    ],
  }),
  'PRD-026': must({
    title: 'A wrong batch length is rejected',
    text: `A batch whose length field is negative, shorter than the batch header or longer than the remaining bytes
      MUST get an error and MUST NOT be appended.`,
    why: 'The length is not covered by the checksum, and it is the only way to find the next batch.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'invalid',
    applies: both,
    seenBy: ['wire'],
    source: [
      'kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/record/internal/ByteBufferLogInputStream.java#nextBatchSize',
    ],
    observed: ['2.8.2, 3.9.2, 4.3.1: a truncated batch gets INVALID_RECORD'],
  }),
  'PRD-027': should({
    title: 'A Produce request with null records gets an error or a closed connection',
    text: 'For a partition with null records a broker SHOULD return an error or close the connection.',
    why: `Otherwise the client waits for its own timeout, and all later requests on that connection wait with it.`,
    profile: 'protocol',
    harm: 'other',
    trigger: 'invalid',
    applies: both,
    seenBy: ['wire'],
    source: ['OURS: no sane reading of the protocol allows silence; see AMB-PRD-2'],
    observed: [
      '3.9.2, 4.3.1: no response; the connection hangs until connections.max.idle.ms, others are not affected',
      '2.8.2: UNKNOWN_SERVER_ERROR or a closed connection',
    ],
    ambiguity: 'AMB-PRD-2',
  }),
  'PRD-028': should({
    title: 'When a request names a partition twice, the later records are appended',
    text: `When a request names one partition twice, a broker SHOULD append only the later records and return one
      result for the partition.`,
    why: 'Apache Kafka collects the entries in a map. Clients never send such requests.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${server}/KafkaApis.scala#handleProduceRequest`],
  }),
  'PRD-029': should({
    title: 'A batch that was not appended has no offset and no log append time',
    text: `For a partition to which the broker did not append the records, base offset and log append time SHOULD be
      −1.`,
    why: 'A client must not mistake a rejected batch for one that is in the log.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'invalid',
    applies: both,
    seenBy: ['wire'],
    source: [
      `${server}/ReplicaManager.scala#appendToLocalLog`,
      `${requests}/ProduceResponse.java#PartitionResponse`,
    ],
  }),
  'PRD-030': should({
    title: 'Produce versions 0 to 2 are advertised but not served',
    text: `For a Produce request of version 0, 1 or 2 that the broker advertises, it SHOULD close the connection.`,
    why: `Release 4.0 removed these versions. It still advertises them because librdkafka otherwise assumes that
      the broker supports no compression.`,
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '4.0' },
    seenBy: ['wire'],
    source: ['KIP-896', 'KAFKA-18659'],
    observed: ['4.3.1: advertises 0 to 13, closes on 0, 1 and 2', '3.9.2: serves them'],
    ambiguity: 'AMB-PRD-1',
  }),
  'PRD-031': must({
    title: 'An error response after the append still contains the base offset',
    text: `With acks=−1 an Apache broker appends the records and then waits for the in-sync replicas. When timeout_ms
      passes first, it MUST answer REQUEST_TIMED_OUT (7) with the base offset that the records got, and the records
      MUST stay in the log. The same MUST hold for NOT_ENOUGH_REPLICAS_AFTER_APPEND (20).`,
    why: 'The records may still be replicated, so the error does not mean that they are lost.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'time'],
    source: [`${delayedProduce}#tryComplete`, `${server}/ReplicaManager.scala#appendRecords`],
  }),
  'PRD-032': must({
    title: 'The default partitioner uses the murmur2 hash of the key',
    text: `For a record with a key and without a partition, the default partitioner of an Apache producer MUST choose the
      partition (murmur2(key) AND 0x7fffffff) modulo the number of partitions. murmur2 has 32 bits and the seed
      0x9747b28c.`,
    why: 'Consumers that join topics by key need equal keys of both topics in partitions with the same number.',
    profile: 'apache',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['mechanism'],
    source: [
      'kafka@4.3.1:clients/src/main/java/org/apache/kafka/clients/producer/internals/BuiltInPartitioner.java#partitionForKey',
      'kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/utils/Utils.java#murmur2',
    ],
  }),
  'PRD-033': should({
    title: 'NOT_LEADER_OR_FOLLOWER in Produce includes the current leader',
    text: `From version 10 on, a broker that answers a partition with NOT_LEADER_OR_FOLLOWER (6) and knows its
      leader SHOULD name it in \`current_leader\`, and give its address in \`node_endpoints\`.`,
    why: 'The producer can send its records again at once, without a Metadata request.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.7' },
    seenBy: ['wire'],
    source: [`${server}/KafkaApis.scala#getCurrentLeader`, 'KIP-951'],
    observed: ['4.3.1: as stated'],
  }),
  'PRD-034': must({
    title: 'The leader in a Produce response matches Metadata',
    text: `If a Produce response names a leader in \`current_leader\`, its id and epoch MUST be those in the
      Metadata of this broker. Each entry of \`node_endpoints\` MUST have the host and port that Metadata gives
      for this broker id.`,
    why: 'The producer connects to this address. That of another listener, or of a broker behind a proxy, may be unreachable.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.7' },
    seenBy: ['wire'],
    source: [`${server}/KafkaApis.scala#getCurrentLeader`, 'KIP-951'],
    observed: ['4.3.1: as stated'],
  }),
  'PRD-035': must({
    title: 'Some invalid batches fail the whole request',
    text: `If the first batch of a partition has a length below 14 or an unknown format, if it is transactional and the
      request has no transactional id, or if transactional batches differ in producer id or epoch, an Apache broker
      MUST return one error for all partitions and MUST NOT append any. For different producers it is
      INVALID_PRODUCER_ID_MAPPING (49). Records that end before the length or format field, and a damaged second batch, MUST fail only
      their partition.`,
    why: 'A producer retries the batch of each partition that got an error.',
    profile: 'apache',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${server}/ReplicaManager.scala#handleProduceAppend`],
  }),
  'PRD-036': must({
    title: 'The producers of known clients work',
    text: `In each version that it advertises, a broker MUST serve the requests with which the known clients
      write records, and return responses that these clients can use.`,
    why: 'Libraries fill the same fields in different ways, and an application cannot change that.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire'],
    source: ['spec/fixtures/client-requests.json'],
  }),
  'PRD-037': should({
    title: 'The Produce response contains the log start offset',
    text: `From version 5 on, the log start offset in a successful Produce response SHOULD be the one that ListOffsets
      returns for −2.`,
    why: `kafka-go, aiokafka and kafkajs pass it on to the application, so it must not be wrong (RSP-024). According to its
      documentation or source, Redpanda returns −1.`,
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${server}/ReplicaManager.scala#appendRecords`, 'KIP-32', 'KIP-107'],
  }),
});
