import { expect, test } from 'vitest';
import { wrapComments } from './wrap-comments.ts';

const wrap = (source) => wrapComments('file.ts', source, 24);

test.each([
  [
    'a doc comment of one line',
    '/** one two three four five */\n',
    '/**\n * one two three four\n * five\n */\n',
  ],
  ['a paragraph', '// one two three four five\n// six\n', '// one two three four\n// five six\n'],
  [
    'a remark after code',
    '{\n  run(); // one two three four\n}\n',
    '{\n  // one two three four\n  run();\n}\n',
  ],
  [
    'a section with a label',
    '/**\n * Units   one two three four\n * Errors  none\n */\n',
    '/**\n * Units   one two three\n *         four\n * Errors  none\n */\n',
  ],
  [
    'a line that continues a label',
    '/**\n * Units   one\n *         two three four five\n */\n',
    '/**\n * Units   one\n *         two three\n *         four five\n */\n',
  ],
  ['a list', '// - one two three four five\n// - six\n', '// - one two three four\n//   five\n// - six\n'],
  [
    'a numbered item whose next line is not indented',
    '// 1. one two three four five\n// six\n',
    '// 1. one two three four\n// five six\n',
  ],
  [
    'a list before a paragraph',
    '// 1. One two three four five.\n// Six.\n',
    '// 1. One two three four\n//    five.\n// Six.\n',
  ],
  [
    'text before a tag',
    '// one two three four five\n// @internal\n',
    '// one two three four\n// five\n// @internal\n',
  ],
  [
    'requirement ids',
    '/** one @requirement PRD-001 PRD-002 */\n',
    '/**\n * one\n * @requirement PRD-001\n * @requirement PRD-002\n */\n',
  ],
  ['text with a command', '// one two three `npm run check`\n', '// one two three\n// `npm run check`\n'],
])('wraps %s, and then leaves it alone', (_, source, wrapped) => {
  expect(wrap(source)).toBe(wrapped);
  expect(wrap(wrapped)).toBe(wrapped);
});

test.each([
  ['a string', "run('one // two three four five');\n"],
  ['a template', 'run(`\n// one two three four five\n`);\n'],
  ['fenced code', '/**\n * ```ts\n * run(one, two, three, four);\n * ```\n */\n'],
  ['an indented example', '/**\n * Runs.\n *\n *     run(one, two, three, four);\n *     stop();\n */\n'],
  ['an example below a label', '/**\n * Shape   one\n *           run(one, two, three);\n */\n'],
  ['an example in line comments', '// Runs:\n//   run(one, two, three, four);\n'],
  ['a diagram', '// one ──▶ two ──▶ three ──▶ four\n'],
  ['columns', '// one   two   three   four   five\n'],
  ['a directive', '// @ts-expect-error one two three\n'],
  ['a word that is wider than a line', '// one/two/three/four/five/six\n'],
])('does not change %s', (_, source) => {
  expect(wrap(source)).toBe(source);
});

test('wraps the comments of other languages', () => {
  expect(wrapComments('a.py', '# one two three four five\n', 24)).toBe('# one two three four\n# five\n');
  expect(wrapComments('a.go', '\t// one two three four five\n', 24)).toBe(
    '\t// one two three four\n\t// five\n',
  );
});
