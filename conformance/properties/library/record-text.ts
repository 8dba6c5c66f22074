/** Records as text, for comparisons and reports. Different bytes have different texts. */
import { controlTypeOf, deleteHorizonMs, type ParsedBatch, type ParsedRecord } from '../../wire/batch.ts';
import { crc32c } from '../../wire/crc32c.ts';

const mostRecords = 6;
const mostBytes = 24;
const abbreviatedBytes = 8;

/**
 * Formats bytes as in `'k%FF'`: those that are not plain ASCII are percent-encoded. Long values have their
 * length and checksum.
 */
export function bytesText(bytes: Uint8Array | null): string {
  if (bytes === null) return 'null';
  if (bytes.length > mostBytes)
    return `${bytesText(bytes.subarray(0, abbreviatedBytes))}… (${bytes.length} bytes, CRC ${crc32c(bytes).toString(16)})`;
  const escaped = (byte: string): string =>
    `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`;
  return `'${Buffer.from(bytes)
    .toString('latin1')
    .replace(/[^ -~]|[%'"\\]/g, escaped)}'`;
}

/** Formats everything that a consumer gets of a record. */
export function recordText({ offset, timestamp, key, value, headers }: ParsedRecord): string {
  const time = timestamp < 0n ? '' : `@${timestamp}`;
  const named = headers.map((header) => ` ${header.key}:${bytesText(header.value)}`);
  return `${offset}${time} ${bytesText(key)}=${bytesText(value)}${named.join('')}`;
}

/** The offset, key and value of each record, followed by the fields of the header and by `remarks`. */
export function batchText(batch: ParsedBatch, remarks: readonly string[] = []): string {
  const { baseOffset, records, control, transactional, producerId, maxTimestamp, codec } = batch;
  const texts = records.map(
    (record) =>
      `${record.offset}: ${control ? controlTypeOf(record) : `${bytesText(record.key)}=${bytesText(record.value)}`}`,
  );
  const shown = texts.length > mostRecords ? [...texts.slice(0, mostRecords - 1), '…', texts.at(-1)] : texts;
  const horizon = deleteHorizonMs(batch);
  const notes = [
    maxTimestamp >= 0n && `max timestamp ${maxTimestamp}`,
    batch.timestampType === 'LogAppendTime' && 'LogAppendTime',
    horizon !== undefined && `delete horizon ${horizon}`,
    codec !== 'none' && codec,
    producerId >= 0n && `${transactional ? 'transaction of ' : ''}producer ${producerId}`,
    ...remarks,
    !batch.crcValid && 'wrong checksum',
    batch.error,
  ].filter(Boolean);
  return `${shown.join(', ') || `${baseOffset}: no records`}${notes.length > 0 ? ` (${notes.join('; ')})` : ''}`;
}

/** Records in the form of an operation, with text in place of base64. The key of a header is text already. */
export function withReadableRecords(part: unknown): unknown {
  if (Array.isArray(part)) return part.map(withReadableRecords);
  if (typeof part !== 'object' || part === null) return part;
  const fields = Object.entries(part).map(([name, inner]) => {
    const isBytes = typeof inner === 'string' && (name === 'value' || (name === 'key' && 'offset' in part));
    return [name, isBytes ? bytesText(Buffer.from(inner, 'base64')) : withReadableRecords(inner)];
  });
  return Object.fromEntries(fields);
}
