/**
 * Goal:   brokers register, stay, leave and change partitions as at the controller of Apache Kafka 4.3.1.
 * Method: pure decisions over an image of three brokers and one topic; what a decision writes is applied
 *         before the next.
 */
import { beforeEach, expect, test } from 'vitest';
import { errorName } from '../../../spec/protocol/errors.ts';
import { newestRelease } from '../../../spec/protocol/releases.ts';
import { type BrokerState, decideHeartbeat, nextState } from '../membership/heartbeat.ts';
import { decideRegistration, type RegistrationRequest } from '../membership/register-broker.ts';
import { fenceRecords, unfenceRecords } from '../membership/registration.ts';
import { MetadataLoader } from '../metadata/loader.ts';
import type { MetadataRecord } from '../metadata/records.ts';
import { activationRecords } from './activation.ts';
import { type AlterPartitionRequest, decideAlterPartition } from './alter-partition.ts';
import { ClusterView } from './cluster-view.ts';
import type { Decision } from './decision.ts';
import { decideElectLeaders } from './elect-leaders.ts';
import { offlineDirectoryRecords } from './log-directories.ts';
import { clearElrRecords, keptCandidateRecords, oneMinIsrRecords } from './min-isr-changes.ts';
import { partitionRecord } from './partition-record.ts';
import { decideReassignments, listReassignments } from './reassignments.ts';

const CLUSTER_ID = 'cluster';
const TOPIC_ID = 'cc'.repeat(16);
let loader: MetadataLoader;
let view: ClusterView;

function apply(records: readonly MetadataRecord[]): void {
  const baseOffset = loader.image.nextOffset;
  view.follow(loader.apply({ baseOffset, nextOffset: baseOffset + records.length, records }));
}

function decided<Result>({ result, records }: Decision<Result>): Result {
  apply(records);
  return result;
}

const registration = (brokerId: number, more: Partial<RegistrationRequest> = {}): RegistrationRequest => ({
  brokerId,
  clusterId: CLUSTER_ID,
  incarnationId: `a${brokerId}`.repeat(16),
  listeners: [],
  features: [
    { name: 'metadata.version', minSupportedVersion: 7, maxSupportedVersion: 30 },
    { name: 'eligible.leader.replicas.version', minSupportedVersion: 0, maxSupportedVersion: 1 },
    { name: 'group.version', minSupportedVersion: 0, maxSupportedVersion: 1 },
    { name: 'transaction.version', minSupportedVersion: 0, maxSupportedVersion: 2 },
  ],
  rack: null,
  isMigratingZkBroker: false,
  logDirs: [`d${brokerId}`.repeat(16)],
  previousBrokerEpoch: -1,
  ...more,
});

function register(request: RegistrationRequest, hasSession = false) {
  const context = { clusterId: CLUSTER_ID, hasSession };
  return decided(decideRegistration(request, view, loader.image.nextOffset, context));
}

const epochOf = (broker: number): number => loader.image.brokers.get(broker)!.epoch;
const partition = () => loader.image.topicsById.get(TOPIC_ID)!.partitions.get(0)!;

beforeEach(() => {
  loader = new MetadataLoader();
  view = new ClusterView(loader.image, { valueOf: (overrides, name) => overrides.get(name) ?? null });
  apply(activationRecords(loader.image, newestRelease, true));
  for (const id of [1, 2, 3]) {
    register(registration(id));
    apply(unfenceRecords(view, id));
  }
  const topic = { type: 'TopicRecord', version: 0, value: { name: 't', topicId: TOPIC_ID } } as const;
  apply([topic, partitionRecord(TOPIC_ID, 0, [1, 2], loader.image)]);
});

const minimum = (value: string | null, resourceType = 2, resourceName = 't'): MetadataRecord => ({
  type: 'ConfigRecord',
  version: 0,
  value: { resourceType, resourceName, name: 'min.insync.replicas', value },
});
const eligibleLeadersAt = (featureLevel: number): MetadataRecord => ({
  type: 'FeatureLevelRecord',
  version: 0,
  value: { name: 'eligible.leader.replicas.version', featureLevel },
});

test('ELE-031: enabling eligible leaders removes the minimum of a broker that is not registered', () => {
  apply([eligibleLeadersAt(0), minimum('2', 4, ''), minimum('1', 4, '9')]);
  expect(oneMinIsrRecords([eligibleLeadersAt(1)], loader.image, 1)).toEqual([minimum(null, 4, '9')]);
});

test.for([[2], [2, 1]])(
  'ELE-015: a crash ends eligibility after the feature was disabled, fenced %j',
  (fenced) => {
    apply([minimum('2')]);
    for (const id of fenced) apply(fenceRecords(view, id));
    apply([eligibleLeadersAt(0)]);
    expect(partition().eligibleLeaders).toContain(2);

    register(registration(2, { incarnationId: 'bb'.repeat(16) }));
    expect(partition().eligibleLeaders).toEqual(fenced.slice(1));
  },
);

test.for([
  [minimum('3'), [1, 2]],
  [minimum('1'), [1]],
  [minimum(null), [1]],
  [minimum('1', 4, ''), [1, 2]],
] as const)(
  'a partition without a leader keeps its candidates after change %#',
  ([change, eligibleLeaders]) => {
    apply([minimum('1', 4, ''), minimum('2')]);
    for (const id of [2, 1]) apply(fenceRecords(view, id));

    const records = [change, ...clearElrRecords([change], loader.image)];
    apply([
      ...records,
      ...keptCandidateRecords(records, loader.image, { valueOf: (overrides, name) => overrides.get(name) }),
    ]);
    expect(partition()).toMatchObject({ leader: -1, eligibleLeaders, lastKnownLeaders: [1] });
  },
);

test.each<[string, Partial<RegistrationRequest>, boolean, string]>([
  ['another cluster', { clusterId: 'other' }, false, 'INCONSISTENT_CLUSTER_ID'],
  ['no log directory', { logDirs: [] }, false, 'INVALID_REGISTRATION'],
  ["another broker's directory", { logDirs: ['d2'.repeat(16)] }, false, 'INVALID_REGISTRATION'],
  ['a directory twice', { logDirs: ['e1'.repeat(16), 'e1'.repeat(16)] }, false, 'INVALID_REGISTRATION'],
  ['a feature that is not supported', { features: [] }, false, 'UNSUPPORTED_VERSION'],
  [
    'another process, while the last one has a session',
    { incarnationId: 'b1'.repeat(16) },
    true,
    'DUPLICATE_BROKER_REGISTRATION',
  ],
  ['another process, after the last one', { incarnationId: 'b1'.repeat(16) }, false, 'NONE'],
  ['the same process again', {}, true, 'NONE'],
])('REG-001, REG-003: %s', (_, more, hasSession, error) => {
  expect(errorName(register(registration(1, more), hasSession).errorCode)).toBe(error);
});

test('REG-002: a new process gets a larger epoch and is fenced, the same one stays as it is', () => {
  const first = epochOf(1);
  expect(register(registration(1), true).brokerEpoch).toBe(first);
  expect(loader.image.brokers.get(1)?.fenced).toBe(false);
  const second = register(registration(1, { incarnationId: 'b1'.repeat(16) }));
  expect(second.brokerEpoch).toBeGreaterThan(first);
  expect(loader.image.brokers.get(1)?.fenced).toBe(true);
  expect(partition()).toMatchObject({ leader: 2, isr: [2], leaderEpoch: 1 });
});

test.each([
  ['clean', true, { leader: 2, isr: [2] }],
  ['unclean', false, { leader: -1, isr: [] }],
])('REG-013: after a %s stop a broker is or is no eligible leader', (_, isClean, after) => {
  apply(fenceRecords(view, 1));
  const epoch = epochOf(2);
  apply(fenceRecords(view, 2));
  expect(partition()).toMatchObject({ leader: -1, isr: [], eligibleLeaders: [2] });
  apply([
    {
      type: 'PartitionChangeRecord',
      version: 2,
      value: { partitionId: 0, topicId: TOPIC_ID, isr: null, leader: -2, replicas: null, lastKnownElr: [] },
    },
  ]);
  const previousBrokerEpoch = isClean ? epoch : -1;
  register(registration(2, { incarnationId: 'b2'.repeat(16), previousBrokerEpoch }));
  apply(unfenceRecords(view, 2));
  expect(partition()).toMatchObject(after);
});

test('ELE-015: a broker that has crashed is no eligible leader, also if it was not fenced before', () => {
  apply(fenceRecords(view, 1));
  register(registration(2, { incarnationId: 'b2'.repeat(16) }));
  expect(partition()).toMatchObject({ leader: -1, isr: [], eligibleLeaders: [], lastKnownLeaders: [2] });
});

const input = { wantFence: false, wantShutDown: false, isCaughtUp: true, leads: false, othersKnow: true };

test.each<[BrokerState, Partial<typeof input>, BrokerState]>([
  ['FENCED', {}, 'UNFENCED'],
  ['FENCED', { isCaughtUp: false }, 'FENCED'],
  ['FENCED', { wantFence: true }, 'FENCED'],
  ['FENCED', { wantShutDown: true }, 'SHUTDOWN_NOW'],
  ['UNFENCED', {}, 'UNFENCED'],
  ['UNFENCED', { wantFence: true }, 'FENCED'],
  ['UNFENCED', { wantShutDown: true }, 'SHUTDOWN_NOW'],
  ['UNFENCED', { wantShutDown: true, leads: true }, 'CONTROLLED_SHUTDOWN'],
  ['CONTROLLED_SHUTDOWN', { leads: true }, 'CONTROLLED_SHUTDOWN'],
  ['CONTROLLED_SHUTDOWN', { othersKnow: false }, 'CONTROLLED_SHUTDOWN'],
  ['CONTROLLED_SHUTDOWN', {}, 'SHUTDOWN_NOW'],
])('REG-004, REG-006: %s with %j becomes %s', (state, more, next) => {
  expect(nextState(state, { ...input, ...more })).toBe(next);
});

test('FEN-002: a heartbeat with another epoch is refused', () => {
  const beat = (brokerId: number, brokerEpoch: number) => {
    const wants = { wantFence: false, wantShutDown: false, offlineLogDirs: [], cordonedLogDirs: null };
    const request = { brokerId, brokerEpoch, currentMetadataOffset: 99, ...wants };
    return errorName(decideHeartbeat(request, view, true).result.answer.errorCode);
  };
  const epoch = epochOf(1);
  expect([beat(1, epoch), beat(1, epoch - 1), beat(1, epoch + 1), beat(9, -1)]).toEqual([
    'NONE',
    ...Array(3).fill('STALE_BROKER_EPOCH'),
  ]);
});

test('FEN-002: the failed directory of an earlier process takes no replica offline', () => {
  const recordsFor = (brokerEpoch) =>
    offlineDirectoryRecords({ brokerId: 1, brokerEpoch, offlineLogDirs: ['d1'.repeat(16)] }, view);
  expect(recordsFor(epochOf(1))).not.toEqual([]);
  expect(recordsFor(epochOf(1) - 1)).toEqual([]);
});

interface Asked {
  readonly sender?: number;
  readonly leaderEpoch?: number;
  readonly partitionEpoch?: number;
  readonly isr?: readonly number[];
  readonly epochs?: Readonly<Record<number, number>>;
}

function alter({ sender = 1, isr = [1], epochs = {}, ...more }: Asked) {
  const newIsrWithEpochs = isr.map((id) => ({ brokerId: id, brokerEpoch: epochs[id] ?? -1 }));
  const { leaderEpoch, partitionEpoch } = partition();
  const wanted = {
    partitionIndex: 0,
    leaderEpoch,
    partitionEpoch,
    newIsr: [],
    newIsrWithEpochs,
    leaderRecoveryState: 0,
    ...more,
  };
  const topics = [{ topicName: '', topicId: TOPIC_ID, partitions: [wanted] }];
  const request: AlterPartitionRequest = { brokerId: sender, brokerEpoch: epochOf(sender), topics };
  const { errorCode, ...rest } = decided(decideAlterPartition(request, view)).topics[0]!.partitions[0]!;
  return { error: errorName(errorCode), ...rest };
}

test('a leader changes the ISR, and learns the new partition epoch', () => {
  expect(alter({ isr: [1] })).toMatchObject({ error: 'NONE', isr: [1], partitionEpoch: 1, leaderEpoch: 0 });
  expect(alter({ isr: [1, 2] })).toMatchObject({ error: 'NONE', isr: [1, 2], partitionEpoch: 2 });
  expect(alter({ isr: [1, 2] })).toMatchObject({ error: 'NONE', partitionEpoch: 2 });
});

test.each<[string, Asked, string]>([
  ['a later leader epoch', { leaderEpoch: 1 }, 'NOT_CONTROLLER'],
  ['a later partition epoch', { partitionEpoch: 1 }, 'NOT_CONTROLLER'],
  ['an earlier leader epoch', { leaderEpoch: -1 }, 'FENCED_LEADER_EPOCH'],
  ['an earlier partition epoch', { partitionEpoch: -1 }, 'INVALID_UPDATE_VERSION'],
  ['a follower', { sender: 2 }, 'INVALID_REQUEST'],
  ['no replica', { isr: [] }, 'INVALID_REQUEST'],
  ['an ISR without the leader', { isr: [2] }, 'INVALID_REQUEST'],
  ['a broker without a replica', { isr: [1, 3] }, 'INVALID_REQUEST'],
  ['an earlier process of a replica', { isr: [1, 2], epochs: { 2: 1 } }, 'INELIGIBLE_REPLICA'],
])('FEN-003, FEN-004: AlterPartition with %s', (_, asked, error) => {
  expect(alter(asked).error).toBe(error);
  expect(partition()).toMatchObject({ isr: [1, 2], partitionEpoch: 0 });
});

test('ELE-010: a fenced replica does not come back into the ISR', () => {
  apply(fenceRecords(view, 2));
  expect(alter({ isr: [1, 2] }).error).toBe('INELIGIBLE_REPLICA');
});

function elect(electionType: number): unknown {
  const topicPartitions = [{ topic: 't', partitions: [0, 1] }];
  const answer = decided(decideElectLeaders({ electionType, topicPartitions, timeoutMs: 1 }, view));
  return answer.replicaElectionResults?.[0]?.partitionResult?.map((result) =>
    errorName(result.errorCode ?? 0),
  );
}

test('ELE-020, ELE-021: ElectLeaders elects the preferred replica if that is possible and needed', () => {
  expect(elect(0)).toEqual(['ELECTION_NOT_NEEDED', 'UNKNOWN_TOPIC_OR_PARTITION']);
  apply(fenceRecords(view, 1));
  expect(elect(0)).toEqual(['PREFERRED_LEADER_NOT_AVAILABLE', 'UNKNOWN_TOPIC_OR_PARTITION']);
  expect(elect(1)).toEqual(['ELECTION_NOT_NEEDED', 'UNKNOWN_TOPIC_OR_PARTITION']);
  apply(unfenceRecords(view, 1));
  expect(alter({ sender: 2, isr: [1, 2] }).error).toBe('NONE');
  expect(elect(0)).toEqual(['NONE', 'UNKNOWN_TOPIC_OR_PARTITION']);
  expect(partition().leader).toBe(1);
});

function reassign(
  replicas: readonly number[] | null,
  allowReplicationFactorChange = true,
): string | undefined {
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas }] }];
  const answer = decided(decideReassignments({ timeoutMs: 1, allowReplicationFactorChange, topics }, view));
  return errorName(answer.responses?.[0]?.partitions?.[0]?.errorCode ?? 0);
}
const listed = () => listReassignments({ timeoutMs: 1, topics: null }, loader.image).topics;

test('RAS-001: a list that cannot be is refused', () => {
  for (const replicas of [[], [1, 1], [9]]) expect(reassign(replicas)).toBe('INVALID_REPLICA_ASSIGNMENT');
  expect(reassign([1], false)).toBe('INVALID_REPLICATION_FACTOR');
  expect(listed()).toEqual([]);
});

test('RAS-002, RAS-003, RAS-006, ELE-011: a reassignment lasts until the new replica is in sync', () => {
  expect(reassign([2, 3])).toBe('NONE');
  expect(partition()).toMatchObject({ replicas: [2, 3, 1], isr: [1, 2], leader: 1, leaderEpoch: 0 });
  const partitions = [{ partitionIndex: 0, replicas: [2, 3, 1], addingReplicas: [3], removingReplicas: [1] }];
  expect(listed()).toEqual([{ name: 't', partitions }]);
  expect(alter({ isr: [1, 2, 3] }).error).toBe('NEW_LEADER_ELECTED');
  expect(partition()).toMatchObject({ replicas: [2, 3], isr: [2, 3], leader: 2, leaderEpoch: 1 });
  expect(partition().directories).toEqual(['d2'.repeat(16), 'd3'.repeat(16)]);
  expect(listed()).toEqual([]);
});

test('RAS-004, RAS-005: a cancelled reassignment restores the replicas with a new leader epoch', () => {
  expect(reassign(null)).toBe('NO_REASSIGNMENT_IN_PROGRESS');
  reassign([1, 2, 3]);
  expect(reassign(null)).toBe('NONE');
  expect(partition()).toMatchObject({ replicas: [1, 2], isr: [1, 2], leader: 1, leaderEpoch: 1 });
  expect(listed()).toEqual([]);
});
