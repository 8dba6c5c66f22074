/** Tests that failing lists are shortened to the items that cause the failure. */
import { expect, test } from 'vitest';
import { shrink } from './shrink.ts';

const numbers = Array.from({ length: 40 }, (_, i) => i);

test('shrinks to the two commands that cause the failure', async () => {
  const found = await shrink(numbers, async (items) => items.includes(3) && items.includes(31), 200);
  expect(found).toEqual([3, 31]);
});

test('shrinks to one command within a limited number of attempts', async () => {
  expect(await shrink(numbers, async (items) => items.includes(17), 200)).toEqual([17]);
  let attempts = 0;
  const never = async () => {
    attempts++;
    return false;
  };
  const stopped = await shrink(numbers, never, 7);
  expect([stopped.length, attempts]).toEqual([40, 7]);
});
