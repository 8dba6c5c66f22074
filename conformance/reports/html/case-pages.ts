/** Renders the list of cases, and a page for each with its tests and the evidence of every failure. */

import type { VNode } from 'preact';
import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import { leftOutOf } from '../../judging/attempts.ts';
import type { Challenge, Report, Summary } from '../../judging/report.ts';
import type { Attempt, CaseResult, CheckResult } from '../../judging/result.ts';
import { caseName, nameOf } from '../../judging/result.ts';
import { featureOfResult } from '../../judging/verdict/first-tests.ts';
import { problemsOf } from '../../judging/verdict/problems/problems.ts';
import { caseIndex } from '../../runner/case-index.ts';
import { challengeText, isAbout } from '../../runner/challenges.ts';
import { repeatCommand } from '../../runner/command-line.ts';
import { frequencyText } from '../attempts-text.ts';
import { entriesOfReport } from '../derived-facts.ts';
import { knownBugsIn } from '../known-bugs.ts';
import { counted } from '../phrases.ts';
import { problemLine } from '../problem-text.ts';
import { verdictWords } from '../verdict-words.ts';
import { h } from './element.ts';
import { evidenceView } from './evidence-view.ts';
import { knownBugView } from './known-bugs.ts';
import { type CaseView, worstFirst } from './model.ts';
import { badge, caseLink, command, filters, page, requirementLink, row, table } from './parts.ts';
import { accountViews, outputLinks, outputViews } from './timeline-view.ts';

/** Renders the page that lists all cases, also those that the time limit has left out, with filters. */
export function caseList(cases: readonly CaseView[], { leftOut }: Summary): VNode {
  const { cases: notRun = [], partly = [] } = leftOut ?? {};
  const rows = [
    ...cases.map((each) => listedCase(each, partly.includes(each.id))),
    ...notRun.toSorted().map(leftOutCase),
  ];
  const choices = worstFirst.map(
    (verdict) =>
      [verdict, verdictWords[verdict], cases.filter((each) => each.worst === verdict).length] as const,
  );
  return page('/cases', 'Cases', [
    h(
      'p',
      { class: 'muted' },
      'This page counts cases. A case has one test for each variant, and is counted under its worst result.',
    ),
    filters('cases', [...choices, ['left-out', 'left out', notRun.length]]),
    table('Cases', ['case', 'worst result', 'tests', 'requirements', 'time'], rows, 'filtered'),
  ]);
}

/** Renders a case with results as a row of the list. */
function listedCase({ id, runs, worst }: CaseView, isInPart: boolean): VNode {
  const { reqs } = runs[0]!;
  const remarks = [
    ...(knownBugsIn(runs).length > 0 ? [' known bug'] : []),
    ...(isInPart ? [' in part'] : []),
  ];
  const search = `${id} ${reqs.join(' ')} ${verdictWords[worst]}${remarks.join('')}`.toLowerCase();
  const took = runs.reduce((total, run) => total + run.durationMs, 0);
  const cells = [
    caseLink(id),
    [badge(worst), ...remarks],
    String(runs.length),
    ...requirementLinks(reqs),
    `${took} ms`,
  ];
  return row(cells, { 'data-choice': worst, 'data-search': search });
}

/** Renders a case that has not run as a row of the list. It has no page. */
function leftOutCase(id: string): VNode {
  const { brokers, libraries, clients } = caseIndex;
  const reqs = [...brokers, ...libraries, ...clients].find((each) => each.id === id)?.checks ?? [];
  const cells = [id, h('span', { class: 'badge calm' }, 'left out'), '', ...requirementLinks(reqs), ''];
  return row(cells, {
    'data-choice': 'left-out',
    'data-search': `${id} ${reqs.join(' ')} left out`.toLowerCase(),
  });
}

const requirementLinks = (reqs: readonly string[]): VNode[] => [
  h(
    'span',
    { class: 'links' },
    reqs.flatMap((id, i) => (i === 0 ? [requirementLink(id)] : [' ', requirementLink(id)])),
  ),
];

export function casePages(
  report: Report,
  cases: readonly CaseView[],
  frames: ReadonlyMap<string, Uint8Array>,
): VNode[] {
  const ofEntries = new Set(
    entriesOfReport(report).flatMap((entry) => entry.cases.map(({ id, axes }) => caseName(id, axes))),
  );
  return cases.map((each) => casePage(report, each, frames, ofEntries));
}

/** Whether a result has a failed check or an early end to show. */
const noteworthy = (run: CaseResult): boolean =>
  failedChecks(run).length > 0 || !['pass', 'inapplicable', 'untestable'].includes(run.verdict);

/** Renders the page of one case with its failures, attempts and tests. */
function casePage(
  { header, summary }: Report,
  view: CaseView,
  frames: ReadonlyMap<string, Uint8Array>,
  ofEntries: ReadonlySet<string>,
): VNode {
  const first = view.runs[0]!;
  const failing = view.runs.filter(noteworthy);
  const shown = failing.filter((run, at) => at < 12 || ofEntries.has(nameOf(run)));
  const { challenges = [] } = summary;
  const sentences = h(
    'ul',
    { class: 'plain' },
    first.reqs.map((id) => sentence(id as RequirementId)),
  );
  const hasPicture = failing[0]?.evidence.some(({ account }) => account);
  return page(`/cases/${view.id}`, view.id, [
    h('p', {}, [
      badge(view.worst),
      ` ${first.level}, feature ${featureOfResult(first)?.id ?? 'none'}, ${counted(view.runs.length, 'test')}`,
    ]),
    ...(hasPicture ? [] : [sentences]),
    ...shown.map((run, i) =>
      failure(run, { frames, argv: header.invocation.argv, open: i === 0, challenges }),
    ),
    ...(failing.length > shown.length
      ? [h('p', {}, `${failing.length - shown.length} more failed tests are listed below.`)]
      : []),
    ...(hasPicture ? [h('h3', {}, 'Requirements'), sentences] : []),
    ...otherAttempts(view, frames),
    h('h3', {}, 'Tests'),
    table(
      `Tests of ${view.id}`,
      ['parameters', 'result', 'checks', 'evidence', 'time'],
      view.runs.map(runRow),
    ),
  ]);
}

/** Renders the attempts of a case that do not count. */
function otherAttempts({ runs }: CaseView, frames: Shown['frames']): VNode[] {
  const viewOf = (run: CaseResult, attempt: Attempt, name: string): VNode => {
    const failed = failedChecks(attempt);
    return h('details', { class: 'failure' }, [
      h('summary', {}, [badge(attempt.verdict), ` ${nameOf(run)}, ${name}`]),
      ...(attempt.reason ? [h('p', {}, attempt.reason)] : []),
      ...accountViews(attempt.evidence, frames, false),
      ...outputLinks(attempt.evidence),
      ...(failed.length > 0 ? [comparison(failed), ...evidenceView({ ...run, ...attempt }, frames)] : []),
    ]);
  };
  const views = runs.flatMap((run) => [
    ...(run.replaces ? [viewOf(run, run.replaces, 'before --continue')] : []),
    ...(run.otherAttempts ?? []).map((each) => viewOf(run, each, `attempt ${each.attempt}`)),
  ]);
  return views.length === 0 ? [] : [h('h3', {}, 'Other attempts'), ...views];
}

/** Renders a requirement with its text as a list item. */
const sentence = (id: RequirementId): VNode =>
  h('li', {}, [requirementLink(id), ' ', h('span', { class: 'sentence' }, requirements[id].text)]);

/** Formats the parameter values of a test. */
function axesText(run: CaseResult): string {
  const parts = Object.entries(run.axes).map(([name, value]) => `${name} = ${value}`);
  return parts.length === 0 ? '—' : parts.join(', ');
}

function runRow(run: CaseResult): VNode {
  const held = run.checks.filter((check) => check.verdict === 'pass').length;
  const checks =
    run.reason ?? [`${held} of ${run.checks.length} passed`, ...leftOutOf(run)].join('; skipped ');
  const got = Object.keys(run.vacuity.need).map(
    (name) => `${name} ${run.vacuity.got[name] ?? 0} of ${run.vacuity.need[name]}`,
  );
  const before = run.verdictBefore;
  const verdict = [
    badge(run.verdict),
    ...(before && before !== run.verdict ? [` before: ${verdictWords[before]}`] : []),
  ];
  return row([axesText(run), verdict, checks, got.join(', '), `${run.durationMs} ms`]);
}

/** Returns the checks that have not passed, also those that were excused. */
const failedChecks = ({ checks }: Attempt): CheckResult[] =>
  checks.filter(({ verdict }) => verdict !== 'pass' && verdict !== 'inapplicable');

interface Shown {
  readonly frames: ReadonlyMap<string, Uint8Array>;
  /** The command line of the run. */
  readonly argv: readonly string[];
  readonly open: boolean;
  readonly challenges: readonly Challenge[];
}

/** Renders a failed test with its checks, its command and its evidence. */
function failure(run: CaseResult, { frames, argv, open, challenges }: Shown): VNode {
  const broken = failedChecks(run);
  const frequency = frequencyText(run);
  const disputed = challenges.filter((challenge) =>
    broken.some((check) => isAbout(challenge, run.caseId, check)),
  );
  return h('details', { class: 'failure', open, 'data-axes': caseName('', run.axes) }, [
    h('summary', {}, [badge(run.verdict), ' ', axesText(run), frequency ? ` (${frequency})` : '']),
    ...(run.reason ? [h('p', {}, run.reason)] : []),
    ...leftOutOf(run).map((part) => h('p', {}, `Skipped ${part}.`)),
    ...problemsOf(run).map((problem) => h('p', {}, problemLine(problem))),
    ...(run.knownFault ? [knownBugView(run.knownFault)] : []),
    ...accountViews(run.evidence, frames, open),
    ...(broken.length > 0 ? [comparison(broken)] : []),
    ...disputed.map((challenge) =>
      h('p', {}, [requirementLink(challenge.requirement), ` ${challengeText(challenge)}`]),
    ),
    h('p', {}, 'Rerun this test:'),
    command(repeatCommand(run.repro.command, argv)),
    ...(open ? outputViews(run.evidence, frames) : outputLinks(run.evidence)),
    ...evidenceView(run, frames),
  ]);
}

/** Renders the expected or the actual side of a check: the part that differs, and then the whole value. */
function valueView(check: CheckResult, side: 'expected' | 'actual'): VNode[] {
  const { difference } = check;
  const marked = (text = ''): VNode => h('code', { class: side === 'expected' ? 'good' : 'bad' }, text);
  if (difference?.path === undefined) return [marked(check[side])];
  return [
    marked(`${difference.path}: ${difference[side]}`),
    h('p', {}, ['in ', h('code', {}, check[side] ?? '')]),
  ];
}

/** Renders the table of the expected and actual values of the checks. */
const comparison = (checks: readonly CheckResult[]): VNode =>
  table(
    'Expected and actual',
    ['requirement', 'field', 'expected', 'actual', 'code'],
    checks.map((check) =>
      row([
        requirementLink(check.req),
        h('code', {}, check.path ?? '—'),
        valueView(check, 'expected'),
        valueView(check, 'actual'),
        check.diag,
      ]),
    ),
  );
