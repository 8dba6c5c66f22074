/**
 * Two transactional producers and one without transactions write to two partitions. A READ_COMMITTED consumer reads from any record on.
 *
 * Units   a place in a partition is thousandths of its records.
 */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { batch, records } from '../../suites/support/batches.ts';
import { committedIn } from '../../suites/support/committed.ts';
import { untilServed } from '../../suites/support/offsets.ts';
import { wallClock } from '../../suites/support/refusal.ts';
import { eventually } from '../../suites/support/replicas.ts';
import {
  classic,
  newProducer,
  openProducer,
  type Producer,
  transactionApis,
} from '../../suites/transactions/producers.ts';
import { between, oneOf } from '../scenarios/fields.ts';
import { type Model, type Stage, stepKind } from '../scenarios/model.ts';

const producer = between(0, 1);
const partition = between(0, 1);
/** Longer than any restart. */
const timeoutMs = 600_000;

interface Transaction {
  result: 'open' | 'committed' | 'aborted';
}

interface Written {
  readonly offset: bigint;
  readonly value: string;
  readonly transaction: Transaction;
}

interface Writer {
  client: Producer;
  open?: Transaction;
}

interface State {
  readonly stage: Stage;
  readonly topic: string;
  readonly writers: readonly Writer[];
  readonly logs: readonly Written[][];
}

interface Reading {
  readonly place?: number;
  readonly version?: number;
  readonly partitionMaxBytes?: number;
}

/** The requirements for a record that a consumer must not get, and for one that it lacks. */
type Blame = Readonly<Record<'open' | 'aborted' | 'lacking', RequirementId>>;

const usually: Blame = { open: 'MARK-003', aborted: 'MARK-007', lacking: 'TXN-005' };
const afterRestart: Blame = { open: 'MARK-019', aborted: 'MARK-018', lacking: 'TXN-011' };

async function verify(
  { stage, topic, logs }: State,
  at: number,
  reading: Reading,
  blame: Blame,
): Promise<void> {
  const { place = 0, version = 12, ...limits } = reading;
  const log = logs[at]!;
  const from = log[Math.floor((place * log.length) / 1000)]?.offset ?? 0n;
  const firstOpen = log.findIndex(({ transaction }) => transaction.result === 'open');
  const stable = firstOpen < 0 ? log : log.slice(0, firstOpen);
  const expected = stable
    .filter(({ offset, transaction }) => offset >= from && transaction.result === 'committed')
    .map(({ value }) => value);
  const options = { from, version: stage.version('Fetch', version), ...limits };
  const read = async (): Promise<unknown[]> =>
    (await committedIn(stage.client, topic, at, options))
      .filter(({ offset }) => offset >= from)
      .map(({ value }) => value);
  const forbiddenIn = (values: readonly unknown[]): Written | undefined =>
    log.find(({ value }) => values.includes(value) && !expected.includes(value));
  // Markers are written after EndTxn is answered: records may come late, but never too early.
  const found = await eventually(
    stage.client,
    read,
    (values) => values.length >= expected.length || forbiddenIn(values) !== undefined,
  );
  const forbidden = forbiddenIn(found);
  const kind = forbidden === undefined ? 'lacking' : stable.includes(forbidden) ? 'aborted' : 'open';
  stage.check(blame[kind], `the committed records of partition ${at} from offset ${from}`, found, expected);
}

async function verifyAll(state: State, blame: Blame): Promise<void> {
  for (const at of state.logs.keys()) await verify(state, at, {}, blame);
}

const write = stepKind(
  16,
  { producer, partition, version: between(3, classic.Produce) },
  async (state: State, step) => {
    const { stage, topic, writers, logs } = state;
    const writer = writers[step.producer]!;
    const log = logs[step.partition]!;
    writer.open ??= { result: 'open' };
    await writer.client.add(topic, step.partition);
    const version = stage.version('Produce', step.version);
    const { baseOffset } = await writer.client.write(topic, `${log.length}-`, {
      partition: step.partition,
      version,
    });
    log.push({ offset: baseOffset, value: `${log.length}-0`, transaction: writer.open });
  },
);

const writeWithout = stepKind(3, { partition }, async ({ stage: { client }, topic, logs }: State, step) => {
  const log = logs[step.partition]!;
  const bytes = batch(records(1, await wallClock(client), `${log.length}-`));
  const { baseOffset } = await client.store(topic, step.partition, bytes);
  log.push({ offset: baseOffset, value: `${log.length}-0`, transaction: { result: 'committed' } });
});

function ended(writer: Writer, result: Transaction['result']): void {
  if (writer.open) writer.open.result = result;
  delete writer.open;
}

const end = stepKind(10, { producer, commit: oneOf(true, false) }, async ({ writers }: State, step) => {
  const writer = writers[step.producer]!;
  if (writer.open === undefined) return;
  await writer.client.finish(step.commit);
  ended(writer, step.commit ? 'committed' : 'aborted');
});

/** A new instance of the producer aborts the open transaction, and the former one can no longer commit it. */
const replace = stepKind(2, { producer, version: between(0, classic.EndTxn) }, async (state: State, step) => {
  const { stage, writers } = state;
  const writer = writers[step.producer]!;
  await verifyAll(state, usually);
  const former = writer.client;
  writer.client = await openProducer(stage, { name: `p${step.producer}`, timeoutMs });
  ended(writer, 'aborted');
  const version = stage.version('EndTxn', step.version);
  const { errorCode } = await former.tryEnd(true, version);
  stage.check(
    'TXN-003',
    'the error code of EndTxn of the former producer',
    errorCode,
    version <= 1 ? 47 : 90,
  );
  await verifyAll(state, { open: 'MARK-003', aborted: 'TXN-004', lacking: 'TXN-004' });
});

const read = stepKind(
  9,
  { partition, place: between(0, 999), version: between(4, 12), partitionMaxBytes: oneOf(1, 200, 100_000) },
  async (state: State, { partition: at, place, version, partitionMaxBytes }) =>
    await verify(state, at, { place, version, partitionMaxBytes }, usually),
);

/** Open transactions stay open. No marker is on its way, because Apache Kafka can lose one then (AMB-TXN-1). */
const restart = stepKind(
  1,
  { how: oneOf('kill', 'kill', 'clean'), node: oneOf('leader', 'coordinator') },
  async (state: State, step) => {
    const { stage, topic, writers, logs } = state;
    const { client, cluster } = stage;
    await verifyAll(state, usually);
    const node = await (step.node === 'leader'
      ? client.leaderOf(topic)
      : client.coordinatorOf('transaction', writers[0]!.client.transactionalId));
    await cluster.restart(node, step.how);
    for (const at of logs.keys()) await untilServed(client, topic, at);
    for (const [at, writer] of writers.entries()) {
      const next = await newProducer(stage, { name: `p${at}`, timeoutMs });
      next.goOnAs(writer.client);
      writer.client = next;
    }
    await verifyAll(state, afterRestart);
  },
);

export const transactions: Model<State> = {
  name: 'transactions',
  why: 'A READ_COMMITTED consumer gets exactly the committed records, however the transactions of several producers overlap.',
  checks: ['TXN-003', 'TXN-004', 'TXN-005', 'MARK-003', 'MARK-007'],
  apis: { ...transactionApis, Produce: 3, Fetch: 4 },
  since: '2.8',
  steps: { write, 'write-without-transaction': writeWithout, end, replace, read },
  faults: { checks: ['TXN-011', 'MARK-018', 'MARK-019'], steps: { restart } },

  async begin(stage) {
    const topic = stage.topicName();
    await stage.client.createTopic(topic, { partitions: 2 });
    const writers = [];
    for (const name of ['p0', 'p1']) writers.push({ client: await openProducer(stage, { name, timeoutMs }) });
    return { stage, topic, writers, logs: [[], []] };
  },

  async end(state) {
    for (const writer of state.writers) {
      if (writer.open) await writer.client.finish(true);
      ended(writer, 'committed');
    }
    await verifyAll(state, usually);
  },
};
