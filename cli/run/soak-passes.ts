/**
 * Divides a long run of `ktck soak`, which injects faults while clients write, into passes, because the
 * records of hours would not fit into memory. Each pass is an ordinary run with a seed of its own. It has
 * rounds of quick faults, a steady load with kills, or both.
 *
 * Shape   the report's folder has the last pass that has a result, and `passes` in it the earlier ones.
 * Units   real milliseconds.
 */

import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { CaseDefinition } from '../../conformance/case.ts';
import { mostRounds } from '../../conformance/faults/rounds/round.ts';
import type { Operation } from '../../conformance/judging/history/operations.ts';
import { removeIfEmpty } from '../../conformance/reports/own-files.ts';
import { Progress } from '../../conformance/reports/progress.ts';
import { saveScenario } from '../../conformance/reports/report-folder.ts';
import { standardScreen } from '../../conformance/reports/terminal.ts';
import { killsCase, type LoadPlan, loadCase, roundsOn } from '../../conformance/soak/soak-cases.ts';
import { outputFilesIn } from './node-outputs.ts';
import { discardReport } from './report-folder.ts';
import { copyReport, type SubjectRun } from './run-report.ts';
import { type RunRequest, runSubject } from './run-subject.ts';
import { PassProgress } from './soak-interruption.ts';
import { restFolder } from './unended-run.ts';

export type PassRequest = Omit<RunRequest, 'selection' | 'progress' | 'argv'>;

/** The amount of work in a soak. A number that only the time limits is infinite. */
export interface SoakPlan {
  /** The brokers that ktck starts, or none for a running cluster. */
  readonly brokers: number | undefined;
  readonly rounds: number;
  readonly kills: number;
  readonly records: number;
  readonly budgetMs: number | undefined;
  readonly record: ((operation: Operation) => void) | undefined;
}

/** The share of a pass's time for the steady load, if the pass also has rounds of faults. */
const shareOfLoad = 0.2;
const longestPassMs = 600_000;
/** A shorter pass would only start and stop its clusters. */
const shortestPassMs = 20_000;
const mostRecordsInPass = 50_000;
const roundsPerLine = 10;

/** Runs only these cases, one after the other, and writes their report. */
export const runOnly = (
  request: PassRequest,
  cases: readonly CaseDefinition[],
  progress = new Progress(standardScreen()),
): Promise<SubjectRun> =>
  runSubject({
    ...request,
    selection: { select: cases.map(({ id }) => id), skip: [], reqs: [], levels: [] },
    few: [],
    moreCases: cases,
    jobs: 1,
    progress,
    argv: process.argv.slice(2),
  });

/**
 * Limits a case of rounds to this number of rounds, and to this time from its first round. It also ends after
 * an interruption, and prints its progress.
 */
function limited(
  definition: CaseDefinition,
  rounds: number,
  ms: number,
  progress: PassProgress,
): CaseDefinition {
  let endMs = 0;
  let done = 0;
  const run: CaseDefinition['run'] = async (context) => {
    const openEnded = context.openEnded!;
    if (openEnded.firstRound === 1) endMs = performance.now() + ms;
    const leftMs = (): number => endMs - performance.now();
    const evidence: typeof context.evidence = (counter, amount) => {
      context.evidence(counter, amount);
      if (counter === 'rounds' && ++done % roundsPerLine === 0) progress.note(`${done} rounds done`);
    };
    const mustEnd: typeof openEnded.mustEnd = (hasWrongData) =>
      openEnded.mustEnd(hasWrongData) || progress.interruption.aborted;
    await definition.run({
      ...context,
      evidence,
      openEnded: { ...openEnded, mostRounds: rounds, leftMs, mustEnd },
    });
  };
  return { ...definition, run };
}

const passesFolder = (folder: string): string => join(folder, 'passes');

function discardPasses(folder: string): void {
  const passes = passesFolder(folder);
  if (!existsSync(passes)) return;
  for (const name of readdirSync(passes).filter((each) => /^\d+$/.test(each)))
    discardReport(join(passes, name));
  removeIfEmpty(passes);
}

/** Writes the report of a pass into another folder. */
function copyPass(folder: string, { report, frames, scenarios }: SubjectRun): SubjectRun {
  for (const scenario of scenarios) saveScenario(folder, scenario);
  return { ...copyReport(folder, report!, { frames, strict: false }), scenarios };
}

/**
 * Runs a pass after the first. Its report replaces that of the pass before it only if it has a result.
 * Returns `undefined` if it was interrupted before that.
 */
async function runLaterPass(
  request: PassRequest,
  cases: readonly CaseDefinition[],
  progress: PassProgress,
  folder: string,
): Promise<SubjectRun | undefined> {
  const place = { isPart: true, out: restFolder(folder), outputFile: outputFilesIn(folder) };
  const run = await runOnly({ ...request, ...place }, cases, progress);
  const hasResult = Boolean(run.report?.cases.length);
  if (!hasResult && !progress.interruption.aborted) return run;

  const copy = hasResult ? copyPass(folder, run) : undefined;
  discardReport(run.folder);
  return copy;
}

/** Yields the run of each pass, until the plan is done, its time is up, or a pass has tested nothing. */
export async function* soakPasses(
  request: PassRequest & { readonly seed: number; readonly signal: AbortSignal },
  plan: SoakPlan,
): AsyncGenerator<SubjectRun> {
  const { brokers, budgetMs, record } = plan;
  const endMs = performance.now() + (budgetMs ?? Infinity);
  let { rounds, kills, records } = plan;
  let folder: string | undefined;

  for (let number = 1; ; number++) {
    const progress = new PassProgress(request.signal, request.timeoutScale);
    const ms = budgetMs === undefined ? Infinity : Math.min(endMs - performance.now(), longestPassMs);
    const roundsNow = Math.min(rounds, mostRounds);
    const hasLoad = kills > 0 || records > 0;
    const roundsMs = hasLoad ? (1 - shareOfLoad) * ms : ms;
    const parts = Math.max(1, Math.ceil(records / mostRecordsInPass));
    const load: LoadPlan = {
      faults: Math.max(1, Math.ceil(kills / parts)),
      records: Math.ceil(records / parts),
      ...(budgetMs !== undefined && { ms: roundsNow > 0 ? shareOfLoad * ms : ms }),
      end: request.signal,
      record,
      tell: (line) => progress.note(line),
    };
    const loaded = brokers === undefined ? loadCase(load) : killsCase(brokers, load);
    const cases = [
      ...(roundsNow > 0 ? [limited(roundsOn(brokers!), roundsNow, roundsMs, progress)] : []),
      ...(hasLoad ? [loaded] : []),
    ];

    const pass = { ...request, seed: request.seed + number - 1, signal: progress.signal };
    const run = await (folder === undefined
      ? runOnly(pass, cases, progress)
      : runLaterPass(pass, cases, progress, folder));
    if (run === undefined) return;
    if (folder === undefined) discardPasses(run.folder);
    folder ??= run.folder;
    yield run;

    const done = run.report?.cases.find(({ caseId }) => caseId === loaded.id)?.vacuity.got;
    rounds -= roundsNow;
    // `done` has the counters of the load. If it ended at a known failure before it counted anything,
    // subtract the planned numbers, or it would be repeated for ever.
    kills -= done?.rounds || load.faults;
    records -= done?.records || load.records;
    const isDone = rounds <= 0 && kills <= 0 && records <= 0;
    if (isDone || endMs - performance.now() < shortestPassMs) return;

    const kept = copyPass(join(passesFolder(folder), `${number}`), run);
    progress.note(`The report of pass ${number} stays in ${kept.folder}.`);
  }
}
