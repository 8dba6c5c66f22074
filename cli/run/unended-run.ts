/**
 * Rebuilds the report of a run that was killed, from the events that it had written by then, so that
 * `--continue` and `ktck verify` can use its results.
 *
 * Shape   a line that was not written whole is left out. A finished run has its `report.json` instead. A run
 *         with `--continue`, and a later pass of `ktck soak`, write their results, called the rest, to a
 *         folder below the report that they will replace.
 * Errors  `undefined` if the run was killed before its subject had answered.
 */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { digest } from '../../conformance/driver/chance.ts';
import type { Header, Report } from '../../conformance/judging/report.ts';
import { type CaseResult, restartTest } from '../../conformance/judging/result.ts';
import { withProblems } from '../../conformance/judging/verdict/problems/problems.ts';
import { merged, subjectDifference } from '../../conformance/reports/merge/merge.ts';
import { summarise } from '../../conformance/runner/summary.ts';
import { isUnsettled, testNameOf, withEarlier } from './joined-results.ts';

interface Event {
  readonly header?: Header;
  readonly case?: CaseResult;
  readonly failing?: CaseResult;
}

/** Parses a line of `events.ndjson`; nothing if it is incomplete. */
function eventIn(line: string): Event[] {
  try {
    return [JSON.parse(line) as Event];
  } catch {
    return [];
  }
}

/** Builds a report from the events of a run that was killed. */
export function readUnendedRun(file: string): Report | undefined {
  const bytes = readFileSync(file);
  const events = bytes.toString('utf8').split('\n').flatMap(eventIn);
  const header = events[0]?.header;
  if (header === undefined) return undefined;
  const judged = events.flatMap((event) => event.case ?? []);
  const failing = new Map(
    events.flatMap((event) => event.failing ?? []).map((each) => [testNameOf(each), each]),
  );
  for (const result of judged) failing.delete(testNameOf(result));

  const cases = [...judged, ...failing.values()];
  const footer = {
    complete: false,
    stoppedEarly: 'killed',
    eventCount: events.length,
    finishedAt: statSync(file).mtime.toISOString(),
    digest: digest(bytes),
  };
  return { header, cases, summary: summarise(cases, [], false), footer };
}

/** The folder in which a continuation, or a later pass of a soak, runs. */
export const restFolder = (folder: string): string => join(folder, '.ktck-rest');

/** Reads the results that have not been joined with the report in the folder, if there are any. */
export function readRest(folder: string): Report | undefined {
  const file = join(restFolder(folder), 'events.ndjson');
  const rest = existsSync(file) ? readUnendedRun(file) : undefined;
  return rest?.cases.length ? rest : undefined;
}

/** Adds the results of a killed continuation to the report. It ignores those that belong to another one. */
export function withRest(earlier: Report, rest: Report | undefined): Report {
  const { runId, startedAt, invocation, mergedFrom = [] } = earlier.header;
  const isLater = rest && rest.header.runId !== runId && rest.header.startedAt > startedAt;
  if (!isLater || subjectDifference(rest.header, earlier.header) !== undefined) return earlier;

  // The test of the final restart does not count as repeated: `merged` joins its results from both runs.
  const repeated = new Set(rest.cases.filter(({ caseId }) => caseId !== restartTest).map(testNameOf));
  const kept = earlier.cases.filter((each) => !repeated.has(testNameOf(each)));
  const unsettled = earlier.cases.filter((each) => repeated.has(testNameOf(each)) && isUnsettled(each));
  const both = merged([
    { report: { ...rest, cases: withEarlier(rest.cases, unsettled) } },
    { report: { ...earlier, cases: kept } },
  ]);

  const header: Header = {
    ...both.header,
    invocation: { ...invocation, seed: rest.header.invocation.seed },
    mergedFrom: [...new Set([rest.header.runId, runId, ...mergedFrom])],
  };
  const { footer } = rest;
  const { leftovers, clients } = both;
  const results = both.results.map((result) => withProblems(result, header));
  const summary = {
    ...summarise(results, leftovers, false, { header, footer }),
    ...(clients && { clients }),
  };
  return { header, cases: results, summary, footer };
}
