/** Where the workload reports to. A case, a model and a soak each provide it. */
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

export interface Judge
  extends Pick<
    CaseContext,
    'client' | 'cluster' | 'config' | 'topicName' | 'offers' | 'enforces' | 'leaveOut' | 'recentExchanges'
  > {
  /** After a difference the state of a partition or client is unknown. It may throw. */
  readonly check: Check;
  /** For a response that changes nothing. */
  readonly advise: Check;
  /** Reads until `isDone` accepts the value, and returns the last one for a check. */
  eventually<Value>(read: () => Promise<Value>, isDone: (value: Value) => boolean): Promise<Value>;
}
