/** Compares the values of checks, and shows them as text. */
import { isDeepStrictEqual } from 'node:util';

const shownLength = 400;

/** A value as text for reports: numbers and bigints as digits, bytes as `hex(…)`, at most 400 characters. */
export function show(value: unknown): string {
  const text = formatValue(value);
  return text.length > shownLength ? `${text.slice(0, shownLength)}… (${text.length} characters)` : text;
}

/** Formats a value recursively, with at most 128 bytes of a byte array and 50 items of a list. */
function formatValue(value: unknown): string {
  if (typeof value === 'bigint') return String(value);
  if (value instanceof Uint8Array)
    return `hex(${Buffer.from(value.subarray(0, 128)).toString('hex')}${value.byteLength > 128 ? '…' : ''})`;
  if (typeof value === 'string') return JSON.stringify(value);
  if (Array.isArray(value))
    return `[${value.slice(0, 50).map(formatValue).join(', ')}${value.length > 50 ? ', …' : ''}]`;
  if (value instanceof Map || value instanceof Set) return `{${[...value].map(formatValue).join(', ')}}`;
  if (typeof value === 'object' && value !== null) {
    return `{${Object.entries(value)
      .map(([key, inner]) => `${key}: ${formatValue(inner)}`)
      .join(', ')}}`;
  }
  return String(value);
}

/** Whether the value is a plain object, and not an array or an instance of a class. */
export const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype;

/** Deep equality. A number never equals a bigint; byte arrays compare by content, whatever their class. */
export function same(a: unknown, b: unknown): boolean {
  if (a instanceof Uint8Array && b instanceof Uint8Array) return Buffer.compare(a, b) === 0;
  return isDeepStrictEqual(withBytesAsText(a), withBytesAsText(b));
}

function withBytesAsText(value: unknown): unknown {
  if (value instanceof Uint8Array) return Buffer.from(value).toString('latin1');
  if (Array.isArray(value)) return value.map(withBytesAsText);
  if (isObject(value)) {
    return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, withBytesAsText(inner)]));
  }
  return value;
}
