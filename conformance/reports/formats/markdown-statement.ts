/**
 * The compatibility statement in Markdown: on one screen, or with clients and reasons as a section of the
 * summary.
 */

import type { Report } from '../../judging/report.ts';
import { headlineOf } from '../headline.ts';
import {
  clientHeads,
  countsOf,
  featureHeads,
  type Item,
  mechanismHeads,
  type Reasoned,
  type Statement,
  statementOf,
  statementTitle,
} from '../statement.ts';
import { isUntouched, resultWithFaults } from '../verdict-words.ts';
import { code, escaped, linkOrText, tableRow } from './markdown-text.ts';

/** Renders the short form of the compatibility statement as Markdown. */
export function renderStatement(report: Report): string {
  const { name, version } = report.header.subject;
  return [
    `## ${statementTitle}: ${code(`${name} ${version}`.trim())}`,
    '',
    ...headlineLines(report),
    ...statementHead(statementOf(report)),
  ].join('\n');
}

/** Renders the headline of the run as a paragraph. */
export function headlineLines(report: Report): string[] {
  const { answer, scope } = headlineOf(report, code);
  return [`**${answer}** ${scope}`, ''];
}

/** Renders the summary of the statement, its origin and its table of features. */
const statementHead = (statement: Statement): string[] => [
  statement.summary,
  '',
  `${statement.origin} ${code(statement.command, Number.POSITIVE_INFINITY)}`,
  '',
  ...featureLines(statement),
];

/** Renders the mechanisms of a library as a Markdown table. */
const mechanismLines = (mechanisms: Statement['mechanisms']): string[] => [
  tableRow(mechanismHeads),
  tableRow(mechanismHeads.map(() => '---')),
  ...mechanisms.map(({ title, operations, text }) => tableRow([title, operations.join(', '), text])),
  '',
];

/**
 * A table with a row for each mechanism of a library, or for each feature. Those that the run has not touched
 * share the last row.
 */
export function featureLines({ features, mechanisms }: Statement): string[] {
  if (mechanisms.length > 0) return mechanismLines(mechanisms);

  const rowOf = (title: string, result: string, items: readonly Item[]): string =>
    tableRow([title, result, ...countsOf(items).map((count) => count || '')]);
  const shown = features.filter((each) => !isUntouched(each));
  const folded = features.filter(isUntouched);
  const foldedTitles = folded.map(({ title }) => title).join(', ');
  const foldedItems = folded.flatMap(({ items }) => items);

  return [
    tableRow(featureHeads),
    tableRow(featureHeads.map((_, at) => (at < 2 ? '---' : '---:'))),
    ...shown.map((each) =>
      rowOf(
        each.title,
        resultWithFaults(each.state === 'partial' ? each : { ...each, reason: undefined }),
        each.items,
      ),
    ),
    ...(folded.length > 0 ? [rowOf(foldedTitles, 'not tested', foldedItems)] : []),
    '',
  ];
}

/** Renders the whole compatibility statement as lines of Markdown. */
export function statementLines(report: Report): string[] {
  const statement = statementOf(report);
  const { clients, sections } = statement;
  const ofClients = [
    tableRow(clientHeads),
    tableRow(clientHeads.map(() => '---')),
    ...clients.map(({ client, columns }) => tableRow([client, ...columns])),
    '',
  ];
  return [
    `### ${statementTitle}`,
    '',
    ...statementHead(statement),
    ...(clients.length > 0 ? ofClients : []),
    ...sections.flatMap(({ title, groups }) => [`#### ${title}`, '', ...groups.flatMap(groupLines), '']),
  ];
}

/** Renders one reason with its APIs and requirements as a nested list. */
const groupLines = ({ reason, issue, apis, items }: Reasoned): string[] => [
  `- **${escaped(reason).trim()}**${issue ? ` (${linkOrText(issue)})` : ''}`,
  ...(apis.length > 0 ? [`  - APIs: ${apis.join(', ')}`] : []),
  ...items.map(itemLine),
];

/** Renders one requirement of the statement as a list item. */
const itemLine = ({ id, feature, title, remark }: Item): string =>
  `  - ${feature}: ${id ? `${id} ` : ''}${escaped(title)}${remark ? ` (${remark})` : ''}`;
