/** The kinds of clients, the requests of each, and how a working client is made to send a request again. */
import { type ClientContext, consumerCase, producerCase, transactionCase } from '../client-case.ts';
import { committed } from '../fuzz/fault-table.ts';
import { type ErrorName, refusal } from '../proxy/answers.ts';
import type { Topic } from '../topic.ts';
import type { Application } from './application.ts';
import { Consuming } from './consuming.ts';
import { Producing } from './producing.ts';

export type Prompt = (context: ClientContext, topic: Topic) => unknown;

export interface Role {
  readonly name: string;
  readonly define: typeof consumerCase;
  readonly coordinator?: 'group' | 'transaction';
  readonly application: (context: ClientContext, topic: Topic) => Application;
  /** By API; null for a request that only a new client sends. */
  readonly requests: Readonly<Record<string, Prompt | null>>;
}

const once = { times: 1, isOptional: true };
const byItsWork: Prompt = () => undefined;
const reconnect: Prompt = ({ proxy }) => proxy.closeConnections();

const refuse =
  (api: string, error: ErrorName): Prompt =>
  ({ proxy }) =>
    proxy.on(api, (call) => refusal(call, error), once);

const rebalance = refuse('Heartbeat', 'REBALANCE_IN_PROGRESS');

const moveLeader: Prompt = (_, topic) => topic.moveTo(topic.brokers.find((id) => id !== topic.leaderOf(0))!);

/** The broker's own response would name the new leader, and the client would need no Metadata. */
const loseLeader =
  (api: string): Prompt =>
  async (context, topic) => {
    await moveLeader(context, topic);
    refuse(api, 'NOT_LEADER_OR_FOLLOWER')(context, topic);
  };

/** A pending Fetch takes the first batch, and the next Fetch gets several. */
const writeBatches: Prompt = async (_, topic) => {
  for (let batch = 0; batch < 3; batch++) await topic.write(1);
};

const expireOffset: Prompt = (context, topic) => {
  const expired = committed((row) =>
    row.partitionIndex === 1 ? { ...row, committedOffset: -1n, committedLeaderEpoch: -1 } : row,
  );
  context.proxy.on('OffsetFetch', expired, once);
  rebalance(context, topic);
};

/** LeaveGroup is missing, because no operation closes a consumer. */
export const roles: readonly Role[] = [
  {
    name: 'consumer',
    define: (definition) => consumerCase({ ...definition, features: ['consumer-timeouts'] }),
    coordinator: 'group',
    application: (context, topic) => new Consuming(context, topic),
    requests: {
      ApiVersions: reconnect,
      Metadata: loseLeader('Fetch'),
      FindCoordinator: refuse('Heartbeat', 'NOT_COORDINATOR'),
      JoinGroup: rebalance,
      SyncGroup: rebalance,
      Heartbeat: byItsWork,
      OffsetFetch: rebalance,
      ListOffsets: expireOffset,
      OffsetForLeaderEpoch: moveLeader,
      Fetch: writeBatches,
      OffsetCommit: byItsWork,
    },
  },
  {
    name: 'plain-producer',
    define: producerCase,
    application: (context, topic) => new Producing(context, topic, 'plain'),
    requests: { ApiVersions: reconnect, Metadata: loseLeader('Produce'), Produce: byItsWork },
  },
  {
    name: 'idempotent-producer',
    define: producerCase,
    application: (context, topic) => new Producing(context, topic, 'idempotent'),
    requests: { InitProducerId: null, Produce: byItsWork },
  },
  {
    name: 'transactional-producer',
    define: transactionCase,
    coordinator: 'transaction',
    application: (context, topic) => new Producing(context, topic, 'transactional'),
    requests: {
      FindCoordinator: refuse('EndTxn', 'NOT_COORDINATOR'),
      InitProducerId: null,
      AddPartitionsToTxn: byItsWork,
      Produce: byItsWork,
      EndTxn: byItsWork,
    },
  },
];
