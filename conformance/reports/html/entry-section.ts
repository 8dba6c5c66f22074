/**
 * Renders the entries on the first page of the HTML report, one for each cause of failures. The first one has
 * a drawing of its timeline, the events that led to the failure.
 */

import type { VNode } from 'preact';
import { attemptsOf } from '../../judging/attempts.ts';
import type { Report } from '../../judging/report.ts';
import { entriesOfReport } from '../derived-facts.ts';
import type { Entry } from '../entry.ts';
import { type EntryLine, linesOf } from '../entry-text.ts';
import { h } from './element.ts';
import { badge, requirementLink, resultLink, withCommas } from './parts.ts';
import { accountTextView, accountViews, outputViews } from './timeline-view.ts';

type Frames = ReadonlyMap<string, Uint8Array>;

const shownCases = 5;
const shownEntries = 10;

/** Renders the entries, worst first. An example of each says what was seen. */
export function entrySection(report: Report, frames: Frames): VNode[] {
  const entries = entriesOfReport(report);
  if (entries.length === 0) return [];
  const items = entries.map((entry, at) =>
    entryItem(entry, at === 0 ? drawingView(entry, report, frames) : undefined),
  );
  const list = (from: number, to: number): VNode =>
    h('ol', { class: 'entries', start: from + 1 }, items.slice(from, to));
  const rest = entries.length - shownEntries;
  return [
    h('h3', {}, entries.every(({ verdict }) => verdict === 'warn') ? 'Warnings' : 'Failures'),
    list(0, shownEntries),
    ...(rest > 0
      ? [h('details', {}, [h('summary', {}, `${rest} more`), list(shownEntries, entries.length)])]
      : []),
  ];
}

/** Renders an entry as a list item, with links to its cases. A drawing replaces its timeline. */
function entryItem(entry: Entry, drawing: VNode | undefined): VNode {
  const { verdict, requirement, title, cases } = entry;
  const links = cases.map(({ id, axes, failures: times }) =>
    h('span', {}, [resultLink(id, axes), ...(times > 1 ? [` and ${times - 1} more`] : [])]),
  );
  const rest = links.slice(shownCases);
  const more = h('details', {}, [
    h('summary', {}, `${rest.length} more cases`),
    h('div', {}, withCommas(rest)),
  ]);
  const { observed, explanation, commands } = linesOf(entry);
  const timeline = entry.timeline &&
    !drawing && [h('dt', {}, 'Timeline'), h('dd', {}, accountTextView(entry.timeline))];
  const where = [
    h('dt', {}, 'Tests'),
    h('dd', {}, [...withCommas(links.slice(0, shownCases)), rest.length > 0 && more]),
  ];
  return h('li', {}, [
    h('div', {}, [
      badge(verdict),
      ' ',
      requirement !== undefined && requirementLink(requirement),
      h('b', {}, ` ${title} `),
    ]),
    h('dl', { class: 'facts' }, [
      ...observed.flatMap(fact('code')),
      ...(timeline || []),
      ...explanation.flatMap(fact('span')),
      ...(links.length === 0 ? [] : where),
      ...commands.flatMap(fact('code')),
    ]),
    drawing,
  ]);
}

/** Returns a function that renders a labelled line as a term and its definition. */
const fact =
  (tag: 'code' | 'span') =>
  ({ label, text }: EntryLine): VNode[] => [h('dt', {}, label), h('dd', { class: 'seen' }, h(tag, {}, text))];

/** Draws the timeline of an entry, and adds the output of the nodes, to which its steps lead. */
function drawingView({ timeline }: Entry, { cases }: Report, frames: Frames): VNode | undefined {
  const evidence = cases
    .flatMap(attemptsOf)
    .find((attempt) => attempt.evidence.some(({ account }) => account && account === timeline))?.evidence;
  const own = evidence?.filter(({ account }) => account === undefined || account === timeline);
  return own && h('div', { class: 'failure' }, [...accountViews(own, frames), ...outputViews(own, frames)]);
}
