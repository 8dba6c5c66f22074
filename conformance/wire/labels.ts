/**
 * Gives the keys, values and header values of cases a suffix that is not text. A broker that treats them as
 * strings then damages them, and a report can still show the readable label.
 *
 * Shape   `v0` is sent as `76 30 ff 00`. No UTF-8 text contains ff, and 00 ends a string in C. An empty label
 *         stays empty.
 */
import { Buffer } from 'node:buffer';
import type { RecordSpec } from './build-batch.ts';
import { joinBytes } from './bytes.ts';
import { utf8Bytes } from './writer.ts';

const suffix = Uint8Array.of(0xff, 0x00);

export const labelled = (label: string): Uint8Array =>
  joinBytes(label === '' ? [] : [utf8Bytes(label), suffix]);

/** Returns the bytes of the label. Any other bytes, also those with a damaged suffix, are returned whole. */
export const withoutSuffix = (bytes: Uint8Array): Uint8Array =>
  bytes.length > suffix.length && suffix.every((byte, at) => bytes.at(at - suffix.length) === byte)
    ? bytes.subarray(0, -suffix.length)
    : bytes;

/** Returns the label as Latin-1 text, which has one character for each byte. */
export function labelOf(bytes: Uint8Array): string {
  const { buffer, byteOffset, byteLength } = withoutSuffix(bytes);
  return Buffer.from(buffer, byteOffset, byteLength).toString('latin1');
}

const bytesOf = (field: RecordSpec['value'] = null): Uint8Array | null =>
  typeof field === 'string' ? labelled(field) : field;

/**
 * Returns the record with each string as a label. The key of a header is text in the protocol, and stays so.
 */
export const labelledRecord = <Spec extends RecordSpec>(record: Spec): Spec => ({
  ...record,
  key: bytesOf(record.key),
  value: bytesOf(record.value),
  headers: (record.headers ?? []).map(({ key, value }) => ({ key, value: bytesOf(value) })),
});
