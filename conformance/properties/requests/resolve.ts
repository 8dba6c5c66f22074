/**
 * Converts the template of a generated step into the request for one subject and version. A template may
 * leave out fields. In its texts, `@` stands for the prefix of the sequence, and `$name` for a value from
 * earlier responses, such as `$member`.
 *
 * It throws if a template that was written by hand does not fit the schema.
 */
import { encodeMessage } from '../../wire/codec.ts';
import { type Field, messageOf, versionsOf } from '../../wire/schema.ts';
import type { Tree, Value } from '../../wire/tree.ts';
import { utf8Bytes } from '../../wire/writer.ts';
import { KnownIds } from './known-ids.ts';
import { batchOf, type Context, referencedBy, type Scope } from './references.ts';
import { nameOf, type Part, type RequestStep, type Template } from './templates.ts';
import { type Scalar, sizesAt, valuesAt } from './values.ts';

export interface Resolved {
  readonly api: string;
  readonly version: number;
  readonly body: Tree;
  /** The `@` names of the topics, groups and transactions on which it depends. */
  readonly names: readonly string[];
  /** Its unusual or invalid values, each as `field=value`. */
  readonly edges: readonly string[];
}

interface Resolution extends Scope {
  readonly edges: string[];
}

/** Converts the template of a step into a request of this version, with real names and ids. */
export function resolve({ do: api, request }: RequestStep, version: number, context: Context): Resolved {
  const names = new Set<string>();
  const use = (name: string): string => {
    if (name.startsWith('@')) names.add(name);
    return name;
  };
  const scope: Resolution = { ...context, version, fields: {}, use, edges: [] };
  const body = struct(messageOf(`${api}Request`).fields, request, [api], scope);
  return { api, version, body, names: [...names], edges: scope.edges };
}

/** Says why a saved step cannot be sent, if it cannot. */
export function errorInStep(step: RequestStep): string | undefined {
  const context = { known: new KnownIds(''), firstBroker: 0, replicas: 1, baseTimeMs: 0 };
  const { name, validVersions } = messageOf(`${step.do}Request`);
  try {
    for (const version of versionsOf(validVersions))
      encodeMessage(name, version, resolve(step, version, context).body);
    return undefined;
  } catch (error) {
    return `a step of ${step.do} cannot be sent: ${(error as Error).message}`;
  }
}

/** The first usual value of a field, which stands in where a template leaves it out. */
function firstValue(field: Field, path: readonly string[]): Part {
  const first = field.fields ? {} : valuesAt(path, field).usual[0]!;
  const size = field.isArray || field.fields ? sizesAt(path).usual[0] : 1;
  if (size === null) return null;
  return field.isArray ? Array<Part>(Number(size)).fill(first) : first;
}

/** The values of the fields that a template leaves out, by the path of their struct. */
const defaultsByPath = new Map<string, Template>();

/** Resolves a struct of a template, and fills in the fields that it leaves out. */
function struct(fields: readonly Field[], given: Template, path: readonly string[], outer: Resolution): Tree {
  const defaults = defaultsByPath.getOrInsertComputed(path.join('.'), () =>
    Object.fromEntries(fields.map((field) => [field.key, firstValue(field, [...path, field.key])])),
  );
  const whole = { ...defaults, ...given };
  const unknown = Object.keys(whole)[fields.length];
  if (unknown !== undefined) throw new Error(`${path.join('.')} has no field ${unknown}`);
  const scope = { ...outer, fields: { ...outer.fields, ...whole } };
  const body = Object.fromEntries(
    fields
      .filter(({ inVersion }) => inVersion(scope.version))
      .map((field) => [field.key, part(field, whole[field.key]!, [...path, field.key], scope)]),
  );
  // Metadata and DeleteTopics take a name or an id.
  const isById = 'name' in body && 'topicId' in body && whole.topicId !== '$noId';
  return isById ? { ...body, name: null } : body;
}

/** Resolves one field of a template, which may be a list. */
function part(field: Field, given: Part, path: readonly string[], scope: Resolution): Value {
  if (!field.isArray) return entry(field, given, path, scope);
  if (given === null) return field.isNullable(scope.version) ? null : [];
  if (!Array.isArray(given)) throw new Error(`${path.join('.')} must be a list`);
  const size = new Set(given.map(nameOf)).size < given.length ? 'twice' : given.length;
  if (sizesAt(path).edges.includes(size)) scope.edges.push(`${field.key}=${size}`);
  return given.map((each) => entry(field, each, path, scope));
}

/** Resolves a single value of a template, and notes if it is an edge case. */
function entry(field: Field, given: Part, path: readonly string[], scope: Resolution): Value {
  if (field.fields) return given === null ? null : struct(field.fields, given as Template, path, scope);
  if (valuesAt(path, field).edges.includes(given as Scalar)) scope.edges.push(`${field.key}=${given}`);
  if (field.type === 'records') return batchOf(String(given), scope);
  const value = typeof given === 'string' ? textValue(given, scope) : given;
  if (field.type === 'int64') return BigInt(value as number);
  return field.type === 'bytes' && typeof value === 'string' ? utf8Bytes(value) : value;
}

/** Resolves a text: a `$` reference gets its value, and an `@` name the prefix of the case. */
const textValue = (text: string, scope: Resolution): Value =>
  text.startsWith('$')
    ? referencedBy(text, scope)
    : text.replace(/@.*/, (name) => scope.known.prefix + scope.use(name).slice(1));
