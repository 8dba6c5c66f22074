/**
 * Runs the same cases again and again, each round with another seed, until one fails or the time is up.
 *
 * Shape   the first round always runs to its end, so that every case has run once. A later one is cut off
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
  /** For the results. */
  readonly screen: Screen;
}

export interface Fuzzed {
  readonly exitCode: number;
  /** Cases of the last round are still running, and may wait for minutes. */
  readonly wasCutOff: boolean;
}

const failed = 1;
/** The exit code of a known failure that did not occur, which says nothing about one seed. */
const knownFailureGone = 3;

/** Shards take the seeds in turn. */
const seedOf = ({ firstSeed, shard }: Fuzzing, round: number): number =>
  firstSeed + shard.index - 1 + (round - 1) * shard.count;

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

  /** Also ends the round once the time is up and the tests that began in time have ended. */
  override judged(result: CaseResult): void {
    super.judged(result);
    this.#begunInTime.delete(caseName(result.caseId, result.axes));
    if (performance.now() >= this.#endMs && this.#begunInTime.size === 0) this.#end();
  }
}

/** Runs the selected cases with one new seed after the other, until one fails or the time is up. */
export async function fuzzRounds(fuzzing: Fuzzing): Promise<Fuzzed> {
  const { request, timeMs, screen } = fuzzing;
  const endMs = performance.now() + timeMs;
  const limit = new AbortController();
  const limited = AbortSignal.any([...(request.signal ? [request.signal] : []), limit.signal]);
  let passed = 0;
  for (let round = 1; ; round++) {
    const seed = seedOf(fuzzing, round);
    const progress = new TimedProgress(endMs, () => limit.abort(timeIsUp));
    const outcome = await runSubject({
      ...request,
      seed,
      progress,
      wholeUntilMs: endMs,
      ...(round > 1 ? { signal: limited } : {}),
    });
    const results = outcome.report?.cases ?? [];
    const wasCutOff = outcome.report?.footer.complete === false;
    const isTimeUp = round > 1 && limit.signal.aborted && !request.signal?.aborted;
    // A round that ends with the time is no incomplete run.
    const { exitCode: judged, exitReason = '' } = outcome.report
      ? assess({ ...outcome.report, ...(isTimeUp && { footer: {} }) }, { needsResult: round === 1 })
      : isTimeUp
        ? assess({ cases: [] }, { needsResult: false })
        : outcome.summary;
    const { pass } = outcome.summary.counts;
    passed += pass;
    screen.write(
      `Round ${round}, seed ${seed}: ${pass} passed${isTimeUp && wasCutOff ? ' before the time was up' : ''}\n`,
    );
    if (round === 1) screen.write(notPlayedText(results));
    if (judged !== 0 && judged !== knownFailureGone) {
      screen.write(
        endingText({ ...outcome, summary: { ...outcome.summary, exitCode: judged, exitReason } }, screen),
      );
      if (judged === failed) screen.write(baselineAdvice(outcome.folder, request.known?.path));
      await shrinkOnNewClusters({ ...request, seed, progress: new Progress(standardScreen()) }, outcome);
      return { exitCode: judged, wasCutOff };
    }
    if (!isTimeUp && performance.now() < endMs) continue;
    screen.write(`\n${passed} passed in ${round} ${round === 1 ? 'round' : 'rounds'}; exit 0\n`);
    return { exitCode: 0, wasCutOff };
  }
}

/** Says how to accept the failures, so that fuzzing can go on past them. */
function baselineAdvice(folder: string, file: string | undefined): string {
  const update = `ktck baseline update ${quoted(folder)}${file === undefined ? '' : ` --baseline ${quoted(file)}`}`;
  const then = file === undefined ? ', and add --baseline ktck.baseline.yaml' : '';
  return `To keep fuzzing past these failures, accept them with ${asTyped(update)}${then}\n`;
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
