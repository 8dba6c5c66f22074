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
  CreateAcls: ({ creations }, fault) => ({ results: creations.map(() => fault) }),
  DeleteAcls: ({ filters }, fault) => ({ filterResults: filters.map(() => fault) }),
  AlterClientQuotas: ({ entries }, fault) => ({
    entries: entries.map(({ entity }) => ({ entity, ...fault })),
  }),
  AlterUserScramCredentials: ({ deletions, upsertions }, fault) => {
    const users = new Set([...deletions, ...upsertions].map(({ name }) => name));
    return { results: [...users].sort().map((user) => ({ user, ...fault })) };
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
  DescribeClientQuotas: (_body, fault) => ({ ...fault, entries: null }),
  DescribeUserScramCredentials: ({ users }, fault) => ({ ...fault, results: (users ?? []).map(() => fault) }),
};
