/**
 * The steps of a run as a report shows them: as they were drawn, unless the model says what they have sent.
 */
import type { Step } from './model.ts';

export class ShownSteps {
  readonly #steps: Step[] = [];
  /**
   * What `replace` does. The requests before the first step are the same in every run, and a fault is shown
   * as it was drawn.
   */
  #mode: 'ignore' | 'replace' | 'add' = 'ignore';

  get steps(): Step[] {
    return [...this.#steps];
  }

  /**
   * Adds the step that is about to be run. The requests that it shows replace it, unless it is a fault.
   */
  begin(step: Step, isFault: boolean): void {
    this.#steps.push(step);
    this.#mode = isFault ? 'ignore' : 'replace';
  }

  /** Ends the current step. Further requests belong to the last checks. */
  end(): void {
    this.#mode = 'add';
  }

  readonly replace = (...sent: readonly Step[]): void => {
    if (this.#mode === 'ignore') return;
    if (this.#mode === 'replace') this.#steps.pop();
    this.#mode = 'add';
    this.#steps.push(...sent);
  };
}
