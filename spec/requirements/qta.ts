/**
 * Quotas: how much a client may use, and how it is slowed down.
 *
 * Shape   spliced by id into `spec/text/44-quotas.md`.
 * Units   rates are per second, times are milliseconds.
 */
import { area, must } from './define.ts';

const SERVER = 'kafka@4.3.1:core/src/main/scala/kafka/server';
const MANAGER = 'kafka@4.3.1:server/src/main/java/org/apache/kafka/server/quota/ClientQuotaManager.java';
const PRODUCE = 'kafka@4.3.1:core/src/main/scala/kafka/server/KafkaApis.scala#handleProduceRequest';
const FETCH = 'kafka@4.3.1:core/src/main/scala/kafka/server/KafkaApis.scala#handleFetchRequest';
const CONNECTIONS =
  'kafka@4.3.1:core/src/main/scala/kafka/network/SocketServer.scala#ConnectionQuotas.recordIpConnectionMaybeThrottle';
const ALTER = 'kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/ClientQuotaControlManager.java';
const DESCRIBE = 'kafka@4.3.1:metadata/src/main/java/org/apache/kafka/image/ClientQuotasImage.java#describe';
const THROTTLED_CHANNEL =
  'kafka@4.3.1:server/src/main/java/org/apache/kafka/server/quota/ThrottledChannel.java';
const FETCH_CONTEXT = 'kafka@4.3.1:server/src/main/java/org/apache/kafka/server/FetchContext.java';
const CLIENT_REQUEST_QUOTA_MANAGER =
  'kafka@4.3.1:core/src/main/java/kafka/server/ClientRequestQuotaManager.java';
const STRICT_CONTROLLER_MUTATION_QUOTA =
  'kafka@4.3.1:server/src/main/java/org/apache/kafka/server/quota/StrictControllerMutationQuota.java';
const STATS_PACKAGE = 'kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/metrics/stats';
const ZK_PACKAGE = 'kafka@3.9.2:core/src/main/scala/kafka/zk';
const bothModes = { modes: ['zk', 'kraft'], since: '2.8' } as const;
/** Earlier releases lack these quotas in KRaft mode. */
const since3 = { modes: ['zk', 'kraft'], since: '3.5' } as const;

/** Append only: a number is never given twice. */
export const qta = area('QTA', {
  'QTA-001': must({
    title: 'A Produce above producer_byte_rate is carried out and gets a throttle time',
    text: `When a client has sent more bytes than its \`producer_byte_rate\` permits, the broker MUST answer its
      Produce requests with a \`throttle_time_ms\` above 0. It MUST append their records as it does without a quota.`,
    why: `A quota slows a producer down. An error would make it send the same bytes again, or give up its records.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [PRODUCE, 'KIP-13'],
  }),
  'QTA-002': must({
    title: 'A throttled response is sent before the throttle time has passed',
    text: `From Produce version 6 on, the broker MUST send a response with a throttle time without waiting for that
      time.`,
    why: `A throttle time can be longer than \`request.timeout.ms\`. A producer that got no response would send its
      records again and be throttled for longer.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire', 'time'],
    source: [`${SERVER}/RequestHandlerHelper.scala#throttle`, 'KIP-219'],
  }),
  'QTA-003': must({
    title: 'After a throttled response the connection is muted for the throttle time',
    text: `After a response with a throttle time, an Apache broker MUST NOT process the next request of that
      connection, of any API, before the time has passed. It MUST serve other connections of the client meanwhile.`,
    why: `The quota also holds for a client that ignores \`throttle_time_ms\`.`,
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire', 'time'],
    source: [THROTTLED_CHANNEL, 'KIP-219'],
  }),
  'QTA-004': must({
    title: 'A Produce with acks=0 above the quota mutes its connection',
    text: `When a Produce with acks=0 exceeds \`producer_byte_rate\`, an Apache broker MUST mute the connection for
      the throttle time, although it sends no response.`,
    why: `No response tells such a producer to wait. It slows down only when its TCP buffers are full.`,
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire', 'time'],
    source: [PRODUCE],
  }),
  'QTA-005': must({
    title: 'The throttle time brings the measured rate down to the quota',
    text: `For the first Produce of a client, an Apache broker MUST return the size of the request divided by
      \`producer_byte_rate\`, less \`quota.window.num\` − 1 windows of \`quota.window.size.seconds\`, or 0 if that is
      negative. The size is that of the frame without its length, even if the records are refused.`,
    why: `The rate is measured over ten seconds by default, so a client may send the bytes of ten seconds at once.`,
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${STATS_PACKAGE}/Rate.java#windowSize`],
    observed: ['4.3.1: 100,106 bytes at 9,000 a second give 1,123 ms.'],
  }),
  'QTA-006': must({
    title: 'A quota applies to all connections of its client id, and to no other client id',
    text: `A broker MUST count the requests of a client id against one shared allowance, on whichever of its connections
      they arrive. It MUST NOT throttle another client id for them.`,
    why: `A client must not multiply its quota by opening connections, and one client must not slow down another.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${MANAGER}#getOrCreateQuotaSensors`],
  }),
  'QTA-007': must({
    title: 'A client that has waited for the throttle time is not delayed a second time',
    text: `When a client sends its next request after \`throttle_time_ms\` have passed since a Produce response of
      version 6 or later, the broker MUST NOT delay this request for that throttle time again.`,
    why: `Clients wait by themselves. If the broker began to count at their next request, they would get half of their
      quota, and requests would time out.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire', 'time'],
    source: [THROTTLED_CHANNEL, 'KIP-219'],
  }),
  'QTA-008': must({
    title: 'A Fetch above consumer_byte_rate gets a throttle time',
    text: `When a consumer fetches more bytes than its \`consumer_byte_rate\` permits, the broker MUST answer with a
      \`throttle_time_ms\` above 0 and without an error.`,
    why: `The consumer waits for that time and then continues at its position.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [FETCH, 'KIP-13'],
  }),
  'QTA-009': must({
    title: 'A throttled Fetch response has no topics and opens no session',
    text: `An Apache broker MUST answer a throttled Fetch without topics. If the request asks for a new fetch
      session, the response MUST have session id 0.`,
    why: `The response is sent at once. With records in it, a consumer could exceed its quota with each new connection.`,
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${FETCH_CONTEXT}#getThrottledResponse`, 'KIP-219'],
  }),
  'QTA-010': must({
    title: 'A fetch session loses nothing when a response is throttled',
    text: `After a throttled response without an error, a fetch session MUST continue with the next epoch. Records
      and changed offsets that the response has left out MUST be in a later one.`,
    why: 'An incremental response has only the partitions that changed. If the broker recorded changes as sent that it has withheld, the consumer would never get them.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${FETCH_CONTEXT}#IncrementalFetchContext`, 'KIP-227'],
  }),
  'QTA-011': must({
    title: 'A consumer with a quota gets records, however large its max_bytes is',
    text: `When each batch is smaller than the bytes of one second of \`consumer_byte_rate\`, a consumer that waits
      for its throttle times MUST get records, even if \`max_bytes\` and the log are far above its quota.`,
    why: `A broker that withholds every response above the quota, and reads as much as \`max_bytes\` permits, withholds
      all of them.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire', 'time'],
    source: [`${MANAGER}#maxValueInQuotaWindow`, 'KAFKA-9677'],
    observed: ['4.3.1: with 2,500 bytes a second, a batch of 30,000 bytes is never returned.'],
  }),
  'QTA-012': must({
    title: 'The quota of a client id replaces the default, for each key separately',
    text: `The quota of the default client id MUST apply to each client id that has no value of its own for that key.
      A value of its own MUST apply instead, even if it is larger.`,
    why: `An operator limits all clients with one entry, and exempts individual ones.`,
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${MANAGER}#DefaultQuotaCallback`, 'KIP-13'],
  }),
  'QTA-013': must({
    title: 'Quotas of the user come before those of the default user and of the client id',
    text: `An Apache broker MUST apply the first of these entities that has the key: user with client id, user with
      default client id, user, default user with client id, both defaults, default user, client id, default client id.`,
    why: `A client chooses its client id freely, but not its user.`,
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${MANAGER}#DefaultQuotaCallback`, 'KIP-55'],
  }),
  'QTA-014': must({
    title: 'The client ids of a user share its quota, and a default is not shared',
    text: `An Apache broker MUST count all client ids of a user against the quota of that user. Under the quota of the
      default user or default client id, each user or client id MUST have an allowance of its own.`,
    why: `A user must not get more by inventing client ids. A shared default would let one client slow down all others.`,
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${MANAGER}#quotaMetricTags`, 'KIP-55'],
  }),
  'QTA-015': must({
    title: 'Requests above request_percentage are carried out and get a throttle time',
    text: `When the requests of a client take more of the broker's time than its \`request_percentage\` permits, an
      Apache broker MUST answer them as usual, with a \`throttle_time_ms\` above 0.`,
    why: `Many small requests load a broker without exceeding a quota on bytes.`,
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [CLIENT_REQUEST_QUOTA_MANAGER, 'KIP-124'],
  }),
  'QTA-016': must({
    title: 'The throttle time for request_percentage is at most one window',
    text: `An Apache broker MUST NOT throttle a request for longer than \`quota.window.size.seconds\` because of
      \`request_percentage\`.`,
    why: `Heartbeats count too. A pause of the broker during one request must not remove a consumer from its group.`,
    profile: 'apache',
    harm: 'client',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${CLIENT_REQUEST_QUOTA_MANAGER}#throttleTime`, 'KIP-124'],
  }),
  'QTA-017': must({
    title: 'Above controller_mutation_rate a topic is refused with THROTTLING_QUOTA_EXCEEDED',
    text: `While a client has created or deleted more partitions than its \`controller_mutation_rate\` permits,
      CreateTopics from version 6 on, CreatePartitions from version 3 on and DeleteTopics from version 5 on MUST return
      THROTTLING_QUOTA_EXCEEDED (89) for a topic, with a \`throttle_time_ms\` above 0, and MUST NOT change it.`,
    why: `The admin client waits for the throttle time and sends the refused topics again.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: since3,
    seenBy: ['wire'],
    source: [`${STRICT_CONTROLLER_MUTATION_QUOTA}#record`, 'KIP-599'],
  }),
  'QTA-018': must({
    title: 'Request versions that predate THROTTLING_QUOTA_EXCEEDED are served above the quota',
    text: `CreateTopics before version 6, CreatePartitions before version 3 and DeleteTopics before version 5 MUST be
      carried out even above \`controller_mutation_rate\`.`,
    why: 'A client of such a version would report the unknown error to its application instead of retrying.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: since3,
    seenBy: ['wire'],
    source: [
      'kafka@4.3.1:server/src/main/java/org/apache/kafka/server/quota/PermissiveControllerMutationQuota.java#record',
      'KIP-599',
    ],
  }),
  'QTA-019': must({
    title: 'Created, added and deleted partitions count against the same mutation quota',
    text: `An Apache broker MUST give a client an allowance of \`controller_mutation_rate\` times all windows
      (\`controller.quota.window.num\`, \`controller.quota.window.size.seconds\`), from which CreateTopics,
      CreatePartitions and DeleteTopics take their partitions. It MUST accept a topic of any size while the allowance
      is not negative. Afterwards the throttle time MUST be the deficit divided by the rate.`,
    why: `Otherwise a topic with more partitions than the allowance could never be created.`,
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: since3,
    seenBy: ['wire'],
    source: [`${STATS_PACKAGE}/TokenBucket.java`],
    observed: [
      '4.3.1: at 0.5 a second the third of three topics with 4 partitions gets THROTTLING_QUOTA_EXCEEDED (89), with about 5,000 ms.',
    ],
  }),
  'QTA-020': must({
    title: 'A topic that was refused for the quota is accepted after the throttle time',
    text: `A topic that was refused with THROTTLING_QUOTA_EXCEEDED MUST NOT count against the quota: sent again after
      the throttle time, it MUST be created.`,
    why: `Otherwise each attempt of a client would make its next one fail.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: since3,
    seenBy: ['wire', 'time'],
    source: [`${STRICT_CONTROLLER_MUTATION_QUOTA}#record`, 'KIP-599'],
  }),
  'QTA-021': must({
    title: 'Connections above the connection_creation_rate of their address are closed',
    text: `When an address opens connections faster than its \`connection_creation_rate\` permits, an Apache broker MUST
      close the further ones without serving them. It MUST continue serving those that are open.`,
    why: `A client that connects in a loop costs the broker a TLS handshake and a login each time.`,
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: since3,
    seenBy: ['wire'],
    source: [CONNECTIONS, 'KIP-612'],
    observed: [
      '4.3.1: at 1 a second ten connections are served, and further ones are closed after one second.',
    ],
  }),
  'QTA-022': must({
    title: 'Connections above max.connection.creation.rate are served later',
    text: `When connections arrive faster than the \`max.connection.creation.rate\` of the broker or of their listener
      permits, an Apache broker MUST delay them, and MUST NOT close them for that reason.`,
    why: 'After a restart all clients connect at once. They have done nothing wrong, and would only retry.',
    profile: 'apache',
    harm: 'client',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire', 'time'],
    source: [
      'kafka@4.3.1:core/src/main/scala/kafka/network/SocketServer.scala#ConnectionQuotas.waitForConnectionSlot',
      'KIP-612',
    ],
  }),
  'QTA-023': must({
    title: 'Every broker describes the quotas that were set',
    text: `After AlterClientQuotas has succeeded for an entity, DescribeClientQuotas for its name MUST eventually
      return it on every broker, with exactly the keys and values that are set. The name MUST be returned as it was
      given, whatever characters it has.`,
    why: `Tools compare the quotas that they want with those that they read, and change the differences.`,
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [DESCRIBE, 'KIP-546'],
  }),
  'QTA-024': must({
    title: 'AlterClientQuotas changes only the keys that it names',
    text: `AlterClientQuotas MUST set or remove the keys that it names and keep the others. Removing a key that is not
      set MUST succeed. An entity without keys MUST NOT be described.`,
    why: 'A tool changes one limit without reading the others, and retries a request whose response was lost.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${ALTER}#alterClientQuotaEntity`, 'KIP-546'],
  }),
  'QTA-025': must({
    title: 'validate_only changes no quota',
    text: `With \`validate_only\`, AlterClientQuotas MUST return the errors that it returns without it, and MUST NOT
      change a quota.`,
    why: `A tool shows what would happen before it is allowed to do it.`,
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [ALTER, 'KIP-546'],
  }),
  'QTA-026': must({
    title: 'An entry with an unknown key or entity type is refused, and the others are carried out',
    text: `AlterClientQuotas MUST return an error for an entry that sets an unknown key, or whose entity has
      an unknown type, and MUST NOT set any of its keys. It MUST carry out the valid entries of the same request.`,
    why: `A misspelt key that is accepted leaves a client without the limit that its operator believes it has.`,
    profile: 'protocol',
    harm: 'other',
    trigger: 'invalid',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${ALTER}#validateQuotaKeyValue`, 'KIP-546'],
  }),
  'QTA-027': must({
    title: 'Invalid values and entities get INVALID_REQUEST',
    text: `An Apache controller MUST return INVALID_REQUEST (42) for an entry with a value of 0 or less, a byte rate
      with a fraction, an unknown key, a key of another entity type, a key twice, an empty name or entity, or an \`ip\` together
      with another type. For an entity that a request has twice it MUST return one entry, with this error.`,
    why: 'A rate of 0 would mute a connection forever.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.5' },
    seenBy: ['wire'],
    source: [ALTER],
    ambiguity: 'AMB-QTA-1',
  }),
  'QTA-028': must({
    title: 'A filter matches a name, the default, or any name',
    text: `A component of DescribeClientQuotas MUST match the entities that have a part of its type: with match type 0
      those with its name, with 1 those with the default, and with 2 those with any name.`,
    why: 'The default is not a name, so that no client id can be mistaken for it.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [DESCRIBE, 'KIP-546'],
    observed: ['4.3.1: match type 2 also returns the default.'],
  }),
  'QTA-029': must({
    title: 'A strict quota filter omits entities with additional entity types',
    text: `Without \`strict\`, DescribeClientQuotas MUST also return entities that have parts of types which the filter
      does not name. With \`strict\` it MUST NOT return them.`,
    why: `The quota of a client id and that of a user with this client id are different entries.`,
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [DESCRIBE, 'KIP-546'],
  }),
  'QTA-030': must({
    title: 'An invalid filter gets an error and no entries',
    text: `An Apache broker MUST answer DescribeClientQuotas with UNSUPPORTED_VERSION (35) for an unknown entity type,
      and with INVALID_REQUEST (42) if an entity type occurs twice or \`ip\` is combined with another type.
      \`entries\` MUST then be null.`,
    why: `An empty list would say that no such quota is set.`,
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [DESCRIBE],
  }),
  'QTA-031': must({
    title: 'Quotas apply after a restart',
    text: `After a restart a broker MUST describe and apply the quotas that were set before, and MUST NOT apply those
      that were removed.`,
    why: `After a restart all clients catch up at once, and the quotas are needed most.`,
    profile: 'protocol',
    harm: 'other',
    trigger: 'node-loss',
    applies: bothModes,
    seenBy: ['wire', 'lifecycle'],
    source: [
      `${SERVER}/metadata/ClientQuotaMetadataManager.scala`,
      'kafka@3.9.2:core/src/main/scala/kafka/server/ZkConfigManager.scala#startup',
    ],
  }),
  'QTA-032': must({
    title: 'In ZooKeeper mode quotas are settings below /config',
    text: `A broker MUST store the quotas of an entity in \`/config/clients/ID\`, \`/config/users/USER\` or
      \`/config/users/USER/clients/ID\`, with percent-encoded names and byte rates as whole numbers. It MUST apply the
      quotas that another node has written there and has announced in \`/config/changes\`.`,
    why: `Any broker may get the request, and all others learn of it only through ZooKeeper.`,
    profile: 'internal',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk'], since: '2.8' },
    seenBy: ['wire'],
    source: [`${ZK_PACKAGE}/AdminZkClient.scala#changeConfigs`, 'KIP-55'],
  }),
  'QTA-033': must({
    title: 'The migration to KRaft keeps quotas in both stores',
    text: `The controller MUST copy the quotas from ZooKeeper to the metadata log. Until the migration is finalised it
      MUST write later changes of quotas to ZooKeeper too.`,
    why: `Brokers that are still in ZooKeeper mode read their quotas there, and the cluster may go back.`,
    profile: 'internal',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk'], since: '3.6' },
    seenBy: ['wire', 'lifecycle'],
    source: [`${ZK_PACKAGE}/ZkMigrationClient.scala#migrateClientQuotas`, 'KIP-866'],
  }),
  'QTA-034': must({
    title: 'A removed quota no longer throttles',
    text: `After a quota was removed, the broker MUST eventually stop throttling the client for it, without a restart
      and whatever the client has used before.`,
    why: `An operator lifts a limit when an application must catch up.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${MANAGER}#updateQuota`],
  }),
  'QTA-035': must({
    title: 'Client quotas do not slow down replication',
    text: `A leader MUST NOT apply the quotas of clients, not even the defaults, to its followers.`,
    why: `A throttled follower would leave the ISR, and writes with acks=all would time out.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [FETCH],
  }),
  'QTA-036': must({
    title: 'A quota must fit the type of its key',
    text: `An Apache controller MUST accept a byte rate of 2^62, a \`connection_creation_rate\` of 2^31 − 1 for an IPv4 address, an
      IPv6 address or the default, and a fraction for \`request_percentage\` and \`controller_mutation_rate\`. It MUST return
      INVALID_REQUEST (42) for a byte rate of 2^64, and for a \`connection_creation_rate\` of 2^31 or with a fraction.`,
    why: 'The request has every value as a floating-point number, and a broker keeps some as whole numbers.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [ALTER],
  }),
  'QTA-037': must({
    title: 'A quota filter component is rejected if its match type and name disagree',
    text: `An Apache broker MUST answer DescribeClientQuotas with INVALID_REQUEST (42) for a component with an empty entity type,
      an unknown match type, match type 0 without a name, or match type 1 or 2 with a name.`,
    why: 'Such a filter has no meaning, and an empty result would hide that.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [DESCRIBE],
  }),
});
