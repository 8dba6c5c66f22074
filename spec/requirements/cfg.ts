/**
 * Dynamic configuration: what DescribeConfigs returns and what AlterConfigs changes.
 *
 * Shape   spliced by id into `spec/text/14-config.md`. Numbers 001, 002 and 006 are ZooKeeper's.
 * Units   as the names of the configurations say.
 */
import { area, must, should } from './define.ts';
import { warpstream } from './other-brokers.ts';

const MANAGER =
  'kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/ConfigurationControlManager.java';
const VALIDATOR = 'kafka@4.3.1:core/src/main/scala/kafka/server/ControllerConfigurationValidator.scala';
const ADMIN = 'kafka@4.3.1:core/src/main/scala/kafka/server/ConfigAdminManager.scala';
const HELPER = 'kafka@4.3.1:core/src/main/scala/kafka/server/ConfigHelper.scala';
const DYNAMIC = 'kafka@4.3.1:server/src/main/java/org/apache/kafka/server/config/DynamicBrokerConfig.java';
const KAFKA_CONFIG = 'kafka@4.3.1:core/src/main/scala/kafka/server/KafkaConfig.scala';
const DYNAMIC_BROKER_CONFIG = 'kafka@4.3.1:core/src/main/scala/kafka/server/DynamicBrokerConfig.scala';
const SERVER_PACKAGE = 'kafka@4.3.1:core/src/main/scala/kafka/server';
const LOG_PACKAGE = 'kafka@4.3.1:storage/src/main/java/org/apache/kafka/storage/internals/log';
const CONFIG_PACKAGE = 'kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/config';
const both = { modes: ['zk', 'kraft'], since: '2.3' } as const;
const kraft = { modes: ['kraft'], since: '3.3' } as const;
const asStated = ['4.3.1, 3.9.2: as stated'];

/** Append only: a number is never given twice. */
export const cfg = area('CFG', {
  'CFG-003': must({
    title: 'A resource is changed completely or not at all',
    text: `When AlterConfigs or IncrementalAlterConfigs rejects one of the changes of a resource, the broker MUST
      NOT apply any of them.`,
    why: `Settings depend on each other. Applying only some of them could leave an invalid combination.`,
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${MANAGER}#incrementalAlterConfigResource`, `${MANAGER}#legacyAlterConfigResource`, 'KIP-339'],
    observed: asStated,
  }),
  'CFG-004': must({
    title: 'The configuration of an unknown topic cannot be changed',
    text: `A change of a topic configuration MUST get UNKNOWN_TOPIC_OR_PARTITION (3) for an unknown topic, and an error for
      an invalid or empty topic name.`,
    why: 'Otherwise the setting would apply to a topic created later with that name.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'invalid',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${VALIDATOR}#validateTopicName`, `${MANAGER}#validateAlterConfig`],
    observed: asStated,
  }),
  'CFG-005': must({
    title: 'Settings that are read only at startup cannot be changed at runtime',
    text: `An Apache broker MUST return INVALID_REQUEST (42) for a change of num.partitions, log.retention.hours or
      auto.create.topics.enable, for one broker and for all brokers. DescribeConfigs MUST show these
      configurations as read-only, and log.retention.ms and message.max.bytes as not read-only.`,
    why: 'A change that is accepted but has no effect until a restart would mislead the operator.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${DYNAMIC}#nonDynamicConfigs`, 'KIP-226'],
    observed: asStated,
  }),
  'CFG-007': must({
    title: 'SET sets a value, DELETE removes it',
    text: `After a SET of a topic configuration DescribeConfigs MUST show the value that was given, and after a DELETE the
      value that is in effect without it. A DELETE of a configuration that is not set MUST succeed. Configurations that the
      request does not name MUST keep their values.`,
    why: 'Two tools that change different settings of one topic must not undo each other.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${MANAGER}#incrementalAlterConfigResource`, 'KIP-339'],
    observed: asStated,
  }),
  'CFG-008': must({
    title: 'APPEND and SUBTRACT change single entries of a list',
    text: `APPEND MUST add the entries that the list does not contain and keep the others. SUBTRACT MUST remove the
      named entries and ignore those that the list does not contain. When the resource has no value of its
      own, both MUST start from Kafka's default. For a configuration that is not a list, both MUST get
      INVALID_CONFIG (40).`,
    why: `Several tools edit the list of throttled replicas at the same time. According to its documentation
      or source, Redpanda refuses APPEND and SUBTRACT.`,
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: { ...both, since: '3.3' },
    seenBy: ['wire'],
    source: [`${MANAGER}#incrementalAlterConfigResource`, 'KIP-339'],
    observed: [...asStated, '2.8.2: APPEND adds entries that are in the list'],
  }),
  'CFG-009': must({
    title: 'AlterConfigs replaces all settings of a resource',
    text: `After an AlterConfigs a resource MUST have exactly the settings of the request: a configuration that the request does
      not name MUST have the value that is in effect without a setting.`,
    why: 'It is the older of the two APIs, and clients that still use it send everything.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${MANAGER}#legacyAlterConfigResource`, 'KIP-133'],
    observed: asStated,
  }),
  'CFG-010': must({
    title: 'validate_only changes no configuration',
    text: `AlterConfigs and IncrementalAlterConfigs with validate_only MUST return the same result for each
      resource as without it, and MUST NOT change a configuration.`,
    why: 'Deployment tools use it as a dry run.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: ['kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/QuorumController.java'],
    observed: asStated,
  }),
  'CFG-011': must({
    title: 'Invalid topic configurations are rejected',
    text: `For the topic configurations that DescribeConfigs lists, the broker MUST reject a change with INVALID_CONFIG
      (40) if a value has the wrong type or is out of range, or if min.compaction.lag.ms would exceed
      max.compaction.lag.ms.`,
    why: 'A log with invalid settings can lose data.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'invalid',
    applies: both,
    seenBy: ['wire'],
    source: [`${VALIDATOR}#validate`],
    observed: asStated,
  }),
  'CFG-012': must({
    title: 'Contradictory changes are rejected',
    text: `A change MUST get INVALID_REQUEST (42) for a resource in which a configuration occurs twice, for a null
      value in any operation except DELETE, for each of several equal resources in an IncrementalAlterConfigs,
      and for an unknown resource type.`,
    why: 'The order of two contradictory changes must not decide which one applies.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'invalid',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${ADMIN}#preprocess`],
    observed: [...asStated, '4.3.1, 3.9.2: equal resources in AlterConfigs are never answered (AMB-CFG-1)'],
  }),
  'CFG-013': must({
    title: 'Changes of several resources are independent',
    text: `A change MUST return one result for each resource in the request, with its type and name, and an error
      for one resource MUST NOT prevent changes of the others.`,
    why: 'One wrong name in a list of a hundred topics concerns only that topic.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${ADMIN}#reassembleIncrementalResponse`],
    observed: asStated,
  }),
  'CFG-014': must({
    title: 'A changed topic configuration applies without a restart',
    text: `A changed max.message.bytes or message.timestamp.type of a topic MUST apply to Produce requests without a
      restart.`,
    why: 'Operators change settings to solve a problem that exists now.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${SERVER_PACKAGE}/ConfigHandler.scala#updateLogConfig`],
    observed: asStated,
  }),
  'CFG-015': must({
    title: 'Configuration changes survive a restart',
    text: `A change that succeeded MUST still apply after the broker was restarted, after a clean stop as
      well as after a kill, for topics, for one broker and for all brokers.`,
    why: 'A successful response confirms that the change is stored.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'node-loss',
    applies: both,
    seenBy: ['wire', 'lifecycle'],
    source: [`${MANAGER}#replay`],
    observed: asStated,
  }),
  'CFG-016': must({
    title: 'DescribeConfigs returns exactly the requested configurations',
    text: `For a resource without a list of names DescribeConfigs MUST return its configurations, each once; for one
      with a list it MUST return exactly those of them that exist. Each result MUST carry the type and the name of
      its resource.`,
    why: 'Tools compare the whole configuration of two topics, or read one value of a thousand.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${HELPER}#describeConfigs`, 'KIP-133'],
    observed: [...asStated, '4.3.1, 3.9.2: an empty list of names asks for everything, as null does'],
  }),
  'CFG-017': must({
    title: 'The most specific setting applies, and DescribeConfigs names its source',
    text: `The value in effect MUST be the first that exists of: topic (source 1), this broker (2), all brokers
      (3), configuration file of the broker (4), Kafka's default (5). DescribeConfigs MUST return that source.`,
    why: 'To change a value, an operator has to know where it is set.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${HELPER}#configSynonyms`, 'KIP-226'],
    observed: asStated,
  }),
  'CFG-018': must({
    title: 'include_synonyms lists every place that sets a value',
    text: `With include_synonyms, DescribeConfigs MUST list every place that sets a value for the configuration, from the
      most specific to the most general. The first entry has the value in effect and its source.`,
    why: 'The list shows which value would apply if the setting were deleted.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${HELPER}#configSynonyms`, 'KIP-226'],
    observed: asStated,
  }),
  'CFG-019': should({
    title: 'DescribeConfigs returns types from v3 on, and descriptions on request',
    text: `From v3 on each entry SHOULD contain the type of its configuration (1 boolean, 2 string, 3 int, 4 short, 5
      long, 6 double, 7 list, 8 class, 9 password), and a description if include_documentation is set,
      otherwise null.`,
    why: 'Tools use the type to validate input.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '2.6' },
    seenBy: ['wire'],
    source: [`${HELPER}#configResponseType`, 'KIP-569'],
    observed: asStated,
  }),
  'CFG-020': must({
    title: 'DescribeConfigs returns an error for an unknown topic',
    text: `DescribeConfigs MUST be answered with UNKNOWN_TOPIC_OR_PARTITION (3) for a topic that does not exist, while
      other resources of the request are described.`,
    why: 'Tools describe many topics in one request, while others are deleted.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${HELPER}#describeConfigs`],
    observed: asStated,
  }),
  'CFG-021': must({
    title: 'DescribeConfigs does not return secrets',
    text: `DescribeConfigs MUST mark configurations of type password as sensitive and return null as their value,
      whether they are set or not. The same applies to broker configurations that Kafka does not define.`,
    why: 'Permission to read the configuration must not include access to its passwords.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${KAFKA_CONFIG}#maybeSensitive`, 'KIP-226'],
    observed: asStated,
  }),
  'CFG-022': must({
    title: 'A default for all brokers applies to every topic without its own value',
    text: `A change of the broker resource with an empty name MUST apply without a restart to every existing and
      new topic that does not override it. DescribeConfigs of that resource MUST return exactly the settings
      made there. A cluster with eligible leader replicas MAY also have min.insync.replicas there.`,
    why: 'Cluster-wide settings are made in one place instead of for every topic.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${DYNAMIC_BROKER_CONFIG}#updateDefaultConfig`, 'KIP-226', 'KIP-966'],
    observed: [...asStated, '4.3.1: a new cluster has min.insync.replicas=1 there'],
  }),
  'CFG-023': must({
    title: "A broker rejects changes of another broker's settings",
    text: `A change of a broker resource whose name is neither empty nor the id of the receiving broker MUST get
      INVALID_REQUEST (42).`,
    why: 'Only the broker itself can validate a value against its configuration file.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${ADMIN}#validateResourceNameIsCurrentNodeId`],
    observed: asStated,
  }),
  'CFG-024': must({
    title: 'Invalid broker settings get different errors than invalid topic settings',
    text: `An Apache broker MUST return INVALID_REQUEST (42) for a value of a broker resource that has the wrong
      type or is out of range, and INVALID_CONFIG (40) for an APPEND to a configuration that is not a list.`,
    why: 'The difference is historical (KAFKA-13609), and clients rely on it.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${ADMIN}#validateBrokerConfigChange`, 'KAFKA-13609'],
    observed: asStated,
  }),
  'CFG-025': must({
    title: 'One change can at most double or halve a thread count',
    text: `An Apache broker MUST answer a change of num.io.threads or log.cleaner.threads with INVALID_REQUEST (42)
      when it is 0, more than double the number in effect, or less than half of it, rounded down, and MUST accept any
      other change of num.io.threads.`,
    why: 'A typo must not bring down a running broker.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { ...both, since: '3.2' },
    seenBy: ['wire'],
    source: [
      'kafka@4.3.1:server/src/main/java/org/apache/kafka/server/DynamicThreadPool.java#validateReconfiguration',
      `${LOG_PACKAGE}/LogCleaner.java#validateReconfiguration`,
    ],
    observed: [...asStated, '2.8.2: 0 cleaner threads get UNKNOWN_SERVER_ERROR (-1)'],
  }),
  'CFG-026': must({
    title: 'A change is written to the metadata log as ConfigRecords',
    text: `A change of a topic MUST be written to the metadata log as one ConfigRecord (type 4, version 0) for each
      configuration that gets a new value, with resource type 2, the name of the topic, the name of the
      configuration, and its value or null where it is deleted; and MUST write none for a value that stays.`,
    why: 'Brokers learn of the change by reading the log.',
    profile: 'disk',
    harm: 'other',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'disk'],
    source: [`${MANAGER}#incrementalAlterConfigResource`, 'KIP-631'],
    observed: asStated,
  }),
  'CFG-027': should({
    title: 'IncrementalAlterConfigs rejects unknown operations',
    text: `An IncrementalAlterConfigs with an operation other than SET (0), DELETE (1), APPEND (2) and SUBTRACT (3)
      SHOULD return an error for that resource and SHOULD NOT change it.`,
    why: 'An operation of a later release must not be mistaken for a known one.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'invalid',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${ADMIN}#validateBrokerConfigChange`],
    observed: ['4.3.1, 3.9.2: UNKNOWN_SERVER_ERROR (-1) for a topic, INVALID_REQUEST (42) for a broker'],
  }),
  'CFG-028': must({
    title: 'log.retention.hours=-1 disables retention by time',
    text: `When the configuration file of an Apache broker sets log.retention.hours to −1 and no finer unit, topics
      without their own retention.ms MUST be created as usual, and DescribeConfigs MUST show their
      retention.ms as −1.`,
    why: 'Many configuration files contain it. Converted literally it would mean minus one hour.',
    profile: 'apache',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${KAFKA_CONFIG}#logRetentionTimeMillis`],
    observed: asStated,
  }),
  'CFG-029': must({
    title: 'A broker rejects a setting that conflicts with the others',
    text: `An Apache broker MUST answer a change of a broker resource with INVALID_REQUEST (42) when it would leave
      log.cleaner.dedupe.buffer.size at 1 MiB (1,048,576 bytes) per cleaner thread or less, log.retention.ms at 0,
      or max.connections.per.ip at 0 without an override, and MUST keep the values that were in effect.`,
    why: 'Each value is valid alone; together they would stop the cleaner, the logs or the clients.',
    profile: 'apache',
    harm: 'crash',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${KAFKA_CONFIG}#validateValues`],
    observed: asStated,
  }),
  'CFG-030': must({
    title: 'Whitespace around the value of a setting is ignored',
    text: `An Apache broker MUST read the value of a topic configuration without leading and trailing whitespace, and
      DescribeConfigs MUST show it without that whitespace.`,
    why: 'Values come from files and shell scripts, where whitespace is invisible.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${CONFIG_PACKAGE}/ConfigDef.java#parseType`],
    observed: asStated,
  }),
  'CFG-031': must({
    title: 'A broker starts with settings that Kafka does not define',
    text: `An Apache broker MUST start when its file holds a setting that Kafka does not define, and DescribeConfigs
      MUST list that setting.`,
    why: 'Authorizers and other plug-ins read their settings from the file of the broker.',
    profile: 'apache',
    harm: 'crash',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'lifecycle'],
    source: [`${CONFIG_PACKAGE}/AbstractConfig.java#logUnused`],
    observed: asStated,
  }),
  'CFG-032': must({
    title: 'An invalid stored setting does not prevent startup',
    text: `When a stored setting of a broker resource is no longer compatible with the configuration file of an Apache broker, the broker MUST
      start and serve without it.`,
    why: 'The file was changed, or another release wrote the directory; the data must stay accessible.',
    profile: 'apache',
    harm: 'crash',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'lifecycle'],
    source: [`${DYNAMIC_BROKER_CONFIG}#updateDefaultConfig`],
    observed: asStated,
  }),
  'CFG-033': must({
    title: 'DescribeConfigs lists every topic configuration of the release',
    text: `An Apache broker MUST list for a topic every public configuration that its release defines for topics.`,
    why: 'Tools that copy a topic copy what DescribeConfigs lists.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${HELPER}#describeConfigs`],
    observed: asStated,
  }),
  'CFG-034': must({
    title: 'Before release 4.0 topics have three more configurations and no bound on future timestamps',
    text: `Up to and including release 3.9 an Apache broker MUST list message.downconversion.enable, message.format.version and
      message.timestamp.difference.max.ms for a topic, and the default of message.timestamp.after.max.ms MUST be
      9223372036854775807.`,
    why: 'Clients of those releases read these configurations, and timestamps may be far in the future.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.6', until: '4.0' },
    seenBy: ['wire'],
    source: ['KIP-724', 'KIP-937', 'KIP-1030'],
    observed: ['3.9.2: as stated'],
  }),
  'CFG-035': must({
    title: 'A broker does not start with a replica selector that it does not have',
    text: `An Apache broker MUST refuse to start when replica.selector.class names a class that it cannot load.`,
    why: 'Consumers would all read from the leaders, and nobody would notice the mistyped name.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['lifecycle'],
    source: [`${SERVER_PACKAGE}/ReplicaManager.scala#createReplicaSelector`, 'KIP-392'],
    observed: asStated,
  }),
  'CFG-036': must({
    title: 'ListConfigResources lists the resources of the requested types',
    text: `From version 1 on, ListConfigResources MUST list every topic for type 2 and the id of every broker for
      type 4, and MUST NOT list resources of a type that was not requested. An empty list of types means all
      types.`,
    why: 'Tools describe the configurations of the resources that are listed.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '4.1' },
    seenBy: ['wire'],
    source: ['KIP-1142'],
    observed: ['4.3.1: as stated'],
  }),
  'CFG-037': must({
    title: 'ListConfigResources refuses an unknown resource type',
    text: `An Apache broker MUST answer ListConfigResources with UNSUPPORTED_VERSION (35) if one of the types is not
      2, 4, 8, 16 or 32.`,
    why: 'A later release can add a type, and its clients then learn that this broker does not support it.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '4.1' },
    seenBy: ['wire'],
    source: ['KIP-1142'],
    observed: ['4.3.1: as stated'],
  }),
  'CFG-038': must({
    title: 'A recreated topic does not inherit the configuration of the deleted one',
    text: `A topic that is created under the name of a deleted one MUST NOT have a configuration of the deleted one, even
      after a restart of the broker.`,
    why: `The retention or the compaction of the deleted topic removes records that the new topic should keep. The Java consumer
      then gets OFFSET_OUT_OF_RANGE for records that its producer has written a moment before.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire', 'lifecycle'],
    source: ['kafka@4.3.1:metadata/src/main/java/org/apache/kafka/image/ConfigurationsDelta.java#replay'],
    observed: [
      '4.3.1: as stated until the restart; after it the new topic has the configuration of the deleted one (FAULT-36)',
    ],
    ambiguity: 'AMB-CFG-6',
  }),
  'CFG-039': must({
    title: 'A topic accepts exactly the values that its release defines',
    text: `An Apache broker MUST accept a value of a topic configuration that has the type of the configuration and lies
      within the limits that its release defines, the limits included, and MUST refuse any other. A whole number is
      decimal and may have a sign. true and false are case-insensitive; other choices are case-sensitive. Throttled replicas are *
      or a list of partition:broker.`,
    why: 'A tool that copies a topic to another cluster needs the same values to be valid in both.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${LOG_PACKAGE}/LogConfig.java`],
  }),
  'CFG-040': must({
    title: 'A dynamic broker configuration outside its limits is rejected',
    text: `An Apache broker MUST answer these changes of a broker resource with INVALID_REQUEST (42), and MUST accept the
      nearest values that are not among them: num.network.threads, num.replica.fetchers or background.threads below 1,
      below half or above double the number in effect; max.connections or max.connection.creation.rate of 0; a
      log.local.retention.ms or log.local.retention.bytes that is unlimited or larger where the whole retention has a
      limit; max.connections.per.ip.overrides that are not a list of address:count; a TLS setting without the name of a
      listener, or a limit of a listener that is not a number; and a setting of a single broker in the resource of all
      brokers.`,
    why: `A mistyped number must not take threads or connections away from a broker that serves clients.`,
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [DYNAMIC_BROKER_CONFIG],
  }),
  'CFG-041': must({
    title: 'A default in minutes or hours applies unless a finer unit is set',
    text: `Where a broker setting exists in several units, an Apache broker MUST give topics the value in the finest unit
      that is set, converted to milliseconds. The synonyms of such a setting MUST begin with its own name, and continue
      with the coarser units that have a value.`,
    why: 'Most files give the retention in hours, and topics have it in milliseconds.',
    profile: 'apache',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${DYNAMIC}#brokerConfigSynonyms`],
  }),
  'CFG-042': must({
    title: 'The settings of a group lie within the limits of the broker',
    text: `An Apache broker MUST accept a setting of a group (resource type 32) between the limits group.<kind>.min.… and
      group.<kind>.max.… of the broker, the limits included. For other values, and for a heartbeat interval that is
      not below the session timeout, it MUST return INVALID_CONFIG (40), and for an empty group id INVALID_REQUEST
      (42). For a setting that the group does not set, DescribeConfigs MUST show the value of the broker and its source.`,
    why: 'The operator of a broker limits the timeouts that applications choose.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '4.3' },
    seenBy: ['wire'],
    source: ['KIP-848'],
  }),
  'CFG-043': must({
    title: 'A broker does not start with settings that contradict each other',
    text: `An Apache broker MUST refuse to start if a number in its file does not fit its type, if
      replica.fetch.wait.max.ms is above replica.socket.timeout.ms or replica.lag.time.max.ms, if a positive
      queued.max.request.bytes is below socket.request.max.bytes, if connection.failed.authentication.delay.ms is not
      below a connections.max.idle.ms of 0 or more, or if the retention time in the finest unit that is set is 0. It
      MUST start with the nearest other values.`,
    why: 'Otherwise the contradiction shows only later, as timeouts or lost records.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['lifecycle'],
    source: [`${KAFKA_CONFIG}#validateValues`],
  }),
  'CFG-044': must({
    title: 'A group is listed while it has a configuration',
    text: `For type 32 an Apache broker MUST list in ListConfigResources each group for which a configuration is set, and no name
      for which none was set.`,
    why: 'kafka-configs describes the groups of this list.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '4.1' },
    seenBy: ['wire'],
    source: ['KIP-1142'],
  }),
  'CFG-045': must({
    title: 'A listener setting cannot be a cluster-wide default',
    text: `An Apache broker MUST answer a change of the cluster default with INVALID_REQUEST (42) when it sets a configuration with
      the prefix of a listener, and MUST NOT store it. This does not apply to max.connections, max.connection.creation.rate and
      num.network.threads.`,
    why: 'Key stores and their passwords belong to one broker.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { ...both, since: '2.8' },
    seenBy: ['wire'],
    source: [`${DYNAMIC}#perBrokerConfigs`, 'KIP-226'],
    observed: asStated,
  }),
  'CFG-046': must({
    title: 'Passwords are not stored in ZooKeeper in clear text',
    text: `In ZooKeeper mode an Apache broker without password.encoder.secret MUST answer a change that sets a password of one of its
      listeners with INVALID_CONFIG (40), and MUST NOT store it.`,
    why: 'Every client of ZooKeeper can read the settings of a broker.',
    profile: 'apache',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk'], since: '3.3' },
    seenBy: ['wire'],
    source: [
      'kafka@3.9.2:core/src/main/scala/kafka/server/DynamicBrokerConfig.scala#toPersistentProps',
      'KIP-226',
    ],
    observed: ['3.9.2: as stated', '2.8.2: INVALID_REQUEST (42), as for every invalid value (AMB-CFG-5)'],
  }),
  'CFG-047': must({
    title: 'An unknown topic configuration is rejected',
    text: `CreateTopics and a change of a topic MUST get INVALID_CONFIG (40) for an unknown configuration.`,
    why: `A mistyped name would have no effect. WarpStream ignores the configurations that it does not have.`,
    profile: 'apache',
    harm: 'other',
    trigger: 'invalid',
    applies: both,
    seenBy: ['wire'],
    source: [`${VALIDATOR}#validate`, warpstream('topic-configuration-reference')],
  }),
  'CFG-048': must({
    title: 'A broker works with the lowest values of its settings',
    text: `With the lowest valid values of its delays, intervals of background tasks, thread counts and buffer sizes, an Apache broker
      MUST start, serve producers, consumers and transactions, apply retention, stop cleanly, and keep its data.`,
    why: 'Tests and small installations use such values, and the definition of each setting permits them.',
    profile: 'apache',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '2.4' },
    seenBy: ['wire', 'lifecycle'],
    source: ['KAFKA-16588'],
  }),
  'CFG-049': must({
    title: 'A change of thread counts does not interrupt the service',
    text: `After brokers have accepted a higher or lower num.network.threads, num.io.threads or num.replica.fetchers, they MUST
      eventually serve new connections and replicate all partitions.`,
    why: 'Operators change these settings on a cluster under load.',
    profile: 'apache',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${SERVER_PACKAGE}/AbstractFetcherManager.scala#resizeThreadPool`],
  }),
  'CFG-050': should({
    title: 'The error code says why a topic name cannot be configured',
    text: `A change of a topic configuration SHOULD get INVALID_TOPIC_EXCEPTION (17) for an invalid topic name, and
      INVALID_REQUEST (42) for an empty name.`,
    why: 'The call fails with any error. These tell the operator that the name is the cause.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'invalid',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${VALIDATOR}#validateTopicName`, `${MANAGER}#validateAlterConfig`],
  }),
  'CFG-051': should({
    title: 'DescribeConfigs describes no other broker',
    text: `DescribeConfigs SHOULD be answered with INVALID_REQUEST (42) for a broker that is not the one asked, or whose
      name is not a number.`,
    why: 'Only the broker itself knows its file. Admin clients send the request to the broker that it names.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${HELPER}#describeConfigs`],
  }),
  'CFG-052': should({
    title: 'Synonyms are listed only on request',
    text: 'Without include_synonyms, the lists of synonyms in DescribeConfigs SHOULD be empty.',
    why: 'They only make the response larger.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${HELPER}#configSynonyms`, 'KIP-226'],
  }),
  'CFG-053': must({
    title: 'A recreated topic begins with the defaults',
    text: `If no node has restarted or fallen behind, a topic that is created without configurations under the name of a
      deleted one MUST NOT have a configuration of the deleted one.`,
    why: `The Java admin client reads the retention of the deleted topic as that of the new one, and the broker removes
      records that the new topic should keep.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'ordinary',
    applies: both,
    seenBy: ['wire'],
    source: ['kafka@4.3.1:metadata/src/main/java/org/apache/kafka/image/ConfigurationsDelta.java#replay'],
  }),
  'CFG-054': must({
    title: 'Topic settings are applied or refused',
    text: `A broker MUST NOT accept the settings of a new topic and ignore all of them. A broker that has no topic settings
      refuses them with INVALID_CONFIG (40).`,
    why: 'An application that has asked for compaction, retention or a size limit otherwise learns only from its data that it has none.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: both,
    seenBy: ['wire'],
    source: [`${SERVER_PACKAGE}/ConfigHandler.scala#updateLogConfig`],
  }),
});
