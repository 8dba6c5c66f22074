/** Two idempotent producers write to two partitions, send batches again, leave gaps, and change their epochs. */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { produceBody } from '../../driver/data-requests.ts';
import { batch, contents, records } from '../../suites/support/batches.ts';
import { untilServed } from '../../suites/support/offsets.ts';
import { wallClock } from '../../suites/support/refusal.ts';
import { between, oneOf, type ValuesOf } from '../scenarios/fields.ts';
import { delayField, killDuring } from '../scenarios/kill-during.ts';
import { type Model, type Stage, stepKind } from '../scenarios/model.ts';

const writer = { producer: between(0, 1), partition: between(0, 1), version: between(3, 12) };
const count = between(1, 3);
/** So many batches of a producer a partition recognises. */
const remembered = 5;

type Writer = ValuesOf<typeof writer>;

interface Batch {
  readonly bytes: Uint8Array;
  readonly values: readonly string[];
  readonly epoch: number;
  readonly sequence: number;
}

interface Appended extends Batch {
  readonly baseOffset: number;
}

interface Partition {
  readonly values: string[];
  /** For each producer its last batches in its last epoch. */
  readonly batches: Appended[][];
}

interface State {
  readonly stage: Stage;
  readonly topic: string;
  readonly producers: readonly { readonly producerId: bigint; readonly producerEpoch: number }[];
  readonly partitions: readonly Partition[];
  built: number;
}

const batchesOf = ({ partitions }: State, { partition, producer }: Writer): Appended[] =>
  partitions[partition]!.batches[producer]!;

/** Epoch and sequence of the batch that the partition expects. */
function nextOf(state: State, by: Writer): Pick<Batch, 'epoch' | 'sequence'> {
  const last = batchesOf(state, by).at(-1);
  return last === undefined
    ? { epoch: state.producers[by.producer]!.producerEpoch, sequence: 0 }
    : { epoch: last.epoch, sequence: last.sequence + last.values.length };
}

async function build(
  state: State,
  by: Writer,
  size: number,
  { epoch, sequence } = nextOf(state, by),
): Promise<Batch> {
  const content = records(size, await wallClock(state.stage.client), `${state.built++}-`);
  const { producerId } = state.producers[by.producer]!;
  const bytes = batch(content, { producerId, producerEpoch: epoch, baseSequence: sequence });
  return { bytes, values: content.map(({ value }) => value as string), epoch, sequence };
}

/** Error code and base offset. */
async function send({ stage, topic }: State, by: Writer, { bytes }: Batch): Promise<readonly number[]> {
  const version = stage.version('Produce', by.version);
  const { errorCode, baseOffset } = await stage.client.produce(topic, by.partition, bytes, { version });
  return errorCode === 0 ? [0, Number(baseOffset)] : [errorCode];
}

async function append(state: State, by: Writer, next: Batch, requirement: RequirementId): Promise<void> {
  const { values, batches } = state.partitions[by.partition]!;
  const baseOffset = values.length;
  state.stage.check(requirement, 'error code and base offset', await send(state, by, next), [0, baseOffset]);
  values.push(...next.values);
  const earlier = batchesOf(state, by).filter(({ epoch }) => epoch === next.epoch);
  batches[by.producer] = [...earlier, { ...next, baseOffset }].slice(-remembered);
}

async function verify({ stage, topic, partitions }: State, partition: number, requirement: RequirementId) {
  const found = contents(await stage.client.fetchAll(topic, partition)).map(({ value }) => value);
  stage.check(requirement, `the records of partition ${partition}`, found, partitions[partition]!.values);
}

const write = stepKind(18, { ...writer, count }, async (state: State, step) => {
  await append(state, step, await build(state, step, step.count), 'IDM-017');
});

const retry = stepKind(8, { ...writer, back: between(1, remembered) }, async (state: State, step) => {
  const batches = batchesOf(state, step);
  const earlier = batches.at(-step.back) ?? batches[0];
  if (earlier === undefined) return;
  const answer = await send(state, step, earlier);
  state.stage.check('IDM-001', 'error code and base offset of a retry', answer, [0, earlier.baseOffset]);
  await verify(state, step.partition, 'IDM-001');
});

const newEpoch = stepKind(2, { ...writer, count }, async (state: State, step) => {
  const epoch = nextOf(state, step).epoch + 1;
  await append(state, step, await build(state, step, step.count, { epoch, sequence: 0 }), 'IDM-004');
});

/** What is added to the expected epoch and sequence, and the answer to that. */
const flaws = {
  gap: { epoch: 0, sequence: 1, errorCode: 45, requirement: 'IDM-002' },
  'old-epoch': { epoch: -1, sequence: 0, errorCode: 47, requirement: 'IDM-003' },
  'new-epoch-without-sequence-0': { epoch: 1, sequence: 0, errorCode: 45, requirement: 'IDM-004' },
} as const;

const flaw = oneOf(...(Object.keys(flaws) as (keyof typeof flaws)[]));

const refused = stepKind(8, { ...writer, flaw }, async (state: State, step) => {
  const { errorCode, requirement, ...added } = flaws[step.flaw];
  const { epoch, sequence } = nextOf(state, step);
  // A partition that does not know the producer accepts anything.
  if (sequence === 0 || epoch + added.epoch < 0) return;
  const wrong = await build(state, step, 1, {
    epoch: epoch + added.epoch,
    sequence: sequence + added.sequence,
  });
  state.stage.check(requirement, 'the error code', await send(state, step, wrong), [errorCode]);
  await verify(state, step.partition, requirement);
});

/** The producer sends the unanswered batch again, and it is stored once. */
const killDuringWrite = stepKind(1, { ...writer, count, delayMs: delayField }, async (state: State, step) => {
  const { stage, topic, partitions } = state;
  const next = await build(state, step, step.count);
  const version = stage.version('Produce', step.version);
  const body = produceBody(version, { topic, id: '', partition: step.partition, records: next.bytes });
  const node = await stage.client.leaderOf(topic, step.partition);
  await killDuring(stage, { node, api: 'Produce', version, body, delayMs: step.delayMs });
  for (const partition of partitions.keys()) await untilServed(stage.client, topic, partition);
  await append(state, step, next, 'IDM-007');
  for (const [partition, { batches }] of partitions.entries()) {
    for (const [producer, own] of batches.entries()) {
      own.splice(0, own.length - 1); // Only the last batch has to be known after a restart.
      if (own[0] === undefined) continue;
      const answer = await send(state, { ...step, partition, producer }, own[0]);
      stage.check('IDM-007', 'error code and base offset of a retry', answer, [0, own[0].baseOffset]);
    }
    await verify(state, partition, 'IDM-007');
  }
});

export const idempotence: Model<State> = {
  name: 'idempotence',
  why: 'Each batch of an idempotent producer is stored once and in order, whatever other producers and partitions do.',
  checks: ['IDM-001', 'IDM-002', 'IDM-003', 'IDM-004', 'IDM-017'],
  apis: { Produce: 3, Fetch: 4, InitProducerId: 0 },
  since: '2.7',
  steps: { write, retry, refused, 'new-epoch': newEpoch },
  faults: { checks: ['IDM-007'], steps: { 'kill-during-write': killDuringWrite } },

  async begin(stage) {
    const topic = stage.topicName();
    await stage.client.createTopic(topic, { partitions: 2 });
    const producers = [await stage.client.initProducerId(), await stage.client.initProducerId()];
    const partitions = [0, 1].map(() => ({ values: [], batches: [[], []] }));
    return { stage, topic, producers, partitions, built: 0 };
  },

  async end(state) {
    for (const partition of state.partitions.keys()) await verify(state, partition, 'IDM-017');
  },
};
