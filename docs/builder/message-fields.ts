/**
 * The fields of a request or response as a table, each with its meaning from `meanings/apis.yaml`.
 *
 * Shape   `data-versions` lists the versions in which a field or a remark applies; the browser hides the
 *         others.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { cell } from '../../conformance/reports/traceability/render.ts';
import { range } from '../../conformance/wire/schema.ts';

/** As in spec/protocol/messages. */
interface Field {
  readonly name: string;
  readonly type: string;
  readonly versions: string;
  readonly nullableVersions?: string;
  readonly taggedVersions?: string;
  readonly tag?: number;
  readonly default?: unknown;
  readonly fields?: readonly Field[];
}

interface Definition {
  readonly validVersions: string;
  readonly flexibleVersions: string;
  readonly fields: readonly Field[];
  readonly commonStructs?: readonly Field[];
}

export type Kind = 'Request' | 'Response';

const read = (path: string): string => readFileSync(join(import.meta.dirname, path), 'utf8');
const definitionOf = (api: string, kind: Kind): Definition =>
  JSON.parse(read(`../../spec/protocol/messages/${api}${kind}.json`));
const meanings: Readonly<Record<string, Readonly<Record<string, string>>>> = parse(
  read('meanings/apis.yaml'),
  { merge: true },
);

export const purposeOf = (api: string): string | undefined => meanings[api]?.purpose;

/** The entry that matches most of the end of the path. The API's own entries come before the common ones. */
function meaningOf(api: string, kind: Kind, path: readonly string[]): string | undefined {
  const keys = path.flatMap((_, at) => [`${kind} ${path.slice(at).join('.')}`, path.slice(at).join('.')]);
  // An API with a purpose alone is not described: a common name may mean something else there.
  if (Object.keys(meanings[api] ?? {}).length < 2) return undefined;
  return [api, 'common'].flatMap((section) => keys.flatMap((key) => meanings[section]![key] ?? []))[0];
}

export function versionsOf(api: string): number[] {
  const { validVersions } = definitionOf(api, 'Request');
  const last = Number(validVersions.split('-').at(-1));
  return Array.from({ length: last + 1 }, (_, version) => version).filter(range(validVersions));
}

interface Row {
  readonly field: Field;
  readonly path: readonly string[];
  readonly versions: readonly number[];
  readonly meaning: string | undefined;
}

/** In the order of the bytes, a struct before its fields. */
export function fieldRows(api: string, kind: Kind): Row[] {
  const { fields, commonStructs = [] } = definitionOf(api, kind);
  const rows = (own: readonly Field[], above: readonly string[], within: readonly number[]): Row[] =>
    own.flatMap((field) => {
      const [path, versions] = [[...above, field.name], within.filter(range(field.versions))];
      const inner =
        field.fields ?? commonStructs.find(({ name }) => name === field.type.replace('[]', ''))?.fields;
      return [
        { field, path, versions, meaning: meaningOf(api, kind, path) },
        ...rows(inner ?? [], path, versions),
      ];
    });
  return rows(fields, [], versionsOf(api));
}

const onlyIn = (versions: readonly number[], text: string, kind: string): string =>
  `<span class="${kind}" data-versions="${versions.join(' ')}">${text}</span>`;

function rowText({ field, path, versions, meaning = '' }: Row): string {
  const remark = (text: string, when: string | undefined): string[] =>
    when === undefined
      ? []
      : [onlyIn(versions.filter(range(when)), when === field.versions ? text : `${text} in ${when}`, 'tag')];
  const remarks = [
    ...remark('nullable', field.nullableVersions),
    ...remark(`tag ${field.tag}`, field.taggedVersions),
    ...remark(
      `default ${cell(String(field.default))}`,
      field.default === undefined ? undefined : field.versions,
    ),
  ];
  const type = field.type.replace(/[A-Z]\w*/, 'struct');
  const name = onlyIn(versions, `${'&emsp;'.repeat(path.length - 1)}${field.name}`, 'field');
  return `| ${name} | \`${type}\` ${remarks.join(' ')} | ${field.versions} | ${cell(meaning)} |`;
}

export function fieldTable(api: string, kind: Kind): string {
  const { flexibleVersions } = definitionOf(api, kind);
  const flexible = `Versions ${flexibleVersions} are flexible: they have compact lengths and tagged fields.`;
  const table = [
    '| field | type | versions | meaning |',
    '|---|---|---|---|',
    ...fieldRows(api, kind).map(rowText),
  ];
  return [
    `<div class="fields">\n\n${table.join('\n')}\n\n</div>`,
    `${flexibleVersions === 'none' ? 'No version is flexible.' : flexible} [Schema of the message](../../../spec/protocol/messages/${api}${kind}.json).`,
  ].join('\n\n');
}
