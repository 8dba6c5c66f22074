/**
 * The clients that work during the fault rounds (`rounds.ts`).
 *
 * The clients of `clientTable` send the requests that are in flight during faults and recoveries. Those of
 * `scriptTable` change their state by one step in each round, and know the exact answers in between
 * (`scripts/script.ts`). Each fault and each repair begins a new *phase*. The *states* are partitions with
 * special settings, such as compaction (`log-states.ts`).
 */
import { isDeepStrictEqual } from 'node:util';
import { thresholds } from '../../driver/thresholds.ts';
import { type PartitionView, partitionView } from '../../testkit/cluster/durable-topics.ts';
import { topicNamed } from '../../testkit/cluster/metadata.ts';
import type { Group } from '../workload/group.ts';
import { canCommit, expectUnchanged, newGroup } from './commits.ts';
import { Consumers } from './consumers.ts';
import { LogStates } from './log-states.ts';
import { Producers } from './producers.ts';
import { classicMembers } from './scripts/classic-members.ts';
import { consumerMembers } from './scripts/consumer-members.ts';
import { fencedProducers } from './scripts/fenced-producers.ts';
import { batches, logStarts, sizeLimits } from './scripts/logs.ts';
import { offsets } from './scripts/offsets.ts';
import type { ScriptKind } from './scripts/script.ts';
import { sequences } from './scripts/sequences.ts';
import { topicChanges } from './scripts/topic-changes.ts';
import { transactionSteps } from './scripts/transaction-steps.ts';
import type { RoundSession } from './session.ts';
import { SmallPartitions } from './small-partitions.ts';
import { Topics } from './topics.ts';
import { Transactions } from './transactions.ts';

/** What the clients know together. Each phase resets `writer`, `views` and `served`. */
export class ClientState {
  readonly states: LogStates;
  readonly small: SmallPartitions;
  readonly producers: Producers;
  readonly consumers: Consumers;
  readonly topics: Topics;
  /** The busy group commits in every round, and the idle one only before the first fault. */
  groups: { readonly busy: Group; readonly idle: Group } | undefined;
  /** The node that has acknowledged the last commit of the busy group. */
  coordinator: number | undefined;
  hasProducers = false;
  hasTransactions = false;
  /** The node that has acknowledged a write. */
  writer: number | undefined;
  /** The partition as each node has described it. */
  views = new Map<number, PartitionView>();
  highestEpoch = -1;
  /** The groups that a node which is not left out has served. */
  served = new Set<Group>();

  constructor(session: RoundSession) {
    this.states = new LogStates(session);
    this.small = new SmallPartitions(session);
    this.producers = new Producers(session, this.states);
    this.consumers = new Consumers(session, this.producers.bursts);
    this.topics = new Topics(session);
  }
}

/** What one kind of client does at each moment of a round. */
export interface RoundClient {
  /**
   * Before the first fault: creates state that must survive all rounds, if the subject serves the feature.
   */
  begin?(leader: number): Promise<void>;
  /** Just before a fault. `keep` repeats a request for as long as it succeeds. */
  keepBusy?(leader: number, keep: (send: () => Promise<unknown>) => void): void;
  /** During a fault: sends writes without waiting for their responses. */
  send?(node: number, writes: number, isController: boolean): void;
  /** During a recovery: asks a running node until the phase ends. */
  watch?(node: number, mayServe: () => boolean): void;
  /** After a recovery: asks for the old state, and makes new state. */
  work?(leader: number, nodes: readonly number[]): Promise<unknown>;
  /** Before the partitions of the states are read and checked: ends its open transactions in them. */
  rest?(): Promise<void>;
  /** Its work may need a node that is away, so the round waits only briefly for it. */
  readonly mayLag?: true;
}

type ClientKind = (session: RoundSession, state: ClientState) => RoundClient;

/**
 * A topic with so many partitions adds more records to the metadata log than an election and the next changes
 * do.
 */
const manyPartitions = 60;

/** Whether the attempt succeeds within a few seconds. */
export const works = async ({ partition }: RoundSession, attempt: () => Promise<boolean>): Promise<boolean> =>
  (await partition.brokers.within(thresholds.settleMs, async () => (await attempt()) || undefined)) === true;

const readers: ClientKind = (session, { consumers }) => ({
  watch(node) {
    session.changes.follow(node, () => consumers.read(node));
    session.changes.follow(node, () => consumers.listLatest(node));
  },
});

const metadata: ClientKind = (session, state) => ({
  watch(node) {
    const { topics, views } = state;
    session.repeat(async () => {
      const response = await topics.describe(node);
      const row = response && topicNamed(response, session.partition.topic)?.partitions[0];
      if (!row) return;

      const view = partitionView(row);
      if (!isDeepStrictEqual(view, views.get(node))) session.changes.note(node);
      views.set(node, view);
      state.highestEpoch = Math.max(state.highestEpoch, view.leaderEpoch);
    });
  },
});

const plainProducers: ClientKind = (session, state) => ({
  keepBusy: (leader, keep) => keep(() => state.producers.write(leader)),

  send(node, writes) {
    for (let count = 0; count < writes; count++)
      session.spawn(() => state.producers.write(node, { timeoutMs: 15_000 }));
  },

  watch(node, mayServe) {
    session.repeat(async () => {
      if (!mayServe() || state.writer !== undefined) return true;
      if (!(await state.producers.write(node)) || !mayServe()) return false;

      state.writer ??= node;
      for (const each of session.context.cluster.nodes) session.changes.note(each);
      return true;
    });
  },

  async work(_, nodes) {
    for (const node of nodes) session.spawn(() => state.producers.writeToStates(node));
  },
});

const smallProducers: ClientKind = (session, { small }) => ({
  send(node, writes) {
    if (writes > 1) session.spawn(() => small.write([node]));
  },

  work: (_, nodes) => small.write(nodes),
  mayLag: true,
});

const commits: ClientKind = (session, state) => {
  const { partition } = session;
  const commitBusy = async (node: number): Promise<boolean> => {
    const isAcknowledged = (await state.groups?.busy.commitAt(node, partition)) === true;
    if (isAcknowledged) state.coordinator = node;
    return isAcknowledged;
  };

  return {
    async begin() {
      const groups = { busy: newGroup(session, 'busy'), idle: newGroup(session, 'idle') };
      const hasApis = session.offers({ FindCoordinator: 3, OffsetCommit: 8, OffsetFetch: 7 });
      if (hasApis && (await canCommit(session, groups.idle)) && (await canCommit(session, groups.busy)))
        state.groups = groups;
      else
        session.context.noteGap(
          'not-offered',
          'commits, which the subject did not serve before the first fault',
          ['GUA-030'],
        );
      state.coordinator = await state.groups?.busy.coordinator.find();
    },

    keepBusy(_, keep) {
      // Each phase has a new group, so that no later commit overwrites a lost offset and hides the loss.
      const group = state.groups && newGroup(session, `${session.phase}`);
      for (const node of session.context.cluster.nodes) keep(async () => group?.commitAt(node, partition));
    },

    send(node, writes) {
      if (writes > 1) session.spawn(() => commitBusy(node));
    },

    watch(node, mayServe) {
      const { groups, served } = state;
      const { phase } = session;
      if (!groups) return;

      const { busy, idle } = groups;
      const ask = async (): Promise<void> => {
        const isDue = (await busy.offsetAt(node, partition)) !== undefined && mayServe() && !served.has(busy);
        if (isDue && (await commitBusy(node))) served.add(busy);
        if (session.phase === phase && (await expectUnchanged(session, idle, node)) && mayServe())
          served.add(idle);
      };
      // Metadata does not show when a coordinator has loaded its groups.
      session.repeat(async () => {
        if (!served.has(busy) || !served.has(idle)) return await ask();
        session.changes.follow(node, ask);
        return true;
      });
    },
  };
};

const idempotentProducers: ClientKind = (session, state) => ({
  async begin(leader) {
    state.hasProducers =
      session.offers({ InitProducerId: 4 }) &&
      (await works(session, () => state.producers.addIdempotent(leader)));
    if (state.hasProducers) await state.producers.sendAgain(leader, [0]);
    else
      session.context.noteGap('not-offered', 'idempotent producers, which got no id before the first fault', [
        'GUA-011',
      ]);
  },

  send(node, writes) {
    if (writes > 1) session.spawn(() => state.producers.sendAgain(node, [-1]));
  },

  async work(leader, nodes) {
    const { producers, consumers } = state;
    await producers.sendAgain(leader);
    await consumers.read(leader);
    await consumers.listLatest(leader);
    if (state.hasProducers) await producers.addIdempotent(nodes[session.phase % nodes.length]!);
  },
});

const transactions: ClientKind = (session, state) => {
  const tried = new Transactions(session, state.consumers, state.states);
  let working: Transactions | undefined;
  return {
    async begin(leader) {
      const hasApis =
        session.offers({ FindCoordinator: 3, AddPartitionsToTxn: 3, EndTxn: 3, Produce: 9 }) &&
        session.context.client.version('FindCoordinator') > 0;

      const hasBegun = state.hasProducers && hasApis && (await works(session, () => tried.advance(leader)));
      if (hasBegun && (await tried.advance(leader))) working = tried;
      else
        session.context.noteGap(
          'not-offered',
          'transactions, which the subject did not complete before the first fault',
          ['GUA-035', 'GUA-036', 'GUA-037'],
        );
      state.hasTransactions = working !== undefined;
    },

    keepBusy: (leader) => void session.spawn(async () => working?.advanceIntoFault(leader)),
    work: async (leader) => await working?.work(leader),

    async rest() {
      if (!tried.reachesStates) return;
      if (working && session.keepsCoordinatedState && (await works(session, () => tried.abortAll()))) return;
      state.states.retireTransactional();
      session.context.noteGap(
        'not-occurred',
        'the lookups in topics with transactions, because one of these may still be open',
        [],
      );
    },
  };
};

/** Creates the same topic at several nodes at once, which succeeds twice if there are two controllers. */
const racedTopics: ClientKind = (session, { topics }) => ({
  keepBusy: (leader) => void session.spawn(() => topics.create([leader])),

  send(node, writes, isController) {
    if (writes > 1 && isController)
      session.spawn(() => topics.create([node], Math.min(writes, manyPartitions)));
  },

  work: async (leader, nodes) => (await topics.create(nodes)) && topics.deleteOne(leader),
  mayLag: true,
});

/** At each moment the clients act in this order. */
export const clientTable: readonly ClientKind[] = [
  readers,
  metadata,
  plainProducers,
  smallProducers,
  commits,
  idempotentProducers,
  transactions,
  racedTopics,
];

/** The kinds of state that change by one step in each round, and are compared after it. */
export const scriptTable: readonly ScriptKind[] = [
  batches,
  sizeLimits,
  logStarts,
  sequences,
  transactionSteps,
  fencedProducers,
  offsets,
  classicMembers,
  consumerMembers,
  topicChanges,
];
