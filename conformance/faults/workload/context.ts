/**
 * What the *workload*, the clients that run during faults, needs from its test: a client, the cluster, and a
 * place to report its checks. A case reports each failure at once, whereas a model first shrinks its
 * scenario, so each of them implements these interfaces in its own way.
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
   * Compares a value that must be right for the test to know the state of the cluster. A difference ends the
   * run of a scenario, unless both values are errors that refuse the request.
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
