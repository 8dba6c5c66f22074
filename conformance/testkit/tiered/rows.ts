/**
 * Batches of a given size whose records can be recognised, and a short form of records for comparisons.
 *
 * Shape   a value is a label, a space, and bytes that no codec makes shorter: a broker that compresses its
 *         objects counts the same sizes.
 */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import type { Outcome } from '../../driver/checks/expect.ts';
import type { BatchSpec, ParsedBatch } from '../../wire/batch.ts';
import { crc32c } from '../../wire/crc32c.ts';
import { labelOf } from '../../wire/labels.ts';
import { batch } from '../records/batches.ts';

export interface Labelled {
  readonly label: string;
  readonly key: string;
  readonly timestamp: bigint;
}

/**
 * A record as a consumer gets it. `content` has its timestamp, key, label, headers and the checksum of its
 * value.
 */
export interface Row {
  readonly offset: bigint;
  readonly content: string;
}

/** Returns the label of a key or value, or `null`. */
const textOf = (bytes: Uint8Array | null): string => (bytes === null ? 'null' : labelOf(bytes));

/** Builds a value of the label and `fillBytes` pseudo-random bytes that follow from it. */
function valueWith(label: string, fillBytes: number): Uint8Array {
  const value = new Uint8Array(label.length + 1 + fillBytes);
  value.set(Buffer.from(`${label} `, 'latin1'));
  let state = crc32c(value.subarray(0, label.length));
  for (let at = label.length + 1; at < value.length; at++) {
    state = Math.imul(state, 1_664_525) + 1_013_904_223;
    value[at] = state >>> 24;
  }
  return value;
}

/** One batch of `sizeBytes`, unless it is compressed. The first record has the bytes that fill it. */
export function filledBatch(
  records: readonly Labelled[],
  sizeBytes: number,
  spec: BatchSpec = {},
): Uint8Array {
  const build = (fillBytes: number, how: BatchSpec = {}): Uint8Array =>
    batch(
      records.map(({ label, key, timestamp }, at) => ({
        key,
        timestamp,
        value: valueWith(label, at === 0 ? fillBytes : 0),
        headers: [{ key: 'h', value: 'v' }],
      })),
      how,
    );
  let fillBytes = sizeBytes - build(0).length;
  while (build(fillBytes).length > sizeBytes) fillBytes--; // Longer values have longer lengths.
  return build(fillBytes, spec);
}

/** The records of the batches, without markers. */
export const recordRows = (batches: readonly ParsedBatch[]): Row[] =>
  batches
    .filter(({ control }) => !control)
    .flatMap(({ records, crcValid }) =>
      records.map(({ offset, timestamp, key, value, headers }) => ({
        offset,
        content: [
          timestamp,
          textOf(key),
          textOf(value?.subarray(0, 32) ?? null).split(' ')[0],
          ...headers.map((header) => `${header.key}=${textOf(header.value)}`),
          crcValid ? crc32c(value ?? new Uint8Array(0)).toString(16) : 'in a batch with a wrong checksum',
        ].join(' '),
      })),
    );

/** Checks that the rows that were read are exactly the expected ones. */
export function expectRows(
  { expect }: CaseContext,
  id: RequirementId,
  what: string,
  actual: readonly Row[],
  expected: readonly Row[],
): Outcome {
  return expect(id, actual, what, 'log').equals(expected);
}
