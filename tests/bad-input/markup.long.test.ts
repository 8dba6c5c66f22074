/**
 * Goal    whatever string a broker sends, it stays text in every format.
 * Method  runs on the simulated reference, behind a proxy that adds markup of every format to the strings of
 *         its responses. The formats are read by marked, libxml2, tap-parser and JSON.parse.
 */
import { XmlDocument } from 'libxml2-wasm';
import { marked, type Token } from 'marked';
import { Parser } from 'tap-parser';
import { expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { runSubject } from '../../cli/run/run-subject.ts';
import type { Report } from '../../conformance/judging/report.ts';
import { withChangedMessages } from '../../conformance/mutants/messages/changed-messages.ts';
import { withBody } from '../../conformance/mutants/messages/limitation.ts';
import { type FormatName, formats } from '../../conformance/reports/formats/formats.ts';
import { documentOf, md } from '../../conformance/reports/formats/markdown-text.ts';
import { testRowsOf } from '../../conformance/reports/formats/test-rows.ts';
import { renderHtml } from '../../conformance/reports/html/html.ts';
import { Progress } from '../../conformance/reports/progress.ts';
import type { Tree, Value } from '../../conformance/wire/tree.ts';
import { allProfiles } from '../support/sim-run.ts';
import { folderOfFile } from '../support/temporary-folder.ts';

const out = folderOfFile('ktck-markup-');

/** Short enough that no format cuts it. */
const markup = '![MARK](http://127.0.0.1:1) **b** `<mark/>"|\nok 1 #\n# h';

/** A decoded UUID is a string too, but has no room for markup. */
const isUuid = (text: string): boolean => /^[\w-]{22}$/.test(text);

/** Adds the markup to each string of a value that `isChanged` accepts. */
function withMarkup(value: Value, isChanged: (text: string, key: string) => boolean, key = ''): Value {
  if (typeof value === 'string') return isChanged(value, key) ? markup + value : value;
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
  if (Array.isArray(value)) return value.map((each) => withMarkup(each, isChanged, key));
  return Object.fromEntries(
    Object.entries(value).map(([name, each]) => [name, withMarkup(each, isChanged, name)]),
  );
}

/** The tokens of a Markdown document that ktck does not write itself. */
function foreignTokens(document: string): string[] {
  const tokens: Token[] = [];
  marked.walkTokens(marked.lexer(document), (token) => void tokens.push(token));
  const isForeign = ({ type, text }: Token & { text?: string }): boolean =>
    ['html', 'link', 'image', 'em', 'del', 'hr', 'blockquote'].includes(type) ||
    (type === 'strong' && text === 'b') ||
    (type === 'heading' && text === 'h');
  return tokens.filter(isForeign).map(({ raw }) => raw);
}

const readers: Record<FormatName, (text: string, report: Report) => void> = {
  markdown: (text) => expect(foreignTokens(text)).toEqual([]),
  statement: (text) => expect(foreignTokens(text)).toEqual([]),
  clients: (text) => expect(foreignTokens(text)).toEqual([]),
  junit: (text) => expect(XmlDocument.fromString(text).find('//mark')).toHaveLength(0),
  ctrf: (text, report) => expect(JSON.parse(text).results.tests).toHaveLength(testRowsOf(report).length),
  badge: (text) => expect(JSON.parse(text).schemaVersion).toBe(1),
  tap: (text, report) => {
    const events = Parser.parse(text, { strict: true }).map(([name]) => name);
    expect(events.filter((name) => name === 'assert' || name === 'extra')).toEqual(
      testRowsOf(report).map(() => 'assert'),
    );
  },
};

/** A changed host or name ends most tests at their first request, so some rows leave these out. */
const rows: [string, (text: string, key: string, api: string, request: string) => boolean][] = [
  ['every string but the hosts', (_, key) => key !== 'host'],
  ['every string of Metadata', (_, __, api) => api === 'Metadata'],
  [
    'every string after the topic is found',
    (_, key, api) => key !== 'host' && api !== 'Metadata' && api !== 'CreateTopics',
  ],
  [
    'every string that the request lacks',
    (text, key, api, request) => key !== 'host' && api !== 'Metadata' && !request.includes(`"${text}"`),
  ],
];

const select = [
  'committed-offsets/last-commit',
  'produce/invalid-acks[version=9]',
  'produce/read-your-write',
];

test.each(rows)('markup in %s stays text in all formats', async (title, isChanged) => {
  const subject = withChangedMessages(await openSimulated(allProfiles), [
    {
      frame: (payload, sent) => {
        const request = JSON.stringify(sent.body, (_, each) => (typeof each === 'bigint' ? 0 : each));
        const changes = (text: string, key: string): boolean =>
          !isUuid(text) && isChanged(text, key, sent.api, request);
        return withBody(payload, sent, (body) => withMarkup(body, changes) as Tree);
      },
    },
  ]);
  const { report, frames } = await runSubject({
    address: 'mine:',
    adapter: { scheme: 'mine', open: async () => subject },
    name: markup,
    version: markup,
    selection: { select, skip: [], reqs: [], levels: [] },
    progress: new Progress({ write: () => undefined, isTTY: false, colour: false, columns: 100 }),
    argv: ['run', 'mine:'],
    out,
  });

  expect(JSON.stringify(report.cases)).toContain('MARK');
  for (const [name, read] of Object.entries(readers)) read(formats[name](report), report);
  // The title of this entry has the metadata that OffsetFetch has returned.
  if (title.endsWith('request lacks')) expect(formats.markdown(report)).toMatch(/^1\. .*\\\[MARK/m);
  expect(renderHtml(report, frames)).not.toContain('<mark/>');
});

test.each([
  markup,
  'http://127.0.0.1:1 www.localhost a@b.test <http://127.0.0.1:1>',
  '_a_ ~~b~~ &lt; \\* $x$',
  '- a',
  '+ a',
  '12. a',
  '1) a',
  '---',
  '===',
  '> a',
  '     a',
  '[a]: b',
])('a template of Markdown shows %j as it is', (text) => {
  const shown = marked
    .parse(documentOf(['before', text, md`${text}`]), { async: false })
    .replace(/&#8203;|\u200b/g, '');
  const words = (each: string): string => each.replace(/\s+/g, ' ').trim();
  const { root } = XmlDocument.fromString(shown);
  expect([root.name, root.find('*').length, words(root.content)]).toEqual([
    'p',
    0,
    words(`before ${text} ${text}`),
  ]);
});
