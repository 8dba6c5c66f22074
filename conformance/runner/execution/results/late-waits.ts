/**
 * A test may wait a minute for a new leader that never comes, and the run may end before it does. So a wait
 * that has lasted longer than a failover is printed at once, and a run whose time ends while one is open is
 * undecided.
 *
 * A wait is open until its state comes or its attempt ends. It counts only if it can fail an enforced MUST.
 */
import { type RequirementId, requirements } from '../../../../spec/requirements/index.ts';
import type { CaseDefinition } from '../../../case.ts';
import type { WaitWatcher } from '../../../driver/waits.ts';
import { isEnforced } from '../../../judging/claims.ts';
import type { OpenWait } from '../../../judging/report.ts';
import { usualWaitMsOf } from '../../background-work.ts';
import type { RunOptions } from '../run-options.ts';

export class LateWaits {
  readonly #options: RunOptions;
  readonly #open = new Set<OpenWait>();
  #isClosed = false;

  constructor(options: RunOptions) {
    this.#options = options;
  }

  get open(): OpenWait[] {
    return [...this.#open];
  }

  /**
   * Returns the watcher of one test, which records and reports its late waits if they concern an enforced
   * MUST. A wait gets the facts of its time, because its test may never have a result.
   */
  watcherFor(definition: CaseDefinition, test: string, factsNow?: () => OpenWait['facts']): WaitWatcher {
    const { subject, timeoutScale, claims, listener } = this.#options;
    const canFail = (id: RequirementId): boolean =>
      requirements[id].level === 'MUST' && isEnforced(requirements[id], claims);
    return {
      lateMs: usualWaitMsOf(definition, subject) * Math.max(1, timeoutScale),
      noteLate: ({ requirement, text }) => {
        const ids = requirement === undefined ? definition.checks : [requirement as RequirementId];
        const facts = subject.clock === 'real' && factsNow?.();
        const wait = { test, requirements: ids.filter(canFail), text, ...(facts && { facts }) };
        if (wait.requirements.length > 0 && !this.#isClosed) {
          this.#open.add(wait);
          listener.late?.(wait);
        }
        return () => void this.#open.delete(wait);
      },
    };
  }

  /** Reports no further wait. A case that the end of the run has cut off may still be waiting. */
  close(): void {
    this.#isClosed = true;
  }

  /** Closes the late waits of a test whose attempt has ended. */
  noteEnded(test: string): void {
    for (const wait of this.#open) if (wait.test === test) this.#open.delete(wait);
  }
}
