/**
 * How far a run is: its results so far, those that are to come, and the cases that are running.
 *
 * Shape   a case is planned with an estimate of its results, until its parameters are known, so no total is shown.
 *         The rest of the time follows from the planned times
 *         of the cases that are done. It is shown only while it agrees with an earlier estimate and nothing has failed, because
 *         failures wait for deadlines.
 * Units   real milliseconds.
 */

import type { CaseResult } from '../result.ts';
import { caseName } from '../result.ts';
import { counted, someOf } from './phrases.ts';

/** An estimate from less than this share of the work is worth nothing. */
const leastShare = 0.25;
/** By how much of the remaining time the estimated end may have moved in the last quarter of the run. */
const mostDrift = 0.2;
const shownCases = 2;

interface Count {
  /** For all its results. */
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
  readonly #estimates: { readonly atMs: number; readonly endMs: number }[] = [];

  /** A case that cannot run has no results here. */
  plan(caseId: string, results: number, ms?: number): void {
    const count = this.#countOf(caseId);
    count.planned = results;
    count.ms = ms ?? count.ms;
  }

  /** The run ends at this time at the latest. */
  limit(ms: number): void {
    this.#limitMs = ms;
  }

  started(name: string): void {
    this.#running.add(name);
  }

  ended(name: string): void {
    this.#running.delete(name);
  }

  judged({ caseId, axes }: CaseResult): void {
    this.ended(caseName(caseId, axes));
    const count = this.#countOf(caseId);
    this.#done++;
    // A skipped case is no part of the planned work.
    if (count.planned > 0) count.done++;
  }

  /** For example `120 tests done (15 %), 1 failed (LOG-012), 45 s, about 3 min left; running log/killed and 7 more`. */
  line(elapsedMs: number): string {
    const counts = [...this.#cases.values()];
    const sum = (of: (count: Count) => number): number => counts.reduce((all, each) => all + of(each), 0);
    const done = sum((count) => count.done);
    const total = sum((count) => Math.max(count.done, count.planned));
    const doneMs = sum((count) => count.planned && count.ms * Math.min(1, count.done / count.planned));
    const share = doneMs / sum((count) => count.planned && count.ms);
    const percent =
      total > 0 && this.#limitMs === undefined ? ` (${Math.floor((100 * done) / total)} %)` : '';
    const violated = [...new Set(this.failed.values())];
    const parts = [
      `${counted(this.#done, 'test')} done${percent}`,
      `${this.failed.size} failed${violated.length > 0 ? ` (${someOf(violated, 2)})` : ''}`,
      timeText(elapsedMs),
      ...(done < total ? this.#timeLeft(elapsedMs, share) : []),
    ];
    return `${parts.join(', ')}${this.#runningText()}`;
  }

  #timeLeft(elapsedMs: number, share: number): string[] {
    if (this.#limitMs !== undefined)
      return [`at most ${timeText(Math.max(0, this.#limitMs - elapsedMs))} left`];
    const endMs = elapsedMs / share;
    const earlier = this.#estimates.findLast(({ atMs }) => atMs <= 0.75 * elapsedMs);
    if (elapsedMs >= 1.05 * (this.#estimates.at(-1)?.atMs ?? 0))
      this.#estimates.push({ atMs: elapsedMs, endMs });
    const isSteady = earlier && Math.abs(endMs - earlier.endMs) <= mostDrift * (endMs - elapsedMs);
    return isSteady && share >= leastShare && this.failed.size === 0
      ? [`about ${timeText(endMs - elapsedMs)} left`]
      : [];
  }

  /** Those that have been running longest. */
  #runningText(): string {
    const names = [...this.#running];
    const more = names.length > shownCases ? ` and ${names.length - shownCases} more` : '';
    return names.length === 0 ? '' : `; running ${names.slice(0, shownCases).join(', ')}${more}`;
  }

  #countOf(caseId: string): Count {
    const count = this.#cases.get(caseId) ?? {
      ms: 0,
      planned: 0,
      done: 0,
    };
    this.#cases.set(caseId, count);
    return count;
  }
}

const timeText = (ms: number): string =>
  ms < 120_000 ? `${Math.round(ms / 1000)} s` : `${Math.round(ms / 60_000)} min`;
