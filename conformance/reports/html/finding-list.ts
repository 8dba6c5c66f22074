/** The failures on the first page of the report. The first one has the drawing of its timeline. */

import type { VNode } from 'preact';
import { attemptsOf } from '../../judging/attempts.ts';
import type { Report } from '../../judging/report.ts';
import { findingsOfReport } from '../derived-facts.ts';
import { type FindingLine, linesOf } from '../finding-text.ts';
import type { Finding } from '../findings.ts';
import { h } from './element.ts';
import { badge, requirementLink, resultLink, withCommas } from './parts.ts';
import { accountTextView, accountViews, outputViews } from './timeline-view.ts';

type Frames = ReadonlyMap<string, Uint8Array>;

const shownCases = 5;
const shownFindings = 10;

/** Renders the findings, worst first. An example of each says what was seen. */
export function findingList(report: Report, frames: Frames): VNode[] {
  const findings = findingsOfReport(report);
  if (findings.length === 0) return [];
  const items = findings.map((finding, at) =>
    findingItem(finding, at === 0 ? drawingView(finding, report, frames) : undefined),
  );
  const list = (from: number, to: number): VNode =>
    h('ol', { class: 'findings', start: from + 1 }, items.slice(from, to));
  const rest = findings.length - shownFindings;
  return [
    h('h3', {}, findings.every(({ verdict }) => verdict === 'warn') ? 'Warnings' : 'Failures'),
    list(0, shownFindings),
    ...(rest > 0
      ? [h('details', {}, [h('summary', {}, `${rest} more`), list(shownFindings, findings.length)])]
      : []),
  ];
}

/** Renders a finding as a list item, with links to its cases. A drawing replaces its timeline. */
function findingItem(finding: Finding, drawing: VNode | undefined): VNode {
  const { verdict, requirement, title, cases } = finding;
  const links = cases.map(({ id, axes, failures: times }) =>
    h('span', {}, [resultLink(id, axes), ...(times > 1 ? [` and ${times - 1} more`] : [])]),
  );
  const rest = links.slice(shownCases);
  const more = h('details', {}, [
    h('summary', {}, `${rest.length} more cases`),
    h('div', {}, withCommas(rest)),
  ]);
  const { observed, explanation, commands } = linesOf(finding);
  const timeline = finding.timeline &&
    !drawing && [h('dt', {}, 'Timeline'), h('dd', {}, accountTextView(finding.timeline))];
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
  ({ label, text }: FindingLine): VNode[] => [
    h('dt', {}, label),
    h('dd', { class: 'seen' }, h(tag, {}, text)),
  ];

/** Draws the timeline of a finding, and adds the output of the nodes, to which its steps lead. */
function drawingView({ timeline }: Finding, { cases }: Report, frames: Frames): VNode | undefined {
  const evidence = cases
    .flatMap(attemptsOf)
    .find((attempt) => attempt.evidence.some(({ account }) => account && account === timeline))?.evidence;
  const own = evidence?.filter(({ account }) => account === undefined || account === timeline);
  return own && h('div', { class: 'failure' }, [...accountViews(own, frames), ...outputViews(own, frames)]);
}
