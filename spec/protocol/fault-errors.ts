/**
 * The errors with which each API may answer a valid request while brokers fail and return (GUA-094).
 *
 * Source  the response handlers of the Java client and of librdkafka. An error is listed if both go on after
 *         it, or if Apache Kafka returns it. Either client gives up after others, although the protocol marks
 *         some of them as retriable. Measured with Java 4.3.1 and librdkafka 2.16: after REQUEST_TIMED_OUT
 *         both go on for FindCoordinator and InitProducerId; librdkafka also for AddOffsetsToTxn, but not for
 *         AddPartitionsToTxn and EndTxn. Older Java clients may give up.
 */
import type { ErrorName } from './errors.ts';

type Errors = readonly ErrorName[];

const ofLeader: Errors = [
  'NOT_LEADER_OR_FOLLOWER',
  'UNKNOWN_TOPIC_OR_PARTITION',
  'UNKNOWN_TOPIC_ID',
  'REPLICA_NOT_AVAILABLE',
  'KAFKA_STORAGE_ERROR',
];
const ofReader: Errors = [...ofLeader, 'FENCED_LEADER_EPOCH', 'UNKNOWN_LEADER_EPOCH', 'OFFSET_NOT_AVAILABLE'];
const moved: Errors = ['NOT_COORDINATOR', 'COORDINATOR_NOT_AVAILABLE'];
const ofCoordinator: Errors = [...moved, 'COORDINATOR_LOAD_IN_PROGRESS'];
const ofCommit: Errors = [...ofCoordinator, 'REQUEST_TIMED_OUT', 'UNKNOWN_TOPIC_OR_PARTITION'];
const ofTransaction: Errors = [...ofCoordinator, 'CONCURRENT_TRANSACTIONS'];

export const faultErrors = {
  Metadata: [
    'LEADER_NOT_AVAILABLE',
    'UNKNOWN_TOPIC_OR_PARTITION',
    'REPLICA_NOT_AVAILABLE',
    'LISTENER_NOT_FOUND',
  ],
  Produce: [
    ...ofLeader,
    ...ofCoordinator,
    'LEADER_NOT_AVAILABLE',
    'REQUEST_TIMED_OUT',
    'NOT_ENOUGH_REPLICAS',
    'NOT_ENOUGH_REPLICAS_AFTER_APPEND',
  ],
  // The Java consumer only logs UNKNOWN_SERVER_ERROR, but throws after LEADER_NOT_AVAILABLE and
  // REQUEST_TIMED_OUT.
  Fetch: [...ofReader, 'UNKNOWN_SERVER_ERROR'],
  ListOffsets: [...ofReader, 'LEADER_NOT_AVAILABLE', 'REQUEST_TIMED_OUT'],
  OffsetForLeaderEpoch: [...ofReader, 'LEADER_NOT_AVAILABLE', 'REQUEST_TIMED_OUT'],
  FindCoordinator: [...ofCoordinator, 'REQUEST_TIMED_OUT'],
  JoinGroup: ofCoordinator,
  // Java 4.3.1 throws after COORDINATOR_LOAD_IN_PROGRESS, although Apache Kafka returns it (FAULT-23).
  SyncGroup: moved,
  Heartbeat: ofCoordinator,
  OffsetCommit: ofCommit,
  OffsetFetch: [...ofCoordinator, 'UNKNOWN_TOPIC_OR_PARTITION', 'UNSTABLE_OFFSET_COMMIT'],
  InitProducerId: [...ofTransaction, 'REQUEST_TIMED_OUT'],
  AddPartitionsToTxn: [...ofTransaction, 'UNKNOWN_TOPIC_OR_PARTITION'],
  AddOffsetsToTxn: [...ofTransaction, 'REQUEST_TIMED_OUT'],
  TxnOffsetCommit: ofCommit,
  EndTxn: ofTransaction,
} as const satisfies Record<string, Errors>;

/**
 * These say that a member, a transaction or records are gone. Other requirements say when a fault may cause
 * that.
 */
export const errorsOfLostState: Errors = [
  'UNKNOWN_MEMBER_ID',
  'ILLEGAL_GENERATION',
  'REBALANCE_IN_PROGRESS',
  'PRODUCER_FENCED',
  'INVALID_PRODUCER_EPOCH',
  'INVALID_PRODUCER_ID_MAPPING',
  'INVALID_TXN_STATE',
  'TRANSACTION_ABORTABLE',
  'UNKNOWN_PRODUCER_ID',
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  'DUPLICATE_SEQUENCE_NUMBER',
  'OFFSET_OUT_OF_RANGE',
];
