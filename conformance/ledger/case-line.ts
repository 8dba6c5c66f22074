/**
 * What each case has contributed to the committed verdicts of a product, so that a run of the changed cases can renew them.
 *
 * Shape   one line for each case: its digest, the day and commit of its run, the counts of its verdicts, and
 *         its requirements with their states unless `covered-pass`. For example
 *         `3fa81c07d2e4 2026-12-26 0123abcd pass=7 warn=1; PRD-001 PRD-002=covered-warn`.
 *         The digest `-` says that the case has to run again.
 */

export interface CaseOrigin {
  readonly digest: string;
  readonly date: string;
  readonly commit: string;
}

export interface CaseVerdicts extends CaseOrigin {
  readonly counts: Readonly<Record<string, number>>;
  readonly states: Readonly<Record<string, string>>;
}

export const noDigest = '-';
const usualState = 'covered-pass';

export function caseLine({ digest, date, commit, counts, states: own }: CaseVerdicts): string {
  const words = (values: object): string =>
    Object.entries(values)
      .map(([name, value]) => (value === usualState ? name : `${name}=${value}`))
      .sort()
      .join(' ');
  return `${digest} ${date} ${commit} ${words(counts)}; ${words(own)}`;
}

export function parseCaseLine(line: string): CaseVerdicts {
  const [[digest = noDigest, date = '', commit = '', ...counts] = [], own = []] = line
    .split(';')
    .map((part) => part.match(/\S+/g) ?? []);
  const pairs = (words: readonly string[]): string[][] => words.map((word) => word.split('='));
  return {
    digest,
    date,
    commit,
    counts: Object.fromEntries(pairs(counts).map(([name, count]) => [name, Number(count)])),
    states: Object.fromEntries(pairs(own).map(([id, state = usualState]) => [id, state])),
  };
}
