/**
 * A model: what a client may expect of one mechanism after any sequence of requests.
 *
 * Shape   `begin` makes the topics and an empty state. Each kind of step sends requests, compares the answers with the state through
 *         `stage.check`, and changes the state. A step that the state does not allow does nothing.
 */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import { type Field, type Fields, oneOf, recordOf, type ValuesOf } from './fields.ts';

/** What a model uses of the subject. */
export interface Stage extends Pick<CaseContext, 'client' | 'cluster' | 'topicName' | 'untestable'> {
  /** Ends the scenario if the two differ. */
  check(requirement: RequirementId, what: string, actual: unknown, expected: unknown): void;
  /** The common version of the API that is nearest to the wanted one. */
  version(api: string, wanted: number): number;
}

export interface StepKind<State> {
  /** How many steps of this kind a drawn scenario has. */
  readonly count: number;
  readonly fields: Fields;
  perform(state: State, values: never): Promise<void>;
}

export interface Model<State = unknown> {
  readonly name: string;
  /** What it shows, in one sentence. */
  readonly why: string;
  readonly checks: readonly RequirementId[];
  readonly apis: Readonly<Record<string, number>>;
  readonly since?: string;
  /** Two correct brokers may answer the same steps differently, so that `ktck compare` leaves it out. */
  readonly hasFreeAnswers?: boolean;
  readonly steps: Readonly<Record<string, StepKind<State>>>;
  /** Steps that stop or kill a broker, and the requirements that only they check. */
  readonly faults?: {
    readonly checks: readonly RequirementId[];
    readonly steps: Readonly<Record<string, StepKind<State>>>;
  };
  begin(stage: Stage): Promise<State>;
  /** The checks after the last step. */
  end(state: State): Promise<void>;
}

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

export const kindsOf = ({ steps, faults }: Model): Model['steps'] => ({ ...steps, ...faults?.steps });

export const stepField = (name: string, { fields }: StepKind<unknown>): Field<Step> =>
  recordOf({ do: oneOf(name), ...fields });

/** A step in a line of a report. */
export function stepText({ do: kind, ...values }: Step): string {
  const shown = JSON.stringify(values).replaceAll('"', '').slice(1, -1);
  return `${kind}(${shown.replaceAll(',', ', ').replaceAll(':', ': ')})`;
}
