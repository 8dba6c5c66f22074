/**
 * A library's decision is compared with that of Apache Kafka, but a correct one may differ where no
 * requirement decides. These tables say which requirement determines each field of an answer, and when a
 * field is free. A *vector* is one recorded example, with the answer of Apache Kafka.
 *
 * Shape   a field is its path without the indexes of lists, such as `state.brokers.epoch`. An entry also
 *         covers the fields below it. The `checks` of a vector come before both tables.
 */
import { isDeepStrictEqual } from 'node:util';
import {
  INELIGIBLE_REPLICA,
  NONE,
  OPERATION_NOT_ATTEMPTED,
} from '../../../spec/protocol/generated/error-codes.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { DecisionName } from '../../driver/library/decisions.ts';
import type { LibraryArgs, LibraryOk } from '../../driver/library/operations.ts';

const refusals: readonly number[] = [INELIGIBLE_REPLICA, OPERATION_NOT_ATTEMPTED];

type Requirements = Readonly<Record<string, RequirementId>>;

/**
 * The requirement for each field of a partition's state. The leader comes first, because the other fields
 * depend on it.
 */
const ofPartition: Requirements = {
  'state.partition.leader': 'ELE-003',
  'state.partition.isr': 'ISR-008',
  'state.partition.partitionEpoch': 'ELE-006',
  'state.partition.leaderRecoveryState': 'ELE-026',
  'state.partition.replicas': 'RAS-003',
  'state.partition.addingReplicas': 'RAS-003',
  'state.partition.removingReplicas': 'RAS-003',
  'state.partition.leaderEpoch': 'ELE-005',
  'state.partition.eligibleLeaderReplicas': 'ELE-029',
  'state.partition.lastKnownElr': 'ELE-029',
};

/** The fields of each operation, in the order in which they are compared. */
export const requirementsOfFields: Readonly<Record<DecisionName, Requirements>> = {
  'controller.registerBroker': {
    'response.errorCode': 'REG-001',
    'response.brokerEpoch': 'REG-002',
    'state.brokers.state': 'REG-004',
    'state.brokers': 'REG-002',
    ...ofPartition,
  },
  'controller.heartbeats': {
    'response.errorCode': 'FEN-002',
    'response.shouldShutDown': 'REG-033',
    response: 'REG-004',
    'state.brokers': 'REG-004',
    ...ofPartition,
  },
  'controller.expireSession': { 'state.brokers': 'REG-005', ...ofPartition },
  'controller.alterPartition': {
    'response.errorCode': 'ELE-025',
    ...ofPartition,
    'state.partition.isr': 'ELE-025',
    'state.partition.partitionEpoch': 'ELE-025',
    'state.partition.leaderRecoveryState': 'ELE-014',
    'state.brokers': 'ELE-025',
    response: 'ELE-025',
  },
  'controller.electLeader': {
    response: 'ELE-027',
    'state.brokers': 'ELE-027',
    ...ofPartition,
    'state.partition.isr': 'ELE-027',
  },
  'controller.replaceBroker': ofPartition,
  'controller.decideCopies': { response: 'ELE-010', state: 'FEN-005' },
  'quorum.vote': {
    'response.errorCode': 'QUO-052',
    'response.voteGranted': 'QUO-055',
    'state.votedId': 'QUO-001',
    state: 'QUO-067',
    response: 'QUO-067',
  },
  'quorum.commit': { response: 'QUO-005', state: 'QUO-081' },
  'quorum.needsSnapshot': { response: 'QUO-096', state: 'QUO-096' },
  'broker.leaderAndIsr': {
    response: 'CTL-016',
    'state.controllerEpoch': 'CTL-011',
    'state.topicId': 'CTL-013',
    'state.partitions': 'CTL-015',
  },
  'leader.replicate': {
    'response.divergingEpoch': 'REP-010',
    'response.proposedIsr': 'ISR-006',
    response: 'REP-009',
    'state.isr': 'ISR-006',
    'state.logEndOffset': 'ISR-021',
    'state.highWatermark': 'REP-009',
  },
  'follower.applyFetch': {
    'state.logEndOffset': 'REP-001',
    'state.highWatermark': 'REP-012',
    'response.logStartOffset': 'REP-012',
    response: 'REP-011',
  },
  'follower.receiveFetch': {
    'state.logEndOffset': 'REP-004',
    'state.highWatermark': 'REP-012',
    response: 'REP-011',
  },
};

/** A request with the answers of Apache Kafka and of the library. `index` is the place of a list entry. */
type Comparison<Name extends DecisionName> = LibraryArgs<Name> & {
  readonly expected: LibraryOk<Name>;
  readonly actual: LibraryOk<Name>;
  readonly index: number;
};

export interface FreeDecisionFields {
  readonly operations: readonly DecisionName[];
  readonly fields: readonly string[];
  /** A sentence for the page of operations. */
  readonly why: string;
  /** Whether the library's value is allowed, although it differs from that of Apache Kafka. */
  allows(comparison: never): boolean;
}

const free = <Name extends DecisionName>(
  operations: readonly Name[],
  fields: readonly string[],
  why: string,
  allows: (comparison: Comparison<Name>) => boolean,
): FreeDecisionFields => ({ operations, fields, why, allows });

/**
 * Whether the replicas in the ISR and in the open proposal have all records below `offset` after the event at
 * `index`, and the ISR has its minimum.
 */
function isReplicated(
  { config, state, input, expected, index }: Comparison<'leader.replicate'>,
  offset: bigint,
): boolean {
  const ends = new Map([[config.brokerId, BigInt(state.logEndOffset)]]);
  let [isr, proposed] = [state.isr, state.isr];
  for (const [at, event] of input.slice(0, index + 1).entries()) {
    const { errorCode, divergingEpoch, proposedIsr } = expected.response[at]!;
    if (errorCode !== NONE || divergingEpoch) continue;
    if (event.event === 'append') ends.set(config.brokerId, ends.get(config.brokerId)! + 1n);
    if (event.event === 'fetch') ends.set(event.replicaId, BigInt(event.fetchOffset));
    if (event.event === 'answer' && event.errorCode === NONE) isr = proposed;
    if (event.event === 'answer' && refusals.includes(event.errorCode)) proposed = isr;
    proposed = proposedIsr ?? proposed;
  }

  const hasMinimum = isr.length >= Math.min(config.minInsyncReplicas, config.replicas.length);
  return hasMinimum && [...isr, ...proposed].every((id) => (ends.get(id) ?? -1n) >= offset);
}

export const freeDecisionFields: readonly FreeDecisionFields[] = [
  free(
    ['controller.registerBroker'],
    ['response.brokerEpoch', 'state.brokers.epoch'],
    'A new process may get any higher broker epoch. The state and the response must have the same one.',
    ({ state, input, expected, actual }) => {
      const known = state.brokers.find(({ id }) => id === input.brokerId);
      const { brokerEpoch } = actual.response;
      const isNew = expected.response.errorCode === 0 && known?.incarnationId !== input.incarnationId;
      const isStored = expected.state.brokers.every(
        ({ id, epoch }, at) =>
          actual.state.brokers[at]?.epoch === (id === input.brokerId ? brokerEpoch : epoch),
      );
      return isNew && isStored && BigInt(brokerEpoch) > BigInt(known?.epoch ?? -1);
    },
  ),
  free(
    [
      'controller.registerBroker',
      'controller.heartbeats',
      'controller.expireSession',
      'controller.electLeader',
      'controller.replaceBroker',
    ],
    ['state.partition.partitionEpoch'],
    'A change of the partition may raise its partition epoch by more than one.',
    ({ state, expected, actual }) =>
      [expected, actual].every(
        (after) => after.state.partition.partitionEpoch > state.partition.partitionEpoch,
      ),
  ),
  free(
    ['controller.registerBroker', 'controller.heartbeats'],
    ['state.partition.partitionEpoch'],
    'Another order of the same eligible leader replicas may count as a change, as it does in Apache Kafka for some broker ids.',
    ({ state: { partition }, actual }) =>
      partition.eligibleLeaderReplicas.length > 1 &&
      actual.state.partition.partitionEpoch === partition.partitionEpoch + 1,
  ),
  free(
    ['controller.heartbeats'],
    ['response.isCaughtUp', 'response.isFenced', 'response.shouldShutDown'],
    'After an error the flags of a response have no meaning.',
    ({ expected, index }) => expected.response[index]!.errorCode !== 0,
  ),
  free(
    ['quorum.vote'],
    ['response.leaderId', 'response.leaderEpoch'],
    'After an error other than FENCED_LEADER_EPOCH the response need not name the leader and its epoch.',
    ({ expected }) => expected.response.errorCode !== 0,
  ),
  free(
    ['quorum.commit'],
    ['state.followers'],
    'The leader need not remember an observer.',
    ({ config, state, input, actual }) =>
      !config.voters.includes(input.replicaId) && isDeepStrictEqual(actual.state, state),
  ),
  free(
    ['broker.leaderAndIsr'],
    ['response.partitions'],
    'After an error of the whole request the results of its partitions have no meaning.',
    ({ expected }) => expected.response.errorCode !== 0,
  ),
  free(
    ['broker.leaderAndIsr'],
    ['state.partitions'],
    'If a request names a partition twice, either entry may count.',
    ({ input: { partitions } }) =>
      new Set(partitions.map(({ partition }) => partition)).size < partitions.length,
  ),
  free(
    ['broker.leaderAndIsr'],
    ['state.partitions'],
    'With the leader −1 a broker may adopt both that leader and its epoch, or keep both as Apache Kafka does.',
    ({ input, expected, actual }) => {
      const adopted = expected.state.partitions.map((known) => {
        const told = input.partitions.find(
          ({ partition, leader }) => partition === known.partition && leader < 0,
        );
        return told ? { ...known, leader: -1, leaderEpoch: told.leaderEpoch } : known;
      });
      return isDeepStrictEqual(actual.state.partitions, adopted);
    },
  ),
  free(
    ['leader.replicate'],
    ['response.proposedIsr'],
    'After an error that says that its metadata is out of date, the leader may send the same proposal again, or wait.',
    ({ input, actual, index }) => {
      const event = input[index]!;
      const { proposedIsr } = actual.response[index]!;
      const open = actual.response.slice(0, index).findLast((outcome) => outcome.proposedIsr)?.proposedIsr;
      const isError = event.event === 'answer' && event.errorCode !== 0;
      return isError && (proposedIsr === null || isDeepStrictEqual(proposedIsr, open));
    },
  ),
  free(
    ['leader.replicate'],
    ['response.highWatermark'],
    'The high watermark need not wait for a follower that is neither in the ISR nor proposed, and may be recomputed after any event.',
    (comparison) => {
      const { expected, actual, index } = comparison;
      const highWatermark = BigInt(actual.response[index]!.highWatermark);
      return (
        highWatermark > BigInt(expected.response[index]!.highWatermark) &&
        isReplicated(comparison, highWatermark)
      );
    },
  ),
  free(
    ['follower.applyFetch'],
    ['state.highWatermark'],
    'A follower that has records of the diverging epoch may adopt the high watermark of that response, up to its new log end offset.',
    ({ config, input, actual: { state } }) => {
      const hasEpoch = config.epochs.some(
        ({ leaderEpoch }) => leaderEpoch === input.divergingEpoch?.leaderEpoch,
      );
      const isInLog = BigInt(input.highWatermark) < BigInt(state.logEndOffset);
      return hasEpoch && state.highWatermark === (isInLog ? input.highWatermark : state.logEndOffset);
    },
  ),
  free(
    ['follower.receiveFetch'],
    ['state.logEndOffset', 'response.fetchOffset', 'response.lastFetchedEpoch'],
    'A follower that refuses a batch may append the ones before it.',
    ({ config, state, input: { sentInEpoch, batches }, actual }) => {
      const endOf = (at: number): bigint =>
        at < 0 ? BigInt(state.logEndOffset) : BigInt(batches[at]!.lastOffset) + 1n;
      const refused = batches.findIndex(
        ({ isIntact, baseOffset }, at) => !isIntact || BigInt(baseOffset) < endOf(at - 1),
      );
      if (sentInEpoch !== config.leaderEpoch || refused < 1) return false;

      const { fetchOffset, lastFetchedEpoch } = actual.response;
      const isAtEnd = [actual.state.logEndOffset, fetchOffset].every(
        (end) => BigInt(end) === endOf(refused - 1),
      );
      return isAtEnd && lastFetchedEpoch === batches[refused - 1]!.leaderEpoch;
    },
  ),
];

/** The choices that only the models meet, because no vector has their situation. */
const choicesInModels: Readonly<Record<string, readonly string[]>> = {
  'controller.heartbeats': [
    'A broker that was already in a controlled shutdown may stop at once, or wait for the others.',
  ],
  'controller.alterPartition': [
    'If several errors apply, any of them may be returned, except that STALE_BROKER_EPOCH comes first and INELIGIBLE_REPLICA after the errors of epochs.',
  ],
  'leader.replicate': [
    'A `wait` may propose to remove a follower that has lagged for more than `replicaLagTimeMaxMs`, and must after one and a half times that.',
  ],
  'follower.applyFetch': ['A follower may keep its high watermark if that of its leader is lower.'],
};

/** Says in which situations an operation has more than one correct answer. */
export const freedomsOf = (operation: string): string[] =>
  freeDecisionFields
    .filter(({ operations }) => operations.some((each) => each === operation))
    .map(({ why }) => why)
    .concat(choicesInModels[operation] ?? []);
