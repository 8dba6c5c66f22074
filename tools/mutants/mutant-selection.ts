/**
 * Selects the mutants of `--changed`: new and edited ones, then those whose source file, case file or file of
 * requirements has changed, then a sample of the others. The seed decides the order within each group.
 */
import { digest } from '../../conformance/driver/chance.ts';
import type { Mutant } from '../../conformance/mutants/source/format.ts';
import { currentCommit } from '../../conformance/reports/traceability/measured-commit.ts';
import { caseFile, sourceText } from '../case-sources.ts';
import type { Changes } from '../changed-files.ts';
import { isKilledByFile } from './kill.ts';
import { isOfClient } from './kill-client.ts';

const sampleSize = 15;

/** The selected mutants, the most urgent first, and how many were left out. */
export interface Selection {
  readonly selected: readonly Mutant[];
  readonly changed: number;
  readonly leftOut: number;
}

/** Returns the files or folders of the tests that must fail on the mutant. */
function killersOf(mutant: Mutant): string[] {
  if (isKilledByFile(mutant)) return [mutant.killedBy];
  if (isOfClient(mutant)) return ['conformance/other-subjects/client-cases/'];
  return [mutant.killedBy, mutant.secondCase ?? []].flat().map(caseFile);
}

function hasChangedFile(mutant: Mutant, { paths }: Changes): boolean {
  const area = mutant.requirement.split('-')[0]!.toLowerCase();
  const own = [mutant.file, `spec/requirements/${area}.ts`, ...killersOf(mutant)];
  return [...paths].some((path) => own.some((each) => path.startsWith(each)));
}

/** Returns the ids of the entries that are new or edited. */
export function editedIds({ paths, textBefore }: Changes): Set<string> {
  const lists = [...paths].filter((path) => /^conformance\/mutants\/source\/.*\.json$/.test(path));
  const entriesOf = (text: string | undefined): Mutant[] => (text ? JSON.parse(text).mutants : []);
  const before = new Set(
    lists
      .map(textBefore)
      .flatMap(entriesOf)
      .map((entry) => JSON.stringify(entry)),
  );
  const edited = lists
    .map(sourceText)
    .flatMap(entriesOf)
    .filter((entry) => !before.has(JSON.stringify(entry)));
  return new Set(edited.map(({ id }) => id));
}

/** Selects the mutants that the changes concern, and a sample of the rest. */
export function selectChanged(
  mutants: readonly Mutant[],
  changes: Changes,
  seed: string = currentCommit(),
): Selection {
  const shuffled = mutants
    .map((mutant) => ({ mutant, key: digest(seed + mutant.id) }))
    .sort((a, b) => (a.key < b.key ? -1 : 1))
    .map(({ mutant }) => mutant);
  const edited = editedIds(changes);
  const changed = new Set([
    ...shuffled.filter(({ id }) => edited.has(id)),
    ...shuffled.filter((mutant) => hasChangedFile(mutant, changes)),
  ]);

  const selected = [...changed, ...shuffled.filter((mutant) => !changed.has(mutant)).slice(0, sampleSize)];
  return { selected, changed: changed.size, leftOut: mutants.length - selected.length };
}
