/**
 * The test that each mutant was seen to fail, where its case has parameters.
 * `npm run mutants -- --own --write` measures it.
 *
 * Shape   the record `docs/generated/killing-tests.json` maps the id of a mutant to the name of a test.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Mutant } from '../../conformance/mutants/source/format.ts';
import type { Outcome } from './kill-matrix.ts';

export type KillingTests = Readonly<Record<string, string>>;

const recordPath = join(import.meta.dirname, '../../docs/generated/killing-tests.json');

export const readKillingTests = (): KillingTests => JSON.parse(readFileSync(recordPath, 'utf8'));

/** A mutant that has survived loses its entry. Those of `all` that did not run keep theirs. */
export function recordKillingTests(outcomes: readonly Outcome[], all: readonly Mutant[]): void {
  const tests = new Map<string, string | undefined>(Object.entries(readKillingTests()));
  for (const { mutant, result } of outcomes) tests.set(mutant.id, result.test);
  const rows = all
    .filter(({ id, killedBy }) => tests.get(id)?.startsWith(`${killedBy}[`))
    .map(({ id }) => [id, tests.get(id)]);
  writeFileSync(recordPath, `${JSON.stringify(Object.fromEntries(rows), null, 1)}\n`);
}
