/**
 * Draws requests from their schemas, and simplifies them.
 *
 * A template is a request with the values of values.ts, for any version and any subject. Each field has usual
 * values, and *edge values*, which are unusual or invalid.
 */
import type { Arbitrary, Random, Value } from 'fast-check';
import { type Field, messageOf, versionsOf } from '../../wire/schema.ts';
import { type FastCheck, oneOf, type Field as StepField } from '../scenarios/fields.ts';
import type { ApiSet } from './api-sets.ts';
import { type Scalar, sizesAt, type Values, valuesAt } from './values.ts';

export type Part = Scalar | Template | readonly Part[];
export interface Template {
  readonly [field: string]: Part;
}

/** `do` names the API. Without a version it has the highest one. */
export type RequestStep = { readonly do: string; readonly version?: number; readonly request: Template };

/**
 * The share of a request's fields that get an edge value. Most bugs that matter show with ordinary requests
 * in an unusual order.
 */
const edgePercents = [0, 0, 8, 8, 25];

/** Draws the template of one request of this API. */
function drawTemplate(api: string, random: Random, ofApiSet: ApiSet['values']): Template {
  const pick = <Item>(items: readonly Item[]): Item => items[random.nextInt(0, items.length - 1)]!;
  const edgePercent = pick(edgePercents);
  const choose = <Item>({ usual, edges }: Values<Item>): Item =>
    pick(edges.length > 0 && random.nextInt(0, 99) < edgePercent ? edges : usual);

  const struct = (fields: readonly Field[], path: readonly string[]): Template =>
    Object.fromEntries(fields.map((field) => [field.key, part(field, [...path, field.key])]));

  function entry(field: Field, path: readonly string[]): Part {
    if (field.fields) return struct(field.fields, path);
    const { usual, edges } = valuesAt(path, field);
    return choose({ usual: ofApiSet?.[`${api}.${field.key}`] ?? usual, edges });
  }

  function part(field: Field, path: readonly string[]): Part {
    const size = field.isArray || field.fields ? choose(sizesAt(path)) : 1;
    if (size === null) return null;
    if (!field.isArray) return entry(field, path);
    if (size === 'twice') return Array(2).fill(entry(field, path));
    const entries = Array.from({ length: size }, () => entry(field, path));
    return [...new Map(entries.map((each) => [nameOf(each), each])).values()];
  }

  return struct(messageOf(`${api}Request`).fields, [api]);
}

/** Names an entry of a template. Entries of a list with the same name are about the same thing. */
export function nameOf(entry: Part): string {
  if (entry === null || typeof entry !== 'object') return String(entry);
  if (Array.isArray(entry)) return entry.map(nameOf).sort().join();
  const { name, resourceName } = entry as Template;
  return nameOf(name ?? resourceName ?? Object.values(entry)[0] ?? null);
}

/** Yields the simpler forms of a template, each with one entry or one field less. */
function* simpler(part: Part): Generator<Part> {
  if (part === null || typeof part !== 'object') return;
  if (Array.isArray(part)) {
    if (part.length > 1) for (const at of part.keys()) yield part.toSpliced(at, 1);
    for (const [at, entry] of part.entries()) for (const each of simpler(entry)) yield part.with(at, each);
    return;
  }
  const fields = Object.entries(part);
  if (fields.length > 1) yield {};
  const lists = fields.filter(([, inner]) => Array.isArray(inner));
  if (lists.length > 0 && lists.length < fields.length - 1) yield Object.fromEntries(lists);
  for (const [key, inner] of fields) for (const each of simpler(inner)) yield { ...part, [key]: each };
  for (const at of fields.keys()) yield Object.fromEntries(fields.toSpliced(at, 1));
}

/** Returns the fast-check arbitrary that draws and shrinks the templates of an API. */
function templates(fc: FastCheck, api: string, ofApiSet: ApiSet['values']): Arbitrary<Template> {
  class Templates extends fc.Arbitrary<Template> {
    generate(random: Random): Value<Template> {
      return new fc.Value(drawTemplate(api, random, ofApiSet), undefined);
    }
    canShrinkWithoutContext(value: unknown): value is Template {
      return typeof value === 'object';
    }
    shrink(template: Template): IteratorObject<Value<Template>> {
      return Iterator.from(simpler(template)).map((each) => new fc.Value(each as Template, undefined));
    }
  }
  return new Templates();
}

/** The fields of a step. A third of the steps have the highest version. */
export function requestFields(
  api: string,
  ofApiSet?: ApiSet['values'],
): { version: StepField<number>; request: StepField<Template> } {
  return {
    version: {
      schema: { type: 'integer', minimum: 0 },
      arbitrary(fc) {
        const all = versionsOf(messageOf(`${api}Request`).validVersions).reverse();
        return oneOf(...all, ...Array<number>(all.length >> 1).fill(all[0]!)).arbitrary(fc);
      },
    },
    request: { schema: { type: 'object' }, arbitrary: (fc) => templates(fc, api, ofApiSet) },
  };
}
