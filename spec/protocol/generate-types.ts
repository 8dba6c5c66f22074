/**
 * The text of the generated modules that give names to messages and errors.
 *
 * Shape   one type for each message, with its structs in a namespace of the same name. int64 is a bigint. A
 *         field that some versions lack is optional, and one that some version allows to be null includes
 *         null.
 */
import type { FieldSchema, MessageSchema } from './messages.ts';

const scalars: Readonly<Record<string, string>> = {
  bool: 'boolean',
  int64: 'bigint',
  uuid: 'string',
  string: 'string',
  bytes: 'Uint8Array',
  records: 'Uint8Array',
};

const keyOf = (name: string): string => name.charAt(0).toLowerCase() + name.slice(1);

function typesOf({ name, validVersions, fields }: MessageSchema): string {
  const structs = new Map<string, string>();
  const bodyOf = (members: readonly FieldSchema[], versions: string, parent: string): string =>
    `{ ${members.map((field) => memberOf(field, versions, parent)).join(' ')} }`;
  const memberOf = (field: FieldSchema, versions: string, parent: string): string => {
    const key = keyOf(field.name);
    const element = elementOf(field, parent);
    const type = field.type.startsWith('[]') ? `readonly ${element}[]` : element;
    return `readonly ${key}${field.versions === versions ? '' : '?'}: ${type}${field.nullableVersions ? ' | null' : ''};`;
  };
  const elementOf = (field: FieldSchema, parent: string): string => {
    const type = field.type.replace('[]', '');
    if (field.fields === undefined) return scalars[type] ?? 'number';
    const body = bodyOf(field.fields, field.versions, type);
    // A message can have two structs of one name, with different fields.
    const own = (structs.get(type) ?? body) === body ? type : `${type}Of${parent}`;
    structs.set(own, body);
    return `${name}.${own}`;
  };
  const message = `export type ${name} = ${bodyOf(fields, validVersions, name)};\n`;
  const inner = [...structs].map(([struct, body]) => `  type ${struct} = ${body};\n`).join('');
  return inner === '' ? message : `${message}export declare namespace ${name} {\n${inner}}\n`;
}

/** Writes versions such as `1-3` or `0, 2` as a union of numbers. */
function unionOf(versions: string): string {
  const numbers = versions.split(', ').flatMap((range) => {
    const [first = 0, last = first] = range.split('-').map(Number);
    return Array.from({ length: last - first + 1 }, (_, at) => first + at);
  });
  return numbers.join(' | ');
}

/**
 * Writes the versions of each field that is optional or has optional fields, followed by those of the latter.
 */
function versionsOf(fields: readonly FieldSchema[], ofParent: string): string {
  const members = fields.flatMap(({ name, versions, fields: inner = [] }) => {
    const below = versionsOf(inner, versions);
    if (versions === ofParent && below === '{}') return [];
    return `${keyOf(name)}: [${unionOf(versions)}${below === '{}' ? '' : `, ${below}`}]`;
  });
  return members.length === 0 ? '{}' : `{ ${members.join('; ')} }`;
}

export function messageTypes(schemas: readonly MessageSchema[]): string {
  const apis = schemas
    .filter(({ type }) => type === 'request')
    .map(({ name }) => name.replace(/Request$/, ''));
  const byApi = (kind: string): string =>
    `export interface ${kind}s {\n${apis.map((api) => `  ${api}: ${api}${kind};\n`).join('')}}\n`;
  const byName = `export interface Messages {\n${schemas.map(({ name }) => `  ${name}: ${name};\n`).join('')}}\n`;
  const versions = schemas.map(
    ({ name, fields, validVersions }) => `  ${name}: ${versionsOf(fields, validVersions)};\n`,
  );
  const byField = `export interface FieldVersions {\n${versions.join('')}}\n`;
  return [...schemas.map(typesOf), byApi('Request'), byApi('Response'), byName, byField].join('\n');
}

export const errorConstants = (errors: readonly { name: string; code: number }[]): string =>
  errors.map(({ name, code }) => `export const ${name} = ${code};\n`).join('');
