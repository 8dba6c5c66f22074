/**
 * The kinds of resources that `many-of-each` and `stops-under-traffic` create, each with a count that an
 * ordinary cluster has.
 */
import { offsetApis } from '../../../testkit/groups/committed-offsets.ts';
import { transactionApis } from '../../../testkit/producers/transactions.ts';
import { connections } from './connections.ts';
import { activeGroups, groups, members, offsets } from './groups.ts';
import { batches, partitions, producers, sequences, transactions } from './logs.ts';
import type { OpenResources } from './resources.ts';
import { deletedTopics, topics } from './topics.ts';

export interface Amount {
  /** The name of the resource in messages, in the plural. */
  readonly noun: string;
  readonly count: number;
  readonly apis: Readonly<Record<string, number>>;
  readonly open: OpenResources;
  /** How many are created at a time, if that differs from `usualTasks`. */
  readonly tasks?: number;
  /** The requirement that a wrong count violates, in place of GUA-099. */
  readonly countedFor?: 'TOP-059';
  /**
   * Set if they are also created while a broker stops cleanly: a `share` of their count around each stop, or
   * `continuously` until the broker has exited.
   */
  readonly acrossStops?: 'share' | 'continuously';
}

const logApis = { Produce: 3, Fetch: 4 };
const producerApis = { ...logApis, InitProducerId: 0 };

/** The rows that need many topics come last, so that `limits.maxTopics` leaves room for the others. */
export const amounts: Readonly<Record<string, Amount>> = {
  batches: {
    noun: 'batches in one partition',
    count: 300,
    apis: logApis,
    open: batches(0),
    acrossStops: 'share',
  },
  bytes: { noun: 'large batches in one partition', count: 200, apis: logApis, open: batches(24 * 1024) },
  sequences: {
    noun: 'batches of idempotent producers',
    count: 300,
    apis: producerApis,
    open: sequences,
    acrossStops: 'continuously',
  },
  producers: {
    noun: 'producers of one partition',
    count: 300,
    apis: producerApis,
    open: producers,
    acrossStops: 'share',
  },
  transactions: {
    noun: 'transactional ids',
    count: 200,
    apis: { ...logApis, ...transactionApis },
    open: transactions,
  },
  groups: {
    noun: 'groups with a committed offset',
    count: 300,
    apis: offsetApis,
    open: groups,
    acrossStops: 'share',
  },
  'active-groups': {
    noun: 'groups with a member',
    count: 200,
    apis: { FindCoordinator: 0, JoinGroup: 0, SyncGroup: 0, ListGroups: 0 },
    open: activeGroups,
    // The first rebalance of a group waits three seconds by default.
    tasks: 64,
  },
  members: {
    noun: 'members of one group',
    count: 200,
    apis: { FindCoordinator: 0, ConsumerGroupHeartbeat: 1, ConsumerGroupDescribe: 0 },
    open: members,
  },
  'deleted-topics': {
    noun: 'deleted topics',
    count: 120,
    apis: { CreateTopics: 0, DeleteTopics: 0, Metadata: 1 },
    open: deletedTopics,
    countedFor: 'TOP-059',
  },
  partitions: {
    noun: 'partitions with a record',
    count: 600,
    apis: { ...logApis, CreateTopics: 0 },
    open: partitions,
    tasks: 32,
    acrossStops: 'share',
  },
  offsets: {
    noun: 'committed offsets of one group',
    count: 300,
    apis: { ...offsetApis, CreateTopics: 0 },
    open: offsets,
    acrossStops: 'share',
  },
  topics: {
    noun: 'topics',
    count: 200,
    apis: { CreateTopics: 0, Metadata: 1 },
    open: topics,
    countedFor: 'TOP-059',
    acrossStops: 'share',
  },
  connections: { noun: 'open connections', count: 300, apis: {}, open: connections, tasks: 1 },
};
