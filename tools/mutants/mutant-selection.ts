/**
 * Which mutants have to run again: those whose file, case, shared helper or level changed since they were last seen killed, plus a
 * sample of the others, drawn from the commit.
 *
 * Shape   `selectChanged(mutants, cases)`; the record `docs/generated/killed-mutants.json` maps the id of a mutant to the digest of
 *         everything that decides whether its case fails on it, apart from the runner itself.
 */

import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Mutant } from '../../adapters/reference/mutant-adapter.ts';
import { clientCases } from '../../conformance/client/client-cases.ts';
import { chanceOf } from '../../conformance/driver/chance.ts';
import { currentCommit } from '../../conformance/ledger/measured-commit.ts';
import { caseDigest } from '../../conformance/runner/case-result.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import { caseCodes, sourceCode, sourceText } from '../case-sources.ts';
import { withoutWording } from '../case-wording.ts';
import { isKilledByVectors } from './kill-by-vectors.ts';
import { isOfClient } from './kill-client.ts';

const root = join(import.meta.dirname, '../..');
const recordPath = join(root, 'docs/generated/killed-mutants.json');
const sampleSize = 15;

/** The selected mutants, and how many were left out. */
export interface Selection {
  readonly selected: readonly Mutant[];
  readonly changed: number;
  readonly leftOut: number;
}

const hasCaseFile = (mutant: Mutant): boolean => !isKilledByVectors(mutant) && !isOfClient(mutant);

function killerOf(mutant: Mutant): unknown {
  if (hasCaseFile(mutant)) return caseCodes([mutant.killedBy]).map(withoutWording);
  if (isKilledByVectors(mutant)) return sourceText(mutant.killedBy);
  return clientCases.filter(({ id }) => id === mutant.killedBy).map(caseDigest);
}

/** By the id of each mutant, a digest that changes whenever the mutant might meet another verdict. */
export function digestsOf(mutants: readonly Mutant[]): Record<string, string> {
  caseCodes(mutants.filter(hasCaseFile).map(({ killedBy }) => killedBy));
  const digestOf = (mutant: Mutant): string => {
    const { level } = requirements[mutant.requirement as RequirementId];
    const parts = [mutant, level, sourceCode(mutant.file), killerOf(mutant)];
    return createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 16);
  };
  return Object.fromEntries(mutants.map((mutant) => [mutant.id, digestOf(mutant)]));
}

const readRecord = (): Readonly<Record<string, string>> =>
  existsSync(recordPath) ? JSON.parse(readFileSync(recordPath, 'utf8')) : {};

/** Notes that these mutants of `all` are killed as everything stands now. The others keep what was noted before. */
export function recordKilled(killed: readonly Mutant[], all: readonly Mutant[]): void {
  const digests = { ...readRecord(), ...digestsOf(killed) };
  const rows = all.flatMap((mutant) => {
    const digest = digests[mutant.id];
    return digest === undefined ? [] : [[mutant.id, digest] as const];
  });
  writeFileSync(recordPath, `${JSON.stringify(Object.fromEntries(rows.sort()), null, 1)}\n`);
}

/** Everything that changed since the record was written, and a sample of the rest. */
export function selectChanged(
  mutants: readonly Mutant[],
  record = readRecord(),
  seed: string = currentCommit(),
): Selection {
  const digests = digestsOf(mutants);
  const changed = mutants.filter(({ id }) => record[id] !== digests[id]);
  const rest = mutants.filter((mutant) => !changed.includes(mutant));
  const random = chanceOf(1, seed);
  const drawn = new Set<Mutant>();
  while (drawn.size < Math.min(sampleSize, rest.length)) drawn.add(rest[random(rest.length)]!);
  const selected = mutants.filter((mutant) => changed.includes(mutant) || drawn.has(mutant));
  return { selected, changed: changed.length, leftOut: mutants.length - selected.length };
}
