/** The formats in which `ktck run` writes its results for other tools, besides its own report. */

import type { Report } from '../../judging/report.ts';
import { renderBadge } from './badge.ts';
import { renderCtrf } from './ctrf.ts';
import { renderJunit } from './junit.ts';
import { renderMarkdown } from './markdown.ts';
import { renderClients } from './markdown-clients.ts';
import { renderStatement } from './markdown-statement.ts';
import { renderTap } from './tap.ts';

export const formats = {
  junit: renderJunit,
  ctrf: renderCtrf,
  tap: renderTap,
  markdown: renderMarkdown,
  statement: renderStatement,
  badge: renderBadge,
  clients: renderClients,
} as const satisfies Readonly<Record<string, (report: Report) => string>>;
export type FormatName = keyof typeof formats;
