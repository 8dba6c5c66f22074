/**
 * The form of a model: what a client may expect of one mechanism after any sequence of requests.
 * `scenario.ts` explains how it is run.
 *
 * `begin` makes the topics and an empty state. Each kind of step sends requests, compares the answers with
 * the state through `context.check`, and changes the state. A step that the state does not allow does
 * nothing, and one that the subject does not allow calls `context.skipStep`.
 */

import type { WithClause } from '../../../spec/requirements/clauses.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext, CaseDefinition } from '../../case.ts';
import type { Compared, Meaning } from '../../driver/checks/meaning.ts';
import type { Comparisons } from '../../faults/workload/comparisons.ts';
import type { WorkloadContext } from '../../faults/workload/context.ts';
import { type Field, type Fields, oneOf, recordOf, type ValuesOf } from './fields.ts';

/**
 * The context of one run on a broker. A model uses its steps in place of `random`, which is not saved with a
 * scenario. Say in the last argument of a check what it compares: the run then goes on after a refusal with
 * another `error`, and a loss is not shrunk to a milder failure.
 */
export interface ScenarioContext extends CaseContext, Comparisons, Pick<WorkloadContext, 'eventually'> {
  /** The common version of the API that is nearest to the wanted one. */
  version(api: string, wanted: number): number;
  /** Checks a value that a broker may reach with a delay. */
  reaches(
    requirement: WithClause<RequirementId>,
    what: string,
    read: () => Promise<unknown>,
    expected: unknown,
    meaning?: Meaning | Compared,
  ): Promise<void>;
  /** Makes a report show these requests in place of the current step. Without any, the step is not shown. */
  showAs(...sent: readonly Step[]): void;
  /**
   * Says that the current step cannot be performed. A saved scenario then does not pass, and that of a
   * failure lacks the step. `instead` are the steps to which the part that has run amounts.
   */
  skipStep(why: string, ...instead: readonly Step[]): void;
  /** Whether the scenario has a step that disturbs a broker. */
  readonly hasFaults: boolean;
  /**
   * Settings for a topic with one replica, with which its acknowledged records survive the faults of the
   * scenario (RCV-001).
   */
  readonly durable: Readonly<Record<string, string>>;
}

export interface StepKind<State> {
  /** How many steps of this kind a drawn scenario has. */
  readonly count: number;
  readonly fields: Fields;
  /** A report shows a fault as it was drawn. With this flag it shows what the step passes to `showAs`. */
  readonly showsRequests?: boolean;
  perform(state: State, values: never): Promise<void>;
}

export type StepKinds<State> = Readonly<Record<string, StepKind<State>>>;

export interface Model<State = unknown>
  extends Pick<CaseDefinition, 'why' | 'checks' | 'since' | 'nodes' | 'needs' | 'waitsFor' | 'isOpenEnded'> {
  readonly name: string;
  readonly apis: Readonly<Record<string, number>>;
  readonly steps: StepKinds<State>;
  /** Steps that stop, kill or pause a broker, and the requirements that only they check. */
  readonly faults?: Pick<CaseDefinition, 'checks' | 'optionalConfig'> & {
    readonly steps: StepKinds<State>;
    /** Its topics have `context.durable`. If the subject refuses that, each kill becomes a clean stop. */
    readonly needsFlush?: boolean;
    /** The number of faults that the short form of the case keeps, for a model whose faults take long. */
    readonly inShortForm?: number;
  };
  /**
   * For a model with long steps: the attempts of shrinking, the new starts after a failure, and the real time
   * after which a drawn scenario is cut short.
   */
  readonly limits?: { readonly attempts: number; readonly newStarts: number; readonly lastStepMs: number };
  /**
   * For a model whose failures outlast its topics: `ktck fuzz` shrinks them after its run, with a new
   * cluster for each attempt.
   */
  readonly attemptsOnNewClusters?: number;
  /**
   * @internal Further requirements that it checks. They get no verdict unless they fail, and do not select
   * it.
   */
  readonly mayViolate?: CaseDefinition['checks'];
  begin(context: ScenarioContext): Promise<State>;
  /** @internal Whether the remaining steps cannot be run. */
  isOver?(state: State): boolean;
  /** The checks after the last step. */
  end(state: State): Promise<void>;
  /** Brings back the brokers that a failed scenario has left stopped or paused. */
  restore?(state: State): Promise<void>;
  /** Deletes the topics of a run, unless the final read of the runner needs them. */
  discard?(state: State): Promise<unknown>;
}

/** What is needed to draw, run, shrink and save steps, on a broker or on a library. */
export type AnyModel<State = unknown> = Pick<
  Model<State>,
  'name' | 'steps' | 'faults' | 'limits' | 'isOver' | 'end' | 'restore' | 'discard'
>;

/** Defines a kind of step: how often a scenario has it, its drawn fields, and what it does. */
export const stepKind = <State, Of extends Fields>(
  count: number,
  fields: Of,
  perform: (state: State, values: ValuesOf<Of>) => Promise<void>,
): StepKind<State> => ({ count, fields, perform });

/** `do` names the kind. */
export type Step = { readonly do: string } & Readonly<Record<string, unknown>>;

/** Source  spec/schemas/scenario.schema.json */
export interface Scenario {
  readonly schemaVersion: 1;
  readonly model: string;
  readonly steps: readonly Step[];
}

/** Wraps steps in the form in which a scenario is saved. */
export const scenarioOf = ({ name }: AnyModel, steps: readonly Step[]): Scenario => ({
  schemaVersion: 1,
  model: name,
  steps,
});

/** All kinds of steps of a model, with its faults. */
export const kindsOf = ({ steps, faults }: AnyModel): Model['steps'] => ({ ...steps, ...faults?.steps });

/** Whether any of the steps is a fault. */
export const hasFaults = (model: AnyModel, steps: readonly Step[]): boolean =>
  steps.some((step) => !Object.hasOwn(model.steps, step.do));

export const isKill = (step: Step): boolean => step.do.startsWith('kill') || step.how === 'kill';

/** Replaces the kill in a step by a clean stop. */
export const withCleanStop = (step: Step): Step => ({
  ...step,
  do: step.do.replace(/^kill/, 'stop'),
  ...(step.how === 'kill' && { how: 'clean' }),
});

/** Returns the field that draws a whole step of this kind. */
export const stepField = (name: string, { fields }: StepKind<unknown>): Field<Step> =>
  recordOf({ do: oneOf(name), ...fields });

function stepText({ do: kind, ...values }: Step): string {
  const shown = JSON.stringify(values).replaceAll('"', '').slice(1, -1);
  return `${kind}(${shown.replaceAll(',', ', ').replaceAll(':', ': ')})`;
}

const shownSteps = 12;

/** The steps in a line of a report; of many only the last. */
export function stepsText(steps: readonly Step[]): string {
  const earlier = steps.length > shownSteps ? [`${steps.length - shownSteps} earlier steps`] : [];
  return [...earlier, ...steps.slice(-shownSteps).map(stepText)].join('; ') || 'no step';
}
