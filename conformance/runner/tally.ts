/**
 * How far a run is: its results so far, those that are to come, and the cases that are running.
 *
 * Shape   a case is planned with an estimate of its results, until its axes are known. The rest of the time follows from the planned times
 *         of the cases that are done.
 * Units   real milliseconds.
 */
import { caseName } from './case-result.ts';
import type { CaseResult } from './result.ts';

/** An estimate from less than this share of the work is worth nothing. */
const leastShare = 0.03;
const shownCases = 3;

interface Count {
  /** For all its results. */
  ms: number;
  /** The time limit of one result. */
  limitMs: number;
  planned: number;
  done: number;
}

export class Tally {
  failed = 0;
  readonly #cases = new Map<string, Count>();
  /** In the order of their starts. */
  readonly #running = new Set<string>();
  #limitMs = Number.POSITIVE_INFINITY;

  /** A case that cannot run has no results here. */
  plan(caseId: string, results: number, ms?: number, limitMs?: number): void {
    const count = this.#countOf(caseId);
    count.planned = results;
    count.ms = ms ?? count.ms;
    count.limitMs = limitMs ?? count.limitMs;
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
    this.#countOf(caseId).done++;
  }

  /** For example `120 of 800 done, 2 failed, 45 s, about 3 min left; running log/killed and 7 more`. */
  line(elapsedMs: number): string {
    const counts = [...this.#cases.values()];
    const sum = (of: (count: Count) => number): number => counts.reduce((all, each) => all + of(each), 0);
    const done = sum((count) => count.done);
    const total = sum((count) => Math.max(count.done, count.planned));
    const doneMs = sum((count) => count.planned && count.ms * Math.min(1, count.done / count.planned));
    const share = doneMs / sum((count) => count.planned && count.ms);
    const mostMs = sum((count) =>
      count.planned > count.done ? (count.planned - count.done) * count.limitMs : 0,
    );
    const leftMs = Math.min(
      (elapsedMs * (1 - share)) / share,
      mostMs,
      Math.max(0, this.#limitMs - elapsedMs),
    );
    const parts = [
      sum((count) => count.planned) > 0 ? `${done} of ${total} done` : `${done} done`,
      `${this.failed} failed`,
      timeText(elapsedMs),
      ...(share >= leastShare && done < total ? [`about ${timeText(leftMs)} left`] : []),
    ];
    return `${parts.join(', ')}${this.#runningText()}`;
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
      limitMs: Number.POSITIVE_INFINITY,
      planned: 0,
      done: 0,
    };
    this.#cases.set(caseId, count);
    return count;
  }
}

const timeText = (ms: number): string =>
  ms < 120_000 ? `${Math.round(ms / 1000)} s` : `${Math.round(ms / 60_000)} min`;
