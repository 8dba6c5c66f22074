/**
 * A log of random batches in memory, which the models of indexes, compaction, transactions and retention give
 * to a library, and the steps that write it. `int64Boundary` draws a value such as 2³¹, at which a narrow
 * type fails.
 *
 * Offsets and milliseconds are numbers here, and strings in operations. So they stay below 2⁵³, and only the
 * fixed examples have larger ones.
 */
import { controlTypeOf, type ParsedBatch, parseBatches } from '../../wire/batch.ts';
import { buildBatch, type RecordSpec } from '../../wire/build-batch.ts';
import { joinBytes } from '../../wire/bytes.ts';
import { between, type Field, listOf, oneOf, recordOf } from '../scenarios/fields.ts';
import { type Step, type StepKind, type StepKinds, stepKind } from '../scenarios/model.ts';
import {
  int64Boundary,
  type LibraryScenarioContext,
  type OptionalParts,
  renumbering,
} from './library-model.ts';

export interface Segment {
  readonly baseOffset: number;
  readonly batches: ParsedBatch[];
}

export interface Transaction {
  readonly producerId: bigint;
  readonly batches: ParsedBatch[];
  marker?: ParsedBatch;
}

export const isAborted = ({ marker }: Transaction): boolean =>
  marker?.records[0] !== undefined && controlTypeOf(marker.records[0]) === 'ABORT';

/** The transactions that have batches, in the order of their first ones. */
export function transactionsIn(batches: readonly ParsedBatch[]): Transaction[] {
  const all: Transaction[] = [];
  for (const batch of batches.filter(({ transactional }) => transactional)) {
    const { producerId } = batch;
    const open = all.findLast((each) => each.producerId === producerId && each.marker === undefined);
    if (batch.control && open) open.marker = batch;
    else if (open) open.batches.push(batch);
    else if (!batch.control) all.push({ producerId, batches: [batch] });
  }
  return all;
}

/** The bytes of a segment's batches. */
export const bytesOf = ({ batches }: Segment): Uint8Array => joinBytes(batches.map(({ bytes }) => bytes));

/** Converts a segment into the argument of an operation, with its bytes in base64. */
export const fileOf = (segment: Segment): { baseOffset: string; log: string } => ({
  baseOffset: String(segment.baseOffset),
  log: bytesOf(segment).toBase64(),
});

const idempotentProducer = 3;
export const anyProducer: Field<number> = oneOf(0, 0, 1, 2, idempotentProducer);

export class DrawnLog {
  readonly context: LibraryScenarioContext;
  /** The last one is active. */
  segments: Segment[] = [{ baseOffset: 0, batches: [] }];
  endOffset = 0;
  nowMs = 1_700_000_000_000;
  #start = 0;
  readonly #sequences = new Map<number, number>();

  constructor(context: LibraryScenarioContext) {
    this.context = context;
  }

  get batches(): ParsedBatch[] {
    return this.segments.flatMap(({ batches }) => batches);
  }

  /**
   * Begins an empty log whose offsets, producer ids and epochs are as large as this number and their types
   * allow.
   */
  restart(start: number): void {
    this.#start = start;
    this.#sequences.clear();
    this.segments = [{ baseOffset: start, batches: [] }];
    this.endOffset = start;
  }

  /**
   * Appends a batch of this producer to the last segment. Producer 0 has no producer id, and 1 and 2 write
   * transactions. In a restarted log their ids differ only above 32 bits.
   */
  append(producer: number, records: readonly RecordSpec[], control = false): void {
    const baseSequence = control ? -1 : (this.#sequences.get(producer) ?? 0);
    if (!control) this.#sequences.set(producer, baseSequence + records.length);
    const ofProducer = producer > 0 && {
      producerId: BigInt((producer - 1) * (this.#start > 0 ? 2 ** 32 : 1) + this.#start),
      producerEpoch: this.#start % 2 ** 15,
      baseSequence,
      transactional: producer !== idempotentProducer,
      control,
    };
    const bytes = buildBatch({
      records,
      baseOffset: BigInt(this.endOffset),
      partitionLeaderEpoch: this.#start % 2 ** 31,
      ...ofProducer,
    });
    this.segments.at(-1)!.batches.push(...parseBatches(bytes));
    this.endOffset += records.length;
  }
}

const row = recordOf({
  key: oneOf('a', 'a', 'b', 'b', 'c', 'd', 'e', 'f', 'g', null),
  isTombstone: oneOf(false, false, false, true),
  ageMs: oneOf(0, 0, 0, 1, 700, -700),
});

const latin1 = (text: string): Uint8Array => Buffer.from(text, 'latin1');

/** The first two are equal if they are read as UTF-8, and the next two as C strings. */
const keys = { a: 'k\xfa', b: 'k\xfb', c: 'c', d: 'c\0d', e: 'e', f: 'f', g: '' } as const;

const headers = [latin1('\x80'), null].map((value) => ({ key: 'h', value }));

/**
 * Returns the value and the headers of the record at this offset. Some values are empty, which makes no
 * tombstone, and some records have headers.
 */
const contentAt = (offset: number): RecordSpec => ({
  value: latin1(offset % 7 === 6 ? '' : `v${offset % 1_000}\xff`),
  headers: offset % 3 === 1 ? headers : [],
});

/** Defines the step that appends a batch of drawn records. */
export const writing = (count: number, producer: Field<number>): StepKind<DrawnLog> =>
  stepKind(count, { producer, rows: listOf(row, 1, 3) }, async (log: DrawnLog, step) =>
    log.append(
      step.producer,
      step.rows.map(({ key, isTombstone, ageMs }, at) => ({
        key: key && latin1(keys[key]),
        ...contentAt(log.endOffset + at),
        ...(isTombstone && { value: null }),
        timestamp: BigInt(log.nowMs - ageMs),
      })),
    ),
  );

/** The steps that these models share. Their count is 0 here, and `logSteps` sets it. */
const kinds = {
  'new-log': stepKind(0, { near: int64Boundary }, async (log: DrawnLog, { near }) => log.restart(near - 10)),
  'new-clock': stepKind(0, { near: int64Boundary }, async (log: DrawnLog, { near }) => {
    log.restart(near - 10);
    log.nowMs = near - 200;
  }),
  // A coordinator may also write a marker for a producer without records.
  end: stepKind(0, { producer: between(1, 2), commits: oneOf(true, false) }, async (log: DrawnLog, step) => {
    const key = Uint8Array.of(0, 0, 0, Number(step.commits));
    log.append(step.producer, [{ key, value: new Uint8Array(6), timestamp: BigInt(log.nowMs) }], true);
  }),
  roll: stepKind(0, {}, async ({ segments, endOffset }: DrawnLog) => {
    if (segments.at(-1)!.batches.length > 0) segments.push({ baseOffset: endOffset, batches: [] });
  }),
  wait: stepKind(0, { ms: oneOf(1, 500, 999, 1_000, 1_001) }, async (log: DrawnLog, { ms }) => {
    log.nowMs += ms;
  }),
  renumber: renumbering<DrawnLog>(0),
};

/** The named steps, each as often as given. */
export const logSteps = (counts: Partial<Record<keyof typeof kinds, number>>): StepKinds<DrawnLog> =>
  Object.fromEntries(
    Object.entries(counts).map(([name, count]) => [name, { ...kinds[name as keyof typeof kinds], count }]),
  );

/** Rewrites each record of a step with `change`. */
const withRows = (step: Step, change: (row: { readonly key: string | null }) => object): Step[] => [
  Array.isArray(step.rows) ? { ...step, rows: step.rows.map(change) } : step,
];

/** For each feature that a library may lack, how a step is rewritten to do without it. */
export const optionalParts: OptionalParts = {
  transactions(step) {
    if (step.do === 'end') return [];
    return [step.producer === 1 || step.producer === 2 ? { ...step, producer: 0 } : step];
  },
  'idempotent producers': (step) => [step.producer === idempotentProducer ? { ...step, producer: 0 } : step],
  'large offsets': (step) => (step.do === 'new-log' || step.do === 'new-clock' ? [] : [step]),
  tombstones: (step) => withRows(step, (each) => ({ ...each, isTombstone: false })),
  'records without a key': (step) => withRows(step, (each) => ({ ...each, key: each.key ?? 'a' })),
};
