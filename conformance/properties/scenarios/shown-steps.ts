/**
 * The steps of a scenario as a report shows them. A step appears as it was drawn, unless the model replaces
 * it by the requests that it has really sent.
 */
import type { Step } from './model.ts';

export class ShownSteps {
  readonly #steps: Step[] = [];
  /**
   * What `replace` does with requests: drop them, put them in place of the current step, or add them. It
   * drops those before the first step, which are the same in every run, and those of a fault.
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
