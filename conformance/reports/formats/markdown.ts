/**
 * Writes a summary in Markdown, for the page of a GitHub workflow, a merge request or an issue. It has the
 * features or the compatibility statement, the table of clients, and the causes of failures. It lists at most
 * fifty failed tests, because GitHub refuses a summary of more than 1 MiB.
 */

import type { Report } from '../../judging/report.ts';
import { repeatedPasses, repeatedTitle } from '../attempts-text.ts';
import { clientTableTitle } from '../client-table.ts';
import { entriesOfReport } from '../derived-facts.ts';
import type { Entry } from '../entry.ts';
import { linesOf, testsText } from '../entry-text.ts';
import { bugTitle, derivationText, evidenceLines, knownBugsIn, violatedBy } from '../known-bugs.ts';
import { withoutFolder } from '../portable.ts';
import { claimText } from '../score.ts';
import { statementOf } from '../statement.ts';
import { reportRows } from '../summary-rows.ts';
import { verdictText } from '../verdict-words.ts';
import { clientTableLines } from './markdown-clients.ts';
import { featureLines, headlineLines, statementLines } from './markdown-statement.ts';
import { code, codeBlock, documentOf, md } from './markdown-text.ts';
import type { Content } from './markup.ts';
import { type TestRow, testRowsOf } from './test-rows.ts';

const shownEntries = 10;
const shownFailures = 50;

export function renderMarkdown(written: Report): string {
  const report = withoutFolder(written);
  const { header } = report;
  const failures = testRowsOf(report).filter(({ outcome }) => outcome === 'failed' || outcome === 'error');
  const subject = code(`${header.subject.name} ${header.subject.version}`.trim());
  return documentOf([
    md`## kafka-tck: ${subject}`,
    '',
    ...headlineLines(report),
    ...reportRows(report).map(({ label, lines }) => md`- **${label}:** ${lines.join('; ')}`),
    '',
    `Tested as ${claimText(report)}. ${derivationText(header.subject) ?? ''}`.trim(),
    '',
    ...(header.baseline
      ? statementLines(report)
      : [md`### By feature`, '', ...featureLines(statementOf(report))]),
    ...(report.summary.clients ? [md`### ${clientTableTitle}`, '', ...clientTableLines(report)] : []),
    ...causesOf(report),
    ...repeatedOf(report),
    ...knownBugSection(report),
    ...(failures.length > 0 ? [md`### Failed tests`, ''] : []),
    ...failures.slice(0, shownFailures).map(failureOf),
    ...(failures.length > shownFailures ? [md`- … and ${failures.length - shownFailures} more`] : []),
  ]);
}

/** Renders the list of the tests that passed only in a retry. */
function repeatedOf({ cases }: Report): Content[] {
  const items = repeatedPasses(cases).map(({ text }) => md`- ${code(text)}`);
  return items.length === 0
    ? []
    : [md`### ${repeatedTitle} (${items.length})`, '', ...items.slice(0, shownEntries), ''];
}

/** Renders the list of the known bugs that the run has shown. */
function knownBugSection({ cases }: Report): Content[] {
  const items = knownBugsIn(cases).flatMap((bug) => [
    md`- ${code(bugTitle(bug))} violates ${code(violatedBy(bug).join(', '))}; see ${code(bug.case)}`,
    ...evidenceLines(bug).map((line) => md`  - ${code(line)}`),
  ]);
  return items.length === 0 ? [] : [md`### Known bugs of this release`, '', ...items, ''];
}

/** Renders the failures grouped by cause, the most harmful first. */
function causesOf(report: Report): Content[] {
  const entries = entriesOfReport(report);
  if (entries.length === 0) return [];
  const rest = entries.length - shownEntries;
  return [
    md`### Failures by cause`,
    '',
    ...entries.slice(0, shownEntries).flatMap(entryLines),
    ...(rest > 0 ? [md`1. … and ${rest} more causes`] : []),
    '',
  ];
}

/** Renders an entry as an item of a numbered list. The events before the failure are a code block in it. */
function entryLines(entry: Entry): Content[] {
  const { verdict, requirement, title, account = [] } = entry;
  const name = requirement === undefined ? code(title) : `${requirement} ${title}`;
  const tests = testsText(entry);
  const lines = Object.values(linesOf(entry))
    .flat()
    .map(({ label, text }) => md`   - ${label}: ${code(text)}`);
  return [
    md`1. **${verdictText(verdict, entry.cases[0]?.id)}** ${name}${tests && md` (${code(tests)})`}`,
    ...lines,
    ...(account.length === 0 ? [] : codeBlock(account).map((line) => md`   ${line}`)),
  ];
}

/** Renders a failed test as a list item. */
const failureOf = ({ name, verdict, message }: TestRow): Content =>
  md`- **${verdictText(verdict, name)}** ${code(name)}: ${code(message ?? '')}`;
