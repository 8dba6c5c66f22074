/**
 * The model `transactions`. In its random steps, two transactional producers and one without transactions
 * write to two partitions, and send offsets of a group. A READ_COMMITTED consumer reads from any record on.
 *
 * A step gives a `place` in a partition in thousandths of its records.
 */
import {
  INVALID_PRODUCER_EPOCH,
  NONE,
  PRODUCER_FENCED,
} from '../../../spec/protocol/generated/error-codes.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { readProduce } from '../../driver/client/data-requests.ts';
import { errorCodeOf } from '../../driver/client/response-errors.ts';
import { findGroup } from '../../testkit/groups/classic-group.ts';
import { topicsToCommit } from '../../testkit/groups/commits.ts';
import { fetchOffset } from '../../testkit/groups/committed-offsets.ts';
import { describeTransaction } from '../../testkit/producers/describe-transactions.ts';
import { versionsBeforeKip890 } from '../../testkit/producers/transactional-producer.ts';
import { transactionApis } from '../../testkit/producers/transactions.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch } from '../../testkit/records/batches.ts';
import { offsetSpec, untilServed } from '../../testkit/records/list-offsets.ts';
import { committedIn } from '../../testkit/records/read-committed.ts';
import type { RecordSpec } from '../../wire/batch.ts';
import { askInOrder } from '../scenarios/concurrent-requests.ts';
import { between, oneOf, type ValuesOf } from '../scenarios/fields.ts';
import { interrupt, interruptions } from '../scenarios/interruptions.ts';
import { type Model, type ScenarioContext, stepKind } from '../scenarios/model.ts';
import {
  endVersion,
  prepareRestart,
  produceVersion,
  type Transaction,
  TransactionalWriter,
} from './transactional-writer.ts';

const producer = between(0, 1);
const partition = between(0, 1);
const commit = oneOf(true, false);

/** A record, or an offset of the group. */
interface Written {
  readonly offset: bigint;
  readonly transaction: Pick<Transaction, 'result'>;
}

interface State {
  readonly context: ScenarioContext;
  readonly topic: string;
  readonly writers: TransactionalWriter[];
  readonly logs: readonly Written[][];
  /** Each producer sends the offsets of the partition with its number. */
  readonly sentOffsets: readonly Written[][];
  groupId?: string;
}

interface Reading {
  readonly place?: number;
  readonly version?: number;
  readonly partitionMaxBytes?: number;
}

/** The requirements for a record that a consumer must not get, and for one that it lacks. */
type Blame = Readonly<Record<'open' | 'aborted' | 'lacking', RequirementId>>;

const usualBlame: Blame = { open: 'MARK-003', aborted: 'MARK-007', lacking: 'TXN-005' };
const afterRestart: Blame = { open: 'MARK-019', aborted: 'MARK-018', lacking: 'TXN-011' };

/** Whether the record or offset belongs to an open transaction. */
const isOpen = ({ transaction }: Written): boolean => transaction.result === 'open';
/** Whether the record or offset belongs to a committed transaction. */
const isCommitted = ({ transaction }: Written): boolean => transaction.result === 'committed';

/**
 * Checks that a read_committed consumer gets exactly the committed records below the first open transaction.
 */
async function verifyRecords(
  { context, topic, logs }: State,
  at: number,
  reading: Reading,
  blame: Blame,
): Promise<void> {
  const { place = 0, version = 12, ...limits } = reading;
  const log = logs[at]!;
  const from = log[Math.floor((place * log.length) / 1000)]?.offset ?? 0n;
  const firstOpen = log.find(isOpen)?.offset;
  const isStable = (offset: bigint): boolean => firstOpen === undefined || offset < firstOpen;
  const expected = log
    .filter(isCommitted)
    .map(({ offset }) => offset)
    .filter((offset) => offset >= from && isStable(offset));
  const options = { from, version: context.version('Fetch', version), ...limits };
  const read = async (): Promise<bigint[]> =>
    (await committedIn(context.client, topic, at, options))
      .map(({ offset }) => offset)
      .filter((offset) => offset >= from);
  const forbiddenIn = (offsets: readonly bigint[]): bigint | undefined =>
    offsets.find((offset) => !expected.includes(offset));
  // Markers are written after EndTxn is answered: records may come late, but never too early.
  const found = await context.eventually(
    read,
    (now) => now.length >= expected.length || forbiddenIn(now) !== undefined,
  );
  const forbidden = forbiddenIn(found);
  const kind = forbidden === undefined ? 'lacking' : isStable(forbidden) ? 'aborted' : 'open';
  context.check(
    blame[kind],
    `the offsets that a consumer gets of partition ${at} from ${from} on`,
    found,
    expected,
    'records',
  );
}

/**
 * Checks that the last stable offset comes to be the first offset of the first open transaction, or else the
 * latest offset.
 */
async function verifyStableOffset({ context, topic, logs }: State, at: number): Promise<void> {
  const firstOpen = logs[at]!.find(isOpen)?.offset;
  const look = async (): Promise<bigint[]> => {
    const stable = await context.client.listOffset(topic, at, offsetSpec.latest, { isolationLevel: 1 });
    return [
      stable.offset,
      firstOpen ?? (await context.client.listOffset(topic, at, offsetSpec.latest)).offset,
    ];
  };
  const [found, expected] = await context.eventually(look, ([now, wanted]) => now === wanted);
  context.check('MARK-006.2', `the last stable offset of partition ${at}`, found, expected);
}

/** Checks the committed offset of a partition against the transactions that have sent offsets. */
async function verifyOffset({ context, topic, sentOffsets, groupId }: State, at: number): Promise<void> {
  const sent = sentOffsets[at]!;
  if (groupId === undefined) return;
  const fetch = (isStable: boolean) => async (): Promise<unknown> => {
    const row = await fetchOffset(context.client, groupId, topic, { isStable, partition: at });
    return row.errorCode === 0 ? row.committedOffset : `error ${row.errorCode}`;
  };
  const committed = sent.findLast(isCommitted)?.offset ?? -1n;
  await context.reaches('TXN-012', `the offset of the group for partition ${at}`, fetch(false), committed);
  if (context.version('OffsetFetch', 7) >= 7)
    await context.reaches(
      'TXN-012.3',
      'that offset with require_stable',
      fetch(true),
      sent.some(isOpen) ? 'error 88' : committed,
    );
}

/** Checks the records, the last stable offset and the committed offset of every partition. */
async function verifyAll(state: State, blame: Blame): Promise<void> {
  for (const at of state.logs.keys()) {
    await verifyRecords(state, at, {}, blame);
    await verifyStableOffset(state, at);
    await verifyOffset(state, at);
  }
}

const nextRecord = async ({ context, logs }: State, at: number): Promise<RecordSpec[]> => [
  { key: 'k', value: `r${logs[at]!.length}`, timestamp: await wallClock(context.client) },
];

const writing = { producer, partition, version: produceVersion };

/** Writes a record in the producer's transaction, and adds it to the model. */
async function write(state: State, step: ValuesOf<typeof writing>, repeated?: RecordSpec[]): Promise<void> {
  const writer = state.writers[step.producer]!;
  const records = repeated ?? (await nextRecord(state, step.partition));
  const offset = await writer.write(step.partition, records, step.version);
  state.logs[step.partition]!.push({ offset, transaction: writer.begin() });
}

const writeWithout = stepKind(3, { partition }, async (state: State, step) => {
  const { baseOffset } = await state.context.client.store(
    state.topic,
    step.partition,
    batch(await nextRecord(state, step.partition)),
  );
  state.logs[step.partition]!.push({ offset: baseOffset, transaction: { result: 'committed' } });
});

const sendOffset = stepKind(
  4,
  { producer, version: between(0, versionsBeforeKip890.TxnOffsetCommit) },
  async (state: State, step) => {
    const { context, topic, writers, sentOffsets } = state;
    if (['AddOffsetsToTxn', 'TxnOffsetCommit', 'OffsetFetch'].some((api) => !context.client.versions(api)))
      return;
    state.groupId ??= (await findGroup(context)).id;
    const [writer, sent] = [writers[step.producer]!, sentOffsets[step.producer]!];
    const offset = BigInt(sent.length + 1);
    await writer.sendOffsets(state.groupId, topicsToCommit(topic, step.producer, offset), step.version);
    sent.push({ offset, transaction: writer.begin() });
    await verifyOffset(state, step.producer);
  },
);

/**
 * Ends a transaction. With `repeats` the producer waits for the markers, and then tries the other result,
 * which must get INVALID_TXN_STATE (48).
 */
const end = stepKind(
  8,
  { producer, commit, version: endVersion, repeats: oneOf(false, true) },
  async ({ context, writers }: State, step) => {
    const writer = writers[step.producer]!;
    if (writer.open === undefined) return;
    await writer.end(step.commit, step.version);
    if (!step.repeats) return;
    await writer.untilCompleted();
    const { errorCode } = await writer.ask(writer.endRequest(!step.commit, step.version));
    context.check.errorCode('TXN-006.2', 'EndTxn with the other result', errorCode, 48);
  },
);

/**
 * The next transaction begins right behind EndTxn, before its markers are written. The two must not become
 * one.
 */
const endAndBegin = stepKind(
  4,
  { producer, partition, commit, version: endVersion },
  async (state: State, step) => {
    const { context, writers } = state;
    const writer = writers[step.producer]!;
    const { open } = writer;
    if (open === undefined) return;
    const coordinator = await context.client.coordinatorOf('transaction', writer.producer.transactionalId);
    const requests = [
      writer.endRequest(step.commit, step.version),
      writer.addRequest(step.partition, step.version),
    ];
    const [ended, added] = await askInOrder(context, coordinator, requests);
    if (ended!.errorCode === NONE) {
      open.result = step.commit ? 'committed' : 'aborted';
      if (errorCodeOf('AddPartitionsToTxn', added!) === NONE) writer.begin().partitions.add(step.partition);
    } else await writer.end(step.commit, step.version);
    await write(state, { ...step, version: versionsBeforeKip890.Produce });
    await verifyAll(state, usualBlame);
  },
);

/**
 * A new instance of the producer aborts the open transaction, and the former one can no longer add to it or
 * commit it.
 */
const replace = stepKind(2, { producer, version: endVersion }, async (state: State, step) => {
  const { context, topic, writers } = state;
  await verifyAll(state, usualBlame);
  const former = writers[step.producer]!;
  const { open } = former;
  writers[step.producer] = await TransactionalWriter.open(context, topic, `p${step.producer}`, step.version);
  if (open) open.result = 'aborted';
  for (const [api, version, body] of [
    former.addRequest(0, step.version),
    former.endRequest(true, step.version),
  ]) {
    const errorCode = errorCodeOf(api, await context.client.request(api, version, body));
    context.check.errorCode(
      'TXN-003.1',
      `${api} of the former producer`,
      errorCode,
      version <= 1 ? INVALID_PRODUCER_EPOCH : PRODUCER_FENCED,
    );
  }
  for (const at of open?.partitions ?? []) {
    const answer = await context.client.request(
      ...former.produceRequest(at, await nextRecord(state, at), versionsBeforeKip890.Produce),
    );
    context.check.errorCode(
      'TXN-003.2',
      'Produce of the former producer',
      readProduce(answer).errorCode,
      INVALID_PRODUCER_EPOCH,
    );
  }
  await verifyAll(state, { open: 'MARK-003', aborted: 'TXN-004', lacking: 'TXN-004' });
});

const read = stepKind(
  9,
  { partition, place: between(0, 999), version: between(4, 17), partitionMaxBytes: oneOf(100_000, 200, 1) },
  async (state: State, { partition: at, place, version, partitionMaxBytes }) =>
    await verifyRecords(state, at, { place, version, partitionMaxBytes }, usualBlame),
);

/** Checks that DescribeTransactions shows a producer's open transaction. */
async function verifyDescription(
  { context, topic, writers }: State,
  step: { producer: number },
): Promise<void> {
  const { client, check } = context;
  const { open, producer: own } = writers[step.producer]!;
  if (open === undefined || client.versions('DescribeTransactions') === undefined) return;
  const { transactionState, partitions, producerId, producerEpoch } = await describeTransaction(
    client,
    own.transactionalId,
  );
  // A transaction with offsets also has a partition of __consumer_offsets.
  const listed = (partitions as string[]).filter((name) => name.startsWith(topic));
  const added = [...open.partitions].map((at) => `${topic}-${at}`).sort();
  check('TXN-017.1', 'the state of an open transaction', [transactionState, listed], ['Ongoing', added]);
  const identity = { producerId: own.producerId, producerEpoch: own.producerEpoch };
  check('TXN-017.1', 'its producer id and epoch', { producerId, producerEpoch }, identity, 'other');
}

/** Interrupts a write. Open transactions must stay open, and the interrupted record is sent again. */
const duringWrite = interruptions('write', writing, async (state: State, step, fault) => {
  const { context, topic, writers, logs } = state;
  const writer = writers[step.producer]!;
  await writer.add(step.partition);
  await verifyAll(state, usualBlame);
  await prepareRestart(writers);
  const records = await nextRecord(state, step.partition);
  const leader = await context.client.leaderOf(topic, step.partition);
  await interrupt(context, fault, leader, [writer.produceRequest(step.partition, records, step.version)]);
  for (const at of logs.keys()) await untilServed(context.client, topic, at);
  await write(state, step, records);
  await verifyAll(state, afterRestart);
  for (const producer of writers.keys()) await verifyDescription(state, { producer });
});

export const transactions: Model<State> = {
  name: 'transactions',
  why: 'A READ_COMMITTED consumer gets exactly the committed records and offsets, however the transactions of several producers overlap.',
  checks: [
    'TXN-005',
    'TXN-003',
    'TXN-004',
    'TXN-006',
    'TXN-012',
    'TXN-017',
    'MARK-003',
    'MARK-006',
    'MARK-007',
  ],
  apis: { ...transactionApis, Produce: 3, Fetch: 4, ListOffsets: 2 },
  since: '2.8',
  steps: {
    write: stepKind(16, writing, write),
    'write-without-transaction': writeWithout,
    'send-offset': sendOffset,
    end,
    'end-and-begin': endAndBegin,
    replace,
    read,
    describe: stepKind(3, { producer }, verifyDescription),
  },
  faults: { needsFlush: true, checks: ['TXN-011', 'MARK-018', 'MARK-019'], steps: duringWrite },

  async begin(context) {
    const topic = context.topicName();
    await context.client.createTopic(topic, { partitions: 2, configs: context.durable });
    const writers = [];
    for (const name of ['p0', 'p1']) writers.push(await TransactionalWriter.open(context, topic, name));
    return { context, topic, writers, logs: [[], []], sentOffsets: [[], []] };
  },

  async end(state) {
    for (const writer of state.writers) await writer.end(true);
    await verifyAll(state, usualBlame);
  },
};
