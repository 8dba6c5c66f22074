/** The page of a score, from its published sample and the labels of its survivors. */
import { withCommit } from '../../../conformance/ledger/measured-commit.ts';
import { chapters } from './chapters.ts';
import type { Labels, ScoredMutant, ScoreRecord } from './score-record.ts';
import type { Score } from './scores.ts';
import { isFound, mostDisturbedCases } from './search.ts';

const meanings: Readonly<Record<ScoredMutant['result'], string>> = {
  fail: 'found: a case fails',
  crash: 'found: a node crashes or does not start',
  endless: 'found: a node loops forever or runs out of memory',
  inconclusive: 'not found: a case is inconclusive, exit code 2',
  warn: 'not found: a case warns, exit code 0',
  pass: 'not found: it makes a difference inside the broker, and the cases pass',
  unreached: 'not found: no case reaches it, or the changed expression has the same value in all cases',
};

const percent = (part: number, whole: number): string =>
  whole === 0 ? '' : `${Math.round((100 * part) / whole)} %`;

/** The 95 % interval of a share, by Wilson's method. */
function interval(part: number, whole: number): string {
  const z = 1.96;
  const spread = z * Math.sqrt((part * (whole - part)) / whole + (z * z) / 4);
  const [low, high] = [-spread, spread].map((side) => percent(part + (z * z) / 2 + side, whole + z * z));
  return `${low} to ${high}`;
}

/** Code as the content of a cell. */
function code(text: string): string {
  const line = text.replace(/\s+/g, ' ').replaceAll('`', "'");
  return `\`${(line.length > 90 ? `${line.slice(0, 89)}…` : line).replaceAll('|', '\\|')}\``;
}

export function scorePage(score: Score, record: ScoreRecord, labels: Labels): string {
  const { mutants, seed, population, caseRuns, unusable } = record;
  const isObservable = (mutant: ScoredMutant): boolean =>
    isFound(mutant) || labels[mutant.id]?.observable !== false;
  const found = mutants.filter(isFound).length;
  const observable = mutants.filter(isObservable).length;
  const survivors = mutants.filter((mutant) => !isFound(mutant));
  const row = (name: string, some: readonly ScoredMutant[]): string => {
    const [hits, visible] = [some.filter(isFound).length, some.filter(isObservable).length];
    return `| ${name} | ${some.length} | ${hits} | ${percent(hits, some.length)} | ${visible} | ${percent(hits, visible)} |`;
  };
  const table = (title: string, groups: readonly (readonly [string, readonly ScoredMutant[]])[]): string =>
    [
      `| ${title} | mutants | found | raw share | observable | share of the observable |`,
      '|---|--:|--:|--:|--:|--:|',
      ...groups.filter(([, some]) => some.length > 0).map(([name, some]) => row(name, some)),
    ].join('\n');
  const page = `# ${score.title}

The cases find **${found} of ${mutants.length}** generated bugs in ${score.code}: ${percent(found, mutants.length)} (95 % interval: ${interval(found, mutants.length)}).
Of the ${observable} that can be observed from outside (model-labelled) they find **${percent(found, observable)}** (${interval(found, observable)}).${ofProtocolAlone(mutants, observable)}
${score.goal}
The sample was not used to improve the cases before it was measured.

\`\`\`sh
npm run mutants -- ${score.flags} --sample ${mutants.length} --seed ${seed} --write
\`\`\`

## By chapter
A chapter has few mutants, so its share is only a hint.

${table('chapter', byChapter(mutants))}

## By operator

${table('operator', byOperator(mutants))}

## Method
The sample is drawn from ${population.toLocaleString('en')} changes of one expression each: those of [Stryker](https://stryker-mutator.io) that change a decision, removed statements, and wrong
error codes. Stryker's operators that empty a block or a literal or change a text are not used. Hosts, simulator, generated schemas, assertions and the ZooKeeper server are not changed.

Only conformance cases run, no unit tests: ${caseRuns} runs of a case with all values of its axes, in the simulator.
${score.subject}
The assertions of the reference are switched off, because another broker does not have them.

Each mutant runs alone on its three most promising cases. Then each case runs with all remaining mutants that it reaches, which are halved until one is left if it does not pass.
A mutant is found only if it alone gives exit code 1. After ${mostDisturbedCases} cases that warn or are inconclusive, a mutant runs only on the cases of its chapter and its file's requirements.
That limit, and mutants that hide each other, can only lower the score.
${unusable.length === 0 ? '' : `\nLeft out, because they did not pass without mutants: ${unusable.map(code).join(', ')}.\n`}
| result | mutants |
|---|--:|
${Object.entries(meanings)
  .map(([result, meaning]) => `| ${meaning} | ${mutants.filter((each) => each.result === result).length} |`)
  .join('\n')}

A survivor is observable if ${score.observable}. A model read the code around each survivor; the labels are in
[${score.labels}](../../tools/mutants/score/${score.labels}); a survivor without one counts as observable.

## Known gaps
No case failed on these observable mutants. The lines are those of the measured commit.

${survivorTable(survivors.filter(isObservable), labels, 'effect')}

## Survivors that cannot be observed

${survivorTable(
  survivors.filter((mutant) => !isObservable(mutant)),
  labels,
  'why not',
)}
`;
  return withCommit(page, record.commit);
}

function ofProtocolAlone(mutants: readonly ScoredMutant[], observable: number): string {
  const found = mutants.filter(({ profile }) => profile === 'protocol').length;
  if (found === 0) return '';
  return ` With only the \`protocol\` profile they find ${found} of them: **${percent(found, observable)}** (${interval(found, observable)}).`;
}

function byChapter(mutants: readonly ScoredMutant[]): [string, readonly ScoredMutant[]][] {
  const of = (name: string | null): ScoredMutant[] => mutants.filter(({ chapter }) => chapter === name);
  return [
    ...chapters.map(({ name, title }): [string, ScoredMutant[]] => [
      `[${title}](../../spec/text/${name}.md)`,
      of(name),
    ]),
    ['code of no single chapter', of(null)],
    ['**all**', mutants],
  ];
}

function byOperator(mutants: readonly ScoredMutant[]): [string, readonly ScoredMutant[]][] {
  const names = [...new Set(mutants.map(({ operator }) => operator))].sort();
  return names.map((name) => [name, mutants.filter(({ operator }) => operator === name)]);
}

function survivorTable(survivors: readonly ScoredMutant[], labels: Labels, heading: string): string {
  const rows = survivors
    .toSorted((a, b) => a.file.localeCompare(b.file, 'en') || a.line - b.line)
    .map(({ id, file, line, operator, from, to }) => {
      const change =
        operator === 'RemovedStatement' ? `${code(from)} removed` : `${code(from)} → ${code(to)}`;
      const reason = labels[id]?.reason.replaceAll('|', '\\|') ?? 'not labelled';
      return `| ${id} | ${file.replace('reference/', '')}:${line} | ${change} | ${reason} |`;
    });
  return [`| id | place | change | ${heading} |`, '|---|---|---|---|', ...rows].join('\n');
}
