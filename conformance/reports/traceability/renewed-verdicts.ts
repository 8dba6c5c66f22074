/**
 * A full run on a product takes long. So its published verdicts are renewed in part: this file says which
 * cases have to run again, and joins their results with those of the others.
 */
import { parseCaseLine, statesOfLines } from './case-line.ts';
import type { CommittedFailure, CommittedVerdicts } from './verdict-file.ts';

const exampleOf = ({ example }: CommittedFailure): string => example?.case.split('[')[0] ?? '';

/** Verdicts of another version or other claims cannot be kept. Before a run, the version may be unknown. */
export const isSameProduct = (
  committed: CommittedVerdicts,
  { version, claims }: { version?: string | undefined; claims: CommittedVerdicts['claims'] },
): boolean =>
  (version === undefined || committed.subject.version === version) &&
  committed.claims.release === claims.release &&
  `${committed.claims.profiles.toSorted()}` === `${claims.profiles.toSorted()}`;

export interface MeasuredRun {
  readonly date: string;
  readonly commit: string;
  /** How many cases have their verdicts from it. */
  readonly cases: number;
}

/** The runs that the verdicts come from, the largest first. */
export function runsOf({ cases = {} }: CommittedVerdicts): MeasuredRun[] {
  const runs = Map.groupBy(
    Object.values(cases).map(parseCaseLine),
    ({ date, commit }) => `${date} ${commit}`,
  );
  return [...runs.values()]
    .map((own) => ({ date: own[0]!.date, commit: own[0]!.commit, cases: own.length }))
    .sort((a, b) => b.cases - a.cases);
}

/**
 * The cases to run first: those with another digest, and for a failure that loses its example one more that
 * shows it.
 */
export function staleCases(
  committed: CommittedVerdicts | undefined,
  digests: ReadonlyMap<string, string>,
): string[] {
  const { cases = {}, failures = [] } = committed ?? {};
  const isCurrent = (id: string): boolean =>
    id in cases && parseCaseLine(cases[id]!).digest === digests.get(id);
  const forExamples = failures
    .filter((failure) => !isCurrent(exampleOf(failure)))
    .map((failure) => failure.cases.find(isCurrent));
  return [...digests.keys()].filter((id) => !isCurrent(id) || forExamples.includes(id));
}

/** The found verdicts, and the committed ones of the cases that did not run and still exist. */
export function renewedVerdicts(
  found: CommittedVerdicts,
  committed: CommittedVerdicts,
  existing: ReadonlySet<string>,
): CommittedVerdicts {
  const isKept = (id: string): boolean =>
    existing.has(id) && id in (committed.cases ?? {}) && !(id in found.cases!);
  const kept = Object.entries(committed.cases ?? {}).filter(([id]) => isKept(id));
  if (kept.length === 0) return found;
  const cases = { ...Object.fromEntries(kept), ...found.cases };
  const all = Object.values(cases).map(parseCaseLine);
  const countOf = (verdict: string): number => all.reduce((sum, one) => sum + (one.counts[verdict] ?? 0), 0);
  const earlier = committed.failures.map((failure) => ({ ...failure, cases: failure.cases.filter(isKept) }));
  return {
    ...found,
    ...(committed.clients && { clients: joinedCells(found.clients ?? [], committed.clients) }),
    counts: Object.fromEntries(Object.keys(found.counts).map((verdict) => [verdict, countOf(verdict)])),
    requirements: statesOfLines(cases),
    failures: joined(
      found.failures,
      earlier.filter((failure) => failure.cases.length > 0),
    ),
    cases,
  };
}

type Cells = NonNullable<CommittedVerdicts['clients']>;

/** Replaces the cells of the table of clients that have run again, and keeps the others in their places. */
function joinedCells(found: Cells, committed: Cells): Cells {
  const placeOf = ({ client, feature }: Cells[number]): string => `${client} ${feature}`;
  const cells = new Map([...committed, ...found].map((cell) => [placeOf(cell), cell]));
  // For a feature that has run again, the result of a client that is no longer tested is dropped.
  const isOutdated = (cell: Cells[number]): boolean =>
    cell.case !== undefined && !found.includes(cell) && found.some(({ feature }) => feature === cell.feature);
  return [...cells.values()].filter((cell) => !isOutdated(cell));
}

const keyOf = ({ requirement, verdict, knownFault, api }: CommittedFailure): string =>
  `${requirement} ${verdict} ${knownFault ?? api}`;

/** A failure keeps its text and example as long as the case of the example has not run again. */
function joined(found: readonly CommittedFailure[], kept: readonly CommittedFailure[]): CommittedFailure[] {
  const all = [...found];
  for (const failure of kept) {
    const at = found.findIndex((other) => keyOf(other) === keyOf(failure));
    const shown = failure.cases.includes(exampleOf(failure)) ? failure : (all[at] ?? failure);
    const cases = [...new Set([...failure.cases, ...(all[at]?.cases ?? [])])].sort();
    all[at < 0 ? all.length : at] = { ...shown, cases };
  }
  return all.sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
}
