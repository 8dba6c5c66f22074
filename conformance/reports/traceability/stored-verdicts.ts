/**
 * Converts between the published verdicts of a product and their file. The file keeps runs and digests apart
 * from the results, so that the line of a case changes only with its verdicts.
 *
 * The first of `runs` has measured every case that no other run lists. The states of the requirements are
 * derived from the cases when the file is read, because the deciding cases may have changed. The file of a
 * client has these states instead of cases and runs.
 */
import { parseCaseLine, statesOfLines } from './case-line.ts';
import type { CommittedVerdicts } from './verdict-file.ts';

interface StoredRun {
  readonly date: string;
  readonly commit: string;
  readonly cases?: readonly string[];
}

interface StoredCases extends Omit<CommittedVerdicts, 'requirements'> {
  readonly cases: Readonly<Record<string, string>>;
  readonly runs: readonly StoredRun[];
  readonly digests: Readonly<Record<string, string>>;
}

export type StoredVerdicts = StoredCases | CommittedVerdicts;

/** Returns the content of the file for these verdicts. */
export function toStored(verdicts: CommittedVerdicts): StoredVerdicts {
  if (verdicts.cases === undefined) return verdicts;
  const rows = Object.entries(verdicts.cases).map(([id, line]) => ({ id, line, ...parseCaseLine(line) }));

  const runs = [...Map.groupBy(rows, ({ date, commit }) => `${date} ${commit}`).values()]
    .sort((a, b) => b.length - a.length)
    .map((own, at) => ({
      date: own[0]!.date,
      commit: own[0]!.commit,
      ...(at > 0 && { cases: own.map(({ id }) => id).sort() }),
    }));
  const { requirements: _, ...rest } = verdicts;
  return {
    ...rest,
    runs,
    digests: Object.fromEntries(rows.map(({ id, digest }) => [id, digest])),
    cases: Object.fromEntries(rows.map(({ id, line }) => [id, line.split(' ').slice(3).join(' ')])),
  };
}

/** Returns the verdicts of a file. */
export function fromStored(stored: StoredVerdicts): CommittedVerdicts {
  if (!('runs' in stored)) return stored;
  const { runs, digests, ...verdicts } = stored;
  const lines = Object.entries(verdicts.cases).map(([id, result]) => {
    const { date, commit } = runs.find(({ cases }) => cases?.includes(id)) ?? runs[0]!;
    return [id, `${digests[id]} ${date} ${commit} ${result}`];
  });
  const cases = Object.fromEntries(lines);
  return { ...verdicts, cases, requirements: statesOfLines(cases) };
}
