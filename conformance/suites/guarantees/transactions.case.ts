import { type CaseContext, defineCase } from '../../case.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { Coordinator } from '../../testkit/cluster/coordinator.ts';
import { createDurableTopic, untilTopicInSync } from '../../testkit/cluster/durable-topics.ts';
import { otherSettings } from '../../testkit/cluster/other-settings.ts';
import { Partition, partitionApis, withoutError } from '../../testkit/cluster/partition-requests.ts';
import { Commits, commitApis, fetchedOffset, topicsToCommit } from '../../testkit/groups/commits.ts';
import { openFailoverProducer, writeToEach } from '../../testkit/producers/failover-producer.ts';
import type { TransactionalProducer } from '../../testkit/producers/transactional-producer.ts';
import { transactionApis } from '../../testkit/producers/transactions.ts';
import { committedIn } from '../../testkit/records/read-committed.ts';
import { Traffic } from '../../testkit/records/traffic.ts';

/**
 * Each transaction writes its name into every partition. These three also commit `offset`, each for the
 * partition with this index.
 */
const [committed, aborted, open] = [0, 1, 2];
const offset = 7n;
const partitionCount = 3;

/** The values that a consumer with read_committed gets, once this one is among them or the wait is over. */
async function visibleIn(
  { brokers, topic, index }: Partition,
  awaited: string | null,
): Promise<(string | null)[]> {
  const look = async () => (await committedIn(brokers.client, topic, index)).map(({ value }) => value);
  return (await brokers.eventually(look, (values) => values.includes(awaited))) ?? [];
}

/** The offsets of the group, once that of this partition is there or the wait is over. */
async function offsetsAt(group: Coordinator, topic: string, awaited: number): Promise<unknown[]> {
  const { unstableFetchRequest } = new Commits(group, topic, partitionCount);
  const look = async (): Promise<unknown[]> => {
    const answer = await group.ask(unstableFetchRequest);
    return [committed, aborted, open].map((partition) => fetchedOffset(answer, partition));
  };
  return (await group.brokers.eventually(look, (offsets) => offsets[awaited] === offset)) ?? [];
}

interface KillSteps {
  readonly beforeFirst: () => Promise<void>;
  /** Waits until the cluster can lose the next broker. */
  readonly untilWhole: () => Promise<void>;
}

/**
 * Kills the broker that has each role, one at a time, and restarts all but the last. Each function of `roles`
 * returns the broker that has its role now.
 */
async function killEach(
  brokers: Brokers,
  roles: readonly (() => Promise<number>)[],
  { beforeFirst, untilWhole }: KillSteps,
): Promise<void> {
  for (let left = roles; left.length > 0;) {
    const holders: number[] = [];
    for (const holder of left) holders.push(await holder());
    const lost = holders[0]!;
    if (left === roles) await beforeFirst();
    await brokers.kill(lost);
    left = left.filter((_, at) => holders[at] !== lost);
    if (left.length === 0) return;
    await brokers.start(lost);
    await untilWhole();
  }
}

async function expectFenced(
  { expect }: CaseContext,
  coordinator: Coordinator,
  [fenced, successor]: readonly [TransactionalProducer, TransactionalProducer],
  partition: Partition,
): Promise<void> {
  expect(
    'GUA-036',
    await fenced.tryAddOne(partition.topic),
    'error code of AddPartitionsToTxn of a fenced producer',
    'error',
  ).notEquals(0);
  expect(
    'GUA-036',
    (await fenced.tryEnd(true)).errorCode,
    'error code of EndTxn of a fenced producer',
    'error',
  ).notEquals(0);
  const { identity } = await openFailoverProducer(coordinator);
  for (const earlier of [fenced, successor])
    expect('GUA-036', identity, 'response to the next InitProducerId').notEquals(earlier.identity);
}

async function expectServed({ client, expect }: CaseContext, coordinator: Coordinator): Promise<void> {
  const body = { transactionalId: coordinator.key, transactionTimeoutMs: 60_000 };
  const init = async () =>
    await coordinator.tryAsk(['InitProducerId', client.version('InitProducerId', 4), body]);
  const answer = await coordinator.tryAtSuccessor(init);
  expect('GUA-060', answer?.errorCode, 'error code of InitProducerId after the loss of the coordinator')
    .isError('NONE')
    .orStop();
}

/**
 * Finds out which parts of transactions work before any fault. It reports the others as failures, and the
 * case skips them after the fault.
 */
async function workingParts(
  { expect: { undeclared }, topicName }: CaseContext,
  partition: Partition,
  fenced: TransactionalProducer,
): Promise<Record<'records' | 'offsets' | 'fencing', boolean>> {
  const { brokers, topic } = partition;
  const group = new Coordinator(brokers, 'group', topicName('control'));
  const producer = await openFailoverProducer(new Coordinator(brokers, 'transaction', topicName('control')));
  await writeToEach(producer, [partition], 'control');
  await group.node();
  await producer.addOffsets(group.key);
  await producer.commitOffsets(group.key, topicsToCommit(topic, committed, offset));
  const early = (await committedIn(brokers.client, topic)).some(({ value }) => value === 'control');
  const isHidden = undeclared('MARK-003', early, 'an open transaction is visible', 'records').equals(false);
  const pending = fetchedOffset(
    await group.ask(new Commits(group, topic, 1).unstableFetchRequest),
    committed,
  );
  const isPending = undeclared('TXN-012', pending, 'offset of an open transaction').equals(-1n);
  await producer.end(true);
  const visible = await visibleIn(partition, 'control');
  const isAtomic = undeclared(
    'TXN-005',
    visible,
    'records of an aborted and a committed transaction',
    'records',
  ).equals(['control']);
  const [found] = await offsetsAt(group, topic, committed);
  const isApplied = undeclared('TXN-012', found, 'offset of a committed transaction').equals(offset);
  const refusal = await fenced.tryAddOne(topic);
  const isFenced = undeclared(
    'TXN-003',
    refusal,
    'error code of AddPartitionsToTxn of a fenced producer',
    'error',
  ).notEquals(0);
  return {
    records: isHidden.passed && isAtomic.passed,
    offsets: isPending.passed && isApplied.passed,
    fencing: isFenced.passed,
  };
}

export default defineCase({
  id: 'guarantees/transactions',
  why: 'A transaction must be atomic, even if its coordinator, a leader and the coordinator of its group are lost.',
  checks: ['GUA-034', 'GUA-035', 'GUA-036', 'GUA-037', 'GUA-060'],
  nodes: 3,
  needs: ['kill'],
  apis: { ...partitionApis, ...commitApis, ...transactionApis, AddOffsetsToTxn: 0, TxnOffsetCommit: 0 },
  optionalConfig: otherSettings,
  destructive: true,
  minEvidence: { lostRoles: 3 },

  async run(context) {
    // Prepare a committed, an aborted, an open and a fenced transaction. Then kill the transaction
    // coordinator, the group coordinator and a leader. The records and offsets of each transaction must be
    // visible completely or not at all.
    const { expect, evidence, topicName } = context;
    const brokers = new Brokers(context);
    const topic = topicName();
    const placed = (await createDurableTopic(brokers, topic, { partitions: partitionCount })).partitions;
    const partitions = placed.map(({ partition }) => new Partition(brokers, topic, partition));
    // If one broker has all roles, one fault is enough.
    const preferred = placed[0]!.leader;
    const on = async (kind: 'group' | 'transaction', name: string): Promise<Coordinator> =>
      await Coordinator.on(preferred, brokers, kind, topicName, name);
    const group = await on('group', 'group');
    const begin = async (name: string, partition?: number) => {
      const coordinator = await on('transaction', name);
      const producer = await openFailoverProducer(coordinator);
      await writeToEach(producer, partitions, name);
      if (partition !== undefined) {
        await producer.addOffsets(group.key);
        await producer.commitOffsets(group.key, topicsToCommit(topic, partition, offset));
      }
      return { coordinator, producer };
    };

    const fenced = await begin('fenced');
    const successor = await openFailoverProducer(fenced.coordinator);
    const works = await workingParts(context, partitions[0]!, fenced.producer);
    const idle = await on('transaction', 'idle');
    await openFailoverProducer(idle);
    const aborting = await begin('aborted', aborted);
    const committing = await begin('committed', committed);
    const staying = await begin('open', open);
    for (const coordinator of [group, staying.coordinator]) await coordinator.untilReplicated();
    const holders = [
      async () => await staying.coordinator.node(),
      async () => await group.node(),
      async () => (await partitions[0]!.untilLed()).leader,
    ];
    await aborting.producer.end(false);
    await killEach(brokers, holders, {
      beforeFirst: async () => await committing.producer.end(true),
      untilWhole: async () => {
        await untilTopicInSync(brokers, topic);
        for (const coordinator of [group, staying.coordinator]) await coordinator.untilReplicated();
      },
    });
    evidence('lostRoles', holders.length);

    await expectServed(context, idle);
    for (const coordinator of [group, staying.coordinator]) await coordinator.successor();
    await context.eachRequiredExample(works.records ? partitions : [], async (partition) => {
      await new Traffic(partition).write();
      const visible = await visibleIn(partition, 'committed');
      const what = `records of partition ${partition.index}`;
      expect(
        'GUA-035.1',
        visible.includes('open'),
        `an open transaction is among the ${what}`,
        'records',
      ).equals(false);
      const ended = visible.filter((value) => ['fenced', 'aborted', 'committed'].includes(value!));
      expect('GUA-034', ended, `ended transactions among the ${what}`, 'records')
        .equals(['committed'])
        .orStop();
    });
    if (works.offsets) {
      const offsets = await offsetsAt(group, topic, committed);
      expect(
        'GUA-037',
        offsets,
        'offsets of a committed, an aborted and an open transaction',
        'offset',
      ).equals([offset, -1n, -1n]);
    }
    if (works.fencing)
      await expectFenced(context, fenced.coordinator, [fenced.producer, successor], partitions[0]!);
    if (!works.records) return;

    // A cluster may abort what was open. The application then begins again, with InitProducerId.
    const isCommitted = (await staying.producer.tryEnd(true)).errorCode === 0;
    if (!isCommitted) await openFailoverProducer(staying.coordinator);
    const found: boolean[] = [];
    for (const partition of partitions) {
      const behind = await partition.batchOf('behind');
      await brokers.waitFor(partition.awaited('an acknowledged record'), async () =>
        withoutError(await partition.atLeader(async (leader) => await partition.produce(leader, behind))),
      );
      const visible = await visibleIn(partition, 'behind');
      const what = `a record behind the ended transaction is visible in partition ${partition.index}`;
      expect('GUA-035.3', visible.includes('behind'), what, 'records').equals(true).orStop();
      found.push(visible.includes('open'));
    }
    const isVisible = isCommitted || found[0]!;
    expect('GUA-035.3', found, 'the transaction that was open is visible, by partition', 'records').equals(
      found.map(() => isVisible),
    );
    if (!works.offsets) return;
    const last = (await offsetsAt(group, topic, isVisible ? open : committed))[open];
    expect('GUA-037', last, 'offset of the transaction that was open').equals(isVisible ? offset : -1n);
  },
});
