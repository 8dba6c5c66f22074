import { expect, test } from 'vitest';
import { checkName } from './check-names.ts';

test.each([
  ['error code for a malformed record (length of 6 bytes)', 'error code for length of N bytes'],
  ['bytes of records for the wrong leader epoch 7', 'bytes with epoch N'],
  ['bytes with epoch 7', 'bytes with epoch N'],
])('"%s" keeps the name that baselines have stored', (label, stored) => {
  expect(checkName('FET-010', label)).toBe(`FET-010 ${stored}`);
});
