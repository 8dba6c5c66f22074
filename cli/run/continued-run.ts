/**
 * `ktck run --continue`: finishes a run that was cut short, without repeating what it has decided. Only the
 * cases run that its report lacks, that have changed since, or that did not pass. They are called the rest
 * here. One report then has the results of both runs.
 *
 * Shape   the rest has a folder of its own, below the output folder, until both are joined. The output folder
 *         has the earlier results meanwhile. So after a kill it has those of both, as unended-run.ts reads
 *         them.
 * Errors  `CommandError` 65 for the report of one shard, or of a subject file that has changed. Also for one
 *         of another subject; the folder of the rest then stays.
 */

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { CaseDefinition, CaseFacts } from '../../conformance/case.ts';
import { asTyped } from '../../conformance/driver/as-typed.ts';
import { hasFailed } from '../../conformance/judging/attempts.ts';
import type { Report, Summary } from '../../conformance/judging/report.ts';
import {
  type CaseResult,
  idOf,
  restartTest,
  type Verdict,
  verdicts,
} from '../../conformance/judging/result.ts';
import { openProblemsOf } from '../../conformance/judging/verdict/problems/problems.ts';
import { withOneRestart } from '../../conformance/judging/verdict/restart-result.ts';
import { clientCases } from '../../conformance/other-subjects/client-cases/client-cases.ts';
import { libraryCases } from '../../conformance/other-subjects/library-cases/library-cases.ts';
import { attemptText } from '../../conformance/reports/attempts-text.ts';
import { merged, subjectDifference } from '../../conformance/reports/merge/merge.ts';
import { caseDigest } from '../../conformance/runner/case-result.ts';
import { mayLackValues } from '../../conformance/runner/selection.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { hasReportSoFar, readEvidence, readReportSoFar } from '../io/read-report.ts';
import { chosenCases } from './chosen-cases.ts';
import { isUnsettled, testNameOf, withEarlier } from './joined-results.ts';
import { outputFilesIn } from './node-outputs.ts';
import { discardReport } from './report-folder.ts';
import { copyReport, reportPath, type SubjectRun, writeReport } from './run-report.ts';
import { type RunRequest, runSubject } from './run-subject.ts';
import { restFolder } from './unended-run.ts';

type AnyCase = CaseFacts & Pick<CaseDefinition, 'axes'>;

const withoutFailure: readonly Verdict[] = ['pass', 'warn', 'inapplicable', 'untestable'];
/**
 * The verdicts that are called settled here: their cases do not run again. A released product cannot have
 * been fixed meanwhile, so `ofReleased` includes failures.
 */
export const settledVerdicts = {
  withoutFailure,
  ofReleased: [...withoutFailure, 'fail', 'timeout'],
  all: verdicts,
} as const satisfies Record<string, readonly Verdict[]>;

/** Runs what the report at `path` leaves open of the selection: cases without a settled verdict. */
export async function continuedRun(
  given: RunRequest,
  path: string,
  settled: readonly Verdict[] = settledVerdicts.withoutFailure,
): Promise<SubjectRun> {
  const out = reportPath(given);
  const { folder, earlier } = sourceOf(path, out);
  const { subject, invocation } = earlier.header;
  if (invocation.shard !== undefined)
    throw new CommandError(
      exitCodes.badData,
      `${path} is shard ${invocation.shard} of a run: run it again with --shard, or continue the report of ${asTyped('ktck merge')}.`,
    );
  if (given.quick && !invocation.quick)
    throw new CommandError(
      exitCodes.usage,
      `${path} is not the report of a run with --quick, so its other results would be lost. Leave out --quick.`,
    );
  // The report of a quick run lacks the other tests of its cases, so it can only become a complete quick run.
  const request = { ...given, ...(invocation.quick && { quick: true }) };
  if (subject.file && request.subjectFile && subject.file.sha256 !== request.subjectFile.sha256)
    throw new CommandError(
      exitCodes.badData,
      `${request.subjectFile.path} has changed since ${path} was written, so those results may no longer hold. Run without --continue, or undo the change.`,
    );
  const frames = readEvidence(folder, earlier);
  const all: readonly AnyCase[] =
    { library: libraryCases, client: clientCases }[subject.kind] ?? (await loadSuite());
  const { selection, strict = false } = request;
  const selected = chosenCases(all, request).cases;
  const restart = earlier.cases.find(({ caseId }) => caseId === restartTest);
  // The final restart reads back the data that other cases wrote. To repeat it, those cases must run again.
  const writers = restart && !settled.includes(restart.verdict) ? (restart.writers ?? []).map(idOf) : [];
  const kept = new Set(
    selected
      .filter(({ id }) => !writers.includes(id))
      .filter((one) => isSettled(one, earlier, settled) && !mayLackValues(one.id, invocation, selection))
      .map(({ id }) => id),
  );
  // One case always runs: it shows whether the subject is still the same.
  if (kept.size === selected.length) kept.delete(quickest(earlier, kept));
  const known = resultsOf(earlier, kept);
  request.progress.note(
    `${kept.size} cases${request.quick ? ' of --quick' : ''} have their results in ${folder}; ${selected.length - kept.size} run now.`,
  );
  const open = new Set(selected.map(({ id }) => id).filter((id) => !kept.has(id)));
  const begun = resultsOf(earlier, open).cases;
  const postponed = stepsOf(earlier, begun, open);
  // The new rest replaces that of a killed continuation.
  if (resolve(folder) !== resolve(out) || existsSync(restFolder(out))) {
    copyReport(out, earlier, { frames, strict });
    discardReport(restFolder(out));
  }
  const rest = await runSubject({
    ...request,
    ...(postponed && { postponed }),
    isPart: true,
    seed: invocation.seed,
    selection: { ...selection, skip: [...selection.skip, ...kept] },
    out: restFolder(out),
    outputFile: outputFilesIn(out, true),
  });
  if (!rest.report) return rest;
  const other = subjectDifference(rest.report.header, earlier.header);
  if (other !== undefined)
    throw new CommandError(
      exitCodes.badData,
      `${path} and this run differ in ${other}, so they were not joined: the results of this run are in ${rest.folder}.`,
    );
  const renewed = withEarlier(
    withOneRestart([...(restart ? [restart] : []), ...rest.report.cases]),
    begun.filter(isUnsettled),
  );
  const cases = [...renewed, ...unrepeated(rest.report, renewed, begun, selected)];
  for (const result of cases.filter(({ replaces }) => replaces))
    request.progress.note(
      `${testNameOf(result)} now has the result "${attemptText(result)}". Before: ${attemptText(result.replaces!)}.`,
    );
  for (const result of earlier.cases.filter(
    (each) => hasFailed(each) && each !== restart && !selected.some(({ id }) => id === each.caseId),
  ))
    request.progress.note(
      `${testNameOf(result)} is not selected. The new report lacks its result: ${attemptText(result)}.`,
    );
  const summary = withLeftOut(rest.report.summary, earlier, cases, selected);
  const both = merged([{ report: { ...rest.report, cases, summary } }, { report: known }]);
  const { select, skip } = selection;
  const header = { ...both.header, invocation: { ...both.header.invocation, select, skip } };
  const evidence = new Map([...frames, ...rest.frames]);
  const written = writeReport(out, { ...both, header }, { frames: evidence, strict });
  discardReport(rest.folder);
  return written;
}

/**
 * Reads the report to continue. If the same command was killed before, its results are in `out`, and it goes
 * on from there.
 */
function sourceOf(path: string, out: string): { readonly folder: string; readonly earlier: Report } {
  const named = { folder: path, earlier: readReportSoFar(path) };
  if (resolve(out) === resolve(path) || !existsSync(restFolder(out)) || !hasReportSoFar(out)) return named;

  const killed = readReportSoFar(out);
  const isOfNamed = killed.header.mergedFrom?.includes(named.earlier.header.runId);
  return isOfNamed && !killed.footer.complete ? { folder: out, earlier: killed } : named;
}

/**
 * Returns the sets of cases that run after the untouched ones: first those that ran in part, and last those
 * that failed or did not finish. It returns `undefined` if all open cases are in the same group.
 */
function stepsOf(
  { summary }: Report,
  begun: readonly CaseResult[],
  open: ReadonlySet<string>,
): Set<string>[] | undefined {
  const failed = begun.filter(({ verdict }) => !withoutFailure.includes(verdict)).map(({ caseId }) => caseId);
  const tried = new Set([...failed, ...(summary.leftOut?.unfinished ?? [])].filter((id) => open.has(id)));
  const partly = new Set(summary.leftOut?.partly.filter((id) => open.has(id) && !tried.has(id)));
  return [tried.size, partly.size].includes(open.size) || tried.size + partly.size === 0
    ? undefined
    : [partly, tried];
}

/** Returns the earlier results of the unchanged cases for which this run had no time. */
function unrepeated(
  { summary, footer }: Report,
  renewed: readonly CaseResult[],
  begun: readonly CaseResult[],
  selected: readonly AnyCase[],
): CaseResult[] {
  if (summary.leftOut === undefined && footer.complete) return [];
  const names = new Set(renewed.map(testNameOf));
  const digests = new Set(selected.map(caseDigest));
  return begun.filter((result) => !names.has(testNameOf(result)) && digests.has(result.caseDigest));
}

/**
 * Corrects what the summary says was left out. A case that has results of the earlier run is not left out,
 * and is incomplete only if it was so then.
 */
function withLeftOut(
  summary: Summary,
  earlier: Report,
  results: readonly CaseResult[],
  selected: readonly AnyCase[],
): Summary {
  const { leftOut, ...rest } = summary;
  if (leftOut === undefined) return summary;
  const whole = selected.filter((one) => isSettled(one, earlier, verdicts)).map(({ id }) => id);
  const lacking = [...leftOut.cases, ...leftOut.partly].filter((id) => !whole.includes(id));
  const begun = new Set(results.map(({ caseId }) => caseId));
  const [cases, partly] = [false, true].map((has) => lacking.filter((id) => begun.has(id) === has));
  const unfinished = [
    ...new Set([earlier.summary, summary].flatMap((each) => each.leftOut?.unfinished ?? [])),
  ];
  const ids = { cases: cases!, partly: partly!, unfinished: unfinished.filter((id) => lacking.includes(id)) };
  const open = new Set<string>(selected.flatMap(({ id, checks }) => (lacking.includes(id) ? checks : [])));
  const requirements = leftOut.requirements.filter((id) => open.has(id));
  const decided = new Set(results.map(testNameOf));
  const stillOpen = (earlier.summary.leftOut?.openWaits ?? []).filter(({ test }) => !decided.has(test));
  const openWaits = [...(leftOut.openWaits ?? []), ...stillOpen];
  const joined = { ...leftOut, ...ids, requirements, ...(openWaits.length > 0 && { openWaits }) };
  return lacking.length === 0 ? rest : { ...rest, leftOut: joined };
}

/** Returns the id of the quickest case that has passed among these, or else of the quickest of all. */
function quickest({ cases }: Report, among: ReadonlySet<string>): string {
  const ran = cases.filter(({ caseId, verdict }) => verdict === 'pass' && among.has(caseId));
  return (ran.length > 0 ? ran : cases.filter(({ caseId }) => among.has(caseId))).reduce((a, b) =>
    a.durationMs <= b.durationMs ? a : b,
  ).caseId;
}

/** Reduces a report to these cases, and removes its notes about the cases that it lacks. */
function resultsOf(report: Report, kept: ReadonlySet<string>): Report {
  const { header, summary, footer } = report;
  const cases = report.cases.filter(({ caseId }) => kept.has(caseId));
  const { notRun: _notRun, leftOut: _leftOut, ...rest } = summary;
  const { stoppedEarly: _stoppedEarly, ...end } = footer;
  return { header, cases, summary: rest, footer: end };
}

/** Whether the report has all results of the case as it is now, and none of them is worth a repetition. */
function isSettled(
  definition: AnyCase,
  { cases, footer, summary }: Report,
  settled: readonly Verdict[],
): boolean {
  const results = cases.filter(({ caseId }) => caseId === definition.id);
  const digest = caseDigest(definition);
  return (
    results.length > 0 &&
    !summary.leftOut?.partly.includes(definition.id) &&
    results.every((result) => result.caseDigest === digest && settled.includes(verdictToSettle(result))) &&
    !results.some(({ ending }) => ending?.cause === 'subject-gone') &&
    (footer.complete || hasEveryTest(definition, results))
  );
}

/**
 * Returns the verdict of a test, but `inconclusive` if it has passed or was skipped and is still undecided.
 */
const verdictToSettle = (result: CaseResult): Verdict =>
  withoutFailure.includes(result.verdict) && openProblemsOf(result).some(({ kind }) => kind === 'undecided')
    ? 'inconclusive'
    : result.verdict;

/**
 * Whether the results are all the tests of a case. An interrupted run may have ended within a case. Where the
 * results do not give their number, every combination of parameter values is due.
 */
function hasEveryTest({ axes = {} }: AnyCase, results: readonly CaseResult[]): boolean {
  const sizes = Object.values(axes).map((axis) => ('api' in axis ? Number.NaN : axis.length));
  return results.length === (results[0]!.testsOfCase ?? sizes.reduce((product, size) => product * size, 1));
}
