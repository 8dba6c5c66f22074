/** The table of clients in Markdown: as a section of the summary, or alone for a README. */

import type { Report } from '../../judging/report.ts';
import { shownCells } from '../client-needs.ts';
import { clientTable } from '../client-table.ts';
import { code, documentOf, md, table } from './markdown-text.ts';
import type { Content } from './markup.ts';

/** Renders the table of clients with its notes; nothing if the run has no test of a client. */
export function clientTableLines(report: Report): Content[] {
  const cells = shownCells(report);
  if (cells === undefined) return [];

  const { heads, rows, notes } = clientTable(cells);
  const shownRows = rows.map(({ client, cells: shown }) => [
    client,
    ...shown.map(({ state, text }) => (state === 'breaks' ? md`**${text}**` : text)),
  ]);
  return [...table(heads, shownRows), '', ...notes.map((note, at) => md`${at + 1}. ${code(note)}`), ''];
}

/** Renders only the table of clients. It has no heading and no date, so it changes only with the results. */
export function renderClients(report: Report): string {
  const lines = clientTableLines(report);
  return documentOf(lines.length > 0 ? lines : ['This run has tested no client.']);
}
