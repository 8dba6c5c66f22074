import { expect, test } from 'vitest';
import { withRows, withSections } from './page.ts';

test('a benchmark replaces its own section, keeps the others, and the order is fixed', () => {
  const first = withSections('', ['## Model\nold\n', '## Storage\nkept\n']);
  const second = withSections(first, ['## Model\nnew\n', '## One broker\nadded\n']);
  expect(second.slice(second.indexOf('## '))).toBe(
    '## One broker\nadded\n\n## Storage\nkept\n\n## Model\nnew\n',
  );
});

test('a partial run replaces its own rows and their note, and keeps the other rows', () => {
  const head = '|          | n |\n| -------- | - |';
  const rows = (a: number, b: number) =>
    `| a        | ${a} |\n| the same | ${a} |\n| b        | ${b} |\n| the same | ${b} |`;
  const partial = (b: number) => `${head}\n| b | ${b} |\n| the same | ${b} |`;
  const once = withRows(`## Security\ntext\n\n${head}\n${rows(1, 2)}\n\nFirst.\n`, partial(3), 'Second.');
  expect(withRows(once, partial(4), 'Third.')).toBe(
    `## Security\ntext\n\n${head}\n${rows(1, 4)}\n\nFirst.\n\nMeasured again: "b". Third.\n`,
  );
});
