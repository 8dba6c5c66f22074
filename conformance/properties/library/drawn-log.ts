/**
 * The segments that the models of indexes, compaction, transactions and retention give to a library, and the steps that write them.
 *
 * Units   offsets and milliseconds are numbers here, and strings in operations.
 */
import type { LibraryArgs } from '../../driver/library/operations.ts';
import {
  type BatchSpec,
  buildBatch,
  controlTypeOf,
  type ParsedBatch,
  parseBatches,
} from '../../wire/batch.ts';
import { joinBytes, toBase64 } from '../../wire/bytes.ts';
import { between, listOf, oneOf, recordOf } from '../scenarios/fields.ts';
import { type StepKind, stepKind } from '../scenarios/model.ts';
import type { LibraryStage } from './library-model.ts';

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

export const bytesOf = ({ batches }: Segment): Uint8Array => joinBytes(batches.map(({ bytes }) => bytes));

/** −1 for a segment without batches. */
export const largestTimestampOf = ({ batches }: Segment): number =>
  Math.max(-1, ...batches.map(({ maxTimestamp }) => Number(maxTimestamp)));

export class DrawnLog {
  readonly stage: LibraryStage;
  /** The last one is active. */
  segments: Segment[] = [{ baseOffset: 0, batches: [] }];
  endOffset = 0;
  nowMs = 1_700_000_000_000;
  readonly #sequences = new Map<number, number>();

  constructor(stage: LibraryStage) {
    this.stage = stage;
  }

  get batches(): ParsedBatch[] {
    return this.segments.flatMap(({ batches }) => batches);
  }

  get files(): LibraryArgs<'log.compact'>['segments'] {
    return this.segments.map((segment) => ({
      baseOffset: String(segment.baseOffset),
      log: toBase64(bytesOf(segment)),
    }));
  }

  /** Producer 0 has no producer id, and the others write transactions. */
  append(producer: number, records: NonNullable<BatchSpec['records']>, control = false): void {
    const baseSequence = control ? -1 : (this.#sequences.get(producer) ?? 0);
    if (!control) this.#sequences.set(producer, baseSequence + records.length);
    const ofProducer = producer > 0 && {
      producerId: BigInt(producer),
      producerEpoch: 0,
      baseSequence,
      transactional: true,
      control,
    };
    const bytes = buildBatch({
      records,
      baseOffset: BigInt(this.endOffset),
      partitionLeaderEpoch: 0,
      ...ofProducer,
    });
    this.segments.at(-1)!.batches.push(...parseBatches(bytes));
    this.endOffset += records.length;
  }

  roll(): void {
    if (this.segments.at(-1)!.batches.length > 0)
      this.segments.push({ baseOffset: this.endOffset, batches: [] });
  }
}

const row = recordOf({
  key: oneOf('a', 'a', 'b', 'b', 'c', 'd', 'e', 'f', 'g', null),
  isTombstone: oneOf(false, false, false, true),
  ageMs: oneOf(0, 0, 0, 1, 700, -700),
});

export const writing = (count: number, producer = oneOf(0, 0, 1, 2)): StepKind<DrawnLog> =>
  stepKind(count, { producer, rows: listOf(row, 1, 3) }, async (log: DrawnLog, step) =>
    log.append(
      step.producer,
      step.rows.map(({ key, isTombstone, ageMs }, at) => ({
        key,
        value: isTombstone ? null : `v${log.endOffset + at}`,
        timestamp: BigInt(log.nowMs - ageMs),
      })),
    ),
  );

/** A coordinator may also write a marker for a producer without records. */
export const ending = (count: number): StepKind<DrawnLog> =>
  stepKind(count, { producer: between(1, 2), commits: oneOf(true, false) }, async (log: DrawnLog, step) => {
    const marker = {
      key: Uint8Array.of(0, 0, 0, Number(step.commits)),
      value: new Uint8Array(6),
      timestamp: BigInt(log.nowMs),
    };
    log.append(step.producer, [marker], true);
  });

export const rolling = (count: number): StepKind<DrawnLog> =>
  stepKind(count, {}, async (log: DrawnLog) => log.roll());

export const waiting = (count: number): StepKind<DrawnLog> =>
  stepKind(count, { ms: oneOf(1, 500, 999, 1_000, 1_001) }, async (log: DrawnLog, { ms }) => {
    log.nowMs += ms;
  });
