/**
 * Performs the runs of `ktck verify`. An entry is one cause of failures in a report. The first run has the
 * quickest test of each entry. One pass does not prove the fix of a race, so further runs follow for the
 * entries that are not decided yet.
 *
 * Shape   each run starts the subject anew. One report has them all, as attempts of their cases.
 */
import { join } from 'node:path';
import { type CaseResult, nameOf, restartTest } from '../../conformance/judging/result.ts';
import { roundsBegun } from '../../conformance/judging/verdict/comparison.ts';
import { resultAcrossRuns } from '../../conformance/judging/verdict/result-of.ts';
import { someOf } from '../../conformance/reports/phrases.ts';
import { type Verification, verificationOf } from '../../conformance/reports/verification.ts';
import { outputFilesIn } from './node-outputs.ts';
import { discardReport } from './report-folder.ts';
import { reportPath, type SubjectRun, writeReport } from './run-report.ts';
import { type RunRequest, runSubject } from './run-subject.ts';
import type { ReportedEntry } from './verified-entries.ts';

/**
 * The limit on further runs. It leaves room for three sets of tests, and for the ten passes that a rare race
 * needs.
 */
const mostRuns = 12;

/**
 * Runs the cases of the entries, and repeats those that need more runs to decide. No repetition begins after
 * `untilMs`, which counts from the start of the process.
 */
export async function verifyingRun(
  request: RunRequest,
  entries: readonly ReportedEntry[],
  untilMs: number,
): Promise<SubjectRun & { readonly verified: readonly Verification[] }> {
  const common = {
    ...request,
    isPart: true,
    // The final restart, which reads back all data, only runs if one of the entries is about it.
    skipsRestarts: !entries.some(({ cases }) => cases.some(({ id }) => id === restartTest)),
    leastRounds: roundsOf(entries),
    outputFile: outputFilesIn(reportPath(request)),
  };
  const first = await runSubject(common);
  const further: SubjectRun[] = [];
  let { select } = request.selection;
  const [tried, unavailable] = [new Set<string>(), new Set<string>()];
  for (;;) {
    const repetitions = further.flatMap(({ report }) => report?.cases ?? []);
    const verified = entries.map((entry) =>
      verificationOf(entry, first.report ?? { cases: [] }, repetitions),
    );

    const last = further.at(-1) ?? first;
    for (const name of select) {
      tried.add(name);
      if (!hasCase(last, name)) unavailable.add(name);
    }
    const parts = verified.flatMap((each) => each.parts);
    // A test that has run without the expected result, such as the restart, would be selected for ever.
    const wanted = parts.flatMap(({ next = [], needsRepetition }) =>
      needsRepetition ? next : next.filter((name) => !tried.has(name)),
    );
    select = [...new Set(wanted)].filter((name) => !unavailable.has(name));
    if (
      select.length === 0 ||
      !last.report?.footer.complete ||
      performance.now() > untilMs ||
      further.length === mostRuns
    )
      return { ...joined(first, further), verified };

    const why = parts.some(({ needsRepetition }) => needsRepetition)
      ? 'because a race can pass by chance'
      : 'with the other tests of these failures';
    request.progress.note(`Run ${further.length + 2}, ${why}: ${someOf(select)}`);
    const selection = { ...request.selection, select };
    further.push(await runSubject({ ...common, selection, out: join(first.folder, '.ktck-repeat') }));
  }
}

/** Returns for each case the most rounds of faults that one of these failures has needed. */
function roundsOf(entries: readonly ReportedEntry[]): Record<string, number> {
  const most: Record<string, number> = {};
  for (const result of entries.flatMap(({ members }) => members.flatMap((each) => each.result ?? [])))
    most[result.caseId] = Math.max(most[result.caseId] ?? 0, roundsBegun(result));
  return most;
}

/** Whether the run has a result of this test. */
const hasCase = ({ report }: SubjectRun, name: string): boolean =>
  report?.cases.some((result) => nameOf(result) === name) ?? false;

/** Merges the results of the further runs into the report of the first. */
function joined(first: SubjectRun, further: readonly SubjectRun[]): SubjectRun {
  const [last] = further.slice(-1);
  if (first.report === undefined || last === undefined) return first;
  const { header, cases, summary } = first.report;
  const results = new Map<string, CaseResult>(cases.map((result) => [nameOf(result), result]));
  for (const result of further.flatMap(({ report }) => report?.cases ?? [])) {
    const earlier = results.get(nameOf(result));
    results.set(nameOf(result), earlier ? resultAcrossRuns(earlier, result) : result);
  }
  const runs = [first, ...further];
  const stoppedEarly = last.report?.footer.stoppedEarly;
  const written = writeReport(
    first.folder,
    {
      header,
      results: [...results.values()],
      leftovers: runs.flatMap((run) => run.summary.leftovers),
      clients: summary.clients,
      ...(stoppedEarly && { stoppedEarly }),
    },
    { frames: new Map(runs.flatMap(({ frames }) => [...frames])), strict: false },
  );
  discardReport(last.folder);
  return written;
}
