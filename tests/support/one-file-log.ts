/** A log that keeps its appends in memory until `log.flush`, and then adds them to one file. */
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { batchAt } from '../../examples/vitest-project/log.ts';
import { defineLibrary, LibraryError, type PlugIn } from '../../index.ts';

interface OneFileLogOptions {
  readonly file?: string;
  /** The file begins with this text, so it does not consist of batches. */
  readonly header?: string;
  /** The bug: recovery leaves an incomplete batch in the file. */
  readonly keepsTornTail?: boolean;
}

const endOf = (batch: Buffer | undefined): bigint =>
  batch ? batch.readBigInt64BE(0) + BigInt(batch.readInt32BE(23)) + 1n : 0n;

/** Returns the complete batches at the beginning of the bytes. */
function batchesIn(bytes: Buffer): Buffer[] {
  const batch = batchAt(bytes);
  return batch ? [batch, ...batchesIn(bytes.subarray(batch.length))] : [];
}

export function oneFileLog({ file = '0.seg', header = '', keepsTornTail }: OneFileLogOptions = {}): PlugIn {
  let path = '';
  let batches: Buffer[] = [];
  let unflushed: Buffer[] = [];
  const startOffset = (): bigint => batches[0]?.readBigInt64BE(0) ?? 0n;

  return defineLibrary({
    name: 'one-file-log',
    version: '1',
    operations: {
      'log.open': ({ directory }) => {
        path = join(directory, file);
        const bytes = readFileSync(path, { flag: 'a+' });
        batches = batchesIn(bytes.subarray(header.length));
        unflushed = [];
        if (!keepsTornTail || bytes.length === 0)
          writeFileSync(path, Buffer.concat([Buffer.from(header), ...batches]));
        return { logStartOffset: String(startOffset()), logEndOffset: String(endOf(batches.at(-1))) };
      },
      'log.append': ({ batch }) => {
        const bytes = Buffer.from(batch, 'base64');
        const baseOffset = endOf(batches.at(-1));
        bytes.writeBigInt64BE(baseOffset);
        batches.push(bytes);
        unflushed.push(bytes);
        return { baseOffset: String(baseOffset) };
      },
      'log.read': ({ offset }) => {
        if (BigInt(offset) < startOffset() || BigInt(offset) > endOf(batches.at(-1)))
          throw new LibraryError('OFFSET_OUT_OF_RANGE', offset);
        return { batches: batches.find((batch) => endOf(batch) > BigInt(offset))?.toString('base64') ?? '' };
      },
      'log.flush': () => {
        for (const batch of unflushed.splice(0)) appendFileSync(path, batch);
        return {};
      },
    },
    kill: () => void unflushed.splice(0),
  });
}
