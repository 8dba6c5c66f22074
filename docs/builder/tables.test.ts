/** Tests which tables become lists on a narrow screen, and the labels of their cells. */
import { expect, test } from 'vitest';
import { withListTables } from './tables.ts';

const long = 'how long the broker may take to start responding';
const row = (tag, cells, attributes = '') =>
  `<tr>\n${cells.map((cell) => `<${tag}${attributes}>${cell}</${tag}>\n`).join('')}</tr>\n`;
const table = (heads, cells, attributes) =>
  `<table>\n<thead>\n${row('th', heads, attributes)}</thead>\n<tbody>\n${row('td', cells)}</tbody>\n</table>`;

test('a table of keys and meanings becomes a list without labels', () => {
  const keys = table(['key', 'meaning'], ['<code>readyTimeoutMs</code>', long]);
  expect(withListTables(keys)).toBe(`<div class="list-table">${keys}</div>`);
});

test('with more columns, each cell after the key has the heading of its column', () => {
  const flags = table(['flag', '<code>"default"</code>', 'meaning'], ['--wait', '30', long]);
  expect(withListTables(flags)).toContain(
    `<td>--wait</td>\n<td data-label="&quot;default&quot;">30</td>\n<td data-label="meaning">${long}</td>`,
  );
});

test.each([
  [
    'a narrow table',
    table(['error', 'retriable'], ['<a href="errors/NOT_CONTROLLER.html">NOT_CONTROLLER</a>', 'yes']),
  ],
  ['a table of figures', table(['run', 'p50', 'p99'], [long, '1', '2'], ' style="text-align:right"')],
  ['the matrix', `<div class="matrix" data-filter>\n${table(['a', 'b'], [long, long])}</div>`],
  ['a table of fields', `<div class="fields">\n${table(['a', 'b'], [long, long])}</div>`],
])('%s keeps its layout', (_, html) => {
  expect(withListTables(html)).toBe(html);
});
