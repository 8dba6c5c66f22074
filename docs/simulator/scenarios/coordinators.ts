/** Scenarios about consumer groups and transactions. */
import { hasEvent, isAnswered, node, type Scenario, valuesOn } from '../model/scenario.ts';
import { SESSION_MS } from '../model/setup.ts';
import type { ClusterView } from '../model/view.ts';

/** Whether all consumers that are alive have their assignment of this generation. */
const isStableIn =
  (generation: number) =>
  ({ members }: ClusterView): boolean =>
    members.every(
      (member) =>
        member.state === 'crashed' || (member.state === 'stable' && member.generation === generation),
    );

export const groupRebalances: Scenario = {
  id: 'group-rebalances',
  title: 'A consumer group rebalances',
  chapter: 'groups',
  setup: {
    mode: 'kraft',
    brokers: 1,
    replicas: [1],
    partitions: 4,
    brokerSettings: {
      'offsets.topic.num.partitions': '1',
      'offsets.topic.replication.factor': '1',
      'group.initial.rebalance.delay.ms': '0',
      'group.min.session.timeout.ms': String(SESSION_MS),
    },
    focus: 'group',
  },
  steps: [
    {
      title: 'Start consumer 1',
      text: 'It finds the coordinator, gets a member id with MEMBER_ID_REQUIRED, and joins. As the leader of the group it assigns all partitions to itself in SyncGroup.',
      actions: [['join', 1, 1]],
      until: isStableIn(1),
    },
    {
      title: 'Start consumer 2',
      text: 'Its JoinGroup starts a rebalance. The next heartbeat of consumer 1 gets REBALANCE_IN_PROGRESS, so it revokes its partitions and rejoins. Only then does the coordinator respond to both.',
      actions: [['join', 1, 2]],
      until: isStableIn(2),
    },
    {
      title: 'Crash consumer 1',
      text: 'It sends no LeaveGroup. The coordinator has not noticed anything yet, and nobody reads its partitions.',
      actions: [['crash', 1, 1]],
      until: (view, sinceMs) => view.nowMs > sinceMs + 500,
    },
    {
      title: 'Wait for the session timeout',
      text: 'After three seconds without a heartbeat the coordinator removes consumer 1 and starts another rebalance.',
      actions: [],
      until: isStableIn(3),
    },
  ],
  result: {
    text: 'Consumer 2 owns all four partitions. Each rebalance started a new generation.',
    holds: (view) => isStableIn(3)(view) && view.members[1]?.partitions.length === 4,
  },
};

export const transactionAborts: Scenario = {
  id: 'transaction-aborts',
  title: 'A transaction aborts',
  chapter: 'transactions',
  setup: {
    mode: 'kraft',
    brokers: 1,
    replicas: [1],
    brokerSettings: {
      'transaction.state.log.num.partitions': '1',
      'transaction.state.log.replication.factor': '1',
      'transaction.state.log.min.isr': '1',
    },
    focus: 'transaction',
  },
  steps: [
    {
      title: 'Write r1 and r2 in a transaction',
      text: 'The producer gets an id and adds the partition to its transaction. The records are appended at once, but the last stable offset (LSO) stays in front of them.',
      actions: [['begin', 1, 2]],
      until: isAnswered,
    },
    {
      title: 'Write r3 without a transaction',
      text: 'Another producer appends r3. The high watermark rises; the LSO does not.',
      actions: [['write', 1]],
      until: isAnswered,
    },
    {
      title: 'Read with read_committed',
      text: 'Such a Fetch ends at the LSO. The open transaction holds back r3 as well.',
      actions: [['read', 1, 0]],
      until: isAnswered,
    },
    {
      title: 'Abort',
      text: 'After EndTxn the coordinator has an abort marker appended to the partition. The aborted records stay in the log, and the LSO moves to its end.',
      actions: [['abort', 1]],
      until: (view) => isAnswered(view) && node(view, 1).replica?.lastStableOffset === 4,
    },
    {
      title: 'Read again',
      text: 'The response has all four batches and a list of aborted transactions. The consumer itself drops r1, r2 and the marker.',
      actions: [['read', 1, 0]],
      until: isAnswered,
    },
  ],
  result: {
    text: 'The application got r3 only. r1 and r2 are still in the log, but no read_committed consumer delivers them.',
    holds: (view) =>
      valuesOn(view, 1) === 'r1 r2 r3 ABORT' &&
      hasEvent(view, 'reads no record') &&
      view.client.readValues?.join() === 'r3',
  },
  rule: {
    text: 'The LSO stops at the first open transaction',
    mutant: 'MARK-003-a',
    without: {
      text: 'The first read delivered r1 and r2 to the application, although their transaction was aborted later.',
      holds: (view) => hasEvent(view, 'reads r1, r2, r3'),
    },
  },
};
