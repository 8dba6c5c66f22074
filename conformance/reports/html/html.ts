/**
 * Renders `report.html`, one file that needs no network. It has an overview, the requirements, the cases with
 * their evidence, and the run itself. A small inline script switches between these pages, and filters them.
 * The same report gives the same bytes.
 */

import type { VNode } from 'preact';
import { renderToString } from 'preact-render-to-string';
import type { Report } from '../../judging/report.ts';
import { withEscapes } from '../../wire/harmless.ts';
import { withoutFolder } from '../portable.ts';
import { caseList, casePages } from './case-pages.ts';
import { type Attributes, h } from './element.ts';
import { caseViews } from './model.ts';
import { overview } from './overview.ts';
import { requirementList, requirementPages, withTestedRequirements } from './requirement-pages.ts';
import { runPage } from './run-page.ts';
import { script } from './script.ts';
import { statementPage } from './statement-page.ts';
import { style } from './style.ts';
import { timelineScript, timelineStyle } from './timeline-assets.ts';

const routes = [
  ['/', 'Overview'],
  ['/compatibility', 'Compatibility'],
  ['/requirements', 'Requirements'],
  ['/cases', 'Cases'],
  ['/run', 'Run'],
] as const;

/** Renders the report as one HTML file. `frames` holds the bytes of the evidence. */
export function renderHtml(written: Report, frames: ReadonlyMap<string, Uint8Array>): string {
  const report = withoutFolder(written);
  const { subject, tool } = report.header;
  const cases = caseViews(report);
  // The report of `ktck verify` is about a few tests, and rendering all requirements would take longer than
  // running these tests.
  const isVerification = report.header.invocation.argv[0] === 'verify';
  const listed = isVerification ? withTestedRequirements(report) : report;
  const pages: VNode[] = [
    ...(isVerification ? [] : [statementPage(report)]),
    requirementList(listed),
    caseList(cases, report.summary),
    runPage(report),
    ...requirementPages(listed, cases),
    ...casePages(report, cases, frames),
  ];
  const title = `${subject.name} ${subject.version === 'unknown' ? '' : subject.version}`.trim();
  const body = h('body', {}, [
    h('a', { class: 'skip', href: '#main' }, 'Skip to the content'),
    h(
      'header',
      {},
      h('div', { class: 'wrap' }, [h('p', {}, 'Conformance report'), h('h1', {}, title), navigation(pages)]),
    ),
    h('main', { id: 'main', class: 'wrap' }, [overview(report, frames), ...pages.map(deferred)]),
    h('footer', {}, h('div', { class: 'wrap' }, footerText(tool.version))),
    h('script', { dangerouslySetInnerHTML: { __html: script + timelineScript } }),
  ]);
  return documentOf(title, body);
}

/**
 * Wraps a page in `noscript`. A browser that runs scripts reads this element as plain text, so that a page
 * costs nothing until it is shown.
 */
const deferred = (page: VNode): VNode => h('noscript', { 'data-route': routeOf(page) }, page);

const routeOf = (page: VNode): Attributes[string] => (page.props as Attributes)['data-route'];

/** Renders a body as a whole HTML document with the styles of the report. */
export function documentOf(title: string, body: VNode): string {
  const head = `<meta charset="utf-8"><meta name="viewport" content="width=device-width">${renderToString(h('title', {}, title))}<style>${style}${timelineStyle}</style>`;
  return withEscapes(`<!doctype html>\n<html lang="en"><head>${head}</head>${renderToString(body)}</html>\n`);
}

/** Renders the links to the overview, and to the main pages among these. */
const navigation = (pages: readonly VNode[]): VNode =>
  h(
    'nav',
    { 'aria-label': 'Pages' },
    h(
      'ul',
      {},
      routes
        .filter(([route]) => route === '/' || pages.some((page) => routeOf(page) === route))
        .map(([route, text]) => h('li', {}, h('a', { href: `#${route}` }, text))),
    ),
  );

const footerText = (version: string): string =>
  `Written by ktck ${version}. Not affiliated with the Apache Software Foundation; Apache Kafka is its trademark.`;
