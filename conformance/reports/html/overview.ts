/** Renders the first page of the HTML report: summary, failures, features, clients and skipped tests. */

import type { VNode } from 'preact';
import { leftOutOf } from '../../judging/attempts.ts';
import type { Report } from '../../judging/report.ts';
import type { Verdict } from '../../judging/result.ts';
import { repeatedPasses, repeatedTitle } from '../attempts-text.ts';
import { shownCells } from '../client-needs.ts';
import { clientTable, clientTableTitle } from '../client-table.ts';
import { excusedEventsIn } from '../excused-events.ts';
import { derivationText, knownBugsIn } from '../known-bugs.ts';
import { notRunNotice } from '../not-run.ts';
import { counted } from '../phrases.ts';
import { statementOf } from '../statement.ts';
import { reportRows } from '../summary-rows.ts';
import { h } from './element.ts';
import { entrySection } from './entry-section.ts';
import { knownBugView } from './known-bugs.ts';
import { caseLink, command, headlineView, page, resultLink, row, table, withCommas } from './parts.ts';
import { featureView } from './statement-page.ts';

const isSimulated = /^builtin:(reference|mutant|limited)(?!.*sockets)/;

/** Renders the first page of the report: the result, the failures and the skipped tests. */
export function overview(report: Report, frames: ReadonlyMap<string, Uint8Array>): VNode {
  const { claims } = report.header.subject;
  const { leftovers } = report.summary;
  const profiles = claims.profiles.length === 1 ? 'profile' : 'profiles';
  return page('/', 'Overview', [
    headlineView(report),
    summaryView(report),
    ...baseline(report),
    ...notRun(report),
    h('p', { class: 'muted' }, [
      `Tested as Kafka ${claims.release} with the ${profiles} ${claims.profiles.join(', ')}. `,
      'Only a violated MUST within this scope counts as a failure. ',
      isSimulated.test(report.header.subject.address) &&
        'The subject ran in the simulator, so the times in timelines are simulated. ',
      derivationText(report.header.subject),
    ]),
    ...entrySection(report, frames),
    ...knownFaults(report),
    ...featureView(statementOf(report)),
    ...clients(report),
    ...repeated(report),
    ...excused(report),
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

const summaryView = (report: Report): VNode =>
  h(
    'dl',
    { class: 'facts summary' },
    reportRows(report).flatMap(({ label, lines }) => [
      h('dt', {}, label),
      h(
        'dd',
        {},
        lines.map((line) => h('div', {}, line)),
      ),
    ]),
  );

const tones = { works: 'good', breaks: 'bad', 'not offered': 'calm', 'not tested': 'warn' } as const;

/** Renders the table of clients with its notes. */
function clients(report: Report): VNode[] {
  const all = shownCells(report);
  if (all === undefined) return [];
  const { heads, rows, notes } = clientTable(all);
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

/** Renders a notice about the cases that did not run because the run was stopped. */
function notRun({ summary, header }: Report): VNode[] {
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

/** Renders the table of the excused events. */
function excused({ cases }: Report): VNode[] {
  const title = 'Excused events';
  const rows = excusedEventsIn(cases).map(({ result, event, cause }) =>
    row([resultLink(result.caseId, result.axes), event, cause]),
  );
  return rows.length === 0 ? [] : [h('h3', {}, title), table(title, ['Test', 'Event', 'Cause'], rows)];
}

/** Renders the known bugs that the run has shown. */
function knownFaults({ cases }: Report): VNode[] {
  const views = knownBugsIn(cases).map(knownBugView);
  return views.length === 0 ? [] : [h('h3', {}, 'Known bugs of this release'), ...views];
}

/** The skipped tests by their reasons, and the checks that other tests have skipped. */
function skipped({ cases }: Report): VNode[] {
  const withVerdict = (wanted: Verdict): { caseId: string; reason: string }[] =>
    cases
      .filter(({ verdict }) => verdict === wanted)
      .map(({ caseId, reason = 'its requirements belong to another profile or release' }) => ({
        caseId,
        reason,
      }));
  const parts = cases.flatMap((result) =>
    leftOutOf(result).map((reason) => ({ caseId: result.caseId, reason })),
  );
  return [
    ...reasonList('Skipped tests', withVerdict('untestable')),
    ...reasonList('Checks that tests have skipped', parts),
    ...reasonList('Tests that are not applicable', withVerdict('inapplicable')),
  ];
}

/** Renders tests grouped by their reasons, the most frequent first. */
function reasonList(title: string, tests: readonly { caseId: string; reason: string }[]): VNode[] {
  const items = [...Map.groupBy(tests, ({ reason }) => reason)]
    .sort(([, a], [, b]) => b.length - a.length)
    .map(([reason, own]) =>
      h('details', {}, [
        h('summary', {}, `${reason}: ${counted(own.length, 'test')}`),
        h('div', { class: 'muted' }, withCommas([...new Set(own.map(({ caseId }) => caseId))].map(caseLink))),
      ]),
    );
  return items.length === 0 ? [] : [h('h3', {}, title), ...items];
}
