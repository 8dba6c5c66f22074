/**
 * The freedoms that the profile `protocol` leaves a broker in its responses to valid requests, each with a
 * switch.
 *
 * Shape   a switch has the name of a mutant or of a limitation where one exists. freedoms.test.ts checks that
 *         every SHOULD and MAY of the profile has a switch, or a reason in `withoutSwitch`.
 */
import { limitationsOf } from '../../adapters/reference/limited-adapter.ts';
import { specifiedRange } from '../../conformance/driver/subject/ranges.ts';
import { designs } from '../../conformance/mutants/messages/designs.ts';
import { readMutants } from '../../conformance/mutants/source/catalogue.ts';
import { outlineSuite } from '../../conformance/runner/suite.ts';
import { features } from '../../spec/features/index.ts';
import { apis } from '../../spec/protocol/api-keys.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import { readFields } from '../../tools/mutants/score/field-record.ts';
import type { Freedom } from './freedom.ts';
import { ownFreedoms } from './own-freedoms.ts';

const limited = (name: string, ...departsFrom: RequirementId[]): Freedom => ({
  name,
  departsFrom,
  limitation: limitationsOf([name])[0]!,
});

/** Mutants of a SHOULD, and of those requirements of `apache` that a client can see without a fault. */
const mutantIds = [
  ...['META-022-a', 'PRD-029-a', 'PRD-033-a', 'PRD-015-a', 'FET-023-a', 'FET-037-a', 'FET-048-a'],
  ...['LOF-006-a', 'CFG-020-a', 'CFG-018-b', 'MARK-026-b', 'REG-041-a', 'WIRE-021-a', 'WIRE-021-b'],
  ...['TOP-017-b', 'FET-049-a'],
  ...['META-012-a', 'META-018-a', 'TOP-014-a', 'TOP-028-a', 'TOP-029-a', 'TOP-035-a', 'TOP-039-a'],
  ...['TOP-043-a', 'TOP-044-a', 'TOP-049-a', 'VAL-017-a', 'VAL-023-a', 'FET-030-a', 'FET-031-a'],
  ...['FET-039-a', 'FSN-004-a', 'FSN-021-a', 'LOF-010-a', 'CFG-033-a', 'MARK-030-a', 'GRP-001-a'],
  ...['GRP-018-a', 'GRP-044-a', 'GOF-003-a', 'TXN-047-a', 'CGP-015-c', 'CGP-041-a'],
];

const mutants = readMutants();

/** Returns the switch of a mutant or of a limitation. It throws if there is none with this name. */
export function freedomNamed(name: string): Freedom {
  const change = mutants.find(({ id }) => id === name);
  return change ? { name, departsFrom: [change.requirement as RequirementId], change } : limited(name);
}

/**
 * Only brokers send AllocateProducerIds. RSP-023 forbids most throttle times, and the size of the volume is
 * among the unknown values. The cases of CGP-013 rely on the epoch of a group and on the ids of its topics.
 */
const isLeftAlone =
  /^AllocateProducerIds\.|\.(throttleTimeMs|totalBytes|usableBytes|groupEpoch|topicPartitions\.topicId)$/;

const suite = await outlineSuite();
const checkedBy = (caseId: string): RequirementId[] =>
  suite.find(({ id }) => id === caseId)!.checks.filter((id) => requirements[id].level === 'SHOULD');

/** Another value in each field for which no case fails: free fields, and those of a SHOULD. */
const ofFields = Object.entries(readFields().fields)
  .filter(([field, notice]) => notice?.[1] !== 'fail' && !isLeftAlone.test(field))
  .map(([field, notice]) => limited(`wrong:${field}:other`, ...(notice ? checkedBy(notice[0]) : [])));

/** Fields that only the cases of other profiles check. */
const ofOtherProfiles = [
  'ApiVersions.supportedFeatures',
  'ApiVersions.supportedFeatures.maxVersion',
  'ConsumerGroupHeartbeat.heartbeatIntervalMs',
  'DescribeQuorum.topics.partitions.leaderEpoch',
].map((field) => limited(`wrong:${field}:other`));

/** Fields that say "unknown" where Apache Kafka has a value. */
const unknownValues = [
  limited('wrong:Produce.responses.partitionResponses.logStartOffset:minus-one', 'PRD-037'),
  limited('wrong:DescribeConfigs.results.configs.configType:zero', 'CFG-019'),
  limited('wrong:DescribeGroups.groups.members.clientId:empty', 'RSP-007'),
  limited('wrong:DescribeGroups.groups.members.groupInstanceId:null', 'RSP-007'),
  limited('wrong:ConsumerGroupDescribe.groups.assignorName:empty', 'RSP-007'),
  limited('wrong:ConsumerGroupDescribe.groups.members.clientId:empty', 'RSP-007'),
  limited('wrong:ConsumerGroupDescribe.groups.members.instanceId:null', 'RSP-007'),
  limited('wrong:ConsumerGroupDescribe.groups.members.rackId:null', 'RSP-007'),
  limited('wrong:ConsumerGroupDescribe.groups.members.memberType:minus-one', 'RSP-007'),
  limited('wrong:DescribeTransactions.transactionStates.transactionStartTimeMs:minus-one', 'RSP-008'),
  limited('wrong:DescribeLogDirs.results.totalBytes:minus-one', 'RSP-017'),
  limited('wrong:DescribeLogDirs.results.usableBytes:minus-one', 'RSP-017'),
  limited('wrong:DescribeCluster.controllerId:minus-one', 'META-020'),
];

const ofDesigns = Object.keys(designs).map((name) =>
  name === 'design:all-replicas' ? limited(name, 'TOP-062') : limited(name),
);

/**
 * Each API ends at the version that `spec/features` gives for the features up to transactions. The APIs that
 * these features do not name are missing.
 */
function oldVersions(): Freedom[] {
  const offered = features.slice(0, features.findIndex(({ id }) => id === 'transactions') + 1);
  const needed = offered.flatMap((feature) => Object.entries({ ...feature.apis, ...feature.furtherApis }));
  const highest = new Map(needed.sort(([, a], [, b]) => a - b));
  // A limitation closes the connection after a newer version, but clients need a response to ApiVersions.
  return apis
    .filter(({ name }) => name !== 'ApiVersions' && specifiedRange(name, newestRelease))
    .flatMap(({ name }) => (highest.has(name) ? `max:${name}:${highest.get(name)}` : `hides:${name}`))
    .map((name) => limited(name))
    .concat(limited('no-feature-levels'));
}

const common = [
  ...mutantIds.map(freedomNamed),
  ...ofFields,
  ...ofOtherProfiles,
  ...unknownValues,
  ...ownFreedoms,
  ...ofDesigns,
];
const without = (...names: string[]): Freedom[] => common.filter(({ name }) => !names.includes(name));

/**
 * The freedoms of the two laxest brokers. One broker cannot take them all: old versions lack many of the
 * fields, merging batches would undo splitting them, and META-038 forbids other first leader epochs with old
 * versions.
 */
export const laxestBrokers: Readonly<Record<'newest' | 'oldest', readonly Freedom[]>> = {
  newest: without(
    'design:merged-batches',
    'design:no-fetch-sessions',
    'design:no-replica-apis',
    'design:all-replicas',
    'throttled-records',
  ),
  oldest: [...without('design:split-batches', 'design:filtered-aborts', 'TOP-029-a'), ...oldVersions()],
};

const insideBatch = 'Clients see only a log that starts inside a batch, which prepared-state.ts gives them.';
const ofVersions = `The brokers offer old versions, and this permits only new ones. The table of clients in a report says which
  libraries then find no common version.`;

/** The choices of the profile that the laxest brokers do not use, with the reason. */
export const withoutSwitch: Readonly<Partial<Record<RequirementId, string>>> = {
  'META-028': ofVersions,
  'META-034': ofVersions,
  'META-039':
    'kafka-python and kafka-go fail on such a response. Apache Kafka sends one only in a rare race.',
  'TOP-024': 'The reference already returns COORDINATOR_LOAD_IN_PROGRESS while it has no ids.',
  'LOF-005': 'The reference already counts removed records.',
  'CFG-022': 'The reference already has min.insync.replicas there.',
  'RET-001': insideBatch,
  'RET-002': insideBatch,
  'CMP-012': 'It changes only when a log is cleaned, and the clients end before any cleaning.',
  'RSP-006': 'TOP-020, TOP-061 and RSP-026 require nearly all of it.',
  'GRP-002': 'The reference already answers a Heartbeat without an error while it loads a group.',
  'GUA-100': 'It is about the connections of a broker to its services, and changes no response.',
};
