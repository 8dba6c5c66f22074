/**
 * Requirements of ApiVersions and Metadata: what a client learns about a cluster before it does anything.
 *
 * Shape   spliced by id into `spec/text/05-metadata.md`. Numbers 009 and 010 need several brokers and an
 *         authorizer.
 * Units   epochs count leaderships; topic ids are 128-bit.
 */

import { area, must, should } from './define.ts';
import { automqCreation, inklessFeatures, redpanda, warpstream } from './other-brokers.ts';

const KAFKA_APIS = 'kafka@4.3.1:core/src/main/scala/kafka/server/KafkaApis.scala';
const REQUESTS = 'kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/requests';
const CACHE = 'kafka@4.3.1:metadata/src/main/java/org/apache/kafka/metadata/KRaftMetadataCache.java';
const AUTO_CREATION = 'kafka@4.3.1:core/src/main/scala/kafka/server/AutoTopicCreationManager.scala';
const AUTH_HELPER = 'kafka@4.3.1:core/src/main/scala/kafka/server/AuthHelper.scala';
const bothModes = { modes: ['zk', 'kraft'], since: '2.8' } as const;

/** Append only: a number is never given twice. */
export const meta = area('META', {
  'META-001': must({
    title: 'An unsupported ApiVersions version gets the supported range in format 0',
    text: `An ApiVersions request of an unsupported version with a version 2 header MUST get a response in the
      format of version 0 with UNSUPPORTED_VERSION (35) and at least the range that the broker supports for
      ApiVersions. The broker MUST NOT parse its body, and the connection MUST stay usable.`,
    why: `Clients send this request before they know anything about the broker. From the response a newer client
      learns which version to use.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: { modes: ['zk', 'kraft'], since: '2.4' },
    seenBy: ['wire'],
    source: [
      `${REQUESTS}/ApiVersionsRequest.java#getErrorResponse`,
      `${REQUESTS}/RequestContext.java#isUnsupportedApiVersionsRequest`,
      'KIP-511',
    ],
    observed: [
      '4.3.1, 3.9.2: versions 5, 99, 32767 with header version 2: UNSUPPORTED_VERSION and the single entry {18, 0, 4}',
      '4.3.1, 3.9.2: version 99 with header version 1: the header does not parse and the connection closes',
    ],
  }),
  'META-002': must({
    title: 'ApiVersions lists exactly the versions that are served',
    text: `For each API, the versions that a broker accepts MUST be exactly the range in its ApiVersions response.
      A valid request of any version in the range MUST be answered in that version, and a request outside it
      MUST be rejected.`,
    why: 'Clients use the highest version that both sides support and do not try others.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: bothModes,
    seenBy: ['wire'],
    source: [
      'kafka@4.3.1:server/src/main/java/org/apache/kafka/server/ApiVersionManager.java#apiVersionResponse',
      'KIP-35',
      'KIP-896',
    ],
    observed: ['4.3.1 advertises Produce 0 to 13 and closes on 0, 1 and 2; the other APIs are as advertised'],
    ambiguity: 'AMB-META-1',
  }),
  'META-003': must({
    title: 'ApiVersions can be requested at any time',
    text: `ApiVersions MUST be answered as the first request on a connection, after any other request, and
      repeatedly, always with the same ranges. The ranges MUST NOT depend on the version of the request.`,
    why: 'Clients request it again after a reconnect or an upgrade, in different versions.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${KAFKA_APIS}#handleApiVersionsRequest`, 'KIP-35'],
  }),
  'META-004': must({
    title: 'ApiVersions checks the client software name and version',
    text: `From ApiVersions v3 on, an Apache broker MUST return INVALID_REQUEST (42) with an empty list of APIs
      when the client software name or version contains anything except letters, digits, dots and hyphens, or
      does not begin and end with a letter or digit.`,
    why: 'Both become part of a metric name.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '2.4' },
    seenBy: ['wire'],
    source: [`${REQUESTS}/ApiVersionsRequest.java#isValid`, 'KIP-511'],
    observed: ['4.3.1, 3.9.2: "", "-x", "x-" and "a b" get INVALID_REQUEST; the connection stays open'],
  }),
  'META-005': must({
    title: 'Null means all topics and an empty list means none, from Metadata v1 on',
    text: `From Metadata v1 on, a null list of topics MUST return all topics and an empty list none. In version 0
      an empty list MUST return all topics. The response MUST list the brokers in every case.`,
    why: `This is the most common mistake of other implementations. The clients then get far too much metadata, or
      none.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${REQUESTS}/MetadataRequest.java#isAllTopics`, `${KAFKA_APIS}#handleTopicMetadataRequest`],
    observed: ['4.3.1, 3.9.2: as stated'],
  }),
  'META-006': must({
    title: 'Metadata creates a topic only if both broker and request allow it',
    text: `Metadata for an unknown topic MUST return UNKNOWN_TOPIC_OR_PARTITION (3) and MUST NOT create the topic
      when \`auto.create.topics.enable\` is false or the request does not allow creation.`,
    why: 'A mistyped name in a monitoring script must not create a topic.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${KAFKA_APIS}#getTopicMetadata`, 'KIP-361'],
    observed: ['4.3.1, 3.9.2: UNKNOWN_TOPIC_OR_PARTITION, also on a later request'],
  }),
  'META-007': must({
    title: 'Metadata v12 supports requests by topic id',
    text: `From Metadata v10 on, the entry of an existing topic MUST have its id. From v12 on, a request by topic id MUST
      return the name and the id of the topic, and for an unknown id UNKNOWN_TOPIC_ID (100) with that id.`,
    why: 'An id distinguishes a topic from an earlier one with the same name.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'invalid',
    applies: { modes: ['zk', 'kraft'], since: '3.1' },
    seenBy: ['wire'],
    source: [`${KAFKA_APIS}#handleTopicMetadataRequest`, 'KIP-516'],
    observed: ['4.3.1: as stated; where an id and a name disagree the id takes precedence'],
  }),
  'META-008': must({
    title: 'Metadata returns the current leader epoch',
    text: `The leader epoch in Metadata from v7 on MUST be the one that the leader accepts as current_leader_epoch
      in Fetch, ListOffsets and OffsetForLeaderEpoch. It MUST NOT decrease, also across restarts.`,
    why: 'Clients send the leader epoch with each request, so that outdated clients and outdated leaders are detected.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: bothModes,
    seenBy: ['wire', 'lifecycle'],
    source: [`${CACHE}#partitionMetadata`, 'KIP-320'],
    observed: ['4.3.1, 3.9.2: the next higher epoch gets UNKNOWN_LEADER_EPOCH (75)'],
  }),
  'META-011': must({
    title: 'Metadata returns authorized operations as a bit set',
    text: `When a Metadata request asks for authorized operations, the field MUST be a bit set with bit 3 READ, 4 WRITE, 5
      CREATE, 6 DELETE, 7 ALTER, 8 DESCRIBE, 9 CLUSTER_ACTION, 10 DESCRIBE_CONFIGS, 11 ALTER_CONFIGS, 12
      IDEMPOTENT_WRITE, 13 CREATE_TOKENS, 14 DESCRIBE_TOKENS and no other bits. For a topic that the client has
      written to and read, READ, WRITE and DESCRIBE MUST be set.`,
    why: `The admin clients of Java, librdkafka and kafka-python turn each bit into an operation, and tell the application
      that it may not perform the others.`,
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '2.3' },
    seenBy: ['wire'],
    source: [`${AUTH_HELPER}#authorizedOperations`, 'KIP-430'],
  }),
  'META-012': must({
    title: 'Metadata returns INVALID_TOPIC_EXCEPTION for an invalid topic name',
    text: `For an invalid topic name (TOP-001) an Apache broker MUST return INVALID_TOPIC_EXCEPTION (17), whether
      or not creation is allowed, and MUST answer the other topics of the request.`,
    why: 'With UNKNOWN_TOPIC_OR_PARTITION a client would retry forever, although the topic can never exist.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${KAFKA_APIS}#getTopicMetadata`, `${AUTO_CREATION}#createTopics`],
    observed: [
      '4.3.1: "", ".", "..", "a b" and 250 letters get INVALID_TOPIC_EXCEPTION; 249 letters get UNKNOWN_TOPIC_OR_PARTITION',
    ],
  }),
  'META-013': must({
    title: 'The controller id in Metadata is a listed broker or −1',
    text: `From Metadata v1 on, the controller id MUST be −1 or the id of a broker in the same response.`,
    why: `Admin clients send their requests to this broker. In KRaft mode it can be any broker, because brokers
      forward these requests.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${KAFKA_APIS}#handleTopicMetadataRequest`, 'KIP-590'],
    observed: ['4.3.1, 3.9.2 KRaft: the id of a live broker'],
  }),
  'META-014': must({
    title: 'The cluster id never changes',
    text: `The cluster id in Metadata (from v2 on) MUST be the same in every response, even after a restart.`,
    why: 'Clients use it to detect that they are connected to a different cluster.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: bothModes,
    seenBy: ['wire', 'lifecycle'],
    source: [`${KAFKA_APIS}#handleTopicMetadataRequest`, 'KIP-78'],
  }),
  'META-015': must({
    title: 'Metadata creates unknown topics if auto-creation is enabled',
    text: `When \`auto.create.topics.enable\` is true and the request allows creation (versions 0 to 3 always do), Metadata for an unknown
      topic MUST create it with the defaults of the broker, and the topic MUST accept and return records. Until the topic exists,
      the result MUST be UNKNOWN_TOPIC_OR_PARTITION (3) or LEADER_NOT_AVAILABLE (5), which clients retry.`,
    why: 'Many applications rely on topics being created on first use.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${AUTO_CREATION}#createTopics`, `${KAFKA_APIS}#getTopicMetadata`],
    observed: ['KRaft: UNKNOWN_TOPIC_OR_PARTITION at first; ZooKeeper mode: LEADER_NOT_AVAILABLE at first'],
    ambiguity: 'AMB-META-2',
  }),
  'META-016': must({
    title: 'Without an authorizer all operations are authorized',
    text: `An Apache broker without an authorizer MUST return 3,576 as authorized operations of a topic and 8,096
      as those of the cluster.`,
    why: 'These are all operations that exist for a topic and a cluster.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire'],
    source: [`${AUTH_HELPER}#authorizedOperations`],
    observed: ['4.3.1, 3.9.2: 3576 and 8096'],
  }),
  'META-017': must({
    title: 'A Metadata response is consistent',
    text: `In a Metadata response each leader MUST be a listed broker or −1, unless it leaves the list while the
      response is built (META-039). Each in-sync replica MUST be one of the replicas, except while the partition is being
      reassigned. The partitions of a topic MUST be numbered from 0 without
      gaps or duplicates, and each requested topic MUST occur once.`,
    why: `Clients index arrays by partition number and look up leaders in the list of brokers. Applications of
      kafka-python and kafka-go fail on an unlisted leader.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${CACHE}#getTopicMetadata`, 'KAFKA-8442'],
    observed: ['4.3.1: a topic named twice in the request occurs once in the response'],
    ambiguity: 'AMB-META-3',
  }),
  'META-018': must({
    title: 'ApiVersions v3 omits features whose minimum level is 0',
    text: `In ApiVersions v3 an Apache broker MUST NOT list supported features with a minimum level of 0. From
      version 4 on it MUST list them.`,
    why: 'Clients of version 3 reject a range that begins at 0 and could not connect.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${REQUESTS}/ApiVersionsResponse.java#maybeFilterSupportedFeatureKeys`, 'KAFKA-17011'],
    observed: ['4.3.1: version 3 lists metadata.version only; version 4 lists seven features'],
  }),
  'META-019': must({
    title: 'A broker creates unknown topics with its own defaults',
    text: `If the configuration of the broker sets \`num.partitions\` or \`default.replication.factor\`, a topic that
      Metadata creates MUST have these values, even if the controller has others.`,
    why: `Brokers and controllers have separate configuration files, and applications see those of the
      brokers. AutoMQ and WarpStream have a fixed replication factor.`,
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [
      `${AUTO_CREATION}#creatableTopic`,
      automqCreation,
      warpstream('kafka-vs-warpstream-configuration-reference'),
    ],
    observed: [
      '4.3.1: a value that the broker does not set is that of the controller; 3.9.2: the default of the broker',
    ],
  }),
  'META-020': must({
    title: 'DescribeCluster agrees with Metadata',
    text: `DescribeCluster MUST return the cluster id and the brokers of Metadata, with the same hosts, ports and
      racks, and not as fenced. Its controller id MUST be one of these brokers, or −1.`,
    why: `Admin clients use it in place of Metadata, and connect to these addresses. The Java admin client tells the
      application which brokers are fenced.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${KAFKA_APIS}#handleDescribeCluster`, 'KIP-700'],
    observed: ['4.3.1: as stated'],
  }),
  'META-021': should({
    title: 'A broker does not describe controllers',
    text: `From version 1 on, a broker SHOULD answer DescribeCluster for the endpoint type of controllers (2) with
      MISMATCHED_ENDPOINT_TYPE (114), and for an unknown type with UNSUPPORTED_ENDPOINT_TYPE (115).`,
    why: 'A tool can then tell its user that the address belongs to a broker.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'invalid',
    applies: { modes: ['zk', 'kraft'], since: '3.7' },
    seenBy: ['wire'],
    source: [`${KAFKA_APIS}#handleDescribeCluster`, 'KIP-919'],
    observed: ['4.3.1: as stated'],
  }),
  'META-022': should({
    title: 'DescribeCluster lists fenced brokers on request',
    text: `From version 2 on, DescribeCluster with \`include_fenced_brokers\` SHOULD also list the registered
      brokers that Metadata leaves out, with \`is_fenced\` set for these only. Without the flag it SHOULD NOT
      list them.`,
    why: 'An administrator needs the id of a broker that is down in order to unregister it.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '4.0' },
    seenBy: ['wire', 'lifecycle'],
    source: ['KIP-1073'],
    observed: ['4.3.1: as stated'],
  }),
  'META-023': must({
    title: 'DescribeTopicPartitions agrees with Metadata',
    text: `DescribeTopicPartitions MUST return the topic id and, for each partition, the leader, leader epoch,
      replicas and ISR of Metadata. An empty list of topics means all topics. An unknown topic MUST get
      UNKNOWN_TOPIC_OR_PARTITION (3), and the broker MUST NOT create it.`,
    why: 'Admin clients describe topics with it in place of Metadata.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.8' },
    seenBy: ['wire'],
    source: [`${CACHE}#describeTopicResponse`, 'KIP-966'],
    observed: ['4.3.1: as stated'],
  }),
  'META-024': must({
    title: 'The pages of DescribeTopicPartitions contain each partition once',
    text: `A response MUST NOT contain more partitions than a positive \`response_partition_limit\`. A client that
      sends each \`next_cursor\` back MUST get every partition once, ordered by topic name and partition index,
      and then a null cursor.`,
    why: 'A client joins the pages of a topic, and asks until the cursor is null.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.8' },
    seenBy: ['wire'],
    source: [`${CACHE}#describeTopicResponse`, 'KIP-966'],
    observed: ['4.3.1: as stated'],
  }),
  'META-025': must({
    title: 'An invalid pagination cursor fails every topic of the request',
    text: `If the cursor of DescribeTopicPartitions has a negative partition, or a topic that is missing from a list
      of topics, an Apache broker MUST answer each topic of the list with INVALID_REQUEST (42).`,
    why: 'No response has such a cursor, so correct clients do not send one.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.8' },
    seenBy: ['wire'],
    source: [
      'kafka@4.3.1:core/src/main/java/kafka/server/handlers/DescribeTopicPartitionsRequestHandler.java#handleDescribeTopicPartitionsRequest',
      'KIP-966',
    ],
    observed: ['4.3.1: as stated'],
  }),
  'META-026': must({
    title: 'A client gets the addresses of the listener that it has connected to',
    text: `A broker with several listeners MUST name each broker in Metadata, DescribeCluster, FindCoordinator and leader hints by the
      address that this broker advertises for the listener of the request. It MUST leave out a broker without such a listener.`,
    why: 'Each listener serves one network. A client may be unable to reach the addresses of another one.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${CACHE}#getAliveBrokerNodes`, 'KIP-103'],
  }),
  'META-027': should({
    title: 'Produce is advertised from version 0',
    text: `A broker SHOULD advertise Produce from version 0 on, even if it refuses the versions 0 to 2 (PRD-030).`,
    why: 'librdkafka up to 2.10 silently leaves out gzip, snappy and lz4 for a broker without Produce version 0.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: ['KAFKA-18659'],
  }),
  'META-028': should({
    title: 'The advertised versions include those of clients from release 2.1 on',
    text: `The lowest version that a broker advertises for an API SHOULD NOT be above the highest one that Apache Kafka 2.1 has for it.`,
    why: 'Apache Kafka 4 serves these clients, and many libraries send no newer versions.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: ['KIP-896'],
  }),
  'META-029': must({
    title: "A replica is listed as offline if its broker is fenced or lacks the client's listener",
    text: `In Metadata from v5 on and in DescribeTopicPartitions, an Apache broker in KRaft mode MUST list a replica as
      offline if its broker is fenced or does not have the listener of the request, and MUST NOT list one that is serving.
      Offline followers MUST NOT cause a partition-level error.`,
    why: 'Consumers do not fetch from an offline replica.',
    profile: 'apache',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.3' },
    seenBy: ['wire'],
    source: [CACHE],
  }),
  'META-030': must({
    title: 'A leader without the listener of the request is returned as −1',
    text: `If the leader of a partition does not have the listener of the request, an Apache broker in KRaft mode MUST
      return the leader −1 in Metadata, with LISTENER_NOT_FOUND (72) from v6 on and LEADER_NOT_AVAILABLE (5) before.`,
    why: 'The error distinguishes a misconfiguration from an election.',
    profile: 'apache',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.3' },
    seenBy: ['wire'],
    source: [CACHE],
  }),
  'META-031': must({
    title: 'A pagination cursor may point to any partition',
    text: `An Apache broker MUST begin a response of DescribeTopicPartitions with the first existing partition at or after the
      cursor, and MUST fill it up to the limit. The next cursor MUST name the following partition of the same topic, or else
      partition 0 of the following topic, even if the request names one that does not exist. It MUST be null if no topic
      follows.`,
    why: 'The topic of a cursor may have been deleted since the last page.',
    profile: 'apache',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.8' },
    seenBy: ['wire'],
    source: [CACHE],
  }),
  'META-032': must({
    title: 'DescribeTopicPartitions rejects invalid topic names and ignores duplicate names',
    text: `In DescribeTopicPartitions an Apache broker MUST return INVALID_TOPIC_EXCEPTION (17) for an invalid topic name
      (TOP-001), and MUST describe a topic only once if the request names it twice.`,
    why: 'A client stops asking for a topic that can never exist.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.8' },
    seenBy: ['wire'],
    source: [CACHE],
  }),
  'META-033': must({
    title: 'The topics of the coordinators are internal',
    text: `From Metadata v1 on, an Apache broker MUST set is_internal for __consumer_offsets and __transaction_state.`,
    why: 'Consumers that subscribe to a pattern leave out internal topics.',
    profile: 'apache',
    harm: 'client',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [CACHE],
  }),
  'META-034': should({
    title: 'The advertised versions include those by which librdkafka detects features',
    text: `A broker that advertises Produce, Fetch or FindCoordinator SHOULD include Produce 3, Fetch 4 and FindCoordinator 0 in its
      ranges.`,
    why: 'Without them librdkafka 2.0 writes the old message format, or does not look for a coordinator, although it knows newer versions.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: bothModes,
    seenBy: ['wire'],
    source: ['librdkafka: src/rdkafka_feature.c', redpanda('kafka/server/handlers/fetch.h'), inklessFeatures],
  }),
  'META-035': must({
    title: 'Known clients can connect and list topics',
    text: `In each version that it advertises, a broker MUST serve the requests with which the known clients
      negotiate versions and list brokers and topics, and return responses that these clients can use.`,
    why: 'Every application begins with these requests.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire'],
    source: ['spec/fixtures/client-requests.json'],
  }),
  'META-036': must({
    title: 'A proxy does not reveal the addresses of the brokers behind it',
    text: `A response of a proxy MUST NOT contain the host and port of a broker behind it. Addresses are in Metadata, FindCoordinator
      and DescribeCluster, and in \`node_endpoints\` of Produce and Fetch.`,
    why: 'A client connects to that address. It then bypasses the proxy, or stalls because the broker is unreachable.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: bothModes,
    seenBy: ['wire'],
    source: ['KIP-700', 'KIP-951'],
  }),
  'META-037': should({
    title: 'Metadata names no topic for an id that it does not look up or find',
    text: `In Metadata v10 and v11, which have the field but do not support it, a request with a topic id SHOULD get
      INVALID_REQUEST (42). From v12 on, the name for an unknown id SHOULD be null.`,
    why: 'The Java client asks by id only from v12 on, and matches the result by its id.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'invalid',
    applies: { modes: ['zk', 'kraft'], since: '3.1' },
    seenBy: ['wire'],
    source: [`${KAFKA_APIS}#handleTopicMetadataRequest`, 'KIP-516'],
  }),
  'META-038': must({
    title: 'A consumer can fetch with the leader epoch from Metadata, or else with 0',
    text: `A broker MUST serve a Fetch for a new partition whose current_leader_epoch is the one in Metadata, or 0 if it offers
      Metadata only below version 7.`,
    why: `Without an epoch in Metadata, Sarama sends 0 instead of −1. Its consumers never get a record from a broker
      that refuses this epoch.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: bothModes,
    seenBy: ['wire'],
    source: ['sarama: consumer.go', 'KIP-320'],
  }),
  'META-039': should({
    title: 'The first Metadata response without a broker does not name it as a leader',
    text: `Each leader in a Metadata response SHOULD be a listed broker or −1, even if it leaves the list while the
      response is built.`,
    why: `Even a single response with an unlisted leader makes applications of kafka-python and kafka-go fail. This is not
      a MUST, because Apache Kafka reads the partitions and the brokers one after the other.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'node-loss',
    applies: bothModes,
    seenBy: ['wire', 'lifecycle'],
    source: [`${KAFKA_APIS}#handleTopicMetadataRequest`],
    observed: [
      '3.9.2 with ZooKeeper, on a busy machine: the first response without a stopped broker still named it as a leader',
    ],
  }),
});
