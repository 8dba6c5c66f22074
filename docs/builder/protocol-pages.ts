/**
 * A page for each API and for each error code, from the message definitions, the fixtures and the
 * requirements.
 *
 * Shape   an API and an error belong together where one requirement names both, or where the handler of the
 *         API in the reference names the error.
 */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { Ledger } from '../../conformance/reports/traceability/model.ts';
import { cell, flowed } from '../../conformance/reports/traceability/render.ts';
import { type ApiRow, apis } from '../../spec/protocol/api-keys.ts';
import { type ErrorRow, errorCodes, errorRow, isErrorName } from '../../spec/protocol/errors.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { descriptionOf } from './head.ts';
import { fieldTable, type Kind, purposeOf, versionsOf } from './message-fields.ts';
import { indexPage, protocolPage, type SitePage } from './site-page.ts';

interface Fixture {
  readonly message: string;
  readonly version: number;
  readonly case: string;
  readonly hex: string;
  readonly value: unknown;
}

/** A requirement, and what it names. */
interface Rule {
  readonly id: string;
  readonly title: string;
  readonly text: string;
  readonly apis: readonly string[];
  readonly errors: readonly string[];
}

interface Sources {
  readonly rules: readonly Rule[];
  readonly fixtures: ReadonlyMap<string, Fixture>;
  /** The files of the reference, with the errors that they name and the APIs that they handle. */
  readonly code: readonly {
    readonly path: string;
    readonly errors: readonly string[];
    readonly apis: readonly string[];
  }[];
}

const errors = Object.values(errorCodes).map((code) => errorRow(code)!);
const wordsOf = (text: string): Set<string> => new Set(text.match(/\w+/g));
const apiLink = (name: string): string => `[${name}](../apis/${name}.md)`;
const errorLink = ({ name, code }: ErrorRow): string => `[${name}](../errors/${name}.md) (${code})`;
/** The API of a chapter whose requirements seldom name it. */
const apiOfArea: Readonly<Record<string, string>> = {
  PRD: 'Produce',
  VAL: 'Produce',
  IDM: 'Produce',
  FET: 'Fetch',
  FSN: 'Fetch',
  LOF: 'ListOffsets',
  OLE: 'OffsetForLeaderEpoch',
  DRC: 'DeleteRecords',
};

export function protocolPages(root: string, ledger: Ledger): SitePage[] {
  const sources = { rules: rulesOf(ledger), fixtures: fixturesIn(root), code: codeIn(root) };
  const apiPages = apis.map((api) => protocolPage('apis', api.name, apiText(api, sources)));
  const errorPages = errors.map((error) =>
    protocolPage('errors', error.name, errorText(error, sources), [`error ${error.code}`]),
  );
  const apiRows = apis.map(
    (api) =>
      `| ${api.key} | ${apiLink(api.name)} | ${descriptionOf(purposeOf(api.name)!)} | ${versionsIn(api, newestRelease)} | ${versionsIn(api, '3.9.2')} |`,
  );
  const errorRows = errors.map((error) => `| ${errorLink(error)} | ${error.retriable ? 'yes' : ''} |`);
  return [
    indexPage(
      'apis',
      'APIs',
      [
        `| key | API | purpose | versions in ${newestRelease} | in 3.9.2 |`,
        '|--:|---|---|---|---|',
        ...apiRows,
      ],
      apiPages,
    ),
    ...apiPages,
    indexPage('errors', 'Error codes', ['| error | retriable |', '|---|---|', ...errorRows], errorPages),
    ...errorPages,
  ];
}

function rulesOf({ requirements }: Ledger): Rule[] {
  return [...requirements]
    .filter(([, { status }]) => !status)
    .map(([id, { title, text }]) => {
      const words = wordsOf(`${title} ${text}`);
      const named = apis.map(({ name }) => name).filter((name) => words.has(name));
      const usual = apiOfArea[id.split('-')[0]!];
      return {
        id,
        title: flowed(title),
        text: flowed(text),
        apis: named.length === 0 && usual ? [usual] : named,
        errors: [...words].filter(isErrorName),
      };
    });
}

/** For each message the shortest fixture of its newest version in which all fields are set. */
function fixturesIn(root: string): Map<string, Fixture> {
  const all = globSync('spec/fixtures/wire/re{quests,sponses}-*.ndjson.gz', { cwd: root })
    .flatMap((path) =>
      gunzipSync(readFileSync(join(root, path)))
        .toString()
        .trim()
        .split('\n'),
    )
    .map((line) => JSON.parse(line) as Fixture)
    .filter((fixture) => fixture.case.startsWith('full'))
    .sort((a, b) => a.version - b.version || b.hex.length - a.hex.length);
  return new Map(all.map((fixture) => [fixture.message, fixture]));
}

function codeIn(root: string): Sources['code'] {
  return globSync('reference/**/*.ts', { cwd: root })
    .filter((path) => !/\.test\.ts$|\/(generated|testing|simulation|hosts)\//.test(path))
    .sort()
    .map((path) => {
      const text = readFileSync(join(root, path), 'utf8');
      const found = (pattern: RegExp): string[] => [
        ...new Set([...text.matchAll(pattern)].map(([, name]) => name!)),
      ];
      return { path, errors: found(/errorCodes\.([A-Z_]+)/g), apis: found(/Handler<'(\w+)'>/g) };
    });
}

function versionsIn({ releases }: ApiRow, release: keyof ApiRow['releases']): string {
  const range = releases[release];
  return range === undefined || 'removed' in range ? 'none' : `${range.min} to ${range.maxStable}`;
}

/** Requirements and files of the reference, each with the APIs and errors that it names together. */
const witnessesOf = ({ rules, code }: Sources): Pick<Rule, 'apis' | 'errors'>[] => [...rules, ...code];

function apiText(api: ApiRow, sources: Sources): string {
  const rules = sources.rules.filter((rule) => rule.apis.includes(api.name));
  const named = witnessesOf(sources).flatMap((each) => (each.apis.includes(api.name) ? each.errors : []));
  const returned = errors.filter(({ name, code }) => code !== 0 && named.includes(name));
  const listeners = api.listeners[newestRelease] ?? api.listeners['3.9.2'] ?? [];
  const versions = versionsOf(api.name);
  const current = api.releases[newestRelease];
  const chosen = current === undefined || 'removed' in current ? versions.at(-1) : current.maxStable;
  return [
    purposeOf(api.name),
    `API key ${api.key}. Versions in Apache Kafka ${newestRelease}: ${versionsIn(api, newestRelease)}; in 3.9.2: ${versionsIn(api, '3.9.2')}. Listeners: ${listeners.join(', ') || 'none'}.`,
    `<div class="version-chooser" data-versions="${versions.join(' ')}" data-chosen="${chosen}"></div>`,
    ...messageText(api.name, 'Request', sources),
    ...messageText(api.name, 'Response', sources),
    ...(returned.length === 0 ? [] : ['## Errors', returned.map(errorLink).join(', ')]),
    '## Requirements',
    rules.map(({ id, title }) => `- ${id} ${title}`).join('\n') ||
      'The specification has no requirement about this API.',
  ].join('\n\n');
}

function messageText(api: string, kind: Kind, { fixtures }: Sources): string[] {
  const fixture = fixtures.get(`${api}${kind}`);
  return [`## ${kind}`, fieldTable(api, kind), ...(fixture ? [fixtureText(fixture)] : [])];
}

const fixtureText = ({ version, value, hex }: Fixture): string =>
  `<details data-pagefind-ignore><summary>A fixture of version ${version}, with random values, as Apache Kafka's classes encode it</summary>

\`\`\`json
${JSON.stringify(value, null, 1)}
\`\`\`

The frame with its header, without its length:

\`\`\`text
${hex.replace(/.{64}/g, '$&\n').trim()}
\`\`\`

</details>`;

function errorText(error: ErrorRow, sources: Sources): string {
  const rules = sources.rules.filter((rule) => rule.errors.includes(error.name));
  const rows = rules.flatMap(({ id, text, apis: own }) => {
    const when = text.split(/(?<=\.) (?=[A-Z])/).filter((sentence) => wordsOf(sentence).has(error.name));
    return when.length === 0 ? [] : [`| ${id} | ${own.map(apiLink).join(', ')} | ${cell(when.join(' '))} |`];
  });
  const files = error.code === 0 ? [] : sources.code.filter((file) => file.errors.includes(error.name));
  const named = witnessesOf(sources).flatMap((each) => (each.errors.includes(error.name) ? each.apis : []));
  const returning = error.code === 0 ? [] : [...new Set(named)].sort();
  return [
    `Error code ${error.code}. ${error.exception ? `The Java client throws \`${error.exception.split('.').at(-1)}\`, and ${error.retriable ? 'retries' : 'does not retry'}.` : 'It means success.'}`,
    ...(returning.length === 0 ? [] : [`Requests: ${returning.map(apiLink).join(', ')}.`]),
    '## When',
    rows.length === 0
      ? 'No requirement names this error.'
      : ['| requirement | request | condition |', '|---|---|---|', ...rows].join('\n'),
    ...(files.length === 0
      ? []
      : ['## In the reference', files.map(({ path }) => `- [${path}](../../../${path})`).join('\n')]),
  ].join('\n\n');
}
