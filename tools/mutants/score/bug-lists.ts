/** The lists of bugs that were written without a case, each as a change of the reference. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Replacement, replaceOnce } from '../../../adapters/reference/replace-when-loaded.ts';

/** In the order in which they are tried. The last is the cluster of the example, if it also claims the profile `apache`. */
export const clusters = ['equalNodes', 'exampleCluster', 'apacheProfile'] as const;
export type Cluster = (typeof clusters)[number];

interface Entry extends Replacement {
  readonly id?: string;
  readonly number?: number;
  readonly mode?: 'zk';
  /** Further changes of the same bug. */
  readonly also?: readonly Replacement[];
  /** A case that fails with the bug, or `null` if none did. A cluster that is missing was not searched. */
  readonly foundBy?: Partial<Record<Cluster, string | null>>;
  /** Why no client can tell a broker with this bug from a correct one. */
  readonly invisible?: string;
  /** What a case would need to find this bug, which a client can see. */
  readonly gap?: string;
}

export interface Bug extends Entry {
  readonly id: string;
  readonly list: string;
}

const files = { known: ['public-fixes', 'known-bugs'], 'held-out': ['held-out-bugs'] };
export type BugList = keyof typeof files;

const pathOf = (list: string): string => join(import.meta.dirname, `${list}.json`);
const entriesOf = (list: string): Entry[] => JSON.parse(readFileSync(pathOf(list), 'utf8'));
const idOf = (list: string, { id, number }: Entry): string =>
  id ?? `${list}-${String(number).padStart(2, '0')}`;

export const readBugs = (which: BugList): Bug[] =>
  files[which].flatMap((list) => entriesOf(list).map((entry) => ({ ...entry, list, id: idOf(list, entry) })));

/** The first cluster on which a case is recorded. */
export const clusterOf = ({ foundBy }: Bug): Cluster | undefined => clusters.find((each) => foundBy?.[each]);

export const changesOf = (bug: Bug): Replacement[] => [bug, ...(bug.also ?? [])];

export const sourceOf = (file: string): string =>
  readFileSync(join(import.meta.dirname, '../../..', file), 'utf8');

export function writeFoundBy({ list, id }: Bug, cluster: Cluster, caseId: string | null): void {
  const reasons = caseId === null ? {} : { invisible: undefined, gap: undefined };
  const entries = entriesOf(list).map((entry) =>
    idOf(list, entry) === id
      ? { ...entry, ...reasons, foundBy: { ...entry.foundBy, [cluster]: caseId } }
      : entry,
  );
  writeFileSync(pathOf(list), `${JSON.stringify(entries, null, 2)}\n`);
}

/** One sentence for each bug that no longer fits the reference. */
export function faultsOfBugs(
  bugs: readonly Bug[] = [...readBugs('known'), ...readBugs('held-out')],
): string[] {
  return bugs.flatMap((bug) => {
    try {
      for (const change of changesOf(bug)) replaceOnce(sourceOf(change.file), change);
      return [];
    } catch (error) {
      return `${bug.id}: ${(error as Error).message}. Update it in tools/mutants/score/${bug.list}.json`;
    }
  });
}
