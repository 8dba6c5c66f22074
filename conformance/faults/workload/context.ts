/** Where the workload reports to. A case and a model each provide it. */
import type { WithClause } from '../../../spec/requirements/clauses.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import type { Compared, Meaning } from '../../driver/checks/meaning.ts';

export type Check = (
  requirement: WithClause<RequirementId>,
  what: string,
  actual: unknown,
  expected: unknown,
  meaning?: Meaning | Compared,
) => void;

/** What the workload and the models use in place of `expect`. */
export interface Checks {
  /**
   * After a difference the state is unknown. It ends the play of a model, unless both are errors that refuse
   * the request.
   */
  readonly check: Check;
  /**
   * For a SHOULD, or a response that changes nothing: the work goes on, so that it hides no other failure.
   */
  readonly advise: Check;
}

export interface WorkloadContext
  extends Checks,
    Pick<
      CaseContext,
      'client' | 'cluster' | 'config' | 'topicName' | 'offers' | 'enforces' | 'noteGap' | 'recentExchanges'
    > {
  /** Reads until `isDone` accepts the value, and returns the last one for a check. */
  eventually<Value>(read: () => Promise<Value>, isDone: (value: Value) => boolean): Promise<Value>;
}
