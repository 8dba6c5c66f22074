/**
 * Builds the compatibility statement, which a vendor can publish. By feature and by client it says what
 * conforms, what differs on purpose, the known bugs, other violations, and what was not tested. It counts the
 * requirements of the claimed profiles and release, and takes the reasons from the baseline.
 */

import { featureOf } from '../../spec/features/index.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import { isGone } from '../judging/attempts.ts';
import { isRowOfApi, rowOfRequirement, wholeRowsOf } from '../judging/baseline.ts';
import { isEnforced } from '../judging/claims.ts';
import { isViolation } from '../judging/diagnosis/checks.ts';
import { type Explanation, idOfProblem } from '../judging/problem.ts';
import type { ClientCell, Report } from '../judging/report.ts';
import type { CaseResult, CheckResult } from '../judging/result.ts';
import { nameOf } from '../judging/result.ts';
import { type Assessment, type FeatureResult, ownTitle } from '../judging/verdict/assessment.ts';
import { bugsShownBy } from '../judging/verdict/known-bugs.ts';
import { losesRecords } from '../judging/verdict/one-loss.ts';
import { isKnown, isOwnProblem, problemsOf } from '../judging/verdict/problems/problems.ts';
import { wholeRunCommand } from '../runner/command-line.ts';
import { byRequirement } from '../runner/summary.ts';
import { shownCells } from './client-needs.ts';
import { assessmentOfReport } from './derived-facts.ts';
import { bugTitle } from './known-bugs.ts';
import { isOfLibrary, type MechanismResult, mechanismResults } from './mechanism-results.ts';
import { leftOutCases } from './not-run.ts';
import { counted, listed } from './phrases.ts';
import { scoreLine } from './score.ts';

/**
 * What the statement can say about a requirement. It differs on purpose if rows with `onPurpose` cover all
 * its failures, and is another violation if one of them has neither a row nor a known bug.
 */
export const standings = [
  'conforms',
  'differs on purpose',
  'known bug',
  'other violation',
  'not tested',
] as const;
export type Standing = (typeof standings)[number];

/** A requirement or a crash. */
export interface Item {
  /** The id of the requirement. A crash has none. */
  readonly id?: string;
  readonly feature: string;
  readonly title: string;
  readonly standing: Standing;
  readonly explanations: readonly Explanation[];
  /** Such as `loses acknowledged records`. */
  readonly remark?: string | undefined;
}

/** The items with one reason. */
export interface Reasoned {
  readonly reason: string;
  readonly issue: string | undefined;
  readonly apis: readonly string[];
  readonly items: readonly Item[];
}

export interface Statement {
  /** Whole sentences: the score, and the counts of requirements. */
  readonly summary: string;
  readonly origin: string;
  readonly command: string;
  readonly features: readonly (FeatureResult & { readonly items: readonly Item[] })[];
  /** A library has these in place of features. */
  readonly mechanisms: readonly MechanismResult[];
  /** For each client, the features of each standing, and then those that the broker does not offer. */
  readonly clients: readonly { readonly client: string; readonly columns: readonly string[] }[];
  readonly sections: readonly { readonly title: string; readonly groups: readonly Reasoned[] }[];
}

export const statementTitle = 'Compatibility statement';
export const featureHeads = [
  'feature',
  'result',
  'met',
  'differs on purpose',
  'known bugs',
  'other violations',
  'not tested',
];
export const mechanismHeads = ['mechanism', 'operations', 'result'];
export const clientHeads = [
  'client',
  'works',
  'differs on purpose',
  'known bugs',
  'other failures',
  'not tested',
  'not offered',
];

const sectionTitles = {
  'differs on purpose': 'Different on purpose',
  'known bug': 'Known bugs',
  'other violation': 'Other violations',
} as const;

/** Returns the title of the feature to which a requirement belongs. */
const titleOfFeature = (id: string): string => featureOf(id)?.title ?? ownTitle;

/** Classifies a violation by its explanations: on purpose, a known bug, or unexplained. */
const standingOf = (explanations: readonly (Explanation | undefined)[]): Standing => {
  if (explanations.length === 0 || explanations.includes(undefined)) return 'other violation';
  return explanations.every((each) => each?.onPurpose) ? 'differs on purpose' : 'known bug';
};

/**
 * Finds the known bug or the baseline's row that accepts the problems of a test under this requirement or
 * outcome. A check that only repeats an accepted loss has the explanation of that loss.
 */
function explanationOf(result: CaseResult, id?: string): Explanation | undefined {
  const all = problemsOf(result).filter(isOwnProblem);
  const own = all.filter((problem) => idOfProblem(problem) === id);
  const deciding = own.length > 0 ? own : all;
  if (deciding.some(({ excuse }) => excuse === undefined)) return undefined;

  const { excuse } = deciding.find(isKnown) ?? {};
  if (excuse?.by === 'baseline') return excuse.row;
  const bug = excuse?.by === 'known-bug' && bugsShownBy(result).find((each) => each.id === excuse.bug);
  return bug ? { reason: bugTitle(bug) } : undefined;
}

/** Lists the requirements of the statement, each with its standing and explanations. */
function requirementItems({ header, cases }: Report, assessment: Assessment): Item[] {
  const wholeRows = wholeRowsOf(header.baseline?.content);
  const violating = byRequirement(cases, ({ checks }) => checks.filter(isViolation).map(({ req }) => req));
  return assessment.requirements.flatMap(({ id, level, state }): Item[] => {
    const requirement = requirements[id as RequirementId];
    const isChecked = state.startsWith('covered');
    if (level === 'MAY' && !isChecked) return [];
    if (!isChecked && (requirement.status || !isEnforced(requirement, header.subject.claims))) return [];
    const item = { id, feature: titleOfFeature(id), title: requirement.title, explanations: [] };
    if (state === 'covered-pass') return [{ ...item, standing: 'conforms' }];
    const whole = rowOfRequirement(wholeRows, id);
    if (!isChecked)
      return whole?.onPurpose
        ? [{ ...item, standing: 'differs on purpose', explanations: [whole], remark: 'not tested' }]
        : [{ ...item, standing: 'not tested' }];
    const all = violating(id).map((result) => (level === 'SHOULD' ? whole : explanationOf(result, id)));
    const remark = violating(id).some((result) => losesRecords(id, result))
      ? 'loses acknowledged records'
      : undefined;
    const explanations = all.filter((each) => each !== undefined);
    return [
      {
        ...item,
        standing: standingOf(all),
        explanations,
        remark: remark ?? (level === 'SHOULD' ? level : undefined),
      },
    ];
  });
}

/** Lists the crashes and hangs of a run as items of the statement. */
const crashItems = ({ cases }: Report): Item[] =>
  cases.filter(isGone).map((result) => {
    const explanation = explanationOf(result, 'crash');
    const what = result.verdict === 'crash' ? 'crashes' : 'stops answering';
    return {
      feature: titleOfFeature(result.reqs[0]!),
      title: `The subject ${what} in ${nameOf(result)}`,
      standing: standingOf([explanation]),
      explanations: explanation ? [explanation] : [],
    };
  });

/** Classifies a cell of the table of clients like the requirement or the cases that share its cause. */
function standingOfCell(
  cell: ClientCell,
  items: readonly Item[],
  { header, cases }: Report,
): Standing | 'not offered' {
  const { state, requirement, diagnosis, exchange, lacks = [] } = cell;
  if (state === 'works') return 'conforms';
  if (state === 'not tested') return state;
  const standing = items.find(({ id }) => id !== undefined && id === requirement)?.standing;
  if (standing === 'differs on purpose' || standing === 'known bug') return standing;
  const apis = lacks.length > 0 ? lacks.map((each) => each.split(' ')[0]) : [exchange?.api];
  const ofApis = wholeRowsOf(header.baseline?.content).filter(
    (row) => isRowOfApi(row) && apis.includes(row.api),
  );
  if (ofApis.length > 0 && cell.consequence !== 'lost') return standingOf(ofApis);
  if (state === 'not offered') return state;
  const hasSameCause = (check: CheckResult): boolean =>
    check.diag === diagnosis && check.exchange?.api === exchange?.api;
  const alike = cases.filter(({ checks }) => checks.some(hasSameCause));
  return standingOf(alike.map((result) => explanationOf(result)));
}

/** Groups the items with this standing by the reasons that explain them. */
function groupsOf(items: readonly Item[], standing: Standing, rows: readonly Explanation[]): Reasoned[] {
  const unlisted: Explanation = { reason: 'Not in the baseline' };
  const pairs = items
    .filter((item) => item.standing === standing)
    .flatMap((item) =>
      (standing === 'other violation' ? [unlisted] : item.explanations).map((row) => ({ row, item })),
    );
  // An API that is not offered may have no requirement of its own.
  const ofApis = rows
    .filter((row) => row.api && standingOf([row]) === standing)
    .map((row) => ({ row, item: [] }));
  return [...Map.groupBy([...ofApis, ...pairs], ({ row }) => `${row.reason} ${row.issue}`).values()].map(
    (own) => ({
      reason: own[0]!.row.reason,
      issue: own[0]!.row.issue,
      apis: [...new Set(own.flatMap(({ row }) => row.api ?? []))],
      items: [...new Set(own.flatMap(({ item }) => item))],
    }),
  );
}

/** Counts the items of each standing, in the order of `standings`. */
export const countsOf = (items: readonly Item[]): number[] =>
  standings.map((standing) => items.filter((item) => item.standing === standing).length);

/** Leaves out the untested requirements of the features that the subject does not offer. */
function offeredItems(items: readonly Item[], features: readonly FeatureResult[]): Item[] {
  const lacking = features.filter(({ state }) => state === 'not offered').map(({ title }) => title);
  return items.filter(({ feature, standing }) => standing !== 'not tested' || !lacking.includes(feature));
}

/** Writes the opening paragraph of the statement, with the score and the counts of requirements. */
function summaryOf(
  report: Report,
  { whyPartial, features }: Assessment,
  items: readonly Item[],
  crashes: number,
): string {
  const { header, summary } = report;
  const offered = offeredItems(items, features);
  const [conforming, onPurpose, known, others, untested] = countsOf(offered);
  const notOffered = items.length - offered.length;

  return [
    `Score: ${scoreLine(report, whyPartial)}.`,
    ...(isOfLibrary(report)
      ? [`The subject is a library with ${counted(header.subject.claims.capabilities.length, 'operation')}.`]
      : []),
    `Requirements met: ${conforming}. Different on purpose: ${onPurpose}. Known bugs: ${known}.`,
    `Other violations: ${others}. Not tested: ${untested}.`,
    ...(notOffered > 0 ? [`Not offered: ${notOffered}.`] : []),
    ...(crashes > 0
      ? [`It crashes or stops answering in ${crashes} ${crashes === 1 ? 'case' : 'cases'}.`]
      : []),
    ...(summary.leftOut ? [`The run has left out ${leftOutCases(summary.leftOut)}.`] : []),
  ].join(' ');
}

/** Lists the requirements that apply to the subject. For a library they are those of its mechanisms. */
function applicableItems(report: Report, assessment: Assessment): Item[] {
  const items = requirementItems(report, assessment);
  if (!isOfLibrary(report)) return items;
  const own = mechanismResults(report).flatMap((each) => each.requirements.map(({ id }) => id));
  return items.filter(({ id }) => own.includes(id!));
}

export function statementOf(report: Report): Statement {
  const { tool, startedAt, invocation, baseline } = report.header;
  const rows = wholeRowsOf(baseline?.content);
  const assessment = assessmentOfReport(report);
  const isLibrary = isOfLibrary(report);
  const results = isLibrary ? [] : assessment.features;
  const mechanisms = isLibrary ? mechanismResults(report) : [];
  const titles = results.map(({ title }) => title);
  const items = applicableItems(report, assessment).sort(
    (a, b) => titles.indexOf(a.feature) - titles.indexOf(b.feature),
  );
  const crashes = crashItems(report);
  const clients = [...Map.groupBy(shownCells(report) ?? [], ({ client }) => client)].map(
    ([client, cells]) => {
      const byStanding = Map.groupBy(cells, (cell): string => standingOfCell(cell, items, report));
      const featuresOf = (standing: string): string =>
        listed((byStanding.get(standing) ?? []).map(({ feature }) => feature));
      return { client, columns: [...standings, 'not offered'].map(featuresOf) };
    },
  );
  const sections = Object.entries(sectionTitles).map(([standing, title]) => ({
    title,
    groups: groupsOf([...crashes, ...items], standing as Standing, rows),
  }));
  return {
    summary: summaryOf(report, assessment, items, crashes.length),
    origin: `Tested on ${startedAt.slice(0, 10)} with kafka-tck ${tool.version}, by this command:`,
    command: wholeRunCommand(invocation),
    features: results
      .map((result) => ({ ...result, items: items.filter(({ feature }) => feature === result.title) }))
      .filter(({ items: own, state }) => own.length > 0 || state === 'failing' || state === 'not claimed')
      .map((result) => ({ ...result, items: offeredItems(result.items, results) })),
    mechanisms,
    clients,
    sections: sections.filter(({ groups }) => groups.length > 0),
  };
}
