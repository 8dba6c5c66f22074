import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { commandOf, haveSameColumns, withRows, withSections } from './page.ts';
import { table } from './report.ts';

test('a benchmark replaces its own section, keeps the others, and the order is fixed', () => {
  const first = withSections('', ['## Model\nold\n', '## Storage\nkept\n']);
  const second = withSections(first, ['## Model\nnew\n', '## One broker\nadded\n']);
  expect(second.slice(second.indexOf('## '))).toBe(
    '## One broker\nadded\n\n## Storage\nkept\n\n## Model\nnew\n',
  );
});

test('the recorded command has no absolute path', () => {
  expect(commandOf('runs', ['--write', '/reports/kfake', '.ktck/tansu'])).toBe(
    'npm run bench -- runs --write kfake .ktck/tansu',
  );
});

const tableOf = (figures) =>
  table(
    ['', 'n'],
    Object.entries(figures).flatMap(([name, figure]) => [
      [name, figure],
      ['… more', figure],
    ]),
  );
const sectionOf = (figures, ...runs) => `${['## Security\ntext', tableOf(figures), ...runs].join('\n\n')}\n`;

test('rows that compare with another commit do not fit into the earlier table', () => {
  const against = (commit) => table(['work', `commit ${commit}`], [['a run', '1']]);
  expect(haveSameColumns(against('9abf902b'), against('9abf902b'))).toBe(true);
  expect(haveSameColumns(against('9abf902b'), against('eb5d28219'))).toBe(false);
});

test('a partial run replaces its own rows, and only runs that still have a row are described', () => {
  const whole = 'Made by `first`.\n\nMeasured at commit 0123abcd.';
  const first = sectionOf({ a: '1', b: '1', c: '1' }, whole);
  const second = withRows(first, tableOf({ b: '2', c: '2' }), 'Second.');
  const third = withRows(second, tableOf({ c: '3' }), 'Third.');
  expect(third).toBe(sectionOf({ a: '1', b: '2', c: '3' }, whole, 'For "b": Second.', 'For "c": Third.'));
  expect(withRows(third, tableOf({ a: '4', b: '4' }), 'Fourth.')).toBe(
    sectionOf({ a: '4', b: '4', c: '3' }, 'For "c": Third.', 'For "a", "b": Fourth.'),
  );
  const all = { a: '5', b: '5', c: '5' };
  expect(withRows(third, tableOf(all), 'Fifth.')).toBe(sectionOf(all, 'Fifth.'));
});

test('the summary of the committed page has all its figures, and they are those of the sections', () => {
  const page = readFileSync(new URL('../../docs/generated/bench.md', import.meta.url), 'utf8');
  expect(withSections(page, [])).toBe(page);
  expect(page.slice(0, page.indexOf('\n## '))).not.toContain('–');
});
