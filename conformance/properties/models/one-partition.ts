/**
 * The model `one-partition`. In its random steps, producers write valid and damaged batches with any codec to
 * one partition, and consumers read it by offset and by time.
 *
 * A step gives a `place` in the partition in thousandths of its records, and an age in milliseconds before
 * the newest time of the scenario.
 */

import type { RequirementId } from '../../../spec/requirements/index.ts';
import { produceBody, readProduce } from '../../driver/client/data-requests.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, codecs, contents, flipBit } from '../../testkit/records/batches.ts';
import { firstAtOrAfter, offsetSpec } from '../../testkit/records/list-offsets.ts';
import { askAtOnce, type Request } from '../scenarios/concurrent-requests.ts';
import { between, listOf, oneOf } from '../scenarios/fields.ts';
import { type Model, type ScenarioContext, stepKind } from '../scenarios/model.ts';
import { needing, serves } from '../scenarios/served-steps.ts';

const oldestMs = 2_000;
/** From these versions on a batch may use zstd. */
const produceVersion = between(7, 13);
const fetchVersion = between(10, 17);
const listVersion = between(1, 9);
const content = {
  size: oneOf(1, 2, 3, 4, 1, 2, 17, 40),
  ageMs: between(0, oldestMs),
  codec: oneOf('none', ...codecs),
  version: produceVersion,
};

interface Stored {
  readonly value: string;
  readonly timestamp: bigint;
}

interface Producer {
  readonly identity: { readonly producerId: bigint; readonly producerEpoch: number };
  readonly batches: { readonly bytes: Uint8Array; readonly baseOffset: bigint }[];
  sequence: number;
}

interface State {
  readonly context: ScenarioContext;
  readonly topic: string;
  readonly newest: bigint;
  readonly log: Stored[];
  readonly producers: readonly Producer[];
  built: number;
}

/** The log end offset of the model. */
const endOf = ({ log }: State): bigint => BigInt(log.length);

/** Makes up the records of the next batch. Their timestamps are not in order. */
function newRecords(state: State, size: number, ageMs: number): Stored[] {
  const prefix = `b${state.built++}`;
  return Array.from({ length: size }, (_, at) => ({
    value: `${prefix}-${at}`,
    timestamp: state.newest - BigInt(Math.max(0, ageMs - (at % 3) * 7)),
  }));
}

/** Sends a batch with Produce, and returns the error code and the base offset. */
async function produce(
  { context, topic }: State,
  bytes: Uint8Array,
  wanted: number,
): Promise<[number, bigint]> {
  const version = context.version('Produce', wanted);
  const { errorCode, baseOffset } = await context.client.produce(topic, 0, bytes, { version });
  return [errorCode, baseOffset];
}

/** Checks that a batch was refused. `errorCode` is absent where any error will do. */
function expectRefused(
  { context }: State,
  [found, baseOffset]: [number, bigint],
  requirement: RequirementId,
  errorCode?: number,
): void {
  if (errorCode === undefined) context.check(requirement, 'whether the batch is refused', found !== 0, true);
  else context.check(requirement, 'the error code', found, errorCode, 'error');
  context.advise('PRD-029', 'the base offset of a refused batch', baseOffset, -1n);
}

type Codec = (typeof codecs)[number];

/** Returns the codec, or `none` if it is zstd and the subject's versions cannot carry that. */
const servedCodec = ({ context }: State, codec: Codec): Codec =>
  codec !== 'zstd' || (serves(context, 'Produce', 7) && serves(context, 'Fetch', 10)) ? codec : 'none';

const producerField = oneOf(null, 0, 1, 2);

const write = stepKind(16, { ...content, producer: producerField }, async (state: State, step) => {
  const producer = step.producer === null ? undefined : state.producers[step.producer];
  const records = newRecords(state, step.size, step.ageMs);
  const numbered = producer && { ...producer.identity, baseSequence: producer.sequence };
  const bytes = batch(records, { codec: servedCodec(state, step.codec), ...numbered });
  const baseOffset = endOf(state);
  state.context.check.success(
    'PRD-007.1',
    'base offset',
    await produce(state, bytes, step.version),
    baseOffset,
  );
  state.log.push(...records);
  if (producer === undefined) return;
  producer.batches.push({ bytes, baseOffset });
  producer.sequence += records.length;
});

const writeAtOnce = stepKind(2, { sizes: listOf(between(1, 4), 2, 4) }, async (state: State, step) => {
  const { context, topic, log } = state;
  const version = context.version('Produce', 12);
  const all = step.sizes.map((size) => newRecords(state, size, 0));
  const requests = all.map(
    (records): Request => [
      'Produce',
      version,
      produceBody(version, { topic, id: '', partition: 0, records: batch(records) }),
    ],
  );
  const answers = await askAtOnce(context, await context.client.leaderOf(topic), requests);
  const results = answers.map((answer, at) => ({ ...readProduce(answer), records: all[at]! }));
  for (const { errorCode, baseOffset, records } of results.sort((a, b) =>
    Number(a.baseOffset - b.baseOffset),
  )) {
    context.check.success(
      'PRD-007.2',
      'base offset of a concurrent write',
      [errorCode, baseOffset],
      endOf(state),
    );
    log.push(...records);
  }
});

const flaw = oneOf('checksum', 'count', 'gap');

/**
 * Sends a batch with a wrong checksum, record count or sequence. It must be refused: the first with
 * CORRUPT_MESSAGE (2), the last with OUT_OF_ORDER_SEQUENCE_NUMBER (45).
 */
const writeFlawed = stepKind(5, { ...content, producer: between(0, 2), flaw }, async (state: State, step) => {
  const { identity, sequence = 0 } = state.producers[step.producer] ?? {};
  // A partition that does not know the producer accepts any sequence.
  if (step.flaw === 'gap' && sequence === 0) return;
  const bytes = batch(newRecords(state, step.size, step.ageMs), {
    ...identity,
    codec: servedCodec(state, step.codec),
    ...(identity && { baseSequence: sequence + (step.flaw === 'gap' ? 3 : 0) }),
    ...(step.flaw === 'count' ? { recordsCount: step.size + 1 } : {}),
  });
  const response = produce(
    state,
    step.flaw === 'checksum' ? flipBit(bytes, bytes.length - 1, 0) : bytes,
    step.version,
  );
  if (step.flaw === 'checksum')
    expectRefused(state, await invalidRequest('PRD-010', 'Produce', response), 'PRD-010', 2);
  else if (step.flaw === 'gap') expectRefused(state, await response, 'IDM-002', 45);
  else expectRefused(state, await invalidRequest('VAL-004', 'Produce', response), 'VAL-004');
});

/**
 * Sends an earlier batch again. One of the last five gets its original offset, and an older one is refused.
 */
const retry = stepKind(
  5,
  { producer: between(0, 2), back: between(1, 7), version: produceVersion },
  async (state: State, step) => {
    const { batches } = state.producers[step.producer]!;
    const back = Math.min(step.back, batches.length);
    if (back === 0) return;
    const { bytes, baseOffset } = batches.at(-back)!;
    const result = await produce(state, bytes, step.version);
    if (back > 5) expectRefused(state, result, 'IDM-014');
    else state.context.check.success('IDM-001', 'base offset of a retry', result, baseOffset);
  },
);

const fetch = stepKind(
  8,
  { place: between(0, 1_000), maxBytes: oneOf(1, 1, 100, 700, 4_000), version: fetchVersion },
  async (state: State, { place, maxBytes, version }) => {
    const { context, topic, log } = state;
    const from = Math.floor((log.length * place) / 1_000);
    const options = {
      maxWaitMs: 0,
      partitionMaxBytes: maxBytes,
      maxBytes,
      version: context.version('Fetch', version),
    };
    const { errorCode, highWatermark, batches } = await context.client.fetch(topic, 0, BigInt(from), options);
    context.check.success('FET-001.2', 'high watermark', [errorCode, highWatermark], endOf(state));
    const found = contents(batches)
      .filter(({ offset }) => offset >= from)
      .map(({ offset, value, timestamp }) => ({ offset: Number(offset), value, timestamp }));
    context.check(
      'FET-004',
      `whether offset ${from} is returned`,
      found.length > 0,
      from < log.length,
      'records',
    );
    const expected = log
      .slice(from, from + found.length)
      .map((record, at) => ({ offset: from + at, ...record }));
    context.check('PRD-009', `the records from offset ${from}`, found, expected, 'records');
  },
);

const fetchBeyond = stepKind(2, { by: between(1, 3), version: fetchVersion }, async (state: State, step) => {
  const { client, check, version } = state.context;
  const options = { maxWaitMs: 0, version: version('Fetch', step.version) };
  const { errorCode } = await client.fetch(state.topic, 0, endOf(state) + BigInt(step.by), options);
  check.errorCode('FET-001.1', 'a Fetch beyond the log end', errorCode, 1);
});

const listEnd = stepKind(
  3,
  { end: oneOf('earliest', 'latest'), version: listVersion },
  async (state: State, step) => {
    const { client, check, version } = state.context;
    const { errorCode, offset } = await client.listOffset(state.topic, 0, offsetSpec[step.end], {
      version: version('ListOffsets', step.version),
    });
    if (step.end === 'earliest') check.success('LOF-002.1', 'offset', [errorCode, offset], 0n);
    else check.success('LOF-001.1', 'offset', [errorCode, offset], endOf(state));
  },
);

/** Asks for the time of a record, or for one just beside it. */
const listTime = stepKind(
  6,
  { place: between(0, 999), laterMs: oneOf(0, 1, -1, oldestMs), version: listVersion },
  async (state: State, step) => {
    const { context, topic, log, newest } = state;
    const time =
      (log[Math.floor((log.length * step.place) / 1_000)]?.timestamp ?? newest) + BigInt(step.laterMs);
    const { errorCode, offset, timestamp } = await context.client.listOffset(topic, 0, time, {
      version: context.version('ListOffsets', step.version),
    });
    const expected = firstAtOrAfter(
      log.map((record) => record.timestamp),
      time,
    );
    context.check(
      expected.offset < 0n ? 'LOF-004' : 'LOF-003',
      `the ListOffsets response for the time ${time}`,
      { errorCode, offset, timestamp },
      { errorCode: 0, ...expected },
    );
  },
);

export const onePartition: Model<State> = {
  name: 'one-partition',
  why: 'A partition returns exactly the accepted records, by offset and by time, whatever was sent and refused in between.',
  checks: [
    'PRD-007',
    'PRD-009',
    'PRD-010',
    'IDM-001',
    'IDM-002',
    'IDM-014',
    'PRD-029',
    'VAL-004',
    'FET-001',
    'FET-004',
    'LOF-001',
    'LOF-002',
    'LOF-003',
    'LOF-004',
  ],
  apis: { Produce: 3, Fetch: 4 },
  steps: {
    write,
    'write-at-once': writeAtOnce,
    'write-flawed': writeFlawed,
    retry: needing('InitProducerId', 0, retry),
    fetch,
    'fetch-beyond': fetchBeyond,
    'list-end': needing('ListOffsets', 1, listEnd),
    'list-time': needing('ListOffsets', 1, listTime),
  },

  async begin(context) {
    const { client } = context;
    const topic = context.topicName();
    await client.createTopic(topic);
    const producers: Producer[] = [];
    while (producers.length < 3 && serves(context, 'InitProducerId'))
      producers.push({ identity: await client.initProducerId(), batches: [], sequence: 0 });
    const newest = (await wallClock(client)) - BigInt(oldestMs / 2);
    return { context, topic, newest, log: [], producers, built: 0 };
  },

  async end({ context, topic, log }) {
    const found = contents(await context.client.fetchAll(topic, 0)).map(({ value, timestamp }) => ({
      value,
      timestamp,
    }));
    context.check('PRD-009', 'all records', found, log, 'log');
  },
};
