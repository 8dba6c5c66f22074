/**
 * Producers write with acks=−1 to two partitions with three replicas, and consumers read from any broker, while leaders move and brokers are
 * lost. Everything that a client was told must stay true.
 *
 * Shape   each record has a value of its own. One that got an error or no answer may be in the log or not.
 * Units   a place in a partition is thousandths of its known records.
 */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { fetchBody, produceBody } from '../../driver/client/data-requests.ts';
import { createDurableTopic } from '../../testkit/cluster/durable-topics.ts';
import {
  Partition,
  type ProducedRow,
  partitionApis,
  producedRow,
  succeeded,
} from '../../testkit/cluster/partition-requests.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { producerIdFrom } from '../../testkit/producers/producer-ids.ts';
import { batch } from '../../testkit/records/batches.ts';
import { recordsOf, type StoredRecord, Traffic } from '../../testkit/records/traffic.ts';
import type { Request } from '../../wire/messages.ts';
import { answersIfAny, type Sent, sendAtOnce } from '../scenarios/concurrent-requests.ts';
import { between, oneOf } from '../scenarios/fields.ts';
import { delayField } from '../scenarios/interruptions.ts';
import { type Model, type Stage, stepKind } from '../scenarios/model.ts';
import { Failover, follower, lossField } from './failover.ts';

const partition = between(0, 1);
const producer = between(0, 1);
const broker = between(0, 2);
const produceVersion = between(3, 12);
/** A request that waits at a broker during a fault is not ended by its own timeout. */
const longTimeoutMs = 120_000;

interface Written {
  readonly value: string;
  readonly bytes: Uint8Array;
  /** A broker was restarted when a later batch of its producer had followed it. */
  mayBeForgotten?: boolean;
}

/** A record that a client was told of, and the requirement that keeps it. */
interface Promised extends StoredRecord {
  readonly requirement: RequirementId | undefined;
}

interface Log {
  readonly partition: Partition;
  readonly traffic: Traffic;
  readonly promised: Promised[];
  readonly producers: readonly IdempotentProducer[];
  /** The batches of each idempotent producer; their index is their sequence. */
  readonly batches: readonly Written[][];
  latest?: { readonly offset: bigint; readonly leader: number; readonly leaderEpoch: number };
}

interface State {
  readonly stage: Stage;
  readonly failover: Failover;
  readonly logs: readonly Log[];
  /** Requests that wait at a broker which is lost or about to lose its lead. */
  readonly inFlight: { readonly sent: Sent; readonly log: Log; readonly value: string }[];
  written: number;
}

/** The next batch of an idempotent producer, or without one a batch that is sent only once. */
async function nextBatch(state: State, log: Log, by?: number): Promise<Written> {
  const value = `w${state.written++}`;
  const record = await log.partition.recordOf(value);
  if (by === undefined) return { value, bytes: batch([record]) };
  const written = { value, bytes: log.producers[by]!.nextBatch([record]) };
  log.batches[by]!.push(written);
  return written;
}

function produceRequest(
  { stage }: State,
  log: Log,
  { bytes }: Written,
  wanted = 12,
  timeoutMs = 5_000,
): Request<'Produce'> {
  const version = stage.version('Produce', wanted);
  const { topic, index } = log.partition;
  return [
    'Produce',
    version,
    produceBody(version, { topic, id: '', partition: index, records: bytes, timeoutMs }),
  ];
}

function noteAnswer(
  log: Log,
  value: string,
  row: ProducedRow | undefined,
  requirement?: RequirementId,
): void {
  // A duplicate may be acknowledged without its offset.
  if (succeeded(row) && row!.baseOffset >= 0n)
    log.promised.push({ offset: row!.baseOffset, value, requirement });
}

/** Sends the batch of an idempotent producer to the leader, again after errors that clients retry. */
async function deliver(
  state: State,
  log: Log,
  written: Written,
  requirement: RequirementId,
  version?: number,
): Promise<void> {
  const row = producedRow(await log.partition.deliver(produceRequest(state, log, written, version)))!;
  if (written.mayBeForgotten && row.errorCode === errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER) return;
  const errorCode = row.errorCode === errorCodes.DUPLICATE_SEQUENCE_NUMBER ? 0 : row.errorCode;
  state.stage.check(requirement, 'the error code of an idempotent producer', errorCode, 0, 'error');
  noteAnswer(log, written.value, row);
}

const write = stepKind(12, { partition, producer, version: produceVersion }, async (state: State, step) => {
  const log = state.logs[step.partition]!;
  await deliver(state, log, await nextBatch(state, log, step.producer), 'GUA-021', step.version);
});

const retry = stepKind(
  5,
  { partition, producer, back: between(1, 5), version: produceVersion },
  async (state: State, step) => {
    const log = state.logs[step.partition]!;
    const own = log.batches[step.producer]!;
    const earlier = own.at(-step.back) ?? own[0];
    if (earlier) await deliver(state, log, earlier, 'GUA-020', step.version);
  },
);

const runningBroker = ({ failover: { brokers } }: State, at: number): number =>
  brokers.running[at % brokers.running.length]!;

/** A client with outdated metadata writes to any broker. */
const writeAt = stepKind(5, { partition, broker, version: produceVersion }, async (state: State, step) => {
  const log = state.logs[step.partition]!;
  const written = await nextBatch(state, log);
  const node = runningBroker(state, step.broker);
  const isLeader = (await log.partition.led())?.leader === node;
  const answer = await state.failover.brokers.ask(node, ...produceRequest(state, log, written, step.version));
  noteAnswer(log, written.value, producedRow(answer), isLeader ? undefined : 'GUA-004');
});

async function readAt(
  { stage, failover }: State,
  log: Log,
  node: number,
  place = 0,
  wanted = 12,
): Promise<void> {
  const version = stage.version('Fetch', wanted);
  const offset = log.promised[Math.floor((place * log.promised.length) / 1000)]?.offset ?? 0n;
  const body = fetchBody(version, {
    topic: log.partition.topic,
    id: '',
    partition: log.partition.index,
    offset,
    maxWaitMs: 0,
  });
  const row = (await failover.brokers.ask(node, 'Fetch', version, body))?.responses[0]?.partitions[0];
  for (const record of recordsOf(row))
    if (!log.promised.some((each) => each.offset === record.offset && each.value === record.value))
      log.promised.push({ offset: record.offset, value: record.value, requirement: 'GUA-015' });
}

const read = stepKind(
  8,
  { partition, broker, place: between(0, 999), version: between(4, 12) },
  async (state: State, step) =>
    await readAt(
      state,
      state.logs[step.partition]!,
      runningBroker(state, step.broker),
      step.place,
      step.version,
    ),
);

/** The leader epoch in the request makes sure which of two leaders is the later one. */
async function listLatest({ stage }: State, log: Log): Promise<void> {
  const view = await log.partition.led();
  if (view === undefined) return;
  const { leader, leaderEpoch } = view;
  const row = succeeded(await log.partition.listLatest(leader, { currentLeaderEpoch: leaderEpoch }));
  const before = log.latest;
  if (row === undefined || (before && before.leader !== leader && before.leaderEpoch >= leaderEpoch)) return;
  const offset = row.offset!;
  if (before)
    stage.check('GUA-022', 'the latest offset', offset, offset > before.offset ? offset : before.offset);
  log.latest = { offset, leader, leaderEpoch };
}

/** Sends a batch of each idempotent producer and one of none, and leaves their answers to `collect`. */
async function sendTo(state: State, log: Log, leader: number): Promise<void> {
  const batches = [
    await nextBatch(state, log),
    await nextBatch(state, log, 0),
    await nextBatch(state, log, 1),
  ];
  const sent = await sendAtOnce(
    state.stage,
    leader,
    batches.map((each) => produceRequest(state, log, each, 12, longTimeoutMs)),
  );
  for (const [at, { value }] of batches.entries()) state.inFlight.push({ sent: sent[at]!, log, value });
}

/** The idempotent producers send their last batches to the leader that there is now. */
async function resend(state: State, log: Log): Promise<void> {
  for (const own of log.batches) if (own.length > 0) await deliver(state, log, own.at(-1)!, 'GUA-020');
}

async function collect(state: State, requirement?: RequirementId): Promise<void> {
  const waiting = state.inFlight.splice(0);
  const answers = await answersIfAny(
    waiting.map(({ sent }) => sent),
    5_000,
  );
  for (const [at, { log, value }] of waiting.entries())
    noteAnswer(log, value, producedRow(answers[at]), requirement);
}

const move = stepKind(3, { partition, follower: between(0, 1) }, async (state: State, step) => {
  if (state.failover.lost) return;
  const log = state.logs[step.partition]!;
  await listLatest(state, log);
  await state.failover.move(
    log.partition,
    follower(step.follower),
    async (leader) => await sendTo(state, log, leader),
  );
  await listLatest(state, log);
  await collect(state);
  await resend(state, log);
});

async function verify({ stage, failover }: State, log: Log): Promise<void> {
  const found = await log.traffic.finalLog();
  const usually = failover.hasLost ? 'GUA-014' : 'PRD-009';
  const promised = [
    ...log.promised,
    ...log.traffic.acknowledged.map((record) => ({ ...record, requirement: undefined })),
  ];
  const offsets = new Map([...found].map(([offset, value]) => [value, offset]));
  for (const { requirement = usually, offset, value } of promised) {
    const at = found.get(offset) === value ? offset : offsets.get(value);
    const what = `an acknowledged record of partition ${log.partition.index}`;
    stage.check(
      requirement,
      what,
      at === undefined ? [] : [{ offset: at, value }],
      [{ offset, value }],
      'log',
    );
  }
  for (const own of log.batches) {
    const values = own.map(({ value }) => value);
    const stored = [...found.values()].filter((value) => values.includes(value!));
    stage.check(
      stored.length > values.length ? 'GUA-020' : 'GUA-021',
      'the records of an idempotent producer',
      stored,
      values,
      'log',
    );
  }
}

async function regain(state: State): Promise<void> {
  const { failover, logs } = state;
  const { lost } = failover;
  if (lost === undefined) return;
  await failover.regain();
  if (lost.how === 'kill')
    for (const own of logs.flatMap(({ batches }) => batches))
      for (const earlier of own.slice(0, -1)) earlier.mayBeForgotten = true;
  await collect(state, lost.how === 'pause' ? 'GUA-017' : undefined);
  for (const log of logs) await readAt(state, log, lost.node);
}

/** The broker stays lost for the next steps. Records are on their way when it is killed, or wait in its sockets while it is paused. */
const lose = stepKind(
  3,
  { partition, role: oneOf('leader', 'leader', 'follower'), how: lossField, delayMs: delayField },
  async (state: State, step) => {
    const { stage, failover } = state;
    const log = state.logs[step.partition]!;
    await regain(state);
    await listLatest(state, log);
    const { leader, replicas } = await log.partition.untilLed();
    const pausesLeader = step.role === 'leader' && step.how === 'pause' && stage.offers('pause');
    const connections = await failover.brokers.acceptedConnections(leader, pausesLeader ? 3 : 0);
    await sendTo(state, log, leader);
    await stage.client.sleep(step.delayMs);
    await readAt(state, log, leader);
    await failover.lose(
      step.role === 'leader' ? leader : (follower(0)(leader, replicas) ?? leader),
      step.how,
    );
    for (const connection of connections) {
      const written = await nextBatch(state, log);
      const request = produceRequest(state, log, written, 12, longTimeoutMs);
      await connection.send(...request);
      state.inFlight.push({ sent: { connection, request }, log, value: written.value });
    }
    if (failover.lost!.node === leader) {
      const record = await failover.brokers.eventually(log.traffic.tryWrite);
      stage.check(
        'GUA-013',
        'whether another broker comes to acknowledge records',
        record !== undefined,
        true,
      );
    }
    await listLatest(state, log);
    await resend(state, log);
    await verify(state, log);
  },
);

export const replicatedPartition: Model<State> = {
  name: 'replicated-partition',
  why: 'A record that was acknowledged or read stays at its offset, and is there once, whichever broker leads afterwards.',
  checks: ['PRD-009', 'GUA-004', 'GUA-015', 'GUA-020', 'GUA-021', 'GUA-022'],
  apis: { ...partitionApis, InitProducerId: 0 },
  since: '2.7',
  nodes: 3,
  steps: {
    write,
    retry,
    'write-at': writeAt,
    read,
    'list-latest': stepKind(
      3,
      { partition },
      async (state: State, step) => await listLatest(state, state.logs[step.partition]!),
    ),
    'move-leader': move,
  },
  faults: {
    checks: ['GUA-009', 'GUA-013', 'GUA-014', 'GUA-017'],
    steps: { lose, regain: stepKind(2, {}, regain) },
  },

  async begin(stage) {
    const topic = stage.topicName();
    const failover = new Failover(stage, [topic]);
    const { brokers } = failover;
    await createDurableTopic(brokers, topic, { partitions: 2 });
    const ids = [
      await producerIdFrom(brokers, brokers.running[0]!),
      await producerIdFrom(brokers, brokers.running[1]!),
    ];
    const logs = [0, 1].map((index): Log => {
      const own = new Partition(brokers, topic, index);
      const producers = ids.map((id) => new IdempotentProducer(stage.client, topic, id));
      return { partition: own, traffic: new Traffic(own), producers, promised: [], batches: [[], []] };
    });
    return { stage, failover, logs, inFlight: [], written: 0 };
  },

  /** Each replica becomes the leader, so that one which has other records is found. */
  async end(state) {
    await regain(state);
    for (const log of state.logs) {
      await verify(state, log);
      const { leader, replicas } = await log.partition.untilLed();
      for (const node of replicas.filter((each) => each !== leader)) {
        await state.failover.move(log.partition, () => node);
        await resend(state, log);
        await verify(state, log);
      }
    }
  },

  restore: async ({ failover }) => await failover.regain(),
};
