/**
 * The compatibility statement in Markdown: on one screen, or with clients and reasons as a section of the
 * summary.
 */

import type { Report } from '../../judging/report.ts';
import { isUntouched, resultWithFaults } from '../feature-text.ts';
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
import { code, documentOf, linkOrText, md, table } from './markdown-text.ts';
import type { Content } from './markup.ts';

/** Renders the short form of the compatibility statement as Markdown. */
export function renderStatement(report: Report): string {
  const { name, version } = report.header.subject;
  return documentOf([
    md`## ${statementTitle}: ${code(`${name} ${version}`.trim())}`,
    '',
    ...headlineLines(report),
    ...statementHead(statementOf(report)),
  ]);
}

export function headlineLines(report: Report): Content[] {
  const { answer, scope } = headlineOf(report);
  return [md`**${answer}**${scope && ` ${scope}`}`, ''];
}

/** Renders the summary of the statement, its origin and its table of features. */
const statementHead = (statement: Statement): Content[] => [
  statement.summary,
  '',
  md`${statement.origin} ${code(statement.command, Number.POSITIVE_INFINITY)}`,
  '',
  ...featureLines(statement),
];

const mechanismLines = (mechanisms: Statement['mechanisms']): Content[] => [
  ...table(
    mechanismHeads,
    mechanisms.map(({ title, operations, text }) => [title, operations.join(', '), text]),
  ),
  '',
];

/**
 * A table with a row for each mechanism of a library, or for each feature. Those that the run has not touched
 * share the last row.
 */
export function featureLines({ features, mechanisms }: Statement): Content[] {
  if (mechanisms.length > 0) return mechanismLines(mechanisms);

  const rowOf = (title: string, result: string, items: readonly Item[]): Content[] => [
    title,
    result,
    ...countsOf(items).map((count) => count || ''),
  ];
  const shown = features.filter((each) => !isUntouched(each));
  const folded = features.filter(isUntouched);
  const foldedTitles = folded.map(({ title }) => title).join(', ');
  const foldedItems = folded.flatMap(({ items }) => items);

  const rows = [
    ...shown.map((each) =>
      rowOf(
        each.title,
        resultWithFaults(each.state === 'partial' ? each : { ...each, reason: undefined }),
        each.items,
      ),
    ),
    ...(folded.length > 0 ? [rowOf(foldedTitles, 'not tested', foldedItems)] : []),
  ];
  return [...table(featureHeads, rows, 2), ''];
}

export function statementLines(report: Report): Content[] {
  const statement = statementOf(report);
  const { clients, sections } = statement;
  const clientRows = clients.map(({ client, columns }) => [client, ...columns]);
  return [
    md`### ${statementTitle}`,
    '',
    ...statementHead(statement),
    ...(clients.length > 0 ? [...table(clientHeads, clientRows), ''] : []),
    ...sections.flatMap(({ title, groups }) => [md`#### ${title}`, '', ...groups.flatMap(groupLines), '']),
  ];
}

/** Renders one reason with its APIs and requirements as a nested list. */
const groupLines = ({ reason, issue, apis, items }: Reasoned): Content[] => [
  md`- **${reason.trim()}**${issue ? md` (${linkOrText(issue)})` : ''}`,
  ...(apis.length > 0 ? [md`  - APIs: ${apis.join(', ')}`] : []),
  ...items.map(itemLine),
];

const itemLine = ({ id, feature, title, remark }: Item): Content =>
  md`  - ${feature}: ${id ? `${id} ` : ''}${title}${remark ? ` (${remark})` : ''}`;
