import { expect, test } from 'vitest';
import { withSections } from './page.ts';

test('a benchmark replaces its own section, keeps the others, and the order is fixed', () => {
  const first = withSections('', ['## Model\nold\n', '## Storage\nkept\n']);
  const second = withSections(first, ['## Model\nnew\n', '## One broker\nadded\n']);
  expect(second.slice(second.indexOf('## '))).toBe(
    '## One broker\nadded\n\n## Storage\nkept\n\n## Model\nnew\n',
  );
});
