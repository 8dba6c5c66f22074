/** Writes the tables of gaps, problems and excuses in docs/verdicts.md, from the tables that decide them. */
import { problemKinds } from '../conformance/judging/problem.ts';
import { gapRules } from '../conformance/judging/verdict/gap-rules.ts';
import { excuses } from '../conformance/judging/verdict/problems/problems.ts';

export const verdictsPath = 'docs/verdicts.md';

const gapRows = (): string[] =>
  Object.entries(gapRules).map(([cause, { meaning, state, allowsConforming }]) => {
    const requirements = state === 'disputed' ? 'are undecided' : 'are not met by this test';
    return `| \`${cause}\` | ${meaning} | ${requirements} | ${allowsConforming ? 'can conform' : 'is partial'} |`;
  });

const problemRows = (): string[] =>
  Object.entries(problemKinds).map(([kind, { code, meaning }]) => `| \`${kind}\` | ${meaning} | ${code} |`);

const excuseRows = (): string[] =>
  Object.entries(excuses).map(
    ([name, { kinds, needs }]) =>
      `| \`${name}\` | ${kinds.map((kind) => `\`${kind}\``).join(', ')} | ${needs} |`,
  );

/** Replaces the rows of the table that has this head. */
function withRows(page: string, head: string, rows: readonly string[]): string {
  const lines = page.split('\n');
  const start = lines.indexOf(head);
  if (start < 0) throw new Error(`${verdictsPath} lacks the table "${head}".`);

  const end = lines.findIndex((line, at) => at > start && !line.startsWith('|'));
  return lines.toSpliced(start + 2, end - start - 2, ...rows).join('\n');
}

export function withVerdictTables(page: string): string {
  const withGaps = withRows(page, '| cause | meaning | its requirements | their feature |', gapRows());
  const withProblems = withRows(withGaps, '| problem | meaning | exit code |', problemRows());
  return withRows(withProblems, '| excuse | can accept | evidence |', excuseRows());
}
