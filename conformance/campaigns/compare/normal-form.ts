/**
 * Removes from a message what two correct brokers choose freely: ids, addresses, times, messages and the order of lists.
 *
 * Shape   an id keeps only whether it is set. A list of entries becomes a map, by the fields that name an entry.
 */
import { canonical } from '../../runner/canonical.ts';
import { parseBatches } from '../../wire/batch.ts';

export type Normal = string | number | boolean | null | Entries | { readonly [field: string]: Normal };
export type Entries = ReadonlyMap<string, Normal>;

const leftOut: ReadonlySet<string> = new Set([
  'throttleTimeMs',
  'errorMessage',
  'brokers',
  'clusterId',
  'controllerId',
  'nodeEndpoints',
  'replicaNodes',
  'isrNodes',
  'assignments',
]);

/** For each kind of id the value that says "none". */
const unsetIds: Readonly<Record<string, string>> = {
  topicId: 'AAAAAAAAAAAAAAAAAAAAAA',
  producerId: '-1',
  v3AndBelowProducerId: '-1',
  sessionId: '0',
  leaderId: '-1',
  logAppendTimeMs: '-1',
  timestamp: '-1',
  transactionStartTimeMs: '-1',
};

const namingFields = [
  'name',
  'topic',
  'resourceName',
  'groupId',
  'transactionalId',
  'partitionIndex',
  'partition',
  'index',
  'firstOffset',
];

/** The names of topics by their ids, which differ between subjects. */
export type TopicNames = ReadonlyMap<unknown, unknown>;

export function normalForm(value: unknown, names: TopicNames = new Map(), field = ''): Normal {
  if (value === null || value === undefined) return null;
  if (Object.hasOwn(unsetIds, field)) return String(value) === unsetIds[field] ? 'none' : 'set';
  if (value instanceof Uint8Array) return field === 'records' ? recordsIn(value) : `${value.length} bytes`;
  if (Array.isArray(value))
    return value.some((item) => typeof item === 'object') ? entriesOf(value, names) : sortedText(value);
  if (typeof value === 'bigint') return String(value);
  if (typeof value !== 'object') return value as Normal;
  const fields = Object.entries(value).filter(([name]) => !leftOut.has(name));
  return Object.fromEntries(fields.map(([name, inner]) => [name, normalForm(inner, names, name)]));
}

const sortedText = (items: readonly unknown[]): string => `[${items.map(String).sort().join(', ')}]`;

function entriesOf(items: readonly Readonly<Record<string, unknown>>[], names: TopicNames): Entries {
  const entries = new Map<string, Normal>();
  for (const item of items) {
    const named: typeof item = { name: names.get(item.topicId), ...item };
    let key = namingFields
      .flatMap((name) => (named[name] === undefined ? [] : String(named[name])))
      .join(' ');
    while (entries.has(key)) key += ' again';
    entries.set(key, normalForm(item, names));
  }
  return entries;
}

const recordsIn = (bytes: Uint8Array): string =>
  parseBatches(bytes, { tolerant: true })
    .map((one) => `${one.control ? 'marker' : `${one.records.length} records`} at ${one.baseOffset}`)
    .join(', ');

/** Equal forms have equal texts. */
export const textOf = (form: Normal): string => canonical(plain(form));

function plain(form: Normal): unknown {
  if (form === null || typeof form !== 'object') return form;
  const entries = form instanceof Map ? [...form] : Object.entries(form);
  return Object.fromEntries(entries.map(([key, inner]) => [key, plain(inner)]));
}
