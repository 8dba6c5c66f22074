/**
 * Spends less time on each further failure once a run has failed in several cases. A correct broker never gets there.
 *
 * Shape   a case then waits for a state 15 seconds longer than the whole case takes on a correct broker, which includes the timers that
 *         it sets. Waits after a fault stay as they are. The limit arrives with the answers of the clock, so that it reaches the cases
 *         that are already waiting, and is in their histories.
 * Units   real milliseconds.
 */
import type { CaseDefinition } from '../../case.ts';
import type { Subject } from '../../driver/operations.ts';
import { statedWaitMsOf } from '../background-work.ts';
import { recordedDurations } from '../durations.ts';
import { disturbances } from '../execution/case-subject.ts';
import type { RunOptions } from '../execution/run-options.ts';
import { hasFailed, isLate } from '../judging/attempts.ts';
import type { CaseResult } from '../result.ts';
import { isOwnCase } from '../suite.ts';
import { valuesOf } from './passes.ts';

const leastFailedCases = 5;
const marginMs = 15_000;
/** The time of a long case is that of its faults or its many steps, and not that of one timer. */
const oneStepMs = 10_000;

export class FailedRun {
  readonly #options: RunOptions;
  readonly #failed = new Set<string>();

  constructor(options: RunOptions) {
    this.#options = options;
  }

  get areMany(): boolean {
    return this.#failed.size >= leastFailedCases;
  }

  /** A missed deadline does not count: the broker may only be slow. */
  note(result: CaseResult): void {
    if (hasFailed(result) && !isLate(result) && !result.knownFault) this.#failed.add(result.caseId);
  }

  /** The subject for one attempt of the case. */
  subjectFor(definition: CaseDefinition, subject: Subject): Subject {
    if (!this.#options.mayHurry || subject.clock === 'virtual' || isOwnCase(definition.id)) return subject;
    const usualMs = recordedDurations.of(definition.id) / valuesOf(definition, this.#options.claims.release);
    const timersMs = definition.destructive || definition.isDrawn ? Math.min(usualMs, oneStepMs) : usualMs;
    const waitMs = Math.ceil(Math.max(marginMs + timersMs, 2 * statedWaitMsOf(definition, subject)));
    let isAfterFault = false;
    const call: Subject['call'] = async (operation, args) => {
      isAfterFault ||= disturbances.includes(operation);
      const answer = await subject.call(operation, args);
      if (!this.areMany || !operation.startsWith('time.') || !('ok' in answer)) return answer;
      return { ok: { ...answer.ok, hurry: isAfterFault ? {} : { waitMs } } };
    };
    return { ...subject, call };
  }
}
