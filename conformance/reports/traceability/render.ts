/**
 * Writes the pages of the site about requirements: a table of all, and a page for each with its explanation,
 * code, cases and mutants. Links are relative to their file. The *ledger* has all that is linked to a
 * requirement (`model.ts`).
 */

import { markdownTable } from 'markdown-table';
import type { Requirement } from '../../../spec/requirements/define.ts';
import { caseIndex } from '../../runner/case-index.ts';
import type { CaseEntry, Chapter, Ledger } from './model.ts';
import { casesOfRequirement } from './own-cases.ts';
import { type Explanation, explanationsIn, placesOfRule } from './rule-places.ts';
import { staleMark } from './stale-results.ts';

export interface Page {
  readonly path: string;
  readonly text: string;
}

const fromPage = (path: string, line?: number): string => `../../../${path}${line ? `#L${line}` : ''}`;
const fromLedger = (path: string): string => `../../${path}`;
export const cell = (text: string): string =>
  text.replaceAll('|', '\\|').replaceAll('\n', ' ').replace(/\s+/g, ' ').trim();
/**
 * Writes a table whose first row is its head. `align` has l, c or r for each column, and by default nothing.
 */
export const table = (
  rows: readonly (readonly (string | number)[])[],
  align: readonly string[] = [],
): string =>
  markdownTable(
    rows.map((cells) => cells.map(String)),
    { align, alignDelimiters: false },
  );
/** Text on one line, for Markdown: `<topic>` is no markup. */
export const flowed = (text: string): string =>
  text
    .replace(/\s+/g, ' ')
    .trim()
    .replace(/(`[^`]*`)|</g, (_, code?: string) => code ?? '\\<');
const bullets = (items: readonly string[], none: string): string =>
  items.length === 0 ? `*${none}*` : items.map((item) => `- ${item}`).join('\n');

const chapterOf = (ledger: Ledger, id: string): Chapter | undefined =>
  ledger.chapters.find((chapter) => chapter.splices.some((splice) => splice.id === id));

/** A link to the requirement in its chapter, by default from a page in `docs/generated`. */
export function requirementLink(ledger: Ledger, id: string, toRoot = fromLedger('')): string {
  const chapter = chapterOf(ledger, id);
  return chapter ? `[${id}](${toRoot}${chapter.path}#${id})` : id;
}

const repositories: Readonly<Record<string, string>> = {
  kafka: 'apache/kafka',
  zookeeper: 'apache/zookeeper',
  redpanda: 'redpanda-data/redpanda',
  'redpanda-docs': 'redpanda-data/docs',
  inkless: 'aiven/inkless',
  automq: 'AutoMQ/automq',
};

/** A citation of source code links to the file in the cited release or commit. */
function citation(source: string): string {
  const [, project, commit, path] = /^([a-z-]+)@([\w.-]+):([\w./-]+)/.exec(source) ?? [];
  const repository = repositories[project ?? ''];
  return repository === undefined
    ? `\`${source}\``
    : `[\`${source}\`](https://github.com/${repository}/blob/${commit}/${path})`;
}

function sourcesOf(requirement: Requirement): string[] {
  return [
    ...requirement.source.map(citation),
    ...(requirement.observed ?? []).map((observed) => `observed: ${flowed(observed)}`),
  ];
}

function casesText(ledger: Ledger, id: string): string {
  const { own, others } = casesOfRequirement(id, ledger.cases, ledger.mutants);
  const list = (some: readonly CaseEntry[]): string =>
    bullets(
      some.map((one) => `[${one.id}](${fromPage(one.path, one.line)}): ${flowed(one.why)}`),
      'none',
    );
  const ofBrokers = [own, others]
    .filter(({ length }) => length > 0)
    .map(list)
    .join('\n\nIt is also checked by:\n\n');
  return [ofBrokers, libraryCasesText(ledger, id)].filter(Boolean).join('\n\n') || '*none*';
}

/** Lists the cases that check the requirement on a library, each with its operations. */
function libraryCasesText({ libraryCases }: Ledger, id: string): string {
  const items = libraryCases
    .filter(({ checks }) => checks.includes(id))
    .map(({ id: name, path, line, why }) => {
      const { operations = [] } = caseIndex.libraries.find((each) => each.id === name) ?? {};
      const operation = operations.length === 1 ? ` (\`${operations[0]}\`)` : '';
      return `[${name}](${fromPage(path, line)})${operation}: ${flowed(why)}`;
    });
  const lead = `[Without a broker](${fromPage('docs/guides/write-an-adapter.md')}) it is checked by:`;
  return items.length === 0 ? '' : `${lead}\n\n${bullets(items, 'none')}`;
}

/** Lists the sections that explain a requirement, beginning with its own. */
function explanationsText(ledger: Ledger, id: string, others: readonly Explanation[]): string {
  const own = chapterOf(ledger, id);
  const titleOf = (path: string): string => /^# (.*)/.exec(ledger.source(path)!)![1]!;
  const items = others.map(
    ({ path, heading, anchor }) => `[${titleOf(path)}: ${heading}](${fromPage(path)}#${anchor})`,
  );
  return bullets([...(own ? [`[${own.title}](${fromPage(own.path)}#${id})`] : []), ...items], 'none');
}

export function requirementPage(
  ledger: Ledger,
  id: string,
  requirement: Requirement,
  explanations: readonly Explanation[] = [],
): Page {
  const chapter = chapterOf(ledger, id);
  const { modes, since, until } = requirement.applies;
  const mutants = ledger.mutants.filter((mutant) => mutant.requirement === id);
  const exemption = ledger.exemptions.get(id);
  const excused = exemption
    ? `\n## Exempt from ${exemption.missing.join(', ')} (${exemption.reason})\n${flowed(exemption.why)}\n`
    : '';
  const withdrawn = requirement.status
    ? `\n**Withdrawn: no product is tested for this.** ${flowed(requirement.status.withdrawn)}\n`
    : '';
  const text = `# ${id} · ${requirement.title}
${withdrawn}
> ${flowed(requirement.text)}

**Why.** ${flowed(requirement.why)}

| level | profile | modes | since | until | chapter |
|---|---|---|---|---|---|
| ${requirement.level} | ${requirement.profile} | ${modes.join(', ')} | ${since} | ${until ?? ''} | ${
    chapter ? `[${chapter.title}](${fromPage(chapter.path)}#${id})` : ''
  } |

## Explanation
${explanationsText(ledger, id, explanations)}

## Cases
${casesText(ledger, id)}

## Code
${bullets(
  placesOfRule(ledger, id).map((mark) => `[${mark.path}:${mark.line}](${fromPage(mark.path, mark.line)})`),
  'none',
)}

## Source
${bullets(sourcesOf(requirement), 'none')}
${requirement.ambiguity ? `\nPermitted difference: [${requirement.ambiguity}](../ambiguities.md).\n` : ''}
## Vectors
${bullets(
  ledger.vectors
    .filter((vector) => vector.requirements.includes(id))
    .map((vector) => `[${vector.path}](${fromPage(vector.path)}): ${vector.shows}`),
  'none',
)}

## Mutants
${bullets(
  mutants.map(
    (mutant) =>
      `\`${mutant.id}\` in [${mutant.file}](${fromPage(mutant.file)}), killed by \`${mutant.killedBy}\``,
  ),
  'none',
)}
${excused}`;
  return { path: `docs/generated/requirements/${id}.md`, text };
}

const mark = (has: boolean, excused: boolean): string => (has ? '✓' : excused ? 'exempt' : '–');

function ledgerRow(
  ledger: Ledger,
  id: string,
  requirement: Requirement,
  subjects: readonly string[],
): string[] {
  const excused = ledger.exemptions.get(id)?.missing ?? [];
  const count = (many: readonly unknown[]): string => String(many.length);
  const code = ledger.marks.filter((one) => one.id === id);
  const cases = ledger.cases.filter((one) => one.checks.includes(id));
  const mutants = ledger.mutants.filter((one) => one.requirement === id);
  const verdicts = ledger.verdicts.filter((verdict) => verdict.requirement === id);
  const state = (subject: string): string => {
    const verdict = verdicts.find((each) => each.subject === subject);
    return verdict ? `${verdict.state}${verdict.isStale ? staleMark : ''}` : '';
  };
  return [
    `[${id}](requirements/${id}.md)`,
    cell(requirement.title),
    requirement.level,
    requirement.profile,
    code.length > 0 ? count(code) : mark(false, excused.includes('code')),
    cases.length > 0 ? count(cases) : mark(false, excused.includes('case')),
    mutants.length > 0 ? count(mutants) : mark(false, excused.includes('mutant')),
    ...subjects.map(state),
  ];
}

/** The table of everything, chapter by chapter. */
export function ledgerPage(ledger: Ledger): Page {
  const parts = [
    '# All requirements',
    '',
    'Built by `npm run docs`. The numbers are places in the code, cases and mutants.',
    '',
  ];
  const live = [...ledger.requirements].filter(([, requirement]) => !requirement.status);
  parts.push(
    `${live.length} requirements, ${ledger.cases.length} cases, ${ledger.mutants.length} mutants. ${staleMark} marks a result that is older than one of its cases.`,
    '',
  );
  for (const chapter of ledger.chapters) {
    const ids = new Set(chapter.splices.map(({ id }) => id));
    const subjects = [
      ...new Set(
        ledger.verdicts.filter(({ requirement }) => ids.has(requirement)).map(({ subject }) => subject),
      ),
    ];
    const head = ['id', 'title', 'level', 'profile', 'code', 'cases', 'mutants', ...subjects];
    const rows = chapter.splices.flatMap(({ id }) => {
      const requirement = ledger.requirements.get(id);
      return requirement ? [ledgerRow(ledger, id, requirement, subjects)] : [];
    });
    parts.push(`## [${chapter.title}](${fromLedger(chapter.path)})`, '', table([head, ...rows]), '');
  }
  return { path: 'docs/generated/ledger.md', text: parts.join('\n') };
}

/** The ambiguities: differences between releases, and the permitted answers. */
export function ambiguitiesPage(ledger: Ledger): Page {
  const parts = [
    '# Permitted differences',
    '',
    'Questions that releases of Apache Kafka, or other implementations, answer differently.',
    '',
  ];
  for (const entry of ledger.ambiguities) {
    const requirements = entry.requirements.map((id) => requirementLink(ledger, id)).join(', ');
    parts.push(`## ${entry.id}`, '', `**${flowed(entry.question)}** Requirements: ${requirements}.`, '');
    parts.push('| product | release | answer |', '|---|---|---|');
    for (const seen of entry.observed)
      parts.push(`| ${cell(seen.product)} | ${cell(seen.release)} | ${cell(seen.answer)} |`);
    parts.push('', `Permitted: ${entry.permitted.map(flowed).join('; ')}.`, '', flowed(entry.rationale), '');
  }
  return { path: 'docs/generated/ambiguities.md', text: parts.join('\n') };
}

/** The pages that only the site has: the table of all requirements, and a page for each. */
export function ledgerPages(ledger: Ledger): Page[] {
  const explanations = explanationsIn(ledger);
  const pages = [...ledger.requirements].map(([id, requirement]) =>
    requirementPage(ledger, id, requirement, explanations.get(id)),
  );
  return [ledgerPage(ledger), ...pages];
}
