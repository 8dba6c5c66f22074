/**
 * The requests of the model `administration` about quotas, credentials and ACLs, and those that every cluster
 * refuses. An *entry* is one of these, reduced to a number that can be set and read back. A `Manner` says
 * whether a request is valid, only validated, or has a flaw for which it must be refused.
 *
 * A null removes the entry. All requests name a client, user or node that does not exist.
 */
import { configDefinitions } from '../../../../spec/protocol/configs.ts';
import { newestRelease } from '../../../../spec/protocol/releases.ts';
import { noNode } from '../../../driver/security/foreign-changes.ts';
import { allow, filterFor } from '../../../testkit/security/acls.ts';
import { matchName, quotaEntry, quotaFilter } from '../../../testkit/security/quotas.ts';
import { credentialDeletion, credentialUpsertion } from '../../../testkit/security/scram-credentials.ts';
import type { Api, RequestOf } from '../../../wire/messages.ts';
import { type AdminState, isValid, type Manner, type Outcome, timeoutMs } from './admin-state.ts';

export interface Entry {
  /** The APIs that change the entry, and the one that describes it. */
  readonly apis: readonly Api[];
  readonly values: readonly number[];
  send(admin: AdminState, value: number | null, manner: Manner): Promise<Outcome>;
  /** Reads the entry at a broker; `undefined` without a response. */
  read(admin: AdminState, node: number): Promise<number | null | undefined>;
}

/** A name that no client of the case uses. */
const nameIn = ({ context }: AdminState): string => context.topicName('nobody');

/** Defines how one client quota is changed and read. */
function quota(key: string, type: 'client-id' | 'ip'): Entry {
  const entityName = (admin: AdminState): string => (type === 'ip' ? '127.0.0.9' : nameIn(admin));
  return {
    apis: ['AlterClientQuotas', 'DescribeClientQuotas'],
    values: [1_000_000, 2_000_000],
    async send(admin, value, manner) {
      const values = { [key]: value, ...(manner === 'refused' && { no_such_quota: 1 }) };
      const body = {
        entries: [quotaEntry({ [type]: entityName(admin) }, values)],
        validateOnly: manner === 'validated',
      };
      return await admin.send('AlterClientQuotas', body, { manner });
    },
    async read(admin, node) {
      const body = { components: [quotaFilter(type, matchName, entityName(admin))], strict: true };
      const response = await admin.brokers.ask(node, 'DescribeClientQuotas', 0, body);
      return response && (response.entries?.[0]?.values.find((each) => each.key === key)?.value ?? null);
    },
  };
}

/** Lists the quotas of clients or of addresses as named values that the model can change and describe. */
const quotasOf = (scope: 'quotaUser' | 'quotaIp', type: 'client-id' | 'ip'): [string, Entry][] =>
  [...configDefinitions(newestRelease).scopes[scope]!.keys()].map((key) => [
    `the quota ${key}`,
    quota(key, type),
  ]);

const credential: Entry = {
  apis: ['AlterUserScramCredentials', 'DescribeUserScramCredentials'],
  values: [4_096, 4_097],
  async send(admin, value, manner) {
    const [user, mechanism] = [nameIn(admin), 'SCRAM-SHA-256'] as const;
    // A user may be named only once in a request.
    const deletions = value === null || !isValid(manner) ? [credentialDeletion(user, mechanism)] : [];
    const upsertions =
      value !== null || !isValid(manner)
        ? [credentialUpsertion(user, mechanism, 'secret', value ?? 4_096)]
        : [];
    return await admin.send(
      'AlterUserScramCredentials',
      { upsertions, deletions },
      { manner: asFlaw(manner) },
    );
  },
  async read(admin, node) {
    const response = await admin.brokers.ask(node, 'DescribeUserScramCredentials', 0, {
      users: [{ name: nameIn(admin) }],
    });
    return response && (response.results[0]?.credentialInfos[0]?.iterations ?? null);
  },
};

/** An ACL that affects no client of the case. */
const aclIn = (admin: AdminState) =>
  allow({ principal: `User:${nameIn(admin)}` }, 'Read', 'Topic', nameIn(admin));

const acl: Entry = {
  apis: ['CreateAcls', 'DeleteAcls', 'DescribeAcls'],
  values: [1],
  async send(admin, value, manner) {
    if (value === null && isValid(manner))
      return await admin.send('DeleteAcls', { filters: [filterFor(aclIn(admin))] });
    // The operation 1, "any", is only for filters.
    const creations = [{ ...aclIn(admin), ...(!isValid(manner) && { operation: 1 }) }];
    return await admin.send('CreateAcls', { creations }, { manner: asFlaw(manner) });
  },
  async read(admin, node) {
    const { brokers } = admin;
    const response = await brokers.call(node, 'DescribeAcls', filterFor(aclIn(admin)));
    return response && (response.resources[0]?.acls.length || null);
  },
};

/** Reduces every invalid manner of sending to `refused`. */
export const asFlaw = (manner: Manner): Manner => (isValid(manner) ? manner : 'refused');

/** All entries, by their names in messages. */
export const entries: Readonly<Record<string, Entry>> = {
  ...Object.fromEntries([...quotasOf('quotaUser', 'client-id'), ...quotasOf('quotaIp', 'ip')]),
  'the iterations of a SCRAM credential': credential,
  'the number of ACLs of a user': acl,
};

const otherCluster = {
  clusterId: 'another-cluster',
  voterId: noNode,
  voterDirectoryId: 'AAAAAAAAAAAAAAAAAAAAAg',
};
const noToken = new Uint8Array(32);

/** A valid request of these APIs would change what the cluster is, or needs a login. */
export const refusedRequests: { readonly [Name in Api]?: RequestOf<Name> } = {
  UpdateFeatures: { timeoutMs, featureUpdates: [{ feature: 'no.such.feature', maxVersionLevel: 1 }] },
  UnregisterBroker: { brokerId: noNode },
  AddRaftVoter: { ...otherCluster, timeoutMs, listeners: [] },
  RemoveRaftVoter: otherCluster,
  CreateDelegationToken: { renewers: [], maxLifetimeMs: 1n },
  RenewDelegationToken: { hmac: noToken, renewPeriodMs: 1n },
  ExpireDelegationToken: { hmac: noToken, expiryTimePeriodMs: -1n },
};
