/**
 * The model `idempotence`. In its random steps, two idempotent producers write to two partitions with several
 * batches in flight, send them again, leave gaps, and change their epochs.
 */

import type { RequirementId } from '../../../spec/requirements/index.ts';
import { produceBody, readProduce } from '../../driver/client/data-requests.ts';
import { isRetriable } from '../../driver/client/retriable-errors.ts';
import { recordValues } from '../../testkit/cluster/replicas.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import type { Tree } from '../../wire/tree.ts';
import { askAtOnce, askInOrder, type Request } from '../scenarios/concurrent-requests.ts';
import { between, listOf, oneOf, type ValuesOf } from '../scenarios/fields.ts';
import { interrupt, interruptions } from '../scenarios/interruptions.ts';
import { type Model, type ScenarioContext, stepKind } from '../scenarios/model.ts';

/** How many batches of a producer a partition remembers, which is also how many may be in flight. */
const remembered = 5;
const writer = { producer: between(0, 1), partition: between(0, 1), version: between(3, 13) };
const size = between(1, 3);
/** The number of records in each batch. */
const sizes = listOf(size, 1, remembered);

type Writer = ValuesOf<typeof writer>;

interface Position {
  readonly epoch: number;
  readonly sequence: number;
}

interface Batch extends Position {
  readonly bytes: Uint8Array;
  readonly values: readonly string[];
}

interface Appended extends Batch {
  readonly baseOffset: number;
  /** A restart has followed it, and it was not the last one then (IDM-007). */
  mayBeForgotten?: boolean;
}

interface Partition {
  readonly values: string[];
  /** For each producer the batches of its last epoch. */
  readonly batches: Appended[][];
}

interface State {
  readonly context: ScenarioContext;
  readonly topic: string;
  readonly producers: readonly { readonly producerId: bigint; readonly producerEpoch: number }[];
  readonly partitions: readonly Partition[];
  built: number;
}

/** The batches that this producer has appended to this partition. */
const batchesOf = ({ partitions }: State, { partition, producer }: Writer): Appended[] =>
  partitions[partition]!.batches[producer]!;

/** The epoch and sequence that follow a batch. */
const after = ({ epoch, sequence, values }: Batch): Position => ({
  epoch,
  sequence: sequence + values.length,
});

/** Returns the epoch and the sequence of the batch that the partition expects. */
function nextOf(state: State, by: Writer): Position {
  const last = batchesOf(state, by).at(-1);
  return last ? after(last) : { epoch: state.producers[by.producer]!.producerEpoch, sequence: 0 };
}

/** Builds batches of these sizes with consecutive sequences. */
async function build(
  state: State,
  by: Writer,
  counts: readonly number[],
  first = nextOf(state, by),
): Promise<Batch[]> {
  const { producerId } = state.producers[by.producer]!;
  const now = await wallClock(state.context.client);
  const built: Batch[] = [];
  for (const count of counts) {
    const { epoch, sequence } = built.length === 0 ? first : after(built.at(-1)!);
    const content = records(count, now, `${state.built++}-`);
    const bytes = batch(content, { producerId, producerEpoch: epoch, baseSequence: sequence });
    built.push({ bytes, values: content.map(({ value }) => value as string), epoch, sequence });
  }
  return built;
}

/** Builds one Produce request for each batch. */
async function requestsFor(
  { context, topic }: State,
  by: Writer,
  batches: readonly Batch[],
): Promise<Request[]> {
  const version = context.version('Produce', by.version);
  const place = {
    topic,
    id: version >= 13 ? await context.client.topicId(topic) : '',
    partition: by.partition,
  };
  return batches.map(({ bytes }) => ['Produce', version, produceBody(version, { ...place, records: bytes })]);
}

/** Reduces a Produce response to its error code, and after 0 the base offset. */
function resultOf(answer: Tree): readonly number[] {
  const { errorCode, baseOffset } = readProduce(answer);
  return errorCode === 0 ? [0, Number(baseOffset)] : [errorCode];
}

/** Sends the batch again after errors that clients retry. */
async function send(state: State, by: Writer, one: Batch): Promise<readonly number[]> {
  const { client, eventually } = state.context;
  const [request] = await requestsFor(state, by, [one]);
  const ask = async (): Promise<readonly number[]> => resultOf(await client.request(...request!));
  return await eventually(ask, ([errorCode]) => !isRetriable(errorCode!));
}

/** Checks that a batch was appended at the end of the log, and adds it to the model. */
function expectAppended(
  state: State,
  by: Writer,
  next: Batch,
  result: unknown,
  requirement: RequirementId,
): void {
  const { values, batches } = state.partitions[by.partition]!;
  const baseOffset = values.length;
  state.context.check.success(requirement, 'base offset', result, baseOffset, 'offset');
  values.push(...next.values);
  const earlier = batchesOf(state, by).filter(({ epoch }) => epoch === next.epoch);
  batches[by.producer] = [...earlier, { ...next, baseOffset }];
}

/** Checks that the partition has exactly the records of the model. */
async function verify(
  { context, topic, partitions }: State,
  partition: number,
  requirement: RequirementId,
): Promise<void> {
  const found = recordValues(await context.client.fetchAll(topic, partition));
  context.check(
    requirement,
    `the records of partition ${partition}`,
    found,
    partitions[partition]!.values,
    'log',
  );
}

const leaderFor = async ({ context, topic }: State, by: Writer): Promise<number> =>
  await context.client.leaderOf(topic, by.partition);

/**
 * Writes several batches that are in flight together. After an error that clients retry, the rest is sent
 * again one by one.
 */
const write = stepKind(14, { ...writer, sizes }, async (state: State, step) => {
  const batches = await build(state, step, step.sizes);
  const requests = await requestsFor(state, step, batches);
  const results = (await askInOrder(state.context, await leaderFor(state, step), requests)).map(resultOf);
  let isRetrying = false;
  for (const [at, next] of batches.entries()) {
    isRetrying ||= isRetriable(results[at]![0]!);
    expectAppended(state, step, next, isRetrying ? await send(state, step, next) : results[at], 'IDM-017');
  }
});

/** Sends one batch on two connections at once, as when a retry meets its original. */
const writeTwice = stepKind(3, { ...writer, size }, async (state: State, step) => {
  const [next] = (await build(state, step, [step.size])) as [Batch];
  const requests = await requestsFor(state, step, [next, next]);
  const results = (await askAtOnce(state.context, await leaderFor(state, step), requests)).map(resultOf);
  const again = await send(state, step, next);
  expectAppended(state, step, next, again, 'IDM-001');
  for (const result of results.filter(([errorCode]) => !isRetriable(errorCode!)))
    state.context.check(
      'IDM-001',
      'error code and base offset of a batch that was sent twice at once',
      result,
      again,
    );
  await verify(state, step.partition, 'IDM-001');
});

/** Repeats an earlier batch, and checks that the response has its original offset. */
async function expectRecognised(
  state: State,
  by: Writer,
  earlier: Appended,
  id: RequirementId,
): Promise<void> {
  const result = await send(state, by, earlier);
  state.context.check.success(id, 'base offset of a retry', result, earlier.baseOffset, 'offset');
}

/** Sends all remembered batches again, and the one before them. */
const retry = stepKind(5, writer, async (state: State, step) => {
  const { check } = state.context;
  const batches = batchesOf(state, step);
  for (const earlier of batches.slice(-remembered).filter(({ mayBeForgotten }) => !mayBeForgotten))
    await expectRecognised(state, step, earlier, 'IDM-001');
  const tooOld = batches.at(-remembered - 1);
  if (tooOld) {
    const [errorCode] = await send(state, step, tooOld);
    check('IDM-014', 'whether the sixth batch from the end is refused', errorCode !== 0, true);
  }
  await verify(state, step.partition, 'IDM-001');
});

const newEpoch = stepKind(2, { ...writer, size }, async (state: State, step) => {
  const [next] = (await build(state, step, [step.size], {
    epoch: nextOf(state, step).epoch + 1,
    sequence: 0,
  })) as [Batch];
  expectAppended(state, step, next, await send(state, step, next), 'IDM-004');
});

/**
 * What is added to the expected epoch and sequence, and the error for that: OUT_OF_ORDER_SEQUENCE_NUMBER (45)
 * or INVALID_PRODUCER_EPOCH (47).
 */
const flaws = {
  gap: { epoch: 0, sequence: 1, errorCode: 45, requirement: 'IDM-002' },
  'old-epoch': { epoch: -1, sequence: 0, errorCode: 47, requirement: 'IDM-003' },
  'new-epoch-without-sequence-0': { epoch: 1, sequence: 0, errorCode: 45, requirement: 'IDM-004' },
} as const;

type Flaw = keyof typeof flaws;

/** Sends a batch with a wrong sequence or epoch, and checks that it is refused and not stored. */
async function expectRefused(state: State, by: Writer, flaw: Flaw, blamed?: RequirementId): Promise<void> {
  const { errorCode, requirement, ...added } = flaws[flaw];
  const { epoch, sequence } = nextOf(state, by);
  // A partition that does not know the producer accepts anything.
  if (sequence === 0 || epoch + added.epoch < 0) return;
  const [wrong] = await build(state, by, [1], {
    epoch: epoch + added.epoch,
    sequence: sequence + added.sequence,
  });
  state.context.check(
    blamed ?? requirement,
    `the error code for ${flaw}`,
    await send(state, by, wrong!),
    [errorCode],
    'error',
  );
  await verify(state, by.partition, blamed ?? requirement);
}

const refused = stepKind(
  8,
  { ...writer, flaw: oneOf(...(Object.keys(flaws) as Flaw[])) },
  async (state: State, step) => await expectRefused(state, step, step.flaw),
);

/**
 * Checks that a partition still knows a producer: it recognises a retry, and refuses a gap and an old epoch.
 */
async function expectKnownAfterRestart(state: State, by: Writer): Promise<void> {
  const own = batchesOf(state, by);
  const last = own.at(-1);
  if (last === undefined) return;
  for (const earlier of own.slice(0, -1)) earlier.mayBeForgotten = true;
  await expectRecognised(state, by, last, 'IDM-007');
  await expectRefused(state, by, 'gap', 'IDM-007');
  await expectRefused(state, by, 'old-epoch');
}

/** Interrupts a write. The producer sends the batch again, answered or not, and it must be stored once. */
const duringWrite = interruptions('write', { ...writer, size }, async (state: State, step, fault) => {
  const { context, topic, partitions, producers } = state;
  const [next] = (await build(state, step, [step.size])) as [Batch];
  await interrupt(context, fault, await leaderFor(state, step), await requestsFor(state, step, [next]));
  for (const partition of partitions.keys()) await untilServed(context.client, topic, partition);
  expectAppended(state, step, next, await send(state, step, next), 'IDM-007');
  for (const partition of partitions.keys())
    for (const producer of producers.keys())
      await expectKnownAfterRestart(state, { ...step, partition, producer });
});

export const idempotence: Model<State> = {
  name: 'idempotence',
  why: 'Each batch of an idempotent producer is stored once and in order, whatever other producers and partitions do.',
  checks: ['IDM-001', 'IDM-002', 'IDM-003', 'IDM-004', 'IDM-014', 'IDM-017'],
  apis: { Produce: 3, Fetch: 4, InitProducerId: 0 },
  since: '2.7',
  steps: { write, 'write-twice': writeTwice, retry, refused, 'new-epoch': newEpoch },
  faults: { needsFlush: true, checks: ['IDM-007'], steps: duringWrite },

  async begin(context) {
    const topic = context.topicName();
    await context.client.createTopic(topic, { partitions: 2, configs: context.durable });
    const producers = [await context.client.initProducerId(), await context.client.initProducerId()];
    const partitions = [0, 1].map(() => ({ values: [], batches: [[], []] }));
    return { context, topic, producers, partitions, built: 0 };
  },

  async end(state) {
    for (const partition of state.partitions.keys()) await verify(state, partition, 'IDM-017');
  },
};
