/**
 * If a broker never elects a leader, every test that waits for one would take its whole deadline. So a run
 * waits in full only once for the state that a requirement promises.
 *
 * A requirement is *overdue* when a test has violated it after a full wait, and that result is final. Later
 * tests wait less for it. A shortened wait can fail nothing but an overdue requirement: with any other
 * outcome the test runs again and waits in full.
 */
import type { CaseDefinition } from '../../../case.ts';
import type { Waits } from '../../../driver/subject/subject.ts';
import { thresholds } from '../../../driver/thresholds.ts';
import type { EndedWait, Overdue } from '../../../driver/waits.ts';
import { isViolation } from '../../../judging/diagnosis/checks.ts';
import type { CaseResult } from '../../../judging/result.ts';
import { caseName } from '../../../judging/result.ts';

export class OverdueStates {
  readonly #leastMs: number;
  readonly #overdue = new Set<string>();
  /** By requirement, the longest time after which its state has come. */
  readonly #longestMs = new Map<string, number>();
  /** By the name of a test, the requirements whose waits have timed out. */
  readonly #missed = new Map<string, (string | undefined)[]>();

  constructor(stated: Waits = {}) {
    this.#leastMs = Math.max(thresholds.overdueMs, ...Object.values(stated).map((ms) => 2 * ms));
  }

  /** By overdue requirement, how long later tests wait for its state. */
  get limits(): Overdue {
    const limitMsOf = (id: string): number => Math.max(this.#leastMs, 2 * (this.#longestMs.get(id) ?? 0));
    return Object.fromEntries([...this.#overdue].map((id) => [id, limitMsOf(id)]));
  }

  /** Records how long the successful waits of an attempt took, and which of its full waits have timed out. */
  noteAttempt(name: string, { checks }: CaseDefinition, waits: readonly EndedWait[]): void {
    for (const { requirement, ms } of waits.filter(({ outcome }) => outcome === 'reached'))
      for (const id of requirement ? [requirement] : checks)
        this.#longestMs.set(id, Math.max(ms, this.#longestMs.get(id) ?? 0));
    const missed = waits.filter(({ outcome, ms }) => outcome === 'timed-out' && ms > this.#leastMs);
    this.#missed.set(
      name,
      missed.map(({ requirement }) => requirement),
    );
  }

  /**
   * Marks as overdue the requirements that a final result violates after a full wait, except by a known bug.
   */
  noteResult({ caseId, axes, checks, knownFault }: CaseResult): void {
    const missed = knownFault ? [] : (this.#missed.get(caseName(caseId, axes)) ?? []);
    for (const { req } of checks.filter(isViolation)) if (missed.includes(req)) this.#overdue.add(req);
  }
}

/** Whether the test has only failed what a full wait has shown before, so that it needs no repetition. */
export const isOverdue = ({ verdict, checks }: CaseResult, overdue: Overdue): boolean =>
  verdict === 'fail' && checks.filter(isViolation).every(({ req }) => req in overdue);
