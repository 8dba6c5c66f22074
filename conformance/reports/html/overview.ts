/**
 * The first page: the result in one sentence, the failures, the features, the table of clients, and the
 * skipped tests.
 */

import type { VNode } from 'preact';
import { grouped } from '../../driver/grouped.ts';
import type { Report } from '../../judging/result.ts';
import { isSkipped } from '../../judging/verdict/first-tests.ts';
import { repeatedPasses, repeatedTitle } from '../attempts-text.ts';
import { clientTable, clientTableTitle } from '../client-table.ts';
import { durabilityOf } from '../durability.ts';
import { type FindingLine, linesOf } from '../finding-text.ts';
import { type Finding, findingsOf } from '../findings.ts';
import { derivationText, faultsIn } from '../known-faults.ts';
import { leftOutText, notRunNotice, selectionText } from '../not-run.ts';
import { counted } from '../phrases.ts';
import { statementOf } from '../statement.ts';
import { type TestOutcome, totalsOf } from '../verdict-words.ts';
import { h } from './element.ts';
import { knownFaultView } from './known-faults.ts';
import { headline } from './model.ts';
import { badge, caseLink, command, page, requirementLink, resultLink, row, table } from './parts.ts';
import { featureView } from './statement-page.ts';
import { accountTextView } from './timeline-view.ts';

const outcomeTones: Readonly<Record<TestOutcome, string>> = {
  failed: 'bad',
  inconclusive: 'warn',
  'failed as expected': 'warn',
  flaky: 'warn',
  'passed with warnings': 'warn',
  passed: 'good',
  skipped: 'calm',
};

/** Renders the first page of the report: the result, the failures and the skipped tests. */
export function overview(report: Report): VNode {
  const { tone, text } = headline(report);
  const { claims } = report.header.subject;
  const { leftovers } = report.summary;
  const profiles = claims.profiles.length === 1 ? 'profile' : 'profiles';
  return page('/', 'Overview', [
    h('p', { class: `headline ${tone}` }, text),
    ...baseline(report),
    ...durability(report),
    ...notRun(report),
    h('p', { class: 'muted' }, [
      `Tested as Kafka ${claims.release} with the ${profiles} ${claims.profiles.join(', ')}. `,
      'Only a violated MUST within this scope counts as a failure. ',
      [derivationText(report.header.subject), selectionText(report)].filter(Boolean).join(' '),
    ]),
    ...findingList(report),
    ...knownFaults(report),
    ...featureView(statementOf(report)),
    ...clients(report),
    h('h3', {}, 'Tests'),
    tiles(report),
    ...repeated(report),
    ...skipped(report),
    leftovers.length > 0 && h('p', {}, `Topics that could not be deleted: ${leftovers.join(', ')}`),
  ]);
}

/** Renders a note that links to the known failures, which the list of failures leaves out. */
function baseline({ header }: Report): VNode[] {
  const link = h('a', { href: '#/compatibility' }, 'compatibility statement');
  const text = [
    'The failures in the baseline do not count for the exit code. The ',
    link,
    ' lists them with their reasons.',
  ];
  return header.baseline ? [h('p', {}, text)] : [];
}

/** Renders the sentence about acknowledged data, without the alarm that the headline has. */
function durability(report: Report): VNode[] {
  const found = durabilityOf(report);
  // The headline has the alarm.
  const text = found?.text.slice(found.alarm?.length).trim();
  return text ? [h('p', {}, h('b', {}, text))] : [];
}

const tones = { works: 'good', breaks: 'bad', 'not offered': 'calm', 'not tested': 'warn' } as const;

/** Renders the table of clients with its notes. */
function clients({ summary }: Report): VNode[] {
  if (summary.clients === undefined) return [];
  const { heads, rows, notes } = clientTable(summary.clients);
  const shown = rows.map(({ client, cells }) =>
    row([
      client,
      ...cells.map(({ state, text, cause }) =>
        h('span', { class: `badge ${tones[state]}`, title: cause }, text),
      ),
    ]),
  );
  return [
    h('h3', {}, clientTableTitle),
    table(clientTableTitle, heads, shown),
    ...(notes.length === 0
      ? []
      : [
          h(
            'ol',
            { class: 'notes' },
            notes.map((note) => h('li', {}, note)),
          ),
        ]),
  ];
}

/** Renders a notice about the cases that did not run. */
function notRun({ summary, header }: Report): VNode[] {
  const leftOut = leftOutText(summary);
  if (leftOut !== undefined) return [h('div', { class: 'notice' }, h('p', {}, leftOut))];
  const notice = notRunNotice(summary, header.subject);
  if (notice === undefined) return [];
  const remedy = notice.command === undefined ? [] : [command(notice.command)];
  return [h('div', { class: 'notice' }, [h('p', {}, notice.text), ...remedy])];
}

/** Renders the list of the tests that passed only in a retry. */
function repeated({ cases }: Report): VNode[] {
  const items = repeatedPasses(cases).map(({ caseId, text }) =>
    h('li', {}, h('a', { href: `#/cases/${caseId}` }, text)),
  );
  return items.length === 0 ? [] : [h('h3', {}, repeatedTitle), h('ul', {}, items)];
}

/** Renders the known bugs that the run has shown. */
function knownFaults({ cases }: Report): VNode[] {
  const views = faultsIn(cases).map(knownFaultView);
  return views.length === 0 ? [] : [h('h3', {}, 'Known bugs of this release'), ...views];
}

/** Renders the number of tests with each outcome. */
function tiles(report: Report): VNode {
  return h(
    'ul',
    { class: 'tiles' },
    totalsOf(report.cases).map(({ outcome, count }) =>
      h('li', { class: `tile ${outcomeTones[outcome]}` }, [
        h('b', {}, count.toLocaleString('en')),
        h('span', {}, outcome),
      ]),
    ),
  );
}

const shownCases = 5;
const shownFindings = 10;

/** Renders the findings, worst first. An example of each says what was seen. */
function findingList(report: Report): VNode[] {
  const findings = findingsOf(report);
  if (findings.length === 0) return [];
  const list = (from: number, to: number): VNode =>
    h('ol', { class: 'findings', start: from + 1 }, findings.slice(from, to).map(findingItem));
  const rest = findings.length - shownFindings;
  return [
    h('h3', {}, findings.every(({ verdict }) => verdict === 'warn') ? 'Warnings' : 'Failures'),
    list(0, shownFindings),
    ...(rest > 0
      ? [h('details', {}, [h('summary', {}, `${rest} more`), list(shownFindings, findings.length)])]
      : []),
  ];
}

/** Renders a finding as a list item, with links to its cases. */
function findingItem(finding: Finding): VNode {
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
  const timeline = finding.timeline && [
    h('dt', {}, 'Timeline'),
    h('dd', {}, accountTextView(finding.timeline)),
  ];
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
      ...(timeline ?? []),
      ...explanation.flatMap(fact('span')),
      ...(links.length === 0 ? [] : where),
      ...commands.flatMap(fact('code')),
    ]),
  ]);
}

/** Returns a function that renders a labelled line as a term and its definition. */
const fact =
  (tag: 'code' | 'span') =>
  ({ label, text }: FindingLine): VNode[] => [
    h('dt', {}, label),
    h('dd', { class: 'seen' }, h(tag, {}, text)),
  ];

const withCommas = (parts: readonly VNode[]): (VNode | string)[] =>
  parts.flatMap((part, i) => (i === 0 ? [part] : [', ', part]));

/** The skipped tests by their reasons, and the checks that other tests have skipped. */
function skipped({ cases }: Report): VNode[] {
  const whole = cases
    .filter(isSkipped)
    .map(({ caseId, reason = 'its requirements belong to another profile or release' }) => ({
      caseId,
      reason,
    }));
  const parts = cases.flatMap(({ caseId, leftOut = [] }) => leftOut.map((reason) => ({ caseId, reason })));
  return [...reasonList('Skipped tests', whole), ...reasonList('Checks that tests have skipped', parts)];
}

/** Renders tests grouped by their reasons, the most frequent first. */
function reasonList(title: string, tests: readonly { caseId: string; reason: string }[]): VNode[] {
  const items = [...grouped(tests, ({ reason }) => reason)]
    .sort(([, a], [, b]) => b.length - a.length)
    .map(([reason, own]) =>
      h('details', {}, [
        h('summary', {}, `${reason}: ${counted(own.length, 'test')}`),
        h('div', { class: 'muted' }, withCommas([...new Set(own.map(({ caseId }) => caseId))].map(caseLink))),
      ]),
    );
  return items.length === 0 ? [] : [h('h3', {}, title), ...items];
}
