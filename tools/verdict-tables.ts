/** Writes the tables of gaps and of exit codes in docs/verdicts.md, from the tables that decide them. */
import { exitRules } from '../conformance/judging/verdict/assessment.ts';
import { gapRules } from '../conformance/judging/verdict/gap-rules.ts';

export const verdictsPath = 'docs/verdicts.md';

const gapRows = (): string[] =>
  Object.entries(gapRules).map(([cause, { meaning, state, allowsTick, undecides }]) => {
    const requirements = state === 'disputed' ? 'are undecided' : 'are not met by this test';
    const exit = undecides === 'always' ? '2' : '2 if the evidence is required';
    return `| \`${cause}\` | ${meaning} | ${requirements} | ${allowsTick ? 'can conform' : 'is partial'} | ${exit} |`;
  });

const exitRows = (): string[] => exitRules.map(({ code, when }) => `| ${code} | ${when} |`);

/** Replaces the rows of the table that has this head. */
function withRows(page: string, head: string, rows: readonly string[]): string {
  const lines = page.split('\n');
  const start = lines.indexOf(head);
  if (start < 0) throw new Error(`${verdictsPath} lacks the table "${head}".`);

  const end = lines.findIndex((line, at) => at > start && !line.startsWith('|'));
  return lines.toSpliced(start + 2, end - start - 2, ...rows).join('\n');
}

export function withVerdictTables(page: string): string {
  const withGaps = withRows(
    page,
    '| cause | meaning | its requirements | their feature | exit code |',
    gapRows(),
  );
  return withRows(withGaps, '| code | condition |', [...exitRows(), '| 0 | None of these applies. |']);
}
