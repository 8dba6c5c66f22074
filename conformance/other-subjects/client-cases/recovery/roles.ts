/**
 * The kinds of clients, with the APIs that each uses. A running client sends some requests only rarely, so
 * each API has a *prompt*: an action that makes the client send it again, such as closing its connections.
 */
import { type ClientContext, consumerCase, producerCase, transactionCase } from '../client-case.ts';
import { committed } from '../fuzz/fault-table.ts';
import { type ErrorName, refusal } from '../proxy/answers.ts';
import type { Topic } from '../topic.ts';
import { type Application, noFault } from './application.ts';
import { Consuming } from './consuming.ts';
import { Producing } from './producing.ts';

export interface Prompt {
  /** It begins the message of a failure that needs no other fault. */
  readonly name: string;
  run(context: ClientContext, topic: Topic): unknown;
}

export interface Role {
  readonly name: string;
  readonly define: typeof consumerCase;
  readonly coordinator?: 'group' | 'transaction';
  readonly application: (context: ClientContext, topic: Topic) => Application;
  /** By API; null for a request that only a new client sends. */
  readonly requests: Readonly<Record<string, Prompt | null>>;
}

const once = { times: 1, isOptional: true };
const byItsWork: Prompt = { name: noFault, run: () => undefined };
const reconnect: Prompt = {
  name: 'all connections are closed',
  run: ({ proxy }) => proxy.closeConnections(),
};

/** Defines the prompt that refuses one request of an API with this error. */
const refuse = (api: string, error: ErrorName): Prompt => ({
  name: `${api}: ${error} (once)`,
  run: ({ proxy }) => proxy.on(api, (call) => refusal(call, error), once),
});

const rebalance = refuse('Heartbeat', 'REBALANCE_IN_PROGRESS');

const moveLeader: Prompt = { name: 'one of two partitions moves', run: (_, topic) => topic.moveLeader() };

/**
 * Defines the prompt that moves the leader and refuses one request. The broker's own response would name the
 * new leader, and the client would need no Metadata.
 */
const loseLeader = (api: string): Prompt => ({
  name: `${moveLeader.name}, and a ${api} is refused`,
  async run(context, topic) {
    await topic.moveLeader();
    refuse(api, 'NOT_LEADER_OR_FOLLOWER').run(context, topic);
  },
});

/** A pending Fetch takes the first batch, and the next Fetch gets several. */
const writeBatches: Prompt = {
  name: noFault,
  async run(_, topic) {
    for (let batch = 0; batch < 3; batch++) await topic.write(1);
  },
};

const expireOffset: Prompt = {
  name: 'a committed offset expires before a rebalance',
  run(context, topic) {
    const expired = committed((row) =>
      row.partitionIndex === 1 ? { ...row, committedOffset: -1n, committedLeaderEpoch: -1 } : row,
    );
    context.proxy.on('OffsetFetch', expired, once);
    rebalance.run(context, topic);
  },
};

/** The kinds of clients. LeaveGroup is missing, because no operation closes a consumer. */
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
