/** The page with the results of `real-bugs.external.ts`. */
import { withCommit } from '../../conformance/reports/traceability/measured-commit.ts';
import { type RealBug, realBugs } from './real-bugs.ts';
import { unseenBugs } from './unseen-bugs.ts';

/** For each bug that is missed, the cause. */
type Misses = ReadonlyMap<RealBug, string>;

const countOf = (bugs: readonly RealBug[], misses: Misses): string =>
  `**${bugs.filter((bug) => !misses.has(bug)).length} of these ${bugs.length}**`;

function tableOf(bugs: readonly RealBug[], misses: Misses): string {
  const rows = bugs.map((bug) => {
    const { ticket, symptom, affected, fixed, foundBy, seed } = bug;
    // A pattern with its axes is too wide for a column.
    const [id, axes] = foundBy?.[0].split(/[[\]]/) ?? [];
    const values = [...(axes?.split(',') ?? []), ...(seed ? [`seed ${seed}`] : [])];
    const found = `found: ${foundBy?.[1]} in \`${id}\`${values.map((each) => `, ${each}`).join('')}`;
    const result = misses.has(bug) ? `**missed**: ${misses.get(bug)}` : found;
    return `| KAFKA-${ticket} | ${symptom} | ${affected} | ${fixed} | ${result} |`;
  });
  return ['| ticket | symptom | affected | fixed | result |', '|---|---|---|---|---|', ...rows].join('\n');
}

export const pageOf = (misses: Misses): string =>
  withCommit(`# Fixed bugs of Apache Kafka

A bug counts if its requirement fails on the affected release and passes on a release with the fix, which need not be the first one.
The choice of bugs and cases, and the causes of misses, are model-labelled. \`node tests/external/real-bugs.external.ts --write\` writes this page.

## Bugs that the cases did not know
The cases find ${countOf(unseenBugs, misses)}. The list was committed first. Then the nearest suites and ten minutes of \`ktck fuzz\` ran once on each release.
For KAFKA-16709 only the symptom was matched: the failure may have another cause. The causes of misses describe the cases at the time of that run.

${tableOf(unseenBugs, misses)}

## Bugs that the cases were written with
The cases find ${countOf(realBugs, misses)}. Their tickets were known, so this is no estimate for other bugs.

${tableOf(realBugs, misses)}
`);
