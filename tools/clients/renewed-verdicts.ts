/**
 * Renews the committed verdicts of a library from runs that may have only some of the cases.
 *
 * Shape   a newly violated requirement counts only if a run with Apache Kafka behind the proxy violates it
 *         too; otherwise it is `unconfirmed`. Any other requirement changes only if all its cases have a
 *         verdict.
 */
import { readReportSoFar } from '../../cli/io/read-report.ts';
import type { Report } from '../../conformance/judging/report.ts';
import type { CaseResult } from '../../conformance/judging/result.ts';
import { caseName } from '../../conformance/judging/result.ts';
import { assess } from '../../conformance/judging/verdict/assessment.ts';
import { clientCases } from '../../conformance/other-subjects/client-cases/client-cases.ts';
import {
  type CommittedVerdicts,
  committedVerdicts,
} from '../../conformance/reports/traceability/verdict-file.ts';
import { axesOf } from '../../conformance/runner/other-subjects/run-each.ts';

const isViolated = (state: string | undefined): boolean =>
  state === 'covered-fail' || state === 'covered-warn';

export const isDecided = ({ verdict }: CaseResult): boolean =>
  ['pass', 'inapplicable', 'warn', 'fail'].includes(verdict);

function hasAllCases(id: string, results: readonly CaseResult[]): boolean {
  const names = new Set(results.map(({ caseId, axes }) => caseName(caseId, axes)));
  return clientCases
    .filter(({ checks }) => checks.some((each) => each === id))
    .every((each) => axesOf(each, []).every((axis) => names.has(caseName(each.id, axis))));
}

const failuresIn = (path: string): CommittedVerdicts['failures'] =>
  committedVerdicts(readReportSoFar(path)).failures;

/** Only a run of all cases replaces the commit and the counts. */
function originOf({ header, summary, cases }: Report): Partial<CommittedVerdicts> {
  const commit = header.tool.commit.slice(0, 8);
  const decided = cases.filter(isDecided);
  return clientCases.every(({ checks }) => hasAllCases(checks[0]!, decided))
    ? { commit, counts: summary.counts, limits: undefined }
    : { limits: `A part of the cases ran again at commit ${commit}.` };
}

/** Both lists have folders of reports. */
export function renewedVerdicts(
  committed: CommittedVerdicts,
  onReference: readonly string[],
  onApache: readonly string[],
): CommittedVerdicts {
  const reports = [...onReference, ...onApache].map(readReportSoFar);
  const { name, version } = committed.subject;
  if (reports.some(({ header: { subject } }) => subject.name !== name || subject.version !== version))
    throw new Error(`all reports must be of ${name} ${version}`);
  const results = reports.flatMap(({ cases }) => cases).filter(isDecided);
  const confirmed = [...committed.failures, ...onApache.flatMap(failuresIn)];
  const isConfirmed = (id: string): boolean => confirmed.some(({ requirement }) => requirement === id);
  const requirements = { ...committed.requirements };
  const tested = new Set(results.flatMap(({ reqs }) => reqs));
  const states = assess({ header: reports[0]!.header, cases: results }).requirements;
  for (const { id, state } of states.filter((each) => tested.has(each.id))) {
    if (isViolated(state)) requirements[id] = isConfirmed(id) ? state : 'unconfirmed';
    else if (hasAllCases(id, results)) requirements[id] = state;
  }
  const violated = Object.keys(requirements).filter((id) => isViolated(requirements[id]));
  const examples = [...[...onReference, ...onApache].flatMap(failuresIn), ...committed.failures];
  const failures = violated
    .sort()
    .flatMap((id) => examples.find(({ requirement }) => requirement === id) ?? []);
  return { ...committed, ...originOf(reports[0]!), requirements, failures };
}
