/** The steps of a run that could not be performed, and what follows for written and for drawn scenarios. */
import { CaseEnded } from '../../driver/endings.ts';
import { type Step, stepsText } from './model.ts';

export interface SkippedStep {
  /** Its index in the scenario. */
  readonly at: number;
  readonly step: Step;
  /** The reason as a clause, as in `the library does not offer log.truncate`. */
  readonly why: string;
}

/**
 * Ends a scenario that a user has written down as inconclusive if one of its steps was skipped, because a
 * pass would then say nothing about that step.
 */
export function requireAllPerformed([first, ...others]: readonly SkippedStep[]): void {
  if (first === undefined) return;

  const { at, step, why } = first;
  const more =
    others.length === 0 ? '' : `; neither was step ${others.map((each) => each.at + 1).join(', ')}`;
  const reason = `step ${at + 1}, ${stepsText([step])}, was not performed, because ${why}${more}`;
  throw new CaseEnded({ kind: 'inconclusive', cause: 'not-reached', reason });
}

/** Finds the kinds of steps that drawn scenarios had, and that were skipped every time. */
export class StepCoverage {
  readonly #performed = new Set<string>();
  /** By kind, the reason for the last skip. */
  readonly #reasons = new Map<string, string>();

  /**
   * For each such kind a phrase like `the step truncate, because the library does not offer log.truncate`.
   */
  get neverPerformed(): string[] {
    return [...this.#reasons]
      .filter(([kind]) => !this.#performed.has(kind))
      .map(([kind, why]) => `the step ${kind}, because ${why}`);
  }

  /** Notes that a step was performed, or with `why` that it was skipped. */
  note({ do: kind }: Step, why?: string): void {
    if (why === undefined) this.#performed.add(kind);
    else this.#reasons.set(kind, why);
  }
}
