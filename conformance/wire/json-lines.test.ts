import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { jsonLines } from './json-lines.ts';

test('writes one line for each item', () =>
  expect(jsonLines({ a: { b: [1] }, c: 2, d: undefined }, 1)).toBe('{\n  "a": {"b":[1]},\n  "c": 2\n}\n'));

test('keeps any value at any depth', async () =>
  await fc.assert(
    fc.property(
      fc.jsonValue(),
      fc.nat(4),
      (value, depth) => JSON.stringify(JSON.parse(jsonLines(value, depth))) === JSON.stringify(value),
    ),
  ));
