/**
 * One run of a scenario: the cluster, how far the steps are, and the actions so far, from which a link
 * repeats the run.
 *
 * Units   virtual milliseconds.
 */
import type { Action, TimedAction } from './actions.ts';
import { LiveCluster, TICK_MS } from './live-cluster.ts';
import { isQuiet, type Scenario, STEP_LIMIT_MS, type Step } from './scenario.ts';
import type { ClusterView } from './view.ts';

/** A run ends here, so that repeating it from a link takes seconds at most. */
export const LONGEST_RUN_MS = 300_000;
export const MOST_ACTIONS = 300;
/** One frame of play passes at most so much time while only routine messages are on their way. */
const QUIET_FRAME_MS = 100;

export interface SessionView extends ClusterView {
  /** The number of steps that have begun. */
  readonly steps: number;
  readonly isInStep: boolean;
  /** After the last step: which of the scenario's results the cluster shows. */
  readonly outcome: 'result' | 'without rule' | 'other' | undefined;
  readonly actions: readonly TimedAction[];
  readonly isOver: boolean;
  readonly traceHash: string;
}

export class Session {
  readonly cluster: LiveCluster;
  readonly #scenario: Scenario;
  readonly #actions: TimedAction[] = [];
  #steps = 0;
  /** When the current step began. */
  #stepMs: number | undefined;
  #outcome: SessionView['outcome'];

  constructor(scenario: Scenario) {
    this.#scenario = scenario;
    this.cluster = new LiveCluster(scenario.setup);
  }

  get view(): SessionView {
    return {
      ...this.cluster.view,
      steps: this.#steps,
      isInStep: this.#stepMs !== undefined,
      outcome: this.#outcome,
      actions: [...this.#actions],
      isOver: this.#isOver,
      traceHash: this.cluster.traceHash,
    };
  }

  perform(action: Action): void {
    const step = this.#scenario.steps[this.#steps];
    const isNext = action[0] === 'next';
    if (this.#isOver || (isNext && (step === undefined || this.#stepMs !== undefined))) return;
    this.#actions.push({ atMs: this.cluster.nowMs, action });
    if (isNext) this.#begin(step!);
    else this.cluster.perform(action);
  }

  #begin({ actions }: Step): void {
    this.#steps += 1;
    this.#stepMs = this.cluster.nowMs;
    for (const each of typeof actions === 'function' ? actions(this.cluster.view) : actions)
      this.cluster.perform(each);
  }

  /** Passes the time of one frame: little while a message is on its way. It ends early with a step. */
  frame(): void {
    const [untilMs, wasInStep] = [this.cluster.nowMs + QUIET_FRAME_MS, this.#stepMs !== undefined];
    this.#tickWhile(
      () =>
        this.cluster.nowMs < untilMs &&
        isQuiet(this.cluster.view) &&
        wasInStep === (this.#stepMs !== undefined),
    );
  }

  /** Passes time until the next event, or the next message that is not routine, but at most a second. */
  stepTime(): void {
    const lastOf = ({ events, messages }: ClusterView): unknown[] => [
      events.at(-1),
      messages.findLast(({ isRoutine }) => !isRoutine)?.id,
    ];
    const [untilMs, before] = [this.cluster.nowMs + 1_000, lastOf(this.cluster.view)];
    this.#tickWhile(
      () =>
        this.cluster.nowMs < untilMs && lastOf(this.cluster.view).every((last, at) => last === before[at]),
    );
  }

  finishStep(): void {
    if (this.#stepMs !== undefined) this.#tickWhile(() => this.#stepMs !== undefined);
  }

  /** Runs steps until this many have ended. */
  finishSteps(count: number): void {
    this.finishStep();
    for (let begun = this.#steps; begun < count; begun++) {
      this.perform(['next']);
      this.finishStep();
    }
  }

  /** Repeats a run. */
  replay(actions: readonly TimedAction[], untilMs: number): void {
    const reach = (ms: number): void => {
      if (this.cluster.nowMs < ms) this.#tickWhile(() => this.cluster.nowMs + TICK_MS <= ms);
    };
    for (const { atMs, action } of actions) {
      reach(atMs);
      // A link of an earlier version may have given the step less time.
      if (action[0] === 'next') this.finishStep();
      this.perform(action);
    }
    reach(untilMs);
  }

  get #isOver(): boolean {
    return this.cluster.nowMs >= LONGEST_RUN_MS || this.#actions.length >= MOST_ACTIONS;
  }

  /** At least one tick. */
  #tickWhile(goesOn: () => boolean): void {
    do {
      if (this.#isOver) return;
      this.cluster.tick();
      this.#endStepIfDone();
    } while (goesOn());
  }

  #endStepIfDone(): void {
    if (this.#stepMs === undefined) return;
    const { steps, result, rule } = this.#scenario;
    const { view } = this.cluster;
    const isDone = steps[this.#steps - 1]!.until(view, this.#stepMs) && isQuiet(view);
    if (!isDone && view.nowMs < this.#stepMs + STEP_LIMIT_MS) return;
    this.#stepMs = undefined;
    if (this.#steps < steps.length) return;
    if (result.holds(view)) this.#outcome = 'result';
    else this.#outcome = rule?.without.holds(view) ? 'without rule' : 'other';
  }
}
