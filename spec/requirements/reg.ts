/**
 * Requirements of cluster membership: how a broker registers at the controller, stays a member, and leaves.
 *
 * Shape   spliced by id into `spec/text/20-membership.md`.
 * Units   sessions and waits are milliseconds; a broker epoch is an offset of the metadata log.
 */
import { area, must, should } from './define.ts';

const CLUSTER = 'kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/ClusterControlManager.java';
const HEARTBEATS =
  'kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/BrokerHeartbeatManager.java';
const REPLICATION =
  'kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/ReplicationControlManager.java';
const FEATURES = 'kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/FeatureControlManager.java';
const RAFT = 'kafka@4.3.1:raft/src/main/java/org/apache/kafka/raft/KafkaRaftClient.java';
const ENVELOPE = 'kafka@4.3.1:core/src/main/scala/kafka/server/EnvelopeUtils.scala#handleEnvelopeRequest';
const FORWARDING = 'kafka@4.3.1:core/src/main/scala/kafka/server/ForwardingManager.scala';
const SERVER_PACKAGE = 'kafka@4.3.1:server/src/main/java/org/apache/kafka/server';
const kraft = { modes: ['kraft'], since: '3.3' } as const;

/** Append only: a number is never given twice. */
export const reg = area('REG', {
  'REG-001': must({
    title: 'A broker that is incompatible with the cluster cannot register',
    text: `BrokerRegistration MUST return INCONSISTENT_CLUSTER_ID (104) for another cluster id, INVALID_REGISTRATION
      (119) if a log directory id is missing, repeated or another broker's, and UNSUPPORTED_VERSION (35) if the
      cluster uses a feature level that the broker does not support.`,
    why: 'A broker with the disk of another cluster would mix up the records of topics that have the same name.',
    profile: 'internal',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.7' },
    seenBy: ['wire'],
    source: [`${CLUSTER}#registerBroker`, 'KIP-631', 'KIP-858'],
    observed: ['4.3.1: as stated'],
  }),
  'REG-002': must({
    title: 'Each process of a broker has a larger broker epoch than the one before',
    text: `BrokerRegistration with a new incarnation id MUST return a broker epoch that is larger than that of every
      earlier registration of this broker. Repeated with the same incarnation id, it MUST return the same epoch.`,
    why: 'The epoch distinguishes a restarted broker from its previous process, whose requests may still be in flight.',
    designRule: 'Each process of a broker registers with a larger broker epoch than the one before.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${CLUSTER}#registerBroker`, 'KIP-631'],
    observed: ['4.3.1, 3.9.2: as stated'],
  }),
  'REG-003': must({
    title: 'Two processes cannot register with the same broker id',
    text: `While a process of a broker has a session, BrokerRegistration with the same broker id and another incarnation
      id MUST return DUPLICATE_BROKER_REGISTRATION (101).`,
    why: 'Two processes with one id would both believe that they lead the same partitions.',
    designRule: 'Only one process at a time is registered with a broker id.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'time'],
    source: [`${CLUSTER}#registerBroker`, 'KIP-631'],
    observed: ['4.3.1, 3.9.2: as stated; also for 9 s after a clean stop'],
  }),
  'REG-004': must({
    title: 'A broker is fenced until it has applied its own registration',
    text: `The controller MUST keep a registered broker fenced until a heartbeat reports that the broker has applied the
      metadata up to its registration and wants to be unfenced. It MUST fence the broker again when it lets it shut
      down, or when a new process registers. is_fenced in a response MUST be the state after that heartbeat.`,
    why: 'A broker that has not loaded the topics yet would report to clients that they do not exist.',
    designRule:
      'A new process leads nothing and joins no ISR until it has the metadata up to its own registration.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${HEARTBEATS}#calculateNextBrokerState`, 'KIP-631'],
    observed: ['4.3.1, 3.9.2: as stated'],
  }),
  'REG-005': must({
    title: 'A broker without heartbeats is fenced when its session expires',
    text: `A broker that has sent no heartbeat for broker.session.timeout.ms MUST be fenced: Metadata no longer lists it,
      and shows its replicas as offline.`,
    why: 'Clients would wait for a broker that is gone.',
    designRule: 'The controller fences a broker that has been silent for the session timeout.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'lifecycle', 'time'],
    source: [`${REPLICATION}#maybeFenceOneStaleBroker`, 'KIP-631'],
    observed: ['4.3.1: fenced 9.1 to 9.4 s after the last heartbeat'],
  }),
  'REG-006': must({
    title: 'A broker that stops hands over its partitions first',
    text: `When a broker stops cleanly, each partition that it leads and that has another in-sync replica MUST get
      a new leader before the process ends.`,
    why: 'With a handover, clients find the new leader at once and need not wait for the session timeout.',
    designRule: 'A broker that is asked to stop hands over its partitions first.',
    profile: 'isr',
    harm: 'client',
    trigger: 'node-loss',
    applies: kraft,
    seenBy: ['wire', 'lifecycle'],
    source: [`${HEARTBEATS}#calculateNextBrokerState`, `${REPLICATION}#processBrokerHeartbeat`, 'KIP-631'],
    observed: ['4.3.1: as stated'],
  }),
  'REG-010': must({
    title: 'The metadata log is fetched with the epoch of its leader',
    text: `A Fetch of the metadata log MUST get INCONSISTENT_CLUSTER_ID (104) for another cluster id,
      FENCED_LEADER_EPOCH (74) for a leader epoch below that of the quorum and UNKNOWN_LEADER_EPOCH (75) for a
      higher one. The response to an old epoch MUST name the current leader and its epoch.`,
    why: 'A broker that starts knows neither leader nor epoch, and learns both from the Fetch response.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${RAFT}#handleFetchRequest`, `${RAFT}#validateLeaderOnlyRequest`, 'KIP-595'],
    observed: [
      '4.3.1: a broker begins with epoch 0, gets FENCED_LEADER_EPOCH (74), and fetches again with epoch 1',
    ],
  }),
  'REG-011': must({
    title: 'A Fetch at the end of the metadata log waits for the next record',
    text: `A Fetch at the end of the metadata log MUST be answered when a record is committed, without waiting for its
      maximum wait.`,
    why: 'The controller does not push metadata: brokers learn of a new leader from the response to their waiting Fetch.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'time'],
    source: [`${RAFT}#tryCompleteFetchRequest`, 'KIP-595'],
    observed: [
      '4.3.1: within 3 ms',
      '4.3.1 and 4.4.0: occasionally the response has no records, and the next one has them',
    ],
  }),
  'REG-012': must({
    title: 'The metadata log of another quorum is refused',
    text: `A node MUST NOT start on a directory whose quorum-state file lists different voters than its configuration.`,
    why: `A broker keeps a copy of its controller's log. Started alone, it would continue that log as its own.`,
    profile: 'disk',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['mechanism'],
    source: ['kafka@4.3.1:raft/src/main/java/org/apache/kafka/raft/QuorumState.java#initialize'],
  }),
  'REG-013': must({
    title: 'A broker reports whether its previous process shut down cleanly',
    text: `BrokerRegistration MUST contain the broker epoch with which all log directories were closed
      cleanly, and −1 if one of them was not.`,
    why: 'After a crash, records that were not flushed may be missing. The broker is then no longer an eligible leader.',
    designRule:
      'A broker says in its registration whether its previous process has stopped cleanly and left all its logs.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '4.0' },
    seenBy: ['mechanism'],
    source: [
      'kafka@4.3.1:core/src/main/scala/kafka/log/LogManager.scala#readBrokerEpochFromCleanShutdownFiles',
      'KIP-966',
    ],
    observed: ['4.3.1: as stated'],
  }),
  'REG-014': must({
    title: 'The controller answers a forwarded request inside the Envelope response',
    text: `The controller MUST process the request in an Envelope as if the client had sent it to the controller, and
      MUST return the response, header included, in response_data. The header has the correlation id of the client's
      request.`,
    why: 'The broker only forwards: it does not need to interpret each request.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [ENVELOPE, 'KIP-590'],
    observed: ['4.3.1, 3.9.2: as stated'],
  }),
  'REG-015': must({
    title: 'An invalid Envelope gets an error, and the connection stays open',
    text: `For an Envelope the controller MUST return PRINCIPAL_DESERIALIZATION_FAILURE (97) if the principal is missing
      or malformed, INVALID_REQUEST (42) if the address has neither 4 nor 16 bytes or the API is not one that brokers
      forward, and UNSUPPORTED_VERSION (35) if the request is malformed or of an unsupported version.`,
    why: 'Many clients share the connection between a broker and the controller.',
    profile: 'internal',
    harm: 'crash',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [ENVELOPE, 'KIP-590'],
    observed: ['4.3.1, 3.9.2: as stated'],
  }),
  'REG-016': must({
    title: 'A broker forwards administrative requests unchanged',
    text: `A broker MUST send an administrative request to the controller in an Envelope that contains the bytes of the
      request with its header, and the principal and the address of the client. It MUST retry an Envelope that gets
      no response or NOT_CONTROLLER (41), and return REQUEST_TIMED_OUT (7) to the client after 60 s. It MUST close the
      connection of the client on UNSUPPORTED_VERSION (35), and return UNKNOWN_SERVER_ERROR (−1) on any other error and for a
      response that is malformed or belongs to another request.`,
    why: 'Clients need no connection to the controller, and the controller can still decide who may do what.',
    profile: 'internal',
    harm: 'other',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['mechanism'],
    source: [`${FORWARDING}#forwardRequest`, 'KIP-590'],
    observed: ['4.3.1: Envelopes with CreateTopics, DeleteTopics, ElectLeaders and reassignments'],
  }),
  'REG-017': must({
    title: 'A new active controller gives every broker a full session',
    text: `A controller that becomes active MUST NOT fence a broker for missing heartbeats before
      broker.session.timeout.ms have passed since then.`,
    why: 'Brokers cannot send heartbeats while there is no active controller. Without a fresh session, all of them would be fenced at once.',
    designRule: 'A new controller gives every unfenced broker a full session.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'lifecycle', 'time'],
    source: [`${CLUSTER}#activate`, 'KIP-631'],
  }),
  'REG-018': must({
    title: 'A broker follows the active controller',
    text: `When another controller becomes active, a broker MUST send its heartbeats to that one, in time to keep its session.`,
    why: 'A broker that waits for a lost controller is fenced, although it could serve.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'lifecycle', 'time'],
    source: [`${SERVER_PACKAGE}/NodeToControllerRequestThread.java#handleResponse`],
  }),
  'REG-030': must({
    title: 'A registration gets the error of the first check that fails',
    text: `BrokerRegistration MUST check the cluster id (INCONSISTENT_CLUSTER_ID), then whether another process has a
      session (DUPLICATE_BROKER_REGISTRATION), then the log directories (INVALID_REGISTRATION), then the features
      (UNSUPPORTED_VERSION), and return the error of the first check that fails.`,
    why: 'The first error names the mistake that an operator has to correct first.',
    profile: 'internal',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.7' },
    seenBy: ['wire'],
    source: [`${CLUSTER}#registerBroker`],
  }),
  'REG-031': must({
    title: 'A repeated registration keeps the state of the broker',
    text: `BrokerRegistration with the incarnation id of an unfenced broker MUST keep the broker unfenced. It MUST NOT end
      a controlled shutdown.`,
    why: 'A broker that got no response retries the request. Its partitions must keep their leaders.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${CLUSTER}#registerBroker`, 'KIP-631', 'KAFKA-16757'],
  }),
  'REG-032': must({
    title: 'A broker that asks to be fenced is fenced',
    text: `For a heartbeat from an unfenced broker with want_fence=true and want_shut_down=false, the
      controller MUST return is_fenced=true and should_shut_down=false, and Metadata MUST NOT list the broker
      any more.`,
    why: 'The broker knows before its session expires that it cannot serve.',
    profile: 'internal',
    harm: 'other',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${HEARTBEATS}#calculateNextBrokerState`, 'KIP-631'],
  }),
  'REG-033': must({
    title: 'A broker that leads no partitions may stop at once',
    text: `For a heartbeat with want_shut_down=true from a broker that is fenced, or that leads no partition,
      the controller MUST return should_shut_down=true.`,
    why: 'No leadership has to move, so there is nothing to wait for.',
    profile: 'internal',
    harm: 'other',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${HEARTBEATS}#calculateNextBrokerState`, 'KIP-631'],
  }),
  'REG-034': must({
    title: 'A stopping leader waits until the other brokers know the new leaders',
    text: `For a heartbeat with want_shut_down=true from a broker whose partitions got new leaders, the
      controller MUST return should_shut_down=false until every other active broker has applied the metadata
      up to these leader changes.`,
    why: 'Clients that ask another broker for the leader would be sent to the process that has exited.',
    profile: 'internal',
    harm: 'other',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${HEARTBEATS}#calculateNextBrokerState`, 'KIP-631'],
  }),
  'REG-035': must({
    title: 'A heartbeat may report an offset beyond the end of the metadata log',
    text: `The controller MUST treat a heartbeat whose current_metadata_offset is beyond the end of the metadata log like one at
      its end.`,
    why: 'A controller that has just become active learns the high watermark later than brokers did from its predecessor.',
    profile: 'internal',
    harm: 'other',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${HEARTBEATS}#calculateNextBrokerState`],
  }),
  'REG-036': must({
    title: 'Only the active controller registers controllers',
    text: `A controller that is not active MUST answer NOT_CONTROLLER (41) to ControllerRegistration.`,
    why: 'The other controllers cannot write to the metadata log.',
    profile: 'internal',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${CLUSTER}#registerController`, 'KIP-919'],
  }),
  'REG-037': must({
    title: 'A feature cannot be set to a level that a registered controller does not support',
    text: `After ControllerRegistration was answered without an error, UpdateFeatures MUST return
      INVALID_UPDATE_VERSION (95) for a feature that the controller has not listed, and for a level outside
      the range that it has listed. A later registration with the same controller id MUST replace the earlier
      one.`,
    why: 'A standby controller that does not support the feature level could not read the metadata or take over.',
    profile: 'internal',
    harm: 'crash',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${CLUSTER}#registerController`, `${FEATURES}#reasonNotSupported`, 'KIP-919'],
  }),
  'REG-038': must({
    title: 'Every controller registers',
    text: `Each controller MUST register with the active controller when it starts. As long as a voter of
      controller.quorum.voters has never registered, UpdateFeatures MUST return INVALID_UPDATE_VERSION (95).`,
    why: 'Which levels a controller supports is known only from its registration.',
    profile: 'internal',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [
      'kafka@4.3.1:core/src/main/scala/kafka/server/ControllerRegistrationManager.scala',
      `${FEATURES}#reasonNotSupported`,
      'KIP-919',
    ],
  }),
  'REG-039': must({
    title: 'Controllers register from metadata.version 3.7 on',
    text: `While metadata.version is below 15 (3.7-IV0), ControllerRegistration MUST return UNSUPPORTED_VERSION (35).`,
    why: 'Releases before 3.7 cannot read the metadata record of a controller registration.',
    profile: 'internal',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.9' },
    seenBy: ['mechanism'],
    source: [`${CLUSTER}#registerController`, 'KIP-919'],
  }),
  'REG-040': must({
    title: 'UnregisterBroker removes the registration and keeps the replicas',
    text: `After UnregisterBroker for a broker that is down, DescribeCluster MUST NOT list it, not even as fenced.
      Its replicas MUST stay assigned to its id, and a broker with this id MUST be able to join again.`,
    why: 'A broker that is gone permanently would otherwise hold back upgrades of features.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'lifecycle'],
    source: [`${REPLICATION}#unregisterBroker`, 'KIP-631'],
    observed: ['4.3.1: as stated'],
  }),
  'REG-041': should({
    title: 'UnregisterBroker refuses an id that is not registered',
    text: `UnregisterBroker for an id that is not registered SHOULD get BROKER_ID_NOT_REGISTERED (102).`,
    why: 'The error tells an administrator that the broker id was mistyped.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${REPLICATION}#unregisterBroker`],
    observed: ['4.3.1: as stated'],
  }),
  'REG-042': must({
    title: 'A registered broker gets blocks of producer ids',
    text: `AllocateProducerIds MUST return STALE_BROKER_EPOCH (77) unless the broker is registered with this epoch.
      Otherwise it MUST return a block of at least one id that begins after all earlier blocks.`,
    why: 'Two producers with one id would have their batches treated as duplicates.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: ['KIP-730'],
  }),
  'REG-019': must({
    title: 'A broker reports its metadata offset in regular heartbeats',
    text: `A running broker MUST send a BrokerHeartbeat every broker.heartbeat.interval.ms, with its id, its broker epoch, the offset of
      the last committed metadata record that it has applied, and without want_fence and want_shut_down.`,
    why: 'The controller lets a broker shut down only when the heartbeats of all other brokers show that they have applied its leader changes.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${SERVER_PACKAGE}/BrokerLifecycleManager.java#sendBrokerHeartbeat`, 'KIP-631'],
  }),
  'REG-020': must({
    title: 'A broker creates a missing topic on behalf of the client',
    text: `A broker MUST send the CreateTopics for a missing topic of a Metadata request in an Envelope, and
      the CreateTopics for the internal topic of a coordinator without an Envelope.`,
    why: "The Envelope lets the controller apply the client's permissions and quotas. Internal topics are created regardless of those.",
    profile: 'internal',
    harm: 'other',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [
      'kafka@4.3.1:core/src/main/scala/kafka/server/AutoTopicCreationManager.scala#sendCreateTopicRequest',
      'KIP-590',
    ],
  }),
  'REG-021': must({
    title: 'A broker issues producer ids only from its own blocks',
    text: `A broker MUST send AllocateProducerIds with its id and broker epoch, and again after an error or a closed
      connection. It MUST issue the ids of the blocks that it has received without an error, in their order, and no others.`,
    why: "Producer ids outside a broker's own blocks belong to other brokers, so two producers could get the same id.",
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [
      'kafka@4.3.1:transaction-coordinator/src/main/java/org/apache/kafka/coordinator/transaction/ProducerIdManager.java',
      'KIP-730',
    ],
  }),
  'REG-022': must({
    title: 'A broker applies FenceBrokerRecord and UnfenceBrokerRecord from earlier releases',
    text: `After an UnfenceBrokerRecord a broker MUST list the broker that it names in Metadata, and after a FenceBrokerRecord it MUST
      NOT.`,
    why: 'Controllers before release 3.3 wrote FenceBrokerRecord and UnfenceBrokerRecord, and they stay in the metadata log of an upgraded cluster.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: ['kafka@4.3.1:metadata/src/main/java/org/apache/kafka/image/ClusterDelta.java', 'KIP-631'],
  }),
  'REG-043': must({
    title: 'Metadata shows the replicas of a lost broker as offline',
    text: `After a broker was killed or stopped, Metadata MUST eventually omit it from the brokers, and from version
      5 on list it in offline_replicas of its partitions. When it has returned, offline_replicas MUST eventually omit it.`,
    why: 'Operators use offline_replicas to distinguish a lost broker from a slow one.',
    profile: 'isr',
    harm: 'other',
    trigger: 'node-loss',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire', 'lifecycle'],
    source: ['KIP-112'],
  }),
  'REG-044': must({
    title: 'A controller failover leaves partitions unchanged',
    text: `If a cluster has several controllers and the active one is lost, the leader, the leader epoch and the ISR of
      each partition whose brokers are all running MUST stay as they are.`,
    why: 'A new controller that treats the brokers as failed makes every partition unavailable at once.',
    profile: 'isr',
    harm: 'client',
    trigger: 'node-loss',
    applies: { modes: ['kraft'], since: '3.3' },
    seenBy: ['wire', 'lifecycle'],
    source: [`${CLUSTER}#activate`],
  }),
  'REG-045': must({
    title: 'The controller keeps working after a broker was unregistered',
    text: `After UnregisterBroker the controller MUST still fence other brokers whose sessions expire, MUST pass over the
      replicas of the unregistered broker in an election, and MUST accept changes after its own restart.`,
    why: 'Replicas, the session and the metadata log still name a broker that has no registration.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${CLUSTER}#isActive`],
  }),
  'REG-046': must({
    title: 'A new process serves no partition from metadata that is older than its registration',
    text: `A broker that has started MUST NOT accept or serve records as a leader until it has applied the metadata up to
      its own registration.`,
    why: 'Older metadata may still name it as the leader, in an epoch whose last records it has lost in a crash.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'lifecycle'],
    source: ['kafka@4.3.1:core/src/main/scala/kafka/server/BrokerServer.scala#startup', 'KIP-631'],
  }),
  'REG-047': must({
    title: 'A refused registration does not renew a session',
    text: `When the registered process of a broker sends no more heartbeats, BrokerRegistration of a new process MUST succeed
      after broker.session.timeout.ms, however often it was refused meanwhile.`,
    why: 'A broker that restarts after a crash repeats its registration. If that renewed the session of its former process, it could never join.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'time'],
    source: [`${CLUSTER}#registerBroker`, 'KIP-631'],
  }),
});
