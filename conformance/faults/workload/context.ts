/**
 * What the workload needs from the test that runs it: a client, the cluster, and a place to report its
 * checks. A case reports each failure at once, whereas a model first shrinks its scenario, so each has its
 * own.
 */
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
   * Compares a value after whose difference the state is unknown. That ends the run of a scenario, unless
   * both are errors that refuse the request.
   */
  readonly check: Check;
  /**
   * Compares a value of a SHOULD, or of a response that changes nothing. The work goes on, so that it hides
   * no other failure.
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
