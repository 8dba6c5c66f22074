/**
 * Plays the steps of a scenario on a subject, until an answer differs from the model.
 *
 * Shape   `attempt` is part of all names, so that each attempt has new topics, groups and transactional ids.
 */
import { isDeepStrictEqual } from 'node:util';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import { kindsOf, type Model, type Stage, type Step } from './model.ts';

/** An answer that the model does not allow. */
export class Violation extends Error {
  override readonly name = 'Violation';
  readonly requirement: RequirementId;
  readonly actual: unknown;
  readonly expected: unknown;
  /** The steps up to the one that got the answer. */
  steps: readonly Step[] = [];

  constructor(requirement: RequirementId, what: string, actual: unknown, expected: unknown) {
    super(what);
    this.requirement = requirement;
    this.actual = actual;
    this.expected = expected;
  }
}

export interface Play {
  readonly model: Model;
  readonly steps: readonly Step[];
  readonly attempt: number;
  /** Called before each step with its index, and before the last checks with the number of steps. */
  readonly beforeStep?: (index: number) => void;
}

type Surroundings = Pick<CaseContext, 'client' | 'cluster' | 'topicName' | 'untestable'>;

export async function playSteps(context: Surroundings, play: Play): Promise<Violation | undefined> {
  const { model, steps, attempt, beforeStep } = play;
  const kinds = kindsOf(model);
  let begun = 0;
  try {
    const state = await model.begin(stageOf(context, attempt));
    for (const step of steps) {
      beforeStep?.(begun);
      begun += 1;
      await kinds[step.do]!.perform(state, step as never);
    }
    beforeStep?.(begun);
    await model.end(state);
    return undefined;
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    error.steps = steps.slice(0, begun);
    return error;
  }
}

const stageOf = ({ client, cluster, topicName, untestable }: Surroundings, attempt: number): Stage => ({
  client,
  cluster,
  untestable,
  topicName: (suffix = 't') => topicName(`${attempt}-${suffix}`),
  check(requirement, what, actual, expected) {
    if (!isDeepStrictEqual(actual, expected)) throw new Violation(requirement, what, actual, expected);
  },
  version: (api, wanted) => client.version(api, Math.max(wanted, client.versions(api)?.min ?? 0)),
});
