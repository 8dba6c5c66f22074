/**
 * The model `replicated-coordinators`. In its random steps, two transactional producers and a group that
 * commits offsets use three brokers, while their coordinators and the leaders move and are lost.
 *
 * A cluster may abort a transaction that is open during a failover (GUA-035), so each is ended right after
 * one.
 */

import type { RequirementId } from '../../../spec/requirements/index.ts';
import { Coordinator } from '../../testkit/cluster/coordinator.ts';
import { createDurableTopic, readTopicView } from '../../testkit/cluster/durable-topics.ts';
import { partitionOfKey } from '../../testkit/cluster/internal-topics.ts';
import { Partition, partitionApis } from '../../testkit/cluster/partition-requests.ts';
import { Commits, commitApis } from '../../testkit/groups/commits.ts';
import { openFailoverProducer, writeToEach } from '../../testkit/producers/failover-producer.ts';
import type { TransactionalProducer } from '../../testkit/producers/transactional-producer.ts';
import { transactionApis } from '../../testkit/producers/transactions.ts';
import { committedIn } from '../../testkit/records/read-committed.ts';
import { Traffic } from '../../testkit/records/traffic.ts';
import { between, oneOf, type ValuesOf } from '../scenarios/fields.ts';
import { delayField } from '../scenarios/interruptions.ts';
import { type Model, type ScenarioContext, stepKind } from '../scenarios/model.ts';
import { Failover, follower, lossField } from './failover.ts';

const producer = between(0, 1);
const partition = between(0, 1);
const result = oneOf('commit', 'abort');
/** The fields of a step that takes a role from its broker. */
const failing = {
  role: oneOf('transaction-coordinator', 'group-coordinator', 'leader'),
  producer,
  /** What the producer asks for just before, so that its markers are on their way. */
  ends: oneOf(null, 'commit', 'commit', 'abort'),
};

type Failing = ValuesOf<typeof failing>;

interface Transaction {
  /** `unknown` after the coordinator has refused to end it. */
  result: 'open' | 'commit' | 'abort' | 'unknown';
  hasSeenLoss?: boolean;
}

interface Writer {
  readonly coordinator: Coordinator;
  current: TransactionalProducer;
  fenced?: TransactionalProducer;
  readonly identities: Set<string>;
  open?: Transaction | undefined;
}

interface Log {
  readonly partition: Partition;
  readonly traffic: Traffic;
  readonly records: { readonly value: string; readonly transaction: Transaction }[];
}

interface State {
  readonly context: ScenarioContext;
  readonly failover: Failover;
  readonly group: Coordinator;
  readonly commits: Commits;
  readonly writers: readonly Writer[];
  readonly logs: readonly Log[];
}

const write = stepKind(12, { producer, partition }, async ({ writers, logs }: State, step) => {
  const [writer, log] = [writers[step.producer]!, logs[step.partition]!];
  const value = `t${log.records.length}`;
  writer.open ??= { result: 'open' };
  await writeToEach(writer.current, [log.partition], value);
  log.records.push({ value, transaction: writer.open });
});

/** Commits or aborts the writer's open transaction, if it has one. */
async function endTransaction(writer: Writer, wanted: 'commit' | 'abort'): Promise<void> {
  if (writer.open === undefined) return;
  await writer.current.end(wanted === 'commit');
  writer.open.result = wanted;
  writer.open = undefined;
}

/**
 * Fences the writer's producer by a new one, and checks that its id and epoch are new. `left` is the result
 * of its open transaction.
 */
async function replaceProducer(
  { context }: State,
  writer: Writer,
  left: Transaction['result'],
): Promise<void> {
  writer.fenced = writer.current;
  writer.current = await openFailoverProducer(writer.coordinator);
  const { identity } = writer.current;
  context.check(
    'GUA-036',
    `whether ${identity} was given out before`,
    writer.identities.has(identity),
    false,
  );
  writer.identities.add(identity);
  if (writer.open) writer.open.result = left;
  writer.open = undefined;
}

/**
 * Checks that each record of a committed transaction is read once, and no other. No transaction may be open.
 * It reads each partition up to a new record behind all of them.
 */
async function verifyRecords({ context, failover, logs }: State): Promise<void> {
  const ended: RequirementId = failover.hasLost ? 'GUA-034' : 'TXN-005';
  for (const { partition: own, traffic, records } of logs) {
    const behind = (await traffic.write()).value;
    const look = async () =>
      (await committedIn(context.client, own.topic, own.index)).map(({ value }) => value);
    const found = await context.eventually(look, (values) => values.includes(behind));
    context.check(
      ended,
      `whether a consumer gets past the ended transactions of partition ${own.index}`,
      found.includes(behind),
      true,
    );
    for (const { value, transaction } of records) {
      const times = found.filter((each) => each === value).length;
      if (transaction.result === 'unknown') transaction.result = times > 0 ? 'commit' : 'abort';
      const what = `how often a consumer gets ${value} of partition ${own.index} after ${transaction.result}`;
      context.check(
        transaction.hasSeenLoss ? 'GUA-035' : ended,
        what,
        times,
        transaction.result === 'commit' ? 1 : 0,
        'records',
      );
    }
  }
}

/** Uses everything that a new coordinator must know. */
async function verify(state: State): Promise<void> {
  const { context, commits, writers, logs } = state;
  context.check(
    'GUA-030',
    'the offsets that contradict the acknowledged commits',
    await commits.wrongAtCoordinator(),
    [],
    'offset',
  );
  for (const writer of writers) {
    if (writer.fenced)
      context.check(
        'GUA-036',
        'whether a fenced producer can add a partition',
        (await writer.fenced.tryAddOne(logs[0]!.partition.topic)) === 0,
        false,
      );
    if (writer.open === undefined) continue;
    if ((await writer.current.tryEnd(true)).errorCode !== 0) await replaceProducer(state, writer, 'unknown');
    else writer.open.result = 'commit';
    writer.open = undefined;
  }
  await verifyRecords(state);
}

/** The group or transaction coordinator that a step is about. */
const coordinatorFor = ({ group, writers }: State, step: Failing): Coordinator =>
  step.role === 'group-coordinator' ? group : writers[step.producer]!.coordinator;

/** The partition that gives a broker the role; none if the cluster has no topic of Kafka's name for it. */
async function partitionFor(state: State, step: Failing): Promise<Partition | undefined> {
  if (step.role === 'leader') return state.logs[step.producer]!.partition;
  const { brokers, key } = coordinatorFor(state, step);
  const topic = step.role === 'group-coordinator' ? '__consumer_offsets' : '__transaction_state';
  const count = (await readTopicView(brokers, topic))?.partitions.length ?? 0;
  return count === 0 ? undefined : new Partition(brokers, topic, partitionOfKey(key, count));
}

/** Leaves markers and a commit on their way. */
async function beginWork({ failover, group, commits, writers }: State, step: Failing): Promise<void> {
  const connections = await failover.brokers.acceptedConnections(await group.node(), 1);
  if (step.ends) await endTransaction(writers[step.producer]!, step.ends);
  await commits.send(connections);
}

/**
 * Moves a role to another broker by an election. The former coordinator goes on running, and a later step may
 * give it the role again.
 */
const move = stepKind(5, { ...failing, follower: between(0, 1) }, async (state: State, step) => {
  const moved = await partitionFor(state, step);
  if (moved === undefined) return;
  await state.failover.move(moved, follower(step.follower), async () => await beginWork(state, step));
  await state.commits.collect();
  await verify(state);
});

/** Finds the broker that has the role of a step: leader or coordinator. */
async function holderOf(state: State, step: Failing): Promise<number> {
  if (step.role !== 'leader') return await coordinatorFor(state, step).node();
  return (await state.logs[step.producer]!.partition.untilLed()).leader;
}

/**
 * Kills or pauses the broker that has a role, while markers and a commit are in flight, and checks its
 * successors.
 */
const lose = stepKind(2, { ...failing, how: lossField, delayMs: delayField }, async (state: State, step) => {
  const { context, failover, group, commits, writers } = state;
  const coordinators = [group, ...writers.map(({ coordinator }) => coordinator)];
  for (const coordinator of coordinators) await coordinator.untilReplicated();
  const node = await holderOf(state, step);
  await beginWork(state, step);
  await context.client.sleep(step.delayMs);
  await failover.lose(node, step.how);
  for (const { open } of writers) if (open) open.hasSeenLoss = true;
  context.check(
    'GUA-029',
    'whether the group has a coordinator',
    (await group.trySuccessor()) !== undefined,
    true,
    'cluster-state',
  );
  for (const { coordinator } of writers) await coordinator.successor();
  await verify(state);
  await failover.regain();
  await commits.collect();
  for (const coordinator of coordinators) await coordinator.untilReplicated();
});

export const replicatedCoordinators: Model<State> = {
  name: 'replicated-coordinators',
  why: 'Transactions stay atomic, fenced producers stay fenced and commits are kept, whichever broker coordinates afterwards.',
  checks: ['TXN-005', 'GUA-030', 'GUA-036'],
  apis: { ...partitionApis, ...commitApis, ...transactionApis },
  since: '2.8',
  nodes: 3,
  steps: {
    write,
    end: stepKind(
      4,
      { producer, result },
      async ({ writers }: State, step) => await endTransaction(writers[step.producer]!, step.result),
    ),
    replace: stepKind(
      2,
      { producer },
      async (state: State, step) => await replaceProducer(state, state.writers[step.producer]!, 'abort'),
    ),
    commit: stepKind(6, {}, async ({ commits }: State) => void (await commits.commitAll())),
  },
  // A move changes partitions that other clients use, so it too needs a cluster that ktck has started.
  faults: { checks: ['GUA-009', 'GUA-029', 'GUA-034', 'GUA-035'], steps: { move, lose } },

  async begin(context) {
    const topic = context.topicName();
    const failover = new Failover(context, [topic]);
    const { brokers } = failover;
    await createDurableTopic(brokers, topic, { partitions: 2 });
    const group = new Coordinator(brokers, 'group', context.topicName('group'));
    const commits = new Commits(group, topic, 2);
    await commits.commitAll();
    const writers: Writer[] = [];
    for (const name of ['p0', 'p1']) {
      const coordinator = new Coordinator(brokers, 'transaction', context.topicName(name));
      const current = await openFailoverProducer(coordinator);
      writers.push({ coordinator, current, identities: new Set([current.identity]) });
    }
    const logs = [0, 1].map((index): Log => {
      const own = new Partition(brokers, topic, index);
      return { partition: own, traffic: new Traffic(own), records: [] };
    });
    return { context, failover, group, commits, writers, logs };
  },

  end: verify,
  restore: async ({ failover }) => await failover.regain(),
};
