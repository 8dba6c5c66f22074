/**
 * Counts the finished, failed and running tests for the line of progress. The number of tests of a case is
 * only estimated until its parameters are known. So only a quick run shows a total. Other runs show a
 * percentage of the recorded times of the cases, if there are any.
 *
 * Units   real milliseconds.
 */

import type { CaseResult } from '../judging/result.ts';
import { caseName } from '../judging/result.ts';
import { counted, someOf } from './phrases.ts';

const shownCases = 1;

interface Count {
  /** The expected time of all its tests. */
  ms: number;
  planned: number;
  done: number;
}

export class Tally {
  /** The failed tests, each with a requirement that it violates. */
  readonly failed = new Map<string, string>();
  #done = 0;
  readonly #cases = new Map<string, Count>();
  /** In the order of their starts. */
  readonly #running = new Set<string>();
  #limitMs: number | undefined;
  /** The tests that have ended, and await no retry. Only a run with a known total has this set. */
  #ended: Set<string> | undefined;
  /** The tests without a result that have had to wait for a retry. */
  readonly #retried = new Set<string>();

  /** Records how many results a case will have, and its expected time. A case that cannot run has none. */
  plan(caseId: string, results: number, ms?: number): void {
    const count = this.#countOf(caseId);
    count.planned = results;
    count.ms = ms ?? count.ms;
  }

  /** Sets the time at which the run ends at the latest. */
  limit(ms: number): void {
    this.#limitMs = ms;
  }

  /** From now on the planned results are shown as the total. */
  showTotal(): void {
    this.#ended = new Set();
  }

  /** Records that a test is running. */
  started(name: string): void {
    this.#running.add(name);
  }

  /** Records that a test is no longer running. */
  ended(name: string): void {
    if (this.#running.delete(name)) this.#ended?.add(name);
  }

  /** Records that a test which has ended is not done yet. */
  awaitsRetry(name: string): void {
    if (this.#ended?.delete(name)) this.#retried.add(name);
  }

  /** Counts a test as done. */
  judged({ caseId, axes }: CaseResult): void {
    const name = caseName(caseId, axes);
    this.ended(name);
    if (this.#retried.delete(name)) this.#ended?.add(name);
    const count = this.#countOf(caseId);
    this.#done++;
    // A skipped case is no part of the planned work.
    if (count.planned > 0) count.done++;
  }

  /**
   * Formats the progress, such as `120 tests done (15 %), 1 failed (LOG-012), 45 s; running log/killed and 7
   * more`.
   */
  line(elapsedMs: number): string {
    const counts = [...this.#cases.values()];
    const sum = (of: (count: Count) => number): number => counts.reduce((all, each) => all + of(each), 0);
    const doneMs = sum((count) => count.planned && count.ms * Math.min(1, count.done / count.planned));
    const totalMs = sum((count) => count.planned && count.ms);
    const percent =
      totalMs > 0 && this.#limitMs === undefined && !this.#ended
        ? ` (${Math.floor((100 * doneMs) / totalMs)} %)`
        : '';
    const violated = [...new Set(this.failed.values())];
    const total = sum(({ planned }) => planned);
    const done = this.#ended
      ? `${Math.min(total, this.#ended.size)} of ${counted(total, 'test')}`
      : counted(this.#done, 'test');
    const parts = [
      `${done} done${percent}`,
      `${this.failed.size} failed${violated.length > 0 ? ` (${someOf(violated, 2)})` : ''}`,
      timeText(elapsedMs),
      ...(this.#limitMs === undefined
        ? []
        : [`at most ${timeText(Math.max(0, this.#limitMs - elapsedMs))} left`]),
    ];
    return `${parts.join(', ')}${this.#runningText()}`;
  }

  /** Names the tests that have been running longest. */
  #runningText(): string {
    const names = [...this.#running];
    const more = names.length > shownCases ? ` and ${names.length - shownCases} more` : '';
    return names.length === 0 ? '' : `; running ${names.slice(0, shownCases).join(', ')}${more}`;
  }

  /** Returns the counters of a case, and creates them on first use. */
  #countOf(caseId: string): Count {
    return this.#cases.getOrInsert(caseId, { ms: 0, planned: 0, done: 0 });
  }
}

const timeText = (ms: number): string =>
  ms < 120_000 ? `${Math.round(ms / 1000)} s` : `${Math.round(ms / 60_000)} min`;
