/**
 * The topics, groups and transactions that generated requests can name, so that they meet more than unknown
 * names. Each is prepared when a sequence first names it; other names do not exist. A step gives only some
 * fields of its request, and `values.ts` has the others: the default topic is `@topic-plain`, and records
 * such as `two` are the kinds of batches in `references.ts`.
 */
import type { RequestStep, Template } from './templates.ts';

interface Fixture {
  /** Describes its state, after its name in a report. */
  readonly state: string;
  steps(name: string): readonly RequestStep[];
}

/** Builds a step that sends this request. */
export const step = (api: string, request: Template, version?: number): RequestStep => ({
  do: api,
  request,
  ...(version !== undefined && { version }),
});

/** Builds the step that creates a topic. */
const create = (name: string, configs: Template[] = []): RequestStep =>
  step('CreateTopics', { topics: [{ name, configs }] });
/** Builds the step that deletes these topics. */
export const deleteTopics = (...topicNames: string[]): RequestStep =>
  step('DeleteTopics', { topicNames, topics: topicNames.map((name) => ({ name })) }, 5);
/** Builds the step that writes a batch of this kind to a topic. */
const produce = (name: string, records: string, transactionalId: string | null = null): RequestStep =>
  step('Produce', { transactionalId, topicData: [{ name, partitionData: [{ records }] }] }, 11);
/** Builds the step that commits an offset of a group. */
const commit = (groupId: string): RequestStep => step('OffsetCommit', { groupId }, 9);

/** Builds the steps that make a stable group with a committed offset. */
const join = (groupId: string, groupInstanceId: string | null = null): RequestStep[] => [
  step('JoinGroup', { groupId, groupInstanceId }),
  step('SyncGroup', { groupId }),
  commit(groupId),
];

/** Builds the steps that begin a transaction with two records. */
const begin = (transactionalId: string): RequestStep[] => [
  step('InitProducerId', { transactionalId }),
  step('AddPartitionsToTxn', { v3AndBelowTransactionalId: transactionalId }, 3),
  produce('@topic-plain', 'two', transactionalId),
];

/** Defines the fixture of a transactional id whose transaction has ended. */
const ended = (committed: boolean): Fixture => ({
  state: `has ${committed ? 'committed' : 'aborted'} two records in partition 0 of topic-plain`,
  steps: (transactionalId) => [...begin(transactionalId), step('EndTxn', { transactionalId, committed }, 4)],
});

export const fixtures: Readonly<Record<string, Fixture>> = {
  '@topic-plain': {
    state: 'has two partitions, and offsets 1 to 4 in partition 0',
    steps: (name) => [
      create(name),
      produce(name, 'two'),
      produce(name, 'unordered'),
      step('DeleteRecords', {}),
    ],
  },
  '@topic-empty': { state: 'has two empty partitions', steps: (name) => [create(name)] },
  '@topic-compacted': {
    state: 'has two partitions, and offsets 0 and 1 in partition 0',
    steps: (name) => [create(name, [{ name: 'cleanup.policy', value: 'compact' }]), produce(name, 'two')],
  },
  '@topic-deleted': { state: 'was deleted', steps: (name) => [create(name), deleteTopics(name)] },
  '@topic-recreated': {
    state: 'was deleted with two records, and created again',
    steps: (name) => [create(name), produce(name, 'two'), deleteTopics(name), create(name)],
  },
  '@group-stable': { state: 'has a member and an offset of topic-plain', steps: (name) => join(name) },
  '@group-static': {
    state: 'has a static member and an offset of topic-plain',
    steps: (name) => join(name, 'instance'),
  },
  '@group-left': {
    state: 'has an offset of topic-plain, and its member has left',
    steps: (groupId) => [...join(groupId), step('LeaveGroup', { groupId })],
  },
  '@group-offsets': { state: 'has only an offset of topic-plain', steps: (name) => [commit(name)] },
  '@group-consumer': {
    state: 'has a member of the consumer protocol that subscribes to topic-plain',
    steps: (groupId) => [step('ConsumerGroupHeartbeat', { groupId, memberEpoch: 0 })],
  },
  '@token': { state: 'is a delegation token', steps: () => [step('CreateDelegationToken', {})] },
  '@producer': { state: 'is idempotent', steps: () => [step('InitProducerId', { transactionalId: null })] },
  '@txn-unused': {
    state: 'has a producer id',
    steps: (transactionalId) => [step('InitProducerId', { transactionalId })],
  },
  '@txn-open': { state: 'has written two records to partition 0 of topic-plain', steps: begin },
  '@txn-committed': ended(true),
  '@txn-aborted': ended(false),
};
