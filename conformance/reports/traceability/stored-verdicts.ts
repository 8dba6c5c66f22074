/**
 * Converts between the verdicts of a product and their file. The file keeps runs and digests apart from the
 * results, so that the line of a case changes only with its verdicts.
 *
 * Shape   the first of `runs` has measured every case that no other run lists. An older file has no `runs`,
 *         and has digest, day and commit in the line of each case.
 */
import { grouped } from '../../driver/grouped.ts';
import { noDigest, parseCaseLine } from './case-line.ts';
import type { CommittedVerdicts } from './verdict-file.ts';

interface StoredRun {
  readonly date: string;
  readonly commit: string;
  readonly cases?: readonly string[];
}

export interface StoredVerdicts extends CommittedVerdicts {
  readonly runs?: readonly StoredRun[];
  readonly digests?: Readonly<Record<string, string>>;
}

/** Returns the content of the file for these verdicts. */
export function toStored(verdicts: CommittedVerdicts): StoredVerdicts {
  if (verdicts.cases === undefined) return verdicts;
  const rows = Object.entries(verdicts.cases).map(([id, line]) => ({ id, line, ...parseCaseLine(line) }));

  const runs = [...grouped(rows, ({ date, commit }) => `${date} ${commit}`).values()]
    .sort((a, b) => b.length - a.length)
    .map((own, at) => ({
      date: own[0]!.date,
      commit: own[0]!.commit,
      ...(at > 0 && { cases: own.map(({ id }) => id).sort() }),
    }));
  return {
    ...verdicts,
    runs,
    digests: Object.fromEntries(rows.map(({ id, digest }) => [id, digest])),
    cases: Object.fromEntries(rows.map(({ id, line }) => [id, line.split(' ').slice(3).join(' ')])),
  };
}

/** Returns the verdicts of a file in today's form or in the older one. */
export function fromStored({ runs, digests = {}, ...verdicts }: StoredVerdicts): CommittedVerdicts {
  if (runs === undefined) return verdicts;
  const lines = Object.entries(verdicts.cases ?? {}).map(([id, result]) => {
    const { date, commit } = runs.find(({ cases }) => cases?.includes(id)) ?? runs[0]!;
    return [id, `${digests[id] ?? noDigest} ${date} ${commit} ${result}`];
  });
  return { ...verdicts, cases: Object.fromEntries(lines) };
}
