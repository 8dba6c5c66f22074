import { expect, test } from 'vitest';
import { specifiedRange } from './ranges.ts';

test.each(['4', '4.0.0', '4.3', '4.3.1', '4.4.0'])('release %s has the API versions of 4.x', (release) => {
  expect(specifiedRange('EndTxn', release)?.max).toBe(5);
  expect(specifiedRange('Fetch', release)?.min).toBe(4);
});

test.each(['2.8.2', '3.9', '3.9.3'])('release %s has the API versions of 3.9', (release) => {
  expect(specifiedRange('EndTxn', release)?.max).toBe(4);
  expect(specifiedRange('Fetch', release)?.min).toBe(0);
});
