/**
 * A log library that buffers until a flush, and then writes length, batch and checksum into a file of its own
 * format.
 */
import { appendFileSync, existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { defineLibrary, LibraryError, type PlugIn } from '../../conformance/driver/subject/plug-in.ts';
import { lastOffset, parseBatches } from '../../conformance/wire/batch.ts';

/** How each design stores the new content of its file. No crash leaves a torn write behind the last two. */
const designs = {
  appends: (path: string, content: Buffer) => writeFileSync(path, content),
  preallocates: (path: string, content: Buffer) => writeFileSync(path, Buffer.concat([content], 2 ** 17)),
  'has an index'(path: string, content: Buffer) {
    writeFileSync(path, content);
    appendFileSync(`${path}.index`, `${content.length}\n`);
  },
  renames(path: string, content: Buffer) {
    writeFileSync(`${path}.new`, content);
    renameSync(`${path}.new`, path);
  },
  'has a journal'(path: string, content: Buffer) {
    writeFileSync(`${path}.journal`, '');
    writeFileSync(path, content);
    rmSync(`${path}.journal`);
  },
};

const int32 = (value: number): Buffer => Buffer.from(Uint32Array.of(value).buffer);
const frameOf = (batch: Buffer): Buffer =>
  Buffer.concat([int32(batch.length), batch, int32(crc32(batch) | (2 ** 31))]);
const endOf = (batch?: Buffer): bigint => (batch ? lastOffset(parseBatches(batch)[0]!) + 1n : 0n);

function validBatches(content: Buffer): Buffer[] {
  const batch = content.subarray(4, content.length < 4 ? 0 : 4 + content.readUint32LE());
  const frame = frameOf(batch);
  return frame.equals(content.subarray(0, frame.length))
    ? [batch, ...validBatches(content.subarray(frame.length))]
    : [];
}

export function bufferedLog(design: keyof typeof designs, removesTornTail: boolean): PlugIn {
  let path = '';
  let batches: Buffer[] = [];
  let parts: Buffer[] = [];
  const flush = (): object => {
    designs[design](path, Buffer.concat(parts));
    return {};
  };
  return defineLibrary({
    name: 'buffered-log',
    version: '1',
    kill: () => undefined,
    operations: {
      'log.open': ({ directory }) => {
        path = join(directory, 'records.wal');
        const content = existsSync(path) ? readFileSync(path) : Buffer.alloc(0);
        batches = validBatches(content);
        parts = removesTornTail
          ? batches.map(frameOf)
          : [content.subarray(0, content.findLastIndex(Boolean) + 1)];
        flush();
        return { logStartOffset: '0', logEndOffset: String(endOf(batches.at(-1))) };
      },
      'log.append': (args) => {
        const [batch, baseOffset] = [Buffer.from(args.batch, 'base64'), endOf(batches.at(-1))];
        batch.writeBigInt64BE(baseOffset);
        batches.push(batch);
        parts.push(frameOf(batch));
        return { baseOffset: String(baseOffset) };
      },
      'log.read': ({ offset }) => {
        const from = BigInt(offset);
        if (from < 0n || from > endOf(batches.at(-1))) throw new LibraryError('OFFSET_OUT_OF_RANGE', offset);
        return { batches: batches.find((batch) => endOf(batch) > from)?.toString('base64') ?? '' };
      },
      'log.flush': flush,
    },
  });
}
