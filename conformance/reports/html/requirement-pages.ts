/** Renders the list of requirements, and a page for each with its text, reason and results. */

import type { VNode } from 'preact';
import { type Feature, featureOf } from '../../../spec/features/index.ts';
import type { Requirement } from '../../../spec/requirements/define.ts';
import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import { isEnforced } from '../../judging/claims.ts';
import type { Challenge, Report, RequirementState, Summary } from '../../judging/report.ts';
import { challengeText } from '../../runner/challenges.ts';
import { byRequirement } from '../../runner/summary.ts';
import { knownBugsIn, violatedBy } from '../known-bugs.ts';
import { h } from './element.ts';
import { knownBugView } from './known-bugs.ts';
import type { CaseView } from './model.ts';
import { badge, caseLink, filters, page, requirementLink, row, table } from './parts.ts';

const states: readonly [RequirementState, string][] = [
  ['covered-fail', 'violated'],
  ['covered-warn', 'warning'],
  ['covered-pass', 'met'],
  ['undecided', 'undecided'],
  ['untestable', 'skipped'],
  ['excluded', 'not applicable'],
  ['not-selected', 'not run'],
];

/** Returns the states of the requirements. One outside the subject's claims does not count as not run. */
const shownStates = ({ header, summary }: Report): Summary['requirements'] =>
  summary.requirements.map((each) =>
    each.state === 'not-selected' &&
    !isEnforced(requirements[each.id as RequirementId], header.subject.claims)
      ? { ...each, state: 'excluded' }
      : each,
  );

/** Leaves out the requirements that neither a test of the report nor one of its known bugs names. */
export function withTestedRequirements(report: Report): Report {
  const { cases, summary } = report;
  const named = new Set<string>([
    ...cases.flatMap(({ reqs, checks }) => [...reqs, ...checks.map(({ req }) => req)]),
    ...knownBugsIn(cases).flatMap(violatedBy),
  ]);
  const requirements = summary.requirements.filter(({ id }) => named.has(id));
  return { ...report, summary: { ...summary, requirements } };
}

/** The word by which the list is filtered to one feature. */
export const featureKey = (feature: Feature | undefined): string => `feature:${feature?.id ?? 'own'}`;

/** Renders the page that lists all requirements, with filters. */
export function requirementList(report: Report): VNode {
  const all = shownStates(report);
  const rows = all.map(({ id, level, profile, state }) => {
    const { title, text } = requirements[id as RequirementId];
    const search = `${id} ${title} ${text} ${level} ${profile} ${featureKey(featureOf(id))}`.toLowerCase();
    return row([requirementLink(id), title, level, profile, badge(state)], {
      'data-choice': state,
      'data-search': search,
    });
  });
  return page('/requirements', 'Requirements', [
    filters(
      'requirements',
      states.map(([state, text]) => [state, text, all.filter((each) => each.state === state).length]),
    ),
    table('Requirements', ['id', 'title', 'level', 'profile', 'in this run'], rows, 'filtered'),
  ]);
}

export function requirementPages(report: Report, cases: readonly CaseView[]): VNode[] {
  const casesOf = byRequirement(cases, ({ runs }) => runs.flatMap(({ reqs }) => reqs));
  return shownStates(report).map(({ id, state, reason }) =>
    requirementPage(
      id as RequirementId,
      { state, reason },
      casesOf(id),
      (report.summary.challenges ?? []).filter(({ requirement }) => requirement === id),
    ),
  );
}

/** Renders the page of one requirement with its state, disputes and cases. */
function requirementPage(
  id: RequirementId,
  { state, reason }: { readonly state: RequirementState; readonly reason: string | undefined },
  mine: readonly CaseView[],
  challenges: readonly Challenge[],
): VNode {
  const requirement: Requirement = requirements[id];
  const { title, level, profile, text, why, applies, source, observed, ambiguity } = requirement;
  const until = applies.until ? ` until ${applies.until}` : '';
  return page(`/requirements/${id}`, `${id} ${title}`, [
    h('p', {}, [badge(state), ` ${level}, profile ${profile}, since ${applies.since}${until}`]),
    ...(reason ? [h('p', {}, `It is undecided: ${reason}.`)] : []),
    h('blockquote', {}, text),
    h('p', {}, [h('b', {}, 'Why. '), why]),
    ...(observed ? [h('p', {}, [h('b', {}, 'Observed. '), observed.join(' · ')])] : []),
    ...(ambiguity ? [h('p', {}, [h('b', {}, 'Permitted difference. '), ambiguity])] : []),
    h('p', { class: 'muted' }, `Source: ${source.join(', ')}`),
    ...challenges.flatMap(challengeView),
    ...knownBugsIn(mine.flatMap(({ runs }) => runs))
      .filter((fault) => violatedBy(fault).includes(id))
      .map(knownBugView),
    h('h3', {}, 'Cases'),
    mine.length === 0
      ? h('p', {}, 'No case of this run checks it.')
      : table(
          `Cases of ${id}`,
          ['case', 'worst result', 'tests', 'message'],
          mine.map((each) => caseRow(id, each)),
        ),
  ]);
}

/** Renders a dispute about a verdict, with its ruling. */
function challengeView(challenge: Challenge): VNode[] {
  const { filed, subject, evidence, ruling } = challenge;
  return [
    h('h3', {}, `Dispute ${challenge.id}`),
    h('p', {}, challengeText(challenge)),
    h(
      'ul',
      {},
      evidence.map(({ shows, source }) => h('li', {}, `${shows}: ${source}`)),
    ),
    h('p', { class: 'muted' }, `Filed ${filed} for ${subject}.`),
    ...(ruling ? [h('p', {}, `Ruling of ${ruling.date}: ${ruling.outcome}. ${ruling.reason}`)] : []),
  ];
}

function caseRow(id: string, view: CaseView): VNode {
  const checks = view.runs.flatMap((run) => run.checks.filter((check) => check.req === id));
  const seen = checks.find((check) => check.verdict !== 'pass') ?? checks[0];
  const text = seen?.message ?? view.runs[0]?.reason ?? '';
  return row([caseLink(view.id), badge(view.worst), String(view.runs.length), text]);
}
