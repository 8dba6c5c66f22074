/**
 * Tests that the runner and the reference broker accept and reject the same forms of compressed records as
 * Apache Kafka.
 *
 * `compressed-forms.json` has two records, compressed by Python's gzip, lz4 4.4.5, zstandard 0.26.0 and
 * python-snappy 0.7.3 in many ways, with the error code that Apache Kafka 4.3.1 returned for them. All are
 * read twice: with this Node, and as on a Node whose `zlib` does not support zstd.
 */
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';

interface Form {
  readonly codec: 'gzip' | 'snappy' | 'lz4' | 'zstd';
  readonly form: string;
  readonly error: number;
  readonly hex: string;
}
const forms: readonly Form[] = JSON.parse(
  readFileSync(new URL('compressed-forms.json', import.meta.url), 'utf8'),
);
const keys = ['k0', 'k1'];
const unpackedLimit = 70_000_000;

/**
 * Kafka ignores that a frame after the first is incomplete; the library for older versions of Node rejects
 * it.
 */
const refusedWithoutZlib = 'a second frame without its checksum';

async function bothImplementations() {
  const { buildBatch } = await import('../../conformance/wire/build-batch.ts');
  const { parseBatches } = await import('../../conformance/wire/batch.ts');
  const { compress, decompress } = await import('../../conformance/wire/compression.ts');
  const { nodeCompression } = await import('../../reference/hosts/node/ports/compression.ts');
  const { loadZstd } = await import('../../reference/hosts/node/ports/compression-zstd.ts');
  const { readRecords } = await import('../../reference/core/records/read-batch.ts');
  const { DecompressionFailed } = await import('../../reference/core/ports/codecs.ts');
  await loadZstd();
  const reference = nodeCompression();
  const text = (bytes: Uint8Array | null): string => Buffer.from(bytes ?? []).toString();
  const batchOf = ({ codec, hex }: Form) =>
    buildBatch({ codec, payload: Buffer.from(hex, 'hex'), recordsCount: 2, lastOffsetDelta: 1 });
  return {
    reference,
    runner: { compress, decompress },
    /** The keys, or the error code of the broker. */
    readByReference(form: Form): readonly string[] | number {
      const batch = batchOf(form);
      try {
        const { records, damage } = readRecords(batch, 0, batch.length, reference);
        return damage === undefined ? records.map(({ key }) => text(key)) : 87;
      } catch (error) {
        if (error instanceof DecompressionFailed) return -1;
        throw error;
      }
    },
    /** The keys, or undefined where the batch has an error. */
    readByRunner(form: Form): readonly string[] | undefined {
      const [batch] = parseBatches(batchOf(form), { tolerant: true });
      return batch?.error === undefined ? batch?.records.map(({ key }) => text(key)) : undefined;
    },
  };
}

describe.each(['with zstd in zlib', 'without zstd in zlib'])('%s', (node) => {
  let both: Awaited<ReturnType<typeof bothImplementations>>;
  const isOld = node.startsWith('without');

  beforeAll(async () => {
    vi.resetModules();
    if (isOld) {
      const { zstdCompressSync, zstdDecompressSync, ...older } =
        await vi.importActual<typeof import('node:zlib')>('node:zlib');
      vi.doMock('node:zlib', () => ({
        ...older,
        zstdCompressSync: undefined,
        zstdDecompressSync: undefined,
      }));
    }
    both = await bothImplementations();
  });
  afterAll(() => void vi.doUnmock('node:zlib'));

  test.each(forms)('$codec: $form → $error', (form) => {
    const isRefused = form.error !== 0 || (isOld && form.form === refusedWithoutZlib);
    if (form.error === 0 && isRefused) expect(both.readByReference(form)).toBe(-1);
    else expect(both.readByReference(form)).toEqual(form.error === 0 ? keys : form.error);
    expect(both.readByRunner(form)).toEqual(isRefused ? undefined : keys);
  });

  test('one flipped bit anywhere: both read the same keys or refuse the batch', () => {
    for (const form of forms.filter(({ error }) => error === 0)) {
      for (let at = 0; at < form.hex.length / 2; at += 1) {
        const bytes = Buffer.from(form.hex, 'hex');
        bytes[at] = bytes[at]! ^ (1 << (at % 8));
        const damaged = { ...form, hex: bytes.toString('hex') };
        const read = both.readByReference(damaged);
        const expected = typeof read === 'number' ? undefined : read;
        expect(both.readByRunner(damaged), `${form.codec}: ${form.form}, byte ${at}`).toEqual(expected);
      }
    }
  });

  test('zstd: decompresses 3 KB to 70 MB', () => {
    const codec = 'zstd';
    const packed = both.runner.compress(codec, new Uint8Array(unpackedLimit));
    expect(packed.length).toBeLessThan(3_000);
    expect(both.runner.decompress(codec, packed).length).toBe(unpackedLimit);
    expect(both.reference.decompress(codec, packed, unpackedLimit).length).toBe(unpackedLimit);
    const limitBytes = unpackedLimit - 1;
    expect(() => both.runner.decompress(codec, packed, { limitBytes })).toThrow(
      `the output exceeds ${limitBytes} bytes`,
    );
    expect(() => both.reference.decompress(codec, packed, limitBytes)).toThrow(`over ${limitBytes} bytes`);
  });
});
