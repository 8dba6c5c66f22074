/**
 * Describes how the value of a failed check differs from the expected one. A report needs that to show the
 * one wrong field of a large response, and to tell lost records from a wrong offset or error code.
 *
 * Shape   pure functions. Unless the check says what it compares, the values do: a field `errorCode` or the
 *         name of an error is an error, objects with an offset and a value are records, and any other bigint
 *         is an offset.
 */
import { errorName, isErrorName } from '../../../spec/protocol/errors.ts';
import type { Compared, Quantity } from './meaning.ts';
import { isObject, same, show } from './values.ts';

export interface Difference {
  /** `reply`: a response, a closed connection or silence came in place of another of these. */
  readonly kind: Quantity | 'reply';
  /** The first part of a list or an object that differs, for example `[63].value`. */
  readonly path?: string;
  /** The values there. Errors have their names, and replies are `answer`, `closed` or `timeout`. */
  readonly actual: string;
  readonly expected: string;
  /** The errors that would be right. Absent if the check names none. */
  readonly errors?: readonly string[];
  /** Whether the actual value is the greater one, if both are numbers. */
  readonly isAbove?: boolean;
  readonly records?: RecordCounts;
}

/** How two lists of records differ. If all are 0, the same records have other offsets or another order. */
export interface RecordCounts {
  readonly missing: number;
  readonly extra: number;
  /** Records with the right value, but another key, timestamp or header. */
  readonly changed: number;
  /** The number of extra records that are copies of an expected one. */
  readonly repeated?: number;
  /** The first records are there, and nothing else. */
  readonly isPrefix?: true;
}

/** The values that a check accepts, or its bound. Without any, `text` describes them. */
export interface Wanted {
  readonly values: readonly unknown[];
  readonly text: string;
  /** The only value that is wrong. */
  readonly excluded?: unknown;
}

/** The actual and the expected value at one place inside the compared values. `keys` lead to that place. */
interface Part {
  readonly keys: readonly (string | number)[];
  readonly actual: unknown;
  readonly expected: unknown;
}

const recordQuantities: readonly unknown[] = ['log', 'cleaned-log', 'records'] satisfies Quantity[];
const replies: ReadonlyMap<unknown, string> = new Map([
  ['answer', 'answer'],
  ['frame', 'answer'],
  ['closed', 'closed'],
  ['timeout', 'timeout'],
]);

/** Maps a reply, or its kind, to `answer`, `closed` or `timeout`. Any other value gives `undefined`. */
export const replyOf = (value: unknown): string | undefined =>
  replies.get(isObject(value) ? value.kind : value);

/** Describes a failed comparison: the kind of value, the first part that differs, and both values there. */
export function differenceOf(
  actual: unknown,
  { values, text, excluded }: Wanted,
  compares?: Compared,
): Difference {
  const whole: Part = { keys: [], actual, expected: values[0] };
  const stated = compares ?? ([actual, values[0]].flat().some(isRecord) ? 'records' : undefined);
  const part = tellingPart(whole, stated);
  const kind = kindOf(part, stated);

  const textOf = (value: unknown): string =>
    (kind === 'error' && nameOfError(value)) || (kind === 'reply' && replyOf(value)) || show(value);
  const isWhole = part.keys.length === 0;
  const right = isWhole ? values : [part.expected];
  const isNamed = right.length > 0 && (kind === 'error' || kind === 'reply');
  const described = excluded === undefined ? text : `anything but ${textOf(excluded)}`;
  const records = recordQuantities.includes(kind) && recordCounts(listOf(part, whole, stated));

  return {
    kind,
    ...(!isWhole && { path: pathOf(part) }),
    actual: textOf(part.actual),
    expected: isWhole && !isNamed ? described : right.map(textOf).join(' or '),
    // A value in place of an error means success.
    ...(kind === 'error' && isNamed && { errors: right.map((each) => nameOfError(each) ?? 'NONE') }),
    ...(isNumeric(part.actual) && isNumeric(part.expected) && { isAbove: part.actual > part.expected }),
    ...(records && { records }),
  };
}

/**
 * Whether an offset is too high, or is missing. A consumer without an offset begins at the end of the log.
 */
export const isOffsetAhead = (difference: Difference | undefined): boolean =>
  difference?.kind === 'offset' && (difference.isAbove === true || difference.actual === '-1');

/** Whether an offset is too low, and not missing. */
export const isOffsetBehind = (difference: Difference | undefined): boolean =>
  difference?.kind === 'offset' && difference.isAbove === false && !isOffsetAhead(difference);

const isNumeric = (value: unknown): value is number | bigint =>
  Number.isFinite(value) || typeof value === 'bigint';

/** Whether the value looks like a Kafka record: an object with an offset and a value. */
const isRecord = (value: unknown): boolean => isObject(value) && 'offset' in value && 'value' in value;

/** Whether the value, or its field `offset`, is a bigint of at least 0. The value −1 means no offset. */
const hasOffset = (value: unknown): boolean =>
  isObject(value) ? hasOffset(value.offset) : typeof value === 'bigint' && value >= 0n;

const isNameOfError = (value: unknown): value is string => typeof value === 'string' && isErrorName(value);

function nameOfError(value: unknown): string | undefined {
  if (typeof value === 'number') return errorName(value) ?? `error ${value}`;
  return isNameOfError(value) ? value : undefined;
}

const pathOf = ({ keys }: Part): string =>
  keys.map((key, at) => (typeof key === 'number' ? `[${key}]` : at === 0 ? key : `.${key}`)).join('');

/** Descends to one field or element of both the actual and the expected value. */
const childPart = ({ keys, actual, expected }: Part, key: string | number): Part => ({
  keys: [...keys, key],
  actual: (actual as Record<string, unknown>)[key],
  expected: (expected as Record<string, unknown>)[key],
});

/** Yields the innermost parts in which the two values differ, depth first. */
function* differingParts(part: Part): Generator<Part> {
  const { actual, expected } = part;
  if (Array.isArray(actual) && Array.isArray(expected)) {
    for (let at = 0; at < Math.max(actual.length, expected.length); at++)
      yield* differingParts(childPart(part, at));
  } else if (isObject(actual) && isObject(expected)) {
    for (const key of Object.keys({ ...expected, ...actual })) yield* differingParts(childPart(part, key));
  } else if (!same(actual, expected)) yield part;
}

/**
 * Returns the first part that differs. A part of the kind `detail` is chosen only if no other part differs.
 */
function tellingPart(whole: Part, stated: Compared | undefined): Part {
  let detail: Part | undefined;
  for (const part of differingParts(whole)) {
    if (kindOf(part, stated) !== 'detail') return part;
    detail ??= part;
  }
  return detail ?? whole;
}

/**
 * Whether a field with this name holds cluster state, such as a leader, an epoch, an ISR or a group's
 * members.
 */
export const isClusterField = (name = ''): boolean =>
  /^(leader(Id)?|(leader|partitionLeader|member|group)Epoch|currentLeader|isr(Nodes)?|offlineReplicas|brokers|nodeId|controllerId|members|generationId|groupState)$/.test(
    name,
  );

/** Classifies a differing part by what the check states, by the name of its field, and by its values. */
function kindOf({ keys, actual, expected }: Part, stated: Compared | undefined): Difference['kind'] {
  const field = keys.findLast((key) => typeof key === 'string') ?? '';
  const own = typeof stated === 'string' ? stated : stated?.[Number(keys[0])];
  const reply = replyOf(actual);
  if (reply !== undefined && (reply !== 'answer' || own === undefined)) return 'reply';
  if (own === 'lost-records') return own;

  const isCode =
    typeof actual === 'number' && (own === 'error' || /^(\w*[eE]rrorCodes?|codes?)$/.test(field));
  if (isCode || isNameOfError(actual) || (actual !== undefined && isNameOfError(expected))) return 'error';
  if (own !== undefined && own !== 'error') return own;

  if (isClusterField(field)) return 'cluster-state';
  if (/[tT]imestamp$|TimeMs$/.test(field)) return 'time';
  const isOffset = typeof actual === 'bigint' || (actual === undefined && hasOffset(expected));
  return isOffset && !/(Id|Epoch|Ms|Bytes)$/.test(field) ? 'offset' : 'other';
}

/**
 * Returns the list of records in which the part lies. That is the whole value, unless the check compares a
 * tuple and states a quantity for each of its positions.
 */
const listOf = ({ keys: [position] }: Part, whole: Part, stated: Compared | undefined): Part =>
  typeof stated === 'string' || position === undefined ? whole : childPart(whole, position);

/**
 * Counts the missing, extra, changed and repeated records between two lists, or two numbers of records. Any
 * other values give `undefined`.
 */
function recordCounts({ actual, expected }: Part): RecordCounts | undefined {
  if (isNumeric(actual) && isNumeric(expected)) {
    const more = Number(actual) - Number(expected);
    if (!Number.isSafeInteger(more)) return undefined;
    return { missing: Math.max(0, -more), extra: Math.max(0, more), changed: 0 };
  }

  if (!Array.isArray(actual) || !Array.isArray(expected)) return undefined;
  const missing = countLacking(actual, expected, recordValue);
  const isPrefix = actual.length > 0 && same(actual, expected.slice(0, actual.length));
  const repeated = countRepeated(actual, expected);
  return {
    missing,
    extra: missing + actual.length - expected.length,
    changed: countLacking(actual, expected, withoutOffset) - missing,
    ...(repeated > 0 && { repeated }),
    ...(isPrefix && { isPrefix }),
  };
}

const withoutOffset = (record: unknown): unknown => (isObject(record) ? { ...record, offset: 0 } : record);

/** Returns the value of a record, or the whole record without its offset if it has no such field. */
const recordValue = (record: unknown): unknown =>
  isObject(record) && 'value' in record ? record.value : withoutOffset(record);

/** Counts the surplus copies of wanted records in the list, whatever their offsets. */
function countRepeated(list: unknown[], wanted: unknown[]): number {
  const keyOf = (record: unknown): string => JSON.stringify(withoutOffset(record), canonicalReplacer);
  const keys = new Set(wanted.map(keyOf));
  const copies = list.filter((record) => keys.has(keyOf(record)));
  return countLacking(wanted, copies, withoutOffset);
}

/** How many of the wanted records the list lacks, if only this part of a record is compared. */
function countLacking(list: unknown[], wanted: unknown[], partOf: (record: unknown) => unknown): number {
  const surplus = new Map<string, number>();
  const add = (record: unknown, amount: number): void => {
    const key = JSON.stringify(partOf(record), canonicalReplacer);
    surplus.set(key, (surplus.get(key) ?? 0) + amount);
  };
  for (const record of list) add(record, 1);
  for (const record of wanted) add(record, -1);
  return [...surplus.values()].reduce((sum, count) => sum + Math.max(0, -count), 0);
}

/** A replacer with which equal values have the same JSON. */
function canonicalReplacer(this: Record<string, unknown>, key: string): unknown {
  const value = this[key];
  if (value instanceof Uint8Array) return Buffer.from(value).toString('latin1');
  if (isObject(value)) return Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return typeof value === 'bigint' ? `${value}n` : value;
}
