/**
 * The operations on the log of a library under test. Each is compared with the batches that the log must
 * have.
 */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { lastOffset, type ParsedBatch, parseBatches, readBatches } from '../../wire/batch.ts';
import { type BatchSpec, buildBatch, type RecordSpec } from '../../wire/build-batch.ts';
import type { LibraryScenarioContext } from './library-model.ts';
import { recordText } from './record-text.ts';

export type LogContext = Omit<LibraryScenarioContext, 'renumber' | 'skipStep'>;

export interface State<Context extends LogContext = LogContext> {
  context: Context;
  startOffset: bigint;
  readonly batches: ParsedBatch[];
  /** The number of batches that must survive. */
  flushed: number;
  /** The number of batches so far, also those that were lost. It makes each value unique. */
  written: number;
  segmentBytes: number;
  /**
   * The requirement that a loss at `open` violates: that of a clean restart, or after a kill that of
   * recovery.
   */
  onOpen: 'LOG-012' | 'RCV-001';
}

/** The log end offset of the model. */
export const endOf = ({ batches, startOffset }: State): bigint =>
  batches.length === 0 ? startOffset : lastOffset(batches.at(-1)!) + 1n;

/** Formats the records of a batch, and marks a wrong checksum. */
const textOf = ({ records, crcValid }: ParsedBatch): string =>
  `${records.map(recordText).join(', ')}${crcValid ? '' : ' (wrong checksum)'}`;

const keyAndHeaderBytes = 8;

/**
 * Builds a record of about `length` bytes that begin with the label and are not UTF-8. If there is room, some
 * of them are a key and a header.
 */
function recordOf(label: string, length: number): RecordSpec {
  const value = Buffer.from(`${label}\xff`.padEnd(length - keyAndHeaderBytes, '\0\n\xc3(\x80'), 'latin1');
  if (length < 2 * keyAndHeaderBytes) return { value };
  return { key: Uint8Array.of(0x6b, 0xfe), value, headers: [{ key: 'h', value: Uint8Array.of(0x80) }] };
}

/**
 * Appends a batch of `count` new records to the library's log and to the model. No batch is larger than a
 * segment. The batch has no timestamps or producer of its own; the fixed examples test those.
 */
export async function append(state: State, count = 1, valueBytes = 0): Promise<void> {
  // Leave 80 bytes for the header of the batch, and 12 for that of each record.
  const length = Math.min(valueBytes, Math.floor((state.segmentBytes - 80) / count) - 12);
  const records = Array.from({ length: count }, (_, at) => recordOf(`${state.written}.${at}`, length));
  await appendBatch(state, { records });
}

/** Appends a batch to the library's log and to the model, and checks its base offset. */
export async function appendBatch(state: State, batch: BatchSpec): Promise<void> {
  const { context, batches } = state;
  const { baseOffset } = await context.call('log.append', { batch: buildBatch(batch).toBase64() });
  context.check('PRD-007', 'the base offset', baseOffset, String(endOf(state)), 'offset');
  batches.push(...parseBatches(buildBatch({ ...batch, baseOffset: endOf(state) })));
  state.written += 1;
}

/** Flushes the log if the library offers that, and notes that all batches are durable. */
export async function flush(state: State): Promise<void> {
  if (await state.context.ask('log.flush', {})) state.flushed = state.batches.length;
}

/** Reads at an offset, checks the result against the model, and returns the number of batches. */
export async function read(
  { context, batches }: State,
  offset: bigint,
  maxBytes: number,
  requirement: RequirementId,
): Promise<number> {
  const answer = await context.call('log.read', { offset: String(offset), maxBytes });
  const bytes = Buffer.from(answer.batches, 'base64');
  const stream = readBatches(bytes);
  const found = stream.batches.map(textOf);
  const wanted = batches.filter((batch) => lastOffset(batch) >= offset).slice(0, Math.max(found.length, 1));
  const what = `the batches from offset ${offset}`;
  context.check(wanted.length === 0 ? 'FET-001' : requirement, what, found, wanted.map(textOf), 'records');
  context.check('FET-006', 'the invalid data after the batches', stream.error ?? 'none', 'none');
  context.occurred({ 'FET-006': found.length > 0 });
  const mostBytes = found.length > 1 ? Math.min(bytes.length, maxBytes) : bytes.length;
  context.advise('FET-005', 'the bytes of several batches', bytes.length, mostBytes, {
    isVacuous: found.length < 2,
  });
  return found.length;
}

/** Checks that a read at this offset gets OFFSET_OUT_OF_RANGE. */
export async function expectOutOfRange({ context }: State, offset: bigint): Promise<void> {
  const error = await context.errorOf('log.read', { offset: String(offset), maxBytes: 100 });
  context.advise('FET-001', `the error at offset ${offset}`, error ?? 'none', 'OFFSET_OUT_OF_RANGE');
}

/**
 * Opens the log, and checks its offsets and records against the model. Batches that were not flushed may be
 * lost, from the end.
 */
export async function open(state: State, requirement: RequirementId = state.onOpen): Promise<void> {
  const { context, batches, segmentBytes } = state;
  const { directory, call, check } = context;
  const { logStartOffset, logEndOffset } = await call('log.open', { directory, segmentBytes });
  const ends = [state.startOffset, ...batches.map((batch) => lastOffset(batch) + 1n)].map(String);
  check.oneOf(requirement, 'the log end offset', logEndOffset, ends.slice(state.flushed), 'lost-records');
  check(state.onOpen, 'the log start offset', logStartOffset, ends[0], 'lost-records');
  batches.length = ends.indexOf(logEndOffset);
  for (let at = 0; at < batches.length;)
    at += await read(state, batches[at]!.baseOffset, 100_000, state.onOpen);
  context.occurred({ [state.onOpen]: state.flushed > 0 });
}

/** Kills the library. The next `open` is then checked as a recovery. */
export async function crash(state: State): Promise<void> {
  await state.context.kill();
  state.onOpen = 'RCV-001';
}

/** Opens an empty log, and returns its model. */
export async function newLog<Context extends LogContext>(
  context: Context,
  segmentBytes: number,
): Promise<State<Context>> {
  const empty = { startOffset: 0n, batches: [], flushed: 0, written: 0 };
  const state: State<Context> = { ...empty, context, segmentBytes, onOpen: 'LOG-012' };
  await open(state);
  return state;
}

/** Continues with a log that begins at this offset, and returns whether the library can do that. */
export async function restartAt(state: State, startOffset: bigint): Promise<boolean> {
  const { context } = state;
  if (context.offers('log.restartAt')) {
    const answer = await context.ask('log.restartAt', { offset: String(startOffset) });
    if (answer) Object.assign(state, { startOffset, batches: [], flushed: 0 });
    return answer !== undefined;
  }
  await flush(state);
  const batches = parseBatches(buildBatch({ records: [recordOf('given', 0)], baseOffset: startOffset }));
  const directory = await context.directoryWith(batches[0]!);
  if (directory)
    Object.assign(state, { startOffset, batches, flushed: 1, context: { ...context, directory } });
  await open(state);
  return directory !== undefined;
}

/** Removes the last batches. Without the flush a crash could bring them back. */
export async function truncate(state: State, count: number): Promise<void> {
  const { context, batches } = state;
  const first = batches.slice(-count)[0];
  if (!first || !(await context.ask('log.truncate', { offset: String(first.baseOffset) }))) return;
  batches.splice(-count);
  state.flushed = Math.min(state.flushed, batches.length);
  await flush(state);
}

/**
 * Reads at every offset of the log, and checks each result. The byte limit varies with the record: 0, one
 * byte less than two batches, exactly two batches, and then 1.
 */
export async function readEveryOffset(state: State, requirement: RequirementId): Promise<void> {
  const { batches } = state;
  for (const [at, { records, bytes }] of batches.entries()) {
    const twoBatches = bytes.length + (batches[at + 1]?.bytes.length ?? 0);
    for (const [nth, { offset }] of records.entries())
      await read(state, offset, [0, twoBatches - 1, twoBatches][nth] ?? 1, requirement);
  }
  if (batches.length > 0) await read(state, endOf(state), 100, requirement);
}
