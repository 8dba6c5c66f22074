/** Tests that the tours get whole declarations from the source, and that a stale name is an error. */
import { expect, test } from 'vitest';
import { declarationText, withTourCode } from './tour-code.ts';

const source = `/** The module. */

const limit = 3; // ABC-001

/** Doubles a number up to 2³¹ − 1. */
export function double(n: number): number {
  return n * 2;
}

export class Counter {
  /** Counts. */
  #next(): string {
    if (limit > 0) return '}';

    return '$&';
  }
}
`;
const method = "/** Counts. */\n#next(): string {\n  if (limit > 0) return '}';\n\n  return '$&';\n}";

test.each([
  ['limit', 'const limit = 3; // ABC-001'],
  [
    'double',
    '/** Doubles a number up to 2³¹ − 1. */\nexport function double(n: number): number {\n  return n * 2;\n}',
  ],
  ['Counter.next', method],
])('%s is copied whole, with its own comment', (name, text) => {
  expect(declarationText('a.ts', source, name)).toBe(text);
});

const page = (name, code) => `See [\`${name}\`](../../reference/a.ts).\n\n\`\`\`ts\n${code}\`\`\`\n\nMore.\n`;

test.each(['', 'outdated();\n'])('the block %j gets the present code', (before) => {
  expect(withTourCode(page('Counter.next', before), () => source)).toBe(page('Counter.next', `${method}\n`));
});

test('a function or file that has been renamed is an error', () => {
  expect(() => withTourCode(page('triple', ''), () => source)).toThrow('reference/a.ts has 0 declarations');
  expect(() => withTourCode(page('double', ''), () => undefined)).toThrow('does not exist');
});
