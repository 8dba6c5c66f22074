/**
 * BrokerRegistration: decides whether a process may register with this broker id, and assigns its broker
 * epoch.
 *
 * Shape   a pure function of the request and the view. The caller says whether the previous process still has
 *         a session.
 * Units   the broker epoch is the offset of the record, so every later registration has a larger one.
 * Errors  INCONSISTENT_CLUSTER_ID for another cluster, DUPLICATE_BROKER_REGISTRATION while the last process
 *         has a session, BROKER_ID_NOT_REGISTERED for a broker of the other mode, INVALID_REGISTRATION for
 *         log directories that are missing, repeated or another broker's and for a record larger than a
 *         batch, UNSUPPORTED_VERSION for a feature of the cluster that the broker does not support.
 * Source  kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/ClusterControlManager.java#registerBroker;
 *         KIP-631, KIP-966; the order of checks as Apache Kafka 4.3.1 answers
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Messages } from '../../core/protocol/codec.ts';
import type { ClusterView } from '../controller/cluster-view.ts';
import type { Decision } from '../controller/decision.ts';
import { withoutBroker } from '../controller/partition-changes.ts';
import { checkBatchSize } from '../controller/record-bounds.ts';
import type { MetadataImage } from '../metadata/image.ts';
import { migrationStateOf, migrationStates } from '../metadata/migration-state.ts';
import type { MetadataRecord } from '../metadata/records.ts';
import { fenceRecords, registerRecord } from './registration.ts';

export type RegistrationRequest = Messages['BrokerRegistrationRequest'];

export interface Registered {
  readonly errorCode: number;
  /** −1 after an error. */
  readonly brokerEpoch: number;
}

export interface RegistrationContext {
  readonly clusterId: string;
  readonly hasSession: boolean;
  /** `zookeeper.metadata.migration.enable` */
  readonly migrates?: boolean | undefined;
  /**
   * OURS: a node that is the whole cluster accepts its own broker, also on a log of Apache Kafka with
   * features that it does not serve.
   */
  readonly isOwn?: boolean;
}

/** Ids below it mean "unassigned", "lost" and the like. */
const RESERVED_DIRECTORY = /^0{30}/;

/**
 * Validates a registration, and returns the broker epoch and the records. A new process gets a new epoch and
 * is fenced; a repeated request of the same process keeps its epoch and state.
 */
export function decideRegistration(
  request: RegistrationRequest,
  view: ClusterView,
  nextOffset: number,
  context: RegistrationContext,
): Decision<Registered> {
  const { brokerId, incarnationId } = request;
  const known = view.image.brokers.get(brokerId);
  const isSame = known?.incarnationId === incarnationId; // GUA-012, GUA-085
  const errorCode =
    context.isOwn === true ? errorCodes.NONE : checkRegistration(request, view.image, context, isSame);
  if (errorCode !== errorCodes.NONE) return { result: { errorCode, brokerEpoch: -1 }, records: [] };

  const cleanUp = known === undefined || isSame ? [] : endPreviousIncarnation(request, view, known.epoch);
  const brokerEpoch = isSame ? known.epoch : nextOffset + cleanUp.length; // REG-002
  const state = isSame ? known : { fenced: true, inControlledShutdown: false }; // REG-002, REG-031

  const registration = registerRecord(view.image, {
    brokerId,
    isMigratingZkBroker: request.isMigratingZkBroker,
    incarnationId,
    brokerEpoch,
    endPoints: request.listeners,
    features: request.features,
    rack: request.rack,
    fenced: state.fenced,
    inControlledShutdown: state.inControlledShutdown,
    logDirs: [...request.logDirs].sort(),
  });

  if (checkBatchSize([registration]) !== undefined)
    return { result: { errorCode: errorCodes.INVALID_REGISTRATION, brokerEpoch: -1 }, records: [] };
  return { result: { errorCode, brokerEpoch }, records: [...cleanUp, registration] };
}

/** The error code of the first check that a registration fails, or NONE. @requirement REG-030 */
function checkRegistration(
  request: RegistrationRequest,
  image: MetadataImage,
  context: RegistrationContext,
  isSame: boolean,
): number {
  const { brokerId, clusterId, logDirs } = request;
  if (clusterId !== context.clusterId) return errorCodes.INCONSISTENT_CLUSTER_ID; // REG-001
  // Two processes with one id would both act as the replicas of this broker.
  if (context.hasSession && !isSame) return errorCodes.DUPLICATE_BROKER_REGISTRATION; // REG-003
  if (isRefusedByMigration(request, image, context)) return errorCodes.BROKER_ID_NOT_REGISTERED;
  if (!areOwnDirectories(logDirs, brokerId, image)) return errorCodes.INVALID_REGISTRATION; // REG-001
  return supportsFeatures(request, image) ? errorCodes.NONE : errorCodes.UNSUPPORTED_VERSION; // REG-001
}

/**
 * The records that take the leaderships from the previous process of a broker. After an unclean stop they
 * also remove it from the eligible leaders.
 */
function endPreviousIncarnation(
  { brokerId, previousBrokerEpoch }: RegistrationRequest,
  view: ClusterView,
  lastEpoch: number,
): MetadataRecord[] {
  // After an unclean stop the broker may lack committed records, so it must not stay eligible as leader.
  const isClean = Number(previousBrokerEpoch) === lastEpoch;
  // Partitions keep their eligible leaders when the feature is disabled.
  const mayBeEligible =
    view.keepsEligibleLeaders ||
    [...view.partitionsOf(brokerId)].some(({ partition }) => partition.eligibleLeaders?.includes(brokerId));
  // ELE-015: after a crash, the registration record that follows marks the broker as fenced.
  return isClean || !mayBeEligible
    ? fenceRecords(view, brokerId)
    : withoutBroker(view, brokerId, { hasCrashed: true });
}

/**
 * Whether the broker names at least one directory id, and none is repeated, reserved or registered by another
 * broker.
 */
function areOwnDirectories(logDirs: readonly string[], brokerId: number, image: MetadataImage): boolean {
  const others = [...image.brokers.values()].filter(({ id }) => id !== brokerId);
  const isTaken = (id: string): boolean => others.some((broker) => broker.logDirs.includes(id));
  const isSound = logDirs.length > 0 && new Set(logDirs).size === logDirs.length;
  return isSound && !logDirs.some((id) => RESERVED_DIRECTORY.test(id) || isTaken(id));
}

/** Whether the broker supports the cluster's level of every feature. */
function supportsFeatures({ features }: RegistrationRequest, image: MetadataImage): boolean {
  return [...image.features].every(([name, level]) => {
    const range = features.find((feature) => feature.name === name);
    return range !== undefined && range.minSupportedVersion <= level && level <= range.maxSupportedVersion;
  });
}

/**
 * Whether the state of the migration forbids this registration. A ZooKeeper broker may register only with a
 * controller that migrates, and a KRaft broker not before the metadata is copied.
 */
function isRefusedByMigration(
  { isMigratingZkBroker }: RegistrationRequest,
  image: MetadataImage,
  context: RegistrationContext,
): boolean {
  const isAwaited = isMigratingZkBroker
    ? context.migrates === true // MIG-017
    : migrationStateOf(image) !== migrationStates.preMigration; // MIG-004
  return !isAwaited;
}
