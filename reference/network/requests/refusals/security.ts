/** Error responses to requests that change or list ACLs, quotas, SCRAM credentials and delegation tokens. */
import type { Refusals } from './refusal.ts';

/** In KRaft mode the controller handles these requests. */
export type SecurityChange =
  | 'CreateAcls'
  | 'DeleteAcls'
  | 'AlterClientQuotas'
  | 'AlterUserScramCredentials'
  | 'CreateDelegationToken'
  | 'RenewDelegationToken'
  | 'ExpireDelegationToken';

export const securityChangeRefusals: Refusals<SecurityChange> = {
  CreateAcls: ({ creations }, error) => ({ results: creations.map(() => error) }),
  DeleteAcls: ({ filters }, error) => ({ filterResults: filters.map(() => error) }),
  AlterClientQuotas: ({ entries }, error) => ({
    entries: entries.map(({ entity }) => ({ entity, ...error })),
  }),
  AlterUserScramCredentials: ({ deletions, upsertions }, error) => {
    const users = new Set([...deletions, ...upsertions].map(({ name }) => name));
    return { results: [...users].sort().map((user) => ({ user, ...error })) };
  },
  CreateDelegationToken: (_body, { errorCode }) => ({
    errorCode,
    issueTimestampMs: -1,
    expiryTimestampMs: -1,
    maxTimestampMs: -1,
  }),
  RenewDelegationToken: (_body, { errorCode }) => ({ errorCode }),
  ExpireDelegationToken: (_body, { errorCode }) => ({ errorCode }),
};

export const securityListRefusals: Refusals<'DescribeClientQuotas' | 'DescribeUserScramCredentials'> = {
  DescribeClientQuotas: (_body, error) => ({ ...error, entries: null }),
  DescribeUserScramCredentials: ({ users }, error) => ({ ...error, results: (users ?? []).map(() => error) }),
};
