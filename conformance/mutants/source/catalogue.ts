/**
 * Reads and updates the JSON files below this folder, which list deliberate bugs (*mutants*) as replacements
 * in the source code. The published package has its mutants in compiled form instead.
 *
 * Errors  a file that is not JSON throws with its name. `npm run check` compares the files with their schema.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import type { Bug, Cluster, Mutant, Origin } from './format.ts';

interface List {
  readonly origin: Origin;
  readonly mutants: readonly Bug[];
}

const urlOf = (path: string): URL => new URL(path, import.meta.url);

const listPaths = (): string[] =>
  readdirSync(urlOf('.'), { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.json'))
    .sort();

function readList(path: string): List {
  try {
    return JSON.parse(readFileSync(urlOf(path), 'utf8'));
  } catch (cause) {
    throw new Error(`conformance/mutants/source/${path}: ${(cause as Error).message}`, { cause });
  }
}

/** The entries of each origin in turn, in the order of their files. */
export function readBugs(...origins: readonly Origin[]): Bug[] {
  const lists = listPaths().map(readList);
  return origins.flatMap((origin) => lists.flatMap((list) => (list.origin === origin ? list.mutants : [])));
}

export const readMutants = (): Mutant[] => readBugs('requirement') as Mutant[];

const listPathOf = (id: string): string =>
  listPaths().find((each) => readList(each).mutants.some((bug) => bug.id === id))!;

/** Returns the path in the clone of the file that has this entry. */
export const fileOfBug = (id: string): string => `conformance/mutants/source/${listPathOf(id)}`;

/** Records the result of a search. A case replaces the reason why there was none. */
export function writeFoundBy({ id }: Bug, cluster: Cluster, caseId: string | null): void {
  const path = listPathOf(id);
  const list = readList(path);
  const reasons = caseId === null ? {} : { invisible: undefined, gap: undefined };
  const mutants = list.mutants.map((bug) =>
    bug.id === id ? { ...bug, ...reasons, foundBy: { ...bug.foundBy, [cluster]: caseId } } : bug,
  );
  writeFileSync(urlOf(path), `${JSON.stringify({ ...list, mutants }, null, 2)}\n`);
}
