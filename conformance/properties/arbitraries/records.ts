/** Generates records, and the batches in which a producer sends them. */
import * as fc from 'fast-check';
import { buildBatch } from '../../wire/batch.ts';

/**
 * A record as `recordArbitrary` generates it.
 *
 * @example
 * ```ts
 * const tombstone: GeneratedRecord = { key: Uint8Array.of(1), value: null, timestamp: 0n, headers: [] };
 * ```
 */
export interface GeneratedRecord {
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  /** Milliseconds since 1970. */
  readonly timestamp: bigint;
  readonly headers: readonly { readonly key: string; readonly value: Uint8Array | null }[];
}

/**
 * A record batch as `batchArbitrary` generates it: its records, and the whole batch in bytes.
 *
 * @example
 * ```ts
 * const countOf = (batch: GeneratedBatch): number => batch.records.length;
 * ```
 */
export interface GeneratedBatch {
  readonly records: readonly GeneratedRecord[];
  readonly bytes: Uint8Array;
}

/** A length of 64 or more needs a second byte as a varint. */
const nullableBytes = fc.option(fc.uint8Array({ maxLength: 100, size: 'max' }), { freq: 4 });

/** In 2023. A broker may refuse timestamps that lie in the future. */
const latestTimestampMs = 1_700_000_000_000n;

/**
 * Generates records with headers and past timestamps. Keys and values are null or have up to 100 bytes.
 *
 * @example
 * ```ts
 * import { recordArbitrary } from 'kafka-tck/properties';
 * await fc.assert(fc.property(recordArbitrary(), (record) => myPartitioner(record.key, 12) < 12));
 * ```
 */
export function recordArbitrary(): fc.Arbitrary<GeneratedRecord> {
  const plain = { noNullPrototype: true };
  const header = fc.record({ key: fc.string({ unit: 'grapheme' }), value: nullableBytes }, plain);
  return fc.record(
    {
      key: nullableBytes,
      value: nullableBytes,
      timestamp: fc.bigInt({ min: 0n, max: latestTimestampMs }),
      headers: fc.array(header, { maxLength: 3 }),
    },
    plain,
  );
}

/**
 * Generates valid batches of 1 to 12 of these records: format 2, uncompressed, with base offset 0 and without
 * a producer id.
 *
 * @example
 * ```ts
 * import { batchArbitrary } from 'kafka-tck/properties';
 * await fc.assert(
 *   fc.property(batchArbitrary(), ({ bytes, records }) =>
 *     myCodec.readBatch(bytes).length === records.length),
 * );
 * ```
 */
export function batchArbitrary(
  record: fc.Arbitrary<GeneratedRecord> = recordArbitrary(),
): fc.Arbitrary<GeneratedBatch> {
  return fc
    .array(record, { minLength: 1, maxLength: 12 })
    .map((records) => ({ records, bytes: buildBatch({ records }) }));
}
