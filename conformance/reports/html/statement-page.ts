/** Renders the compatibility statement as a page of the HTML report. */

import type { VNode } from 'preact';
import type { Report } from '../../judging/report.ts';
import { isUntouched, resultWithFaults } from '../feature-text.ts';
import { counted } from '../phrases.ts';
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
import { h } from './element.ts';
import { command, headlineView, page, requirementLink, row, table } from './parts.ts';
import { featureKey } from './requirement-pages.ts';

/** The colours of a feature's counts: met, differs on purpose, known bugs, other violations, not tested. */
const tones = ['good', 'calm', 'bad', 'bad', 'calm'] as const;
const resultTones: Readonly<Record<string, string>> = { conforming: 'good', partial: 'warn', failing: 'bad' };
const shownItems = 12;

export function statementPage(report: Report): VNode {
  const statement = statementOf(report);
  const { summary, origin, features, clients, sections } = statement;
  const ofClients = clients.map(({ client, columns }) => row([client, ...columns]));
  return page('/compatibility', statementTitle, [
    headlineView(report),
    h('p', {}, summary),
    h('p', {}, origin),
    command(statement.command),
    ...featureView(statement),
    ...(clients.length > 0 ? [h('h3', {}, 'By client'), table('By client', clientHeads, ofClients)] : []),
    ...sections.flatMap(({ title, groups }) => [h('h3', {}, title), ...groups.map(groupView)]),
    ...untested(features),
  ]);
}

/** Renders the table of a library's mechanisms. */
function mechanismView(mechanisms: Statement['mechanisms']): VNode[] {
  const rows = mechanisms.map(({ title, operations, text }) => row([title, operations.join(', '), text]));
  return [h('h3', {}, 'By mechanism'), table('By mechanism', mechanismHeads, rows)];
}

/** The mechanisms of a library, or else the features with a result, and the others in a folded table. */
export function featureView({ features, mechanisms }: Statement): VNode[] {
  if (mechanisms.length > 0) return mechanismView(mechanisms);

  const shown = features.filter((each) => !isUntouched(each));
  const folded = features.filter(isUntouched);
  const title = `${counted(folded.length, 'feature')} not tested`;
  return [
    h('h3', {}, 'By feature'),
    ...(shown.length > 0 ? [featureTable('By feature', shown)] : []),
    ...(folded.length > 0 ? [h('details', {}, [h('summary', {}, title), featureTable(title, folded)])] : []),
  ];
}

/** Renders a table of features. Each links to the list of its requirements. */
function featureTable(title: string, features: Statement['features']): VNode {
  const rows = features.map((each) =>
    row([
      h('a', { href: `#/requirements?${featureKey(each.feature)}` }, each.title),
      h(
        'span',
        { class: `number ${each.isUnmetClaim ? 'bad' : (resultTones[each.state] ?? 'calm')}` },
        resultWithFaults(each),
      ),
      ...countsOf(each.items).map((count, at) =>
        h('span', { class: `number ${tones[at]}`, 'data-head': featureHeads[at + 2] }, count || ''),
      ),
    ]),
  );
  return table(title, featureHeads, rows, 'counts');
}

/** Renders one reason with its requirements, folded if they are many. */
function groupView({ reason, issue, apis, items }: Reasoned): VNode {
  const facts = [...apis, ...(issue ? [issue] : [])].join(', ');
  return h('details', { open: items.length <= shownItems }, [
    h('summary', {}, [h('b', {}, reason), facts && ` (${facts})`, items.length > 0 && `: ${items.length}`]),
    h('ul', {}, items.map(itemView)),
  ]);
}

const itemView = ({ id, feature, title, remark }: Item): VNode =>
  h('li', {}, [
    h('span', { class: 'muted' }, `${feature}: `),
    id !== undefined && requirementLink(id),
    ` ${title}`,
    remark && h('b', {}, ` (${remark})`),
  ]);

/** Renders the requirements that were not tested, by feature. */
function untested(features: Statement['features']): VNode[] {
  const views = features
    .map(({ title, items }) => ({ title, items: items.filter(({ standing }) => standing === 'not tested') }))
    .filter(({ items }) => items.length > 0)
    .map(({ title, items }) =>
      h('details', {}, [h('summary', {}, `${title}: ${items.length}`), h('ul', {}, items.map(itemView))]),
    );
  return views.length === 0 ? [] : [h('h3', {}, 'Not tested'), ...views];
}
