/**
 * Writes JSON so that the same value always gives the same bytes, which reports need for their digests and
 * diffs. Keys are sorted, an int64 is a decimal string, and bytes are base64.
 */
/** Returns one line of canonical JSON, without the line feed. */
export const canonical = (value: unknown): string => JSON.stringify(sorted(value));

/** Returns canonical JSON that is indented by two spaces, with a final line feed. */
export const canonicalPretty = (value: unknown): string => `${JSON.stringify(sorted(value), null, 2)}\n`;

/** Copies a value with sorted keys, and with bigints and bytes as strings. */
function sorted(value: unknown): unknown {
  if (typeof value === 'bigint') return value.toString();
  if (value instanceof Uint8Array) return Buffer.from(value).toString('base64');
  if (Array.isArray(value)) return value.map(sorted);
  if (typeof value !== 'object' || value === null) return value;

  // Without a prototype, `__proto__` is a key like any other.
  const copy: Record<string, unknown> = Object.create(null);
  for (const key of Object.keys(value).sort()) copy[key] = sorted((value as Record<string, unknown>)[key]);
  return copy;
}
