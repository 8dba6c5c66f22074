/**
 * The model `tiered-partition`. In its random steps, producers, some with transactions, write a tiered
 * partition while its segments move to the remote tier, and consumers read it anywhere.
 *
 * New replicas, a topic that is tiered again and damaged objects have fixed cases in `suites/tiered`. A step
 * gives a `place` in thousandths of the records from the log start offset on.
 */
import { errorName } from '../../../spec/protocol/errors.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { transactionApis } from '../../testkit/producers/transactions.ts';
import { offsetSpec, untilServed } from '../../testkit/records/list-offsets.ts';
import { fetchCommitted } from '../../testkit/tiered/committed-rows.ts';
import { type Row, recordRows } from '../../testkit/tiered/rows.ts';
import { isRetriableError } from '../../testkit/tiered/tier.ts';
import { TieredTopic, type Writing } from '../../testkit/tiered/tiered-topic.ts';
import { parseBatches } from '../../wire/batch.ts';
import { between, oneOf } from '../scenarios/fields.ts';
import { type Model, type ScenarioContext, stepKind } from '../scenarios/model.ts';
import {
  endVersion,
  prepareRestart,
  produceVersion,
  type Transaction,
  TransactionalWriter,
} from './transactional-writer.ts';

/** No segment has more batches with records. */
const batchesPerSegment = 5;

interface Stored {
  readonly offset: bigint;
  readonly timestamp: bigint;
  readonly beginsBatch: boolean;
  readonly transaction: Transaction | undefined;
}

export interface TieredState {
  readonly context: ScenarioContext;
  readonly topic: TieredTopic;
  readonly writers: readonly TransactionalWriter[];
  /** All records, also deleted ones. The offsets between them are markers. */
  readonly log: Stored[];
  start: bigint;
}

const place = between(0, 999);
const producer = between(0, 1);
/** Timestamps are a second apart, and a batch may be older than those before it. */
const content = { batches: between(1, 4), recordsEach: between(1, 2), olderBy: oneOf(0, 0, 3, 20) };
const reading = { place, maxBytes: oneOf(1_048_576, 1, 450), version: between(4, 12) };

/** The records from the log start offset on. */
const remaining = ({ log, start }: TieredState): Stored[] => log.filter(({ offset }) => offset >= start);

/** The remaining records below the first open transaction. */
function stable(state: TieredState): Stored[] {
  const firstOpen = state.log.find(({ transaction }) => transaction?.result === 'open');
  return remaining(state).filter(({ offset }) => firstOpen === undefined || offset < firstOpen.offset);
}

/** Chooses the record at this position, given in thousandths of the list. */
const at = (records: readonly Stored[], thousandths: number): Stored | undefined =>
  records[Math.floor((records.length * thousandths) / 1_000)];

/** Converts a drawn step into the options of a write. */
const writingOf = ({ topic }: TieredState, step: { recordsEach: number; olderBy: number }): Writing => ({
  recordsEach: step.recordsEach,
  timestampOf: (index) => topic.timestampOf(index - step.olderBy),
});

/** Adds the records of an acknowledged batch to the model. */
function noteStored(
  state: TieredState,
  bytes: Uint8Array,
  baseOffset: bigint,
  transaction?: Transaction,
): void {
  state.topic.noteStored(bytes, baseOffset);
  for (const { offset, timestamp } of parseBatches(bytes)[0]!.records)
    state.log.push({ offset: baseOffset + offset, timestamp, beginsBatch: offset === 0n, transaction });
}

/** Writes the batches of a step, and adds them to the model. */
export async function writeBatches(
  state: TieredState,
  step: { batches: number; recordsEach: number; olderBy: number },
): Promise<void> {
  const { context, topic } = state;
  for (let done = 0; done < step.batches; done++) {
    const bytes = topic.nextBatch(writingOf(state, step));
    noteStored(state, bytes, (await context.client.store(topic.name, 0, bytes)).baseOffset);
  }
}

const write = stepKind(8, content, writeBatches);

const writeInTransaction = stepKind(
  5,
  { ...content, producer, version: produceVersion },
  async (state: TieredState, step) => {
    const writer = state.writers[step.producer]!;
    for (let done = 0; done < step.batches; done++) {
      const bytes = state.topic.nextBatch(writingOf(state, step));
      const records = parseBatches(bytes)[0]!.records.map(({ key, value, timestamp, headers }) => ({
        key,
        value,
        timestamp,
        headers,
      }));
      noteStored(state, bytes, await writer.write(0, records, step.version), writer.begin());
    }
  },
);

const endTransaction = stepKind(
  6,
  { producer, commit: oneOf(false, true), version: endVersion },
  async ({ writers }: TieredState, step) => {
    await writers[step.producer]!.end(step.commit, step.version);
    await writers[step.producer]!.untilCompleted();
  },
);

/** Waits for the records that are certain to be in closed segments below the last stable offset. */
export async function untilRemote(state: TieredState): Promise<void> {
  const last = stable(state)
    .filter(({ beginsBatch }) => beginsBatch)
    .at(-batchesPerSegment - 1);
  if (last) await state.topic.untilRemote(last.offset + 1n);
}

/** Converts a drawn step into the options of a Fetch. */
const optionsOf = (
  { context }: TieredState,
  step: { maxBytes: number; version: number },
): { partitionMaxBytes: number; version: number } => ({
  partitionMaxBytes: step.maxBytes,
  version: context.version('Fetch', step.version),
});

/**
 * Checks that a Fetch has returned at least one record, and only those that were written from this offset on.
 */
function checkServed(
  { context, topic }: TieredState,
  from: bigint,
  errorCode: number,
  rows: readonly Row[],
): void {
  context.check('TIR-022', `the error code at offset ${from}`, errorName(errorCode), 'NONE', 'error');
  const written = topic.written(from).slice(0, rows.length || 1);
  context.check('TIR-020.1', `the records from offset ${from}`, rows, written, 'records');
}

const fetch = stepKind(6, reading, async (state: TieredState, step) => {
  const { context, topic } = state;
  const from = at(remaining(state), step.place)?.offset;
  if (from === undefined) return;
  const options = optionsOf(state, step);
  // A new leader may have a lower high watermark at first.
  const answer = await context.eventually(
    async () => await topic.fetch(from, options),
    ({ errorCode, highWatermark }) => errorCode !== 0 || highWatermark > from,
  );
  const rows = recordRows(answer.batches).filter(({ offset }) => offset >= from);
  checkServed(state, from, answer.errorCode, rows);
  if (options.version >= 5)
    context.check('TIR-021.1', 'the log start offset', answer.logStartOffset, state.start);
});

/** Checks a Fetch with read_committed, and returns the offset at which a consumer goes on. */
async function checkCommitted(state: TieredState, from: bigint, options = {}): Promise<bigint> {
  const { context, topic } = state;
  const { errorCode, served, delivered, next } = await context.eventually(
    async () => await fetchCommitted(topic, from, options),
    (answer) => answer.errorCode !== 0 || answer.next > from,
  );
  checkServed(state, from, errorCode, served);
  const visible = stable(state).filter(({ transaction }) => transaction?.result !== 'aborted');
  const offsetsOf = (records: readonly (Row | Stored)[]): bigint[] => records.map(({ offset }) => offset);
  const expected = offsetsOf(visible).filter((offset) => offset >= from && offset < next);
  context.check(
    'TIR-026',
    `the offsets that a consumer delivers from ${from} on`,
    offsetsOf(delivered),
    expected,
    'records',
  );
  return next;
}

const fetchCommittedAt = stepKind(5, reading, async (state: TieredState, step) => {
  const from = at(stable(state), step.place)?.offset;
  if (from !== undefined) await checkCommitted(state, from, optionsOf(state, step));
});

/**
 * Checks the offset that ListOffsets finds for a time. A marker has the time of its broker, which is later
 * than all times of the model, so a lookup may stop at one.
 */
async function checkLookup(state: TieredState, time: bigint): Promise<void> {
  const { context, topic, log, start } = state;
  const records = remaining(state);
  const expected = records.find(({ timestamp }) => timestamp >= time)?.offset;
  // Apache Kafka searches only the first segment with such a time, also if that time is of a deleted record
  // or marker (FAULT-4).
  const deleted = log.filter(({ offset }) => offset < start);
  const mayMiss = BigInt(deleted.length) < start || deleted.some(({ timestamp }) => timestamp >= time);
  if (
    expected === undefined ||
    (mayMiss && context.cluster.avoidsKnownBug('FAULT-4', 'the lookups by time after DeleteRecords'))
  )
    return;
  const isEarlierMarker = (offset: bigint | string): boolean =>
    typeof offset === 'bigint' &&
    offset >= start &&
    offset < expected &&
    !records.some((record) => record.offset === offset);
  const found = await context.eventually(
    async () => await topic.offset(time),
    (offset) => offset !== -1n,
  );
  const isLater = typeof found === 'bigint' && (found > expected || found === -1n);
  context.check(
    'TIR-031',
    `the offset for time ${time}`,
    isEarlierMarker(found) ? expected : found,
    expected,
    {
      ...(mayMiss && isLater && { key: 'time-of-deleted-record' }),
    },
  );
}

const listTime = stepKind(5, { place, laterMs: oneOf(0, 1, -1) }, async (state: TieredState, step) => {
  const record = at(remaining(state), step.place);
  if (record) await checkLookup(state, record.timestamp + BigInt(step.laterMs));
});

/** Checks the log start offset and the latest offset against the model. */
async function checkEnds(
  { context, topic, log, start }: TieredState,
  requirement: RequirementId,
): Promise<void> {
  context.check(requirement, 'the log start offset', await topic.offset(offsetSpec.earliest), start);
  const end = (log.at(-1)?.offset ?? -1n) + 1n;
  const latest = await topic.untilOffset(offsetSpec.latest, end);
  // Markers may follow the last record.
  context.check(
    'TIR-028.1',
    'the end of the records',
    typeof latest === 'bigint' && latest > end ? end : latest,
    end,
  );
}

/** Deletes the records before an offset, checks the response, and notes the new log start offset. */
export async function deleteBefore(state: TieredState, offset: bigint): Promise<void> {
  const { context, topic } = state;
  const { errorCode } = await context.eventually(
    async () => await deleteRecords(context.client, topic.name, offset),
    (answer) => !isRetriableError(answer.errorCode),
  );
  context.check.errorCode('TIR-014.1', `DeleteRecords to ${offset}`, errorCode);
  state.start = offset;
}

/** Deletes the first records. A Fetch below the new log start offset must get OFFSET_OUT_OF_RANGE (1). */
const trim = stepKind(2, { place: between(0, 400) }, async (state: TieredState, step) => {
  const { context, topic } = state;
  const offset = at(stable(state), step.place)?.offset ?? 0n;
  if (offset <= state.start) return;
  await checkEnds(state, 'TIR-028');
  await deleteBefore(state, offset);
  await checkEnds(state, 'TIR-014');
  context.check(
    'TIR-014.2',
    'the error code below the log start offset',
    (await topic.fetch(offset - 1n)).errorCode,
    1,
    'error',
  );
});

/** Reads all records. */
export async function verify(state: TieredState, requirement: RequirementId): Promise<void> {
  const { context, topic, start } = state;
  await checkEnds(state, requirement);
  context.check(requirement, 'all records', await topic.read(start), topic.written(start), 'log');
}

const restart = stepKind(2, { how: oneOf('clean', 'kill') }, async (state: TieredState, step) => {
  const { context, topic, writers, start } = state;
  const { client, cluster } = context;
  await prepareRestart(writers);
  await cluster.restart(await client.leaderOf(topic.name), step.how);
  await untilServed(client, topic.name);
  // A kill may lose a log start offset that no checkpoint has yet.
  if (step.how === 'kill' && start > 0n) await deleteBefore(state, start);
  await verify(state, 'TIR-039');
});

/** Creates a tiered topic and two transactional writers. */
export async function beginTiered(
  context: ScenarioContext,
  replicas?: readonly number[],
): Promise<TieredState> {
  const topic = await TieredTopic.create(context, {
    configs: context.durable,
    ...(replicas && { replicas }),
  });
  const writers = [];
  for (const name of ['p0', 'p1']) writers.push(await TransactionalWriter.open(context, topic.name, name));
  return { context, topic, writers, log: [], start: 0n };
}

export const tieredPartition: Model<TieredState> = {
  name: 'tiered-partition',
  why: 'A tiered partition returns exactly its records, by offset and by time, wherever the boundary between the tiers is.',
  checks: ['TIR-020', 'TIR-014', 'TIR-021', 'TIR-022', 'TIR-026', 'TIR-028', 'TIR-031', 'TXN-005', 'TXN-006'],
  apis: { ...transactionApis, Produce: 3, Fetch: 4, ListOffsets: 1, DeleteRecords: 0 },
  since: '3.9',
  needs: ['remote'],
  steps: {
    write,
    'write-in-transaction': writeInTransaction,
    'end-transaction': endTransaction,
    'wait-for-remote': stepKind(3, {}, untilRemote),
    fetch,
    'fetch-committed': fetchCommittedAt,
    'list-time': listTime,
    'list-ends': stepKind(2, {}, async (state: TieredState) => await checkEnds(state, 'TIR-028')),
    'delete-records': trim,
  },
  faults: { needsFlush: true, checks: ['TIR-039', 'TXN-011'], steps: { restart } },

  begin: async (context) => await beginTiered(context),

  /** With as many records as possible in the remote tier, it reads all of them in every way. */
  async end(state) {
    for (const writer of state.writers) {
      await writer.end(false);
      await writer.untilCompleted();
    }
    await untilRemote(state);
    await verify(state, 'TIR-020');
    const records = remaining(state);
    let next = state.start;
    for (const { offset } of records) if (offset >= next) next = await checkCommitted(state, offset);
    for (const { timestamp } of records.filter((_, index) => index % 4 === 0))
      await checkLookup(state, timestamp);
  },
};
