/**
 * A test may pass although a part of it did not run, for example because the subject lacks an API or the time
 * was over. Such a part is a gap, and the result lists it. judging/verdict/gap-rules.ts says what follows
 * from each cause.
 */

import type { RequirementId } from '../../spec/requirements/index.ts';
import type { Consequence } from './checks/meaning.ts';

export type GapCause =
  // The subject lacks an API, a setting or a fault, or does not serve it.
  | 'not-offered'
  // The part would meet a known bug of the tested release of Apache Kafka.
  | 'known-bug'
  // The time has ended, or a parameter has shortened the test.
  | 'time'
  // The test has tried to bring a situation about, and it did not occur.
  | 'not-occurred'
  // The test has seen a wrong answer, and could not decide whether it is a violation.
  | 'undecided';

export interface Gap {
  readonly cause: GapCause;
  /** A noun phrase with its reason, as in `12 of 63 steps, for lack of time`. */
  readonly text: string;
  /** The requirements that the test cannot meet without this part. */
  readonly requirements: readonly string[];
  /**
   * For the cause `undecided`: the clause that the wrong answer would violate, and its effect on an
   * application.
   */
  readonly clause?: number;
  readonly consequence?: Consequence;
  /** The id of the bug that was avoided. */
  readonly knownBug?: string;
  /** It concerns the whole test, and the run cannot pass without that. */
  readonly isRequired?: true;
}

export const isUndecided = ({ cause }: Gap): boolean => cause === 'undecided';

/**
 * Says in the result that a part of the test did not run. `requirements` are those that the test cannot meet
 * without it: none if the part only makes the test stricter, or `all` that the case declares. With
 * `isRequired` the run is undecided, as after a fault that has missed its moment.
 */
export type NoteGap = (
  cause: Exclude<GapCause, 'known-bug'>,
  text: string,
  requirements: readonly RequirementId[] | 'all',
  options?: Pick<Gap, 'isRequired'>,
) => void;

/** Collects the gaps of one attempt, each of them once. */
export class Gaps {
  readonly #declared: readonly string[];
  readonly #byText = new Map<string, Gap>();

  /** `declared` are the requirements of the case. */
  constructor(declared: readonly string[]) {
    this.#declared = declared;
  }

  get all(): Gap[] {
    return [...this.#byText.values()];
  }

  readonly add = (gap: Gap): void => {
    const earlier = this.#byText.get(gap.text)?.requirements ?? [];
    this.#byText.set(gap.text, { ...gap, requirements: [...new Set([...earlier, ...gap.requirements])] });
  };

  readonly note: NoteGap = (cause, text, concerned, options) => {
    const requirements = concerned === 'all' ? this.#declared : concerned;
    this.add({ cause, text, requirements, ...options });
  };
}
