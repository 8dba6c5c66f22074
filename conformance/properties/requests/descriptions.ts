/**
 * A wrong change often shows only in a later response. So for each API that changes something, this file has
 * the requests that describe what it may have changed. Generated requests name things by placeholders, such
 * as `@topic-plain` or `@group-stable`. One that ends in `!` is an invalid name.
 */
import { asList } from '../../driver/client/destinations.ts';
import type { Tree } from '../../wire/tree.ts';
import { step } from './fixtures.ts';
import { resourceKindOf } from './references.ts';
import type { RequestStep } from './templates.ts';
import { settings } from './values.ts';

/** Returns nothing for a name of another kind. `body` is that of the request which has changed something. */
type Description = (name: string, body: Tree) => RequestStep[];

/** Restricts a description to the valid names of one kind. */
const about =
  (kind: string, describe: Description): Description =>
  (name, body) =>
    name.startsWith(kind) && !name.endsWith('!') ? describe(name, body) : [];

/** Builds the Metadata request for a topic. */
export const describePartitions = (name: string): RequestStep => step('Metadata', { topics: [{ name }] });
/** Builds the OffsetFetch request for all offsets of a group. */
export const describeOffsets = (groupId: string): RequestStep =>
  step('OffsetFetch', { groupId, topics: null, groups: [{ groupId, topics: null }] }, 9);
/** Builds the DescribeConfigs request for the settings of values.ts, and for these. */
export function describeSettings(resourceName: string, names: readonly string[] = []): RequestStep {
  const configurationKeys = [...new Set([...Object.keys(settings[resourceKindOf(resourceName)]), ...names])];
  return step('DescribeConfigs', { resources: [{ resourceName, configurationKeys }] });
}
/** The settings that a request of CreateTopics or of one of the two AlterConfigs names. */
export const settingsIn = (body: Tree): string[] =>
  asList(body.resources ?? body.topics)
    .flatMap(({ configs }) => asList(configs))
    .map(({ name }) => String(name))
    .filter((name) => name !== 'unknown.setting');
/** Builds the DescribeTransactions request for an id. */
export const describeTransaction = (name: string): RequestStep =>
  step('DescribeTransactions', { transactionalIds: [name] });

const partitions = about('@topic', (name) => [describePartitions(name)]);
const configs = about('@', (name, body) => [
  describeSettings(name === '@brokers' ? '$broker' : name, settingsIn(body)),
]);
const records = about('@topic', (topic) => {
  const both = [{ partition: 0, fetchOffset: topic === '@topic-plain' ? 5 : 0 }, { partition: 1 }];
  return [step('Fetch', { isolationLevel: 1, topics: [{ topic, partitions: both }] }, 12)];
});
const logStart = about('@topic', (name) => [
  step('ListOffsets', { topics: [{ name, partitions: [{ timestamp: -2 }] }] }),
]);
const offsets = about('@group', (name) => [describeOffsets(name)]);
const members = about('@group', (name) => [step('DescribeGroups', { groups: [name] }, 5)]);
const consumers = about('@group', (name) => [step('ConsumerGroupDescribe', { groupIds: [name] })]);
const transaction = about('@txn', (name) => [describeTransaction(name)]);
const acls = about('@user', (name) => [step('DescribeAcls', { principalFilter: `User:${name}` })]);
const quotas = about('@user', (match) =>
  ['user', 'client-id'].map((entityType) =>
    step('DescribeClientQuotas', { components: [{ entityType, match }] }),
  ),
);
const credentials = about('@user', (name) => [step('DescribeUserScramCredentials', { users: [{ name }] })]);

const tokens = about('@', () => [step('DescribeDelegationToken', { owners: null })]);

/** Brokers apply these changes after the response. */
const ofMetadata: Readonly<Record<string, readonly Description[]>> = {
  CreateTopics: [partitions, configs],
  DeleteTopics: [partitions],
  CreatePartitions: [partitions],
  AlterPartitionReassignments: [partitions],
  AlterConfigs: [configs],
  IncrementalAlterConfigs: [configs],
  CreateDelegationToken: [tokens],
  RenewDelegationToken: [tokens],
  ExpireDelegationToken: [tokens],
  CreateAcls: [acls],
  DeleteAcls: [acls],
  AlterClientQuotas: [quotas],
  AlterUserScramCredentials: [credentials],
};

const descriptions: typeof ofMetadata = {
  ...ofMetadata,
  Produce: [records, transaction],
  DeleteRecords: [logStart],
  WriteTxnMarkers: [records],
  JoinGroup: [members],
  SyncGroup: [members],
  LeaveGroup: [members],
  ConsumerGroupHeartbeat: [consumers],
  DeleteGroups: [members, offsets],
  OffsetCommit: [offsets, members],
  OffsetDelete: [offsets],
  InitProducerId: [transaction, records, offsets],
  AddPartitionsToTxn: [transaction],
  AddOffsetsToTxn: [transaction],
  TxnOffsetCommit: [transaction, offsets],
  EndTxn: [transaction, records, offsets],
};

/** Whether requests of this API change something that can be described. */
export const isWrite = (api: string): boolean => api in descriptions;
/** Whether requests of this API change the cluster's metadata. */
export const changesMetadata = (api: string): boolean => api in ofMetadata;

/** Lists the requests that show the effect of a request on the named resources. */
export const descriptionsAfter = (api: string, names: readonly string[], body: Tree): RequestStep[] =>
  (descriptions[api] ?? []).flatMap((describe) => names.flatMap((name) => describe(name, body)));
