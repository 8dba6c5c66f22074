/**
 * A summary in Markdown, for the page of a GitHub workflow, a merge request or an issue.
 *
 * Shape   the summary, then the features, with a baseline as the compatibility statement; then the table of
 *         clients, the causes of failures, then at most fifty failures. Text of the subject stands in code
 *         spans, where Markdown, HTML and mentions do not work. GitHub refuses a summary of more than 1 MiB.
 */

import type { Report } from '../../judging/report.ts';
import { repeatedPasses, repeatedTitle } from '../attempts-text.ts';
import { clientTable, clientTableTitle } from '../client-table.ts';
import { findingsOfReport } from '../derived-facts.ts';
import { linesOf, testsText } from '../finding-text.ts';
import type { Finding } from '../findings.ts';
import { derivationText, evidenceLines, faultsIn, faultTitle, violatedBy } from '../known-faults.ts';
import { withoutFolder } from '../portable.ts';
import { statementOf } from '../statement.ts';
import { reportRows } from '../summary-rows.ts';
import { verdictText } from '../verdict-words.ts';
import { type Entry, entriesOf } from './entries.ts';
import { featureLines, headlineLines, statementLines } from './markdown-statement.ts';
import { code, escaped, tableRow as row } from './markdown-text.ts';
import { oneLine } from './plain-text.ts';

const shownFindings = 10;
const shownFailures = 50;

/** The report as one Markdown section. */
export function renderMarkdown(written: Report): string {
  const report = withoutFolder(written);
  const { header } = report;
  const { release, profiles } = header.subject.claims;
  const failures = entriesOf(report).filter(({ outcome }) => outcome === 'failed' || outcome === 'error');
  const subject = code(`${header.subject.name} ${header.subject.version}`.trim());
  return [
    `## kafka-tck: ${subject}`,
    '',
    ...headlineLines(report),
    ...reportRows(report).map(({ label, lines }) => `- **${label}:** ${lines.map(escaped).join('; ')}`),
    '',
    `Tested as Kafka ${release} (${profiles.join(', ')}). ${derivationText(header.subject) ?? ''}`.trim(),
    '',
    ...(header.baseline
      ? statementLines(report)
      : ['### By feature', '', ...featureLines(statementOf(report))]),
    ...clientTableLines(report),
    ...causesOf(report),
    ...repeatedOf(report),
    ...knownFaultsOf(report),
    ...(failures.length > 0 ? ['### Failed tests', ''] : []),
    ...failures.slice(0, shownFailures).map(failureOf),
    ...(failures.length > shownFailures ? [`- … and ${failures.length - shownFailures} more`] : []),
    '',
  ]
    .join('\n')
    .replace(/\n{2,}$/, '\n');
}

/** Renders the table of clients with its notes. */
function clientTableLines({ summary }: Report): string[] {
  if (summary.clients === undefined) return [];
  const { heads, rows, notes } = clientTable(summary.clients);
  return [
    `### ${clientTableTitle}`,
    '',
    row(heads),
    row(heads.map(() => '---')),
    ...rows.map(({ client, cells }) =>
      row([client, ...cells.map(({ state, text }) => (state === 'breaks' ? `**${text}**` : text))]),
    ),
    '',
    ...notes.map((note, at) => `${at + 1}. ${code(note)}`),
    '',
  ];
}

/** Renders the list of the tests that passed only in a retry. */
function repeatedOf({ cases }: Report): string[] {
  const items = repeatedPasses(cases).map(({ text }) => `- ${code(text)}`);
  return items.length === 0
    ? []
    : [`### ${repeatedTitle} (${items.length})`, '', ...items.slice(0, shownFindings), ''];
}

/** Renders the list of the known bugs that the run has shown. */
function knownFaultsOf({ cases }: Report): string[] {
  const items = faultsIn(cases).flatMap((fault) => [
    `- ${code(faultTitle(fault))} violates ${code(violatedBy(fault).join(', '))}; see ${code(fault.case)}`,
    ...evidenceLines(fault).map((line) => `  - ${code(line)}`),
  ]);
  return items.length === 0 ? [] : ['### Known bugs of this release', '', ...items, ''];
}

/** Renders the failures grouped by cause, the most harmful first. */
function causesOf(report: Report): string[] {
  const findings = findingsOfReport(report);
  if (findings.length === 0) return [];
  const rest = findings.length - shownFindings;
  return [
    '### Failures by cause',
    '',
    ...findings.slice(0, shownFindings).map(findingOf),
    ...(rest > 0 ? [`1. … and ${rest} more causes`] : []),
    '',
  ];
}

/** Renders a finding as an item of a numbered list. */
function findingOf(finding: Finding): string {
  const { verdict, requirement, title } = finding;
  const name = requirement === undefined ? code(title) : `${requirement} ${title}`;
  const tests = testsText(finding);
  const lines = Object.values(linesOf(finding))
    .flat()
    .map(({ label, text }) => `   - ${label}: ${code(text)}`);
  return [
    `1. **${verdictText(verdict, finding.cases[0]?.id)}** ${name}${tests && ` (${code(tests)})`}`,
    ...lines,
    ...accountOf(finding),
  ].join('\n');
}

/**
 * Renders the events before a failure as a code block in a list item. Its fence is longer than any run of
 * backticks in it.
 */
function accountOf({ account = [] }: Finding): string[] {
  if (account.length === 0) return [];
  const fence = '`'.repeat(
    Math.max(2, ...(account.join().match(/`+/g) ?? []).map(({ length }) => length)) + 1,
  );
  return [`${fence}text`, ...account, fence].map((line) => `   ${oneLine(line)}`);
}

/** Renders a failed test as a list item. */
const failureOf = ({ name, verdict, message }: Entry): string =>
  `- **${verdictText(verdict, name)}** ${code(name)}: ${code(message ?? '')}`;
