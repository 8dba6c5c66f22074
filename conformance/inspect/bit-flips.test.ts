/**
 * Tests that the inspector finds a flipped bit in every field of every file type, or that the field has a reason
 * why not. Three bits of each field are flipped; `node conformance/inspect/bit-flips.ts --write` flips all.
 */
import { expect, test } from 'vitest';
import { flipAll } from './bit-flips.ts';

test('finds a flipped bit in every field of every file type', { timeout: 300_000 }, () => {
  const rows = flipAll(3);
  const missed = rows.filter(({ unseen, field }) => unseen.length > 0 && field.blind === undefined);
  expect(
    missed.map(({ field, unseen }) => `${field.kind} ${field.field}: bits ${unseen.join(', ')}`),
  ).toEqual([]);
  expect(rows.length).toBeGreaterThan(140);
  const everBlind = rows.filter(({ unseen, tried }) => unseen.length === tried);
  expect(everBlind.map(({ field }) => `${field.kind} ${field.field}`)).toEqual([]);
});
