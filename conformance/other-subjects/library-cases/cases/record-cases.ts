/**
 * Cases on a library's checksums, varints and record batches, with the bytes that Apache Kafka wrote.
 * `answers` calls an operation and expects the given result. `answersAtAllMagnitudes` also repeats the
 * examples with large numbers.
 */

import type { RequirementId } from '../../../../spec/requirements/index.ts';
import type { LibraryOk } from '../../../driver/library/operations.ts';
import { buildBatch } from '../../../wire/build-batch.ts';
import { hexToBase64 } from '../../../wire/bytes.ts';
import { fixtureRows, specJson } from '../../../wire/fixtures.ts';
import { defineLibraryCase, type LibraryCase } from '../library-case.ts';
import { type Answered, answersAtAllMagnitudes } from '../magnitudes.ts';

type DecodedBatch = LibraryOk<'batch.decode'>['batches'][number];

interface FixtureRecord {
  readonly offset: string;
  readonly timestamp: string;
  readonly key: string | null;
  readonly value: string | null;
  readonly headers?: readonly (readonly [string, string | null])[];
}

interface FixtureBatch {
  readonly codec: string;
  readonly timestampType: string;
  readonly baseOffset: string;
  readonly partitionLeaderEpoch: number;
  readonly producerId: string;
  readonly producerEpoch: number;
  readonly baseSequence: number;
  readonly transactional: boolean;
  readonly control: boolean;
  readonly deleteHorizonMs?: string;
  readonly records: readonly FixtureRecord[];
}

interface BatchRow {
  readonly id: string;
  readonly hex: string;
  readonly batches: readonly FixtureBatch[];
}

/**
 * Whether a row has its values whole. The fixture has only the length and digest of values above 64 bytes,
 * which the library would have to repeat.
 */
const hasWholeValues = ({ batches }: BatchRow | OldRow): boolean =>
  !JSON.stringify(batches).includes('"sha256"');
const rows = (): BatchRow[] => fixtureRows<BatchRow>('batches/batches-v2.ndjson.gz').filter(hasWholeValues);

const orNull = (hex: string | null): string | null => (hex === null ? null : hexToBase64(hex));

const decoded = (batch: FixtureBatch): DecodedBatch => ({
  baseOffset: batch.baseOffset,
  partitionLeaderEpoch: batch.partitionLeaderEpoch,
  producerId: batch.producerId,
  producerEpoch: batch.producerEpoch,
  baseSequence: batch.baseSequence,
  isTransactional: batch.transactional,
  isControl: batch.control,
  records: batch.records.map(({ offset, timestamp, key, value, headers = [] }) => ({
    offset,
    timestamp,
    key: orNull(key),
    value: orNull(value),
    headers: headers.map(([name, content]) => ({ key: name, value: orNull(content) })),
  })),
});

/** A batch without a leader epoch and a producer, whose key, value and header value are null. */
function rowWithNulls(): BatchRow {
  const nulls = { key: null, value: null };
  const timestamp = 1_700_000_000_000n;
  const bytes = buildBatch({
    partitionLeaderEpoch: -1,
    records: [{ ...nulls, timestamp, headers: [{ key: 'h', value: null }] }],
  });
  const batch: FixtureBatch = {
    codec: 'none',
    timestampType: 'CreateTime',
    baseOffset: '0',
    partitionLeaderEpoch: -1,
    producerId: '-1',
    producerEpoch: -1,
    baseSequence: -1,
    transactional: false,
    control: false,
    records: [{ ...nulls, offset: '0', timestamp: String(timestamp), headers: [['h', null]] }],
  };
  return { id: 'nulls', hex: bytes.toHex(), batches: [batch] };
}

/** The requirement that a row tests, by what is special in it. */
function requirementOf({ id }: BatchRow): RequirementId {
  if (/offset-gaps|emptied|nulls/.test(id)) return 'BAT-004';
  return /log-append-time|no-timestamp/.test(id) ? 'BAT-003' : 'BAT-001';
}

const codecOf = ({ batches }: BatchRow): string => batches[0]!.codec;

const checksum = defineLibraryCase({
  id: 'records/checksum',
  why: 'Every batch is protected by a CRC-32C; many libraries compute the CRC-32 of zip files instead.',
  checks: ['BAT-002'],
  operations: ['checksum.crc32c'],
  async run({ answers }) {
    const examples = specJson<{ rows: { hex: string; crc32c: string }[] }>(
      'fixtures/batches/checksums.json',
    ).rows;
    for (const { hex, crc32c } of examples)
      await answers(
        'BAT-002',
        'checksum.crc32c',
        { bytes: hexToBase64(hex) },
        { checksum: Number.parseInt(crc32c, 16) },
      );
  },
});

const varintRows = (): { value: string; zigzag: string }[] =>
  specJson<{ rows: { value: string; zigzag: string }[] }>('fixtures/batches/varints.json').rows;

const encodedVarints = defineLibraryCase({
  id: 'records/encode-varints',
  why: 'The lengths and deltas of a record are zig-zag varints.',
  checks: ['BAT-001'],
  operations: ['varint.encode'],
  async run({ answers }) {
    for (const { value, zigzag } of varintRows())
      await answers('BAT-001', 'varint.encode', { value }, { bytes: hexToBase64(zigzag) });
  },
});

const decodedVarints = defineLibraryCase({
  id: 'records/decode-varints',
  why: 'The lengths and deltas of a record are zig-zag varints.',
  checks: ['BAT-001'],
  operations: ['varint.decode'],
  async run({ answers }) {
    for (const { value, zigzag } of varintRows())
      await answers('BAT-001', 'varint.decode', { bytes: hexToBase64(zigzag) }, { value });
  },
});

const decodedBatches = defineLibraryCase({
  id: 'records/decode-batches',
  why: 'A consumer gets back every field that a producer has written.',
  checks: ['BAT-001', 'BAT-003', 'BAT-004'],
  operations: ['batch.decode'],
  async run(context) {
    const plain = rows().filter((each) => codecOf(each) === 'none');
    await answersAtAllMagnitudes(context, 'batch.decode', [...plain, rowWithNulls()], (row) => ({
      requirement: requirementOf(row),
      args: { bytes: hexToBase64(row.hex) },
      ok: { batches: row.batches.map(decoded) },
    }));
  },
});

const compressedBatches = defineLibraryCase({
  id: 'records/decode-compressed-batches',
  why: 'The producer chooses the codec, and every consumer has to read it.',
  checks: ['BAT-008'],
  operations: ['batch.decode'],
  axes: { codec: ['gzip', 'snappy', 'lz4', 'zstd'] },
  async run({ answers, axis }) {
    for (const row of rows().filter((each) => codecOf(each) === axis.codec))
      await answers(
        'BAT-008',
        'batch.decode',
        { bytes: hexToBase64(row.hex) },
        { batches: row.batches.map(decoded) },
      );
  },
});

const encodedBatches = defineLibraryCase({
  id: 'records/encode-batches',
  why: 'Brokers and consumers of all vendors read the bytes of a producer.',
  checks: ['BAT-001'],
  operations: ['batch.encode'],
  async run(context) {
    const plain = rows().filter(
      ({ id, batches: [batch, ...others] }) =>
        others.length === 0 &&
        batch!.codec === 'none' &&
        batch!.timestampType === 'CreateTime' &&
        /one$|headers|idempotent|transactional|random|no-timestamp|marker-commit-0/.test(id),
    );
    await answersAtAllMagnitudes(context, 'batch.encode', [...plain, rowWithNulls()], ({ hex, batches }) => ({
      requirement: 'BAT-001',
      args: decoded(batches[0]!),
      ok: { bytes: hexToBase64(hex) },
    }));
  },
});

interface OldRow {
  readonly id: string;
  readonly hex: string;
  readonly batches: readonly {
    readonly magic: number;
    readonly codec: string;
    readonly records: readonly FixtureRecord[];
  }[];
}

function oldExample({ hex, batches }: OldRow): Answered<'oldMessages.decode'> {
  const messages = batches
    .flatMap(({ records }) => records)
    .map(({ offset, timestamp, key, value }) => ({
      offset,
      timestamp,
      key: orNull(key),
      value: orNull(value),
    }));
  return { requirement: 'BAT-010', args: { bytes: hexToBase64(hex) }, ok: { messages } };
}

const oldMessages = defineLibraryCase({
  id: 'records/decode-old-messages',
  why: 'Old segments can be years older than their producers.',
  checks: ['BAT-010'],
  operations: ['oldMessages.decode'],
  axes: { codec: ['none', 'gzip', 'snappy', 'lz4'] },
  async run(context) {
    const { answers, axis } = context;
    const wanted = fixtureRows<OldRow>('batches/batches-legacy.ndjson.gz')
      .filter(hasWholeValues)
      .filter(({ batches }) => batches.every(({ magic, codec }) => magic < 2 && codec === axis.codec));
    if (axis.codec === 'none')
      return await answersAtAllMagnitudes(context, 'oldMessages.decode', wanted, oldExample);
    for (const { args, ok } of wanted.map(oldExample))
      await answers('BAT-010', 'oldMessages.decode', args, ok);
  },
});

interface DamagedRow {
  readonly id: string;
  readonly hex: string;
  readonly seen: readonly { readonly crcValid: boolean; readonly error?: string }[];
  readonly error?: string;
}

/**
 * The damages whose outcome a requirement decides. `length-huge` is both an incomplete batch and one that no
 * int32 can hold.
 */
const damages: readonly (readonly [RegExp, RequirementId])[] = [
  [/^flip-bit/, 'BAT-002'],
  [/^(two-then|only-first|length-(13|0|negative)|magic)/, 'BAT-009'],
  [
    /^(count-[2-4]-of|count--1|record-length|key-length|value-length|header-|varint-runs|six-byte|three-bytes)/,
    'BAT-005',
  ],
];

const damagedBatches = defineLibraryCase({
  id: 'records/damaged-batches',
  why: 'A reader that accepts damaged bytes returns records that nobody has written.',
  checks: ['BAT-002', 'BAT-005', 'BAT-009'],
  operations: ['batch.decode'],
  async run({ call, errorOf, expect, example }) {
    for (const { id, hex, seen, error } of fixtureRows<DamagedRow>('batches/damaged.ndjson.gz')) {
      const requirement = damages.find(([pattern]) => pattern.test(id))?.[1];
      if (requirement === undefined) continue;
      const args = { bytes: hexToBase64(hex) };
      const isDamaged =
        error !== undefined || seen.some((batch) => !batch.crcValid || batch.error !== undefined);
      const at = `batch.decode of the example ${id}`;
      await example(requirement, `the example ${id}`, async () => {
        if (isDamaged) {
          const code = await errorOf('batch.decode', args);
          expect(requirement, code, at).holds((found) => found !== undefined, 'an error');
        } else {
          const { batches } = await call('batch.decode', args);
          expect(requirement, batches.length, `the number of batches from ${at}`).equals(seen.length);
        }
      });
    }
  },
});

export const recordCases: readonly LibraryCase[] = [
  checksum,
  encodedVarints,
  decodedVarints,
  decodedBatches,
  compressedBatches,
  encodedBatches,
  damagedBatches,
  oldMessages,
];
