/**
 * Runs the same cases again and again, each run with another seed, until one fails or the time is up.
 *
 * Shape   the first run always runs to its end, so that every case has run once. A later one is cut off
 *         when the time is up and the cases that were running then have their verdicts: one of them may be
 *         shrinking a failure.
 * Units   real milliseconds.
 */

import { asTyped } from '../../conformance/driver/as-typed.ts';
import type { CaseResult } from '../../conformance/judging/result.ts';
import { caseName } from '../../conformance/judging/result.ts';
import { assess } from '../../conformance/judging/verdict/assessment.ts';
import { isSkipped } from '../../conformance/judging/verdict/first-tests.ts';
import { Progress } from '../../conformance/reports/progress.ts';
import { type Screen, standardScreen } from '../../conformance/reports/terminal.ts';
import { timeIsUp } from '../../conformance/runner/execution/run-stop.ts';
import type { Shard } from '../../conformance/runner/scheduling/shards.ts';
import { harmlessLines } from '../../conformance/wire/harmless.ts';
import { quoted } from '../../spec/protocol/shell-word.ts';
import { endingText } from './run-ending.ts';
import { type RunRequest, runSubject } from './run-subject.ts';
import { shrinkOnNewClusters } from './shrink-on-new-clusters.ts';

export interface Fuzzing {
  readonly request: Omit<RunRequest, 'progress' | 'seed'>;
  readonly firstSeed: number;
  readonly shard: Shard;
  readonly timeMs: number;
  /** The screen on which the results are printed. */
  readonly screen: Screen;
}

export interface Fuzzed {
  readonly exitCode: number;
  /** Cases of the last run are still running, and may wait for minutes. */
  readonly wasCutOff: boolean;
}

const failed = 1;
/**
 * The exit code of a run in which a known failure did not occur. It is ignored, because not every seed causes
 * that failure.
 */
const knownFailureGone = 3;

/** Returns the seed of a run. The shards take the seeds in turn. */
const seedOf = ({ firstSeed, shard }: Fuzzing, run: number): number =>
  firstSeed + shard.index - 1 + (run - 1) * shard.count;

/** Calls `end` once the time is up and each case that began before has its verdict. */
class TimedProgress extends Progress {
  readonly #begunInTime = new Set<string>();
  readonly #endMs: number;
  readonly #end: () => void;

  constructor(endMs: number, end: () => void) {
    super(standardScreen());
    this.#endMs = endMs;
    this.#end = end;
  }

  /** Also notes a test that has begun before the time was up. */
  override started(name: string): void {
    super.started(name);
    if (performance.now() < this.#endMs) this.#begunInTime.add(name);
  }

  /** Also ends the run once the time is up and the tests that began in time have ended. */
  override judged(result: CaseResult): void {
    super.judged(result);
    this.#begunInTime.delete(caseName(result.caseId, result.axes));
    if (performance.now() >= this.#endMs && this.#begunInTime.size === 0) this.#end();
  }
}

/** Runs the selected cases with one new seed after the other, until one fails or the time is up. */
export async function fuzzRuns(fuzzing: Fuzzing): Promise<Fuzzed> {
  const { request, timeMs, screen } = fuzzing;
  const endMs = performance.now() + timeMs;
  const limit = new AbortController();
  const limited = AbortSignal.any([...(request.signal ? [request.signal] : []), limit.signal]);
  let passed = 0;
  for (let run = 1; ; run++) {
    const seed = seedOf(fuzzing, run);
    const progress = new TimedProgress(endMs, () => limit.abort(timeIsUp));
    const outcome = await runSubject({
      ...request,
      seed,
      progress,
      wholeUntilMs: endMs,
      ...(run > 1 ? { signal: limited } : {}),
    });
    const results = outcome.report?.cases ?? [];
    const wasCutOff = outcome.report?.footer.complete === false;
    const isTimeUp = run > 1 && limit.signal.aborted && !request.signal?.aborted;
    // A run that is cut off by the time does not count as incomplete.
    const { exitCode: judged, exitReason = '' } = outcome.report
      ? assess({ ...outcome.report, ...(isTimeUp && { footer: {} }) }, { needsResult: run === 1 })
      : isTimeUp
        ? assess({ cases: [] }, { needsResult: false })
        : outcome.summary;
    const { pass } = outcome.summary.counts;
    passed += pass;
    screen.write(
      `Run ${run}, seed ${seed}: ${pass} passed${isTimeUp && wasCutOff ? ' before the time was up' : ''}\n`,
    );
    if (run === 1) screen.write(notPlayedText(results));
    if (judged !== 0 && judged !== knownFailureGone) {
      screen.write(
        endingText({ ...outcome, summary: { ...outcome.summary, exitCode: judged, exitReason } }, screen),
      );
      if (judged === failed) screen.write(baselineAdvice(outcome.folder, request.known?.path));
      await shrinkOnNewClusters({ ...request, seed, progress: new Progress(standardScreen()) }, outcome);
      return { exitCode: judged, wasCutOff };
    }
    if (!isTimeUp && performance.now() < endMs) continue;
    screen.write(`\n${passed} passed in ${run} ${run === 1 ? 'run' : 'runs'}; exit 0\n`);
    return { exitCode: 0, wasCutOff };
  }
}

/** Says how to accept the failures, so that fuzzing can go on past them. */
function baselineAdvice(folder: string, file: string | undefined): string {
  const flag = file === undefined ? '' : ` --baseline ${quoted(file)}`;
  const then = file === undefined ? ', and add --baseline ktck.baseline.yaml' : '';
  return `To keep fuzzing past these failures, accept them with ${asTyped(`ktck baseline update ${quoted(folder)}${flag}`)}${then}\n`;
}

/** Lists the skipped cases with their reasons. */
function notPlayedText(results: readonly CaseResult[]): string {
  const lines = results
    .filter(isSkipped)
    .map(
      ({ caseId, reason }) => `  ${caseId} was skipped: ${reason ?? 'none of its requirements applies'}\n`,
    );
  return harmlessLines([...new Set(lines)].join(''));
}
