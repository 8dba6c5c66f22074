/**
 * Which mutants to run first: new ones, those whose file, case file or level changed since they were last
 * seen killed, and a sample of the others. The commit decides the order within each of these groups.
 *
 * Shape   the record `docs/generated/killed-mutants.json` maps the id of a mutant to its digest.
 */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { clientCases } from '../../conformance/client/client-cases.ts';
import { digest } from '../../conformance/driver/chance.ts';
import { currentCommit } from '../../conformance/ledger/measured-commit.ts';
import type { Mutant } from '../../conformance/mutants/source/format.ts';
import { caseDigest } from '../../conformance/runner/case-result.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import { caseCode, sourceCode, sourceText } from '../case-sources.ts';
import { isKilledByVectors } from './kill-by-vectors.ts';
import { isOfClient } from './kill-client.ts';

const root = join(import.meta.dirname, '../..');
const recordPath = join(root, 'docs/generated/killed-mutants.json');
const sampleSize = 15;

/** The selected mutants, the most urgent first, and how many were left out. */
export interface Selection {
  readonly selected: readonly Mutant[];
  readonly changed: number;
  readonly leftOut: number;
}

const hasCaseFile = (mutant: Mutant): boolean => !isKilledByVectors(mutant) && !isOfClient(mutant);

function killerOf(mutant: Mutant): unknown {
  if (hasCaseFile(mutant)) return caseCode(mutant.killedBy);
  if (isKilledByVectors(mutant)) return sourceText(mutant.killedBy);
  return clientCases.filter(({ id }) => id === mutant.killedBy).map(caseDigest);
}

/** By the id of each mutant. */
export function digestsOf(mutants: readonly Mutant[]): Record<string, string> {
  const digestOf = ({ symptom: _symptom, note: _note, ...mutant }: Mutant): string => {
    const { level } = requirements[mutant.requirement as RequirementId];
    const parts = [mutant, level, sourceCode(mutant.file), killerOf(mutant)];
    return digest(JSON.stringify(parts)).slice(0, 16);
  };
  return Object.fromEntries(mutants.map((mutant) => [mutant.id, digestOf(mutant)]));
}

const readRecord = (): Readonly<Record<string, string>> =>
  existsSync(recordPath) ? JSON.parse(readFileSync(recordPath, 'utf8')) : {};

/**
 * Notes that these mutants of `all` are killed as everything stands now. The others keep what was noted
 * before.
 */
export function recordKilled(killed: readonly Mutant[], all: readonly Mutant[]): void {
  const digests = { ...readRecord(), ...digestsOf(killed) };
  const rows = all.filter(({ id }) => id in digests).map(({ id }) => [id, digests[id]]);
  writeFileSync(recordPath, `${JSON.stringify(Object.fromEntries(rows.sort()), null, 1)}\n`);
}

/** Everything that changed since the record was written, and a sample of the rest. */
export function selectChanged(
  mutants: readonly Mutant[],
  record = readRecord(),
  seed: string = currentCommit(),
): Selection {
  const digests = digestsOf(mutants);
  const shuffled = mutants
    .map((mutant) => ({ mutant, key: digest(seed + mutant.id) }))
    .sort((a, b) => (a.key < b.key ? -1 : 1))
    .map(({ mutant }) => mutant);
  const added = shuffled.filter(({ id }) => !(id in record));
  const edited = shuffled.filter(({ id }) => id in record && record[id] !== digests[id]);
  const sample = shuffled.filter(({ id }) => record[id] === digests[id]).slice(0, sampleSize);
  const selected = [...added, ...edited, ...sample];
  return { selected, changed: added.length + edited.length, leftOut: mutants.length - selected.length };
}
