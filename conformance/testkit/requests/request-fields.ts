/**
 * Derives from the message definitions the fields of a whole request, and its forms with one or several
 * entries.
 */
import { asList } from '../../driver/client/destinations.ts';
import { defaultOf, type Field, messageOf } from '../../wire/schema.ts';
import type { Tree, Value } from '../../wire/tree.ts';

/** The fields that stand beside the lists of a request. */
export const wholeRequestFields = (api: string): Field[] =>
  messageOf(`${api}Request`).fields.filter(({ isArray }) => !isArray);

/** Each flag with the opposite of its default, and each other field that has a value in `values`. */
export function variedFields(api: string, version: number, values: Tree = {}): [string, Value][] {
  return wholeRequestFields(api)
    .filter(({ key, type, inVersion }) => inVersion(version) && (type === 'bool' || key in values))
    .map((field) => [field.key, values[field.key] ?? !defaultOf(field, version)]);
}

/** Returns the name of the first field that is a list. */
const listIn = (row: Value): string | undefined =>
  typeof row === 'object' && row !== null
    ? Object.entries(row).find(([, value]) => Array.isArray(value))?.[0]
    : undefined;

/** The number of entries at each level of nesting, along the first entries. */
export function entryCounts(row: Tree): number[] {
  const list = listIn(row);
  if (list === undefined) return [];
  const entries = asList(row[list]);
  return [entries.length, ...entryCounts(entries[0] ?? {})];
}

/** Splits a request into one request for each innermost entry. */
export function singleRequests(row: Tree): Tree[] {
  const list = listIn(row);
  if (list === undefined) return [row];
  return asList(row[list])
    .flatMap(singleRequests)
    .map((entry) => ({ ...row, [list]: [entry] }));
}

/** Keeps all entries at the levels whose bit is set, and the first one at the others. */
function narrowed(row: Tree, levels: number): Tree {
  const list = listIn(row);
  if (list === undefined) return row;
  const entries = asList(row[list]).slice(0, levels & 1 ? undefined : 1);
  return { ...row, [list]: entries.map((entry) => narrowed(entry, levels >> 1)) };
}

/** One request for each combination of the levels that have several entries. */
export const combinedRequests = (body: Tree): Tree[] =>
  Array.from({ length: 2 ** entryCounts(body).length - 1 }, (_, at) => narrowed(body, at + 1));
