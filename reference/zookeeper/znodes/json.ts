/**
 * The data of znodes as JSON.
 *
 * Shape   readers that check the type of each field; a writer that keeps the order of the fields.
 * Units   ints have 32 bits, as in Kafka's code.
 * Errors  `undefined` for data that is no JSON object and for a field of another type. Nothing throws.
 * Source  kafka@3.9:core/src/main/scala/kafka/utils/Json.scala
 */
const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { fatal: true });

/** `jute.maxbuffer` minus the overhead of a request. */
export const MAX_ZNODE_BYTES = 1_000_000;

export type JsonObject = { readonly [name: string]: unknown };

export const writeJson = (value: JsonObject): Uint8Array => encoder.encode(JSON.stringify(value));
export const writeText = (text: string): Uint8Array => encoder.encode(text);

export function readText(data: Uint8Array): string | undefined {
  try {
    return decoder.decode(data);
  } catch {
    return undefined;
  }
}

export function readJson(data: Uint8Array): JsonObject | undefined {
  try {
    return asObject(JSON.parse(decoder.decode(data)));
  } catch {
    return undefined;
  }
}

export const asObject = (value: unknown): JsonObject | undefined =>
  typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as JsonObject) : undefined;

export const asInt = (value: unknown): number | undefined =>
  typeof value === 'number' && (value | 0) === value ? value : undefined;

export const asText = (value: unknown): string | undefined => (typeof value === 'string' ? value : undefined);

/** A list whose elements all have the type; otherwise `undefined`. */
export function asList<Element>(
  value: unknown,
  asElement: (element: unknown) => Element | undefined,
): Element[] | undefined {
  if (!Array.isArray(value)) return undefined;
  const elements = value.map(asElement);
  return elements.includes(undefined) ? undefined : (elements as Element[]);
}

export const asInts = (value: unknown): number[] | undefined => asList(value, asInt);

/** An object whose values all have the type; otherwise `undefined`. */
export function asMap<Value>(
  value: unknown,
  asValue: (value: unknown) => Value | undefined,
): Map<string, Value> | undefined {
  const object = asObject(value);
  if (object === undefined) return undefined;
  const entries = Object.entries(object).map(([name, field]) => [name, asValue(field)] as const);
  return entries.some(([, field]) => field === undefined) ? undefined : new Map(entries as [string, Value][]);
}

/** A whole number in decimal digits, as Kafka writes epochs and keys of partitions. */
export const asDigits = (text: string | undefined): number | undefined =>
  text !== undefined && /^-?\d{1,16}$/.test(text) && Number.isSafeInteger(Number(text))
    ? Number(text)
    : undefined;
