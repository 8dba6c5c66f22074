/**
 * Valid parts of the requests about ACLs, quotas, SCRAM credentials and delegation tokens, from which extreme
 * ones are made.
 */
import { saltedPassword } from '../../conformance/driver/sasl/scram.ts';
import type { ApiName } from '../../spec/protocol/api-keys.ts';

/** It has ACLs, quotas, a SCRAM credential and a token. */
export const USER = 'user1';
export const SCRAM_PASSWORD = 'secret';

export const SECURITY_APIS: readonly ApiName[] = [
  ...(['CreateAcls', 'DeleteAcls', 'DescribeAcls', 'AlterClientQuotas', 'DescribeClientQuotas'] as const),
  ...([
    'AlterUserScramCredentials',
    'DescribeUserScramCredentials',
    'SaslHandshake',
    'SaslAuthenticate',
  ] as const),
  ...([
    'CreateDelegationToken',
    'RenewDelegationToken',
    'ExpireDelegationToken',
    'DescribeDelegationToken',
  ] as const),
];

const [topic, group, cluster, transactionalId] = [2, 3, 4, 5];
const [match, literal, prefixed] = [2, 3, 4];
const [any, all, read, describe] = [1, 2, 3, 8];
const [deny, allow] = [2, 3];

const acl = (resourceType: number, resourceName: string, operation = all, permissionType = allow) => ({
  resourceType,
  resourceName,
  resourcePatternType: resourceName === 'ord' ? prefixed : literal,
  principal: `User:${USER}`,
  host: '*',
  operation,
  permissionType,
});

/** ACLs that allow some topics of a request, and refuse others. */
export const ACLS = [
  acl(topic, 'ord'),
  acl(topic, 'tables', describe),
  acl(topic, 'new', read, deny),
  acl(group, 'classic'),
  acl(transactionalId, '*'),
  acl(cluster, 'kafka-cluster', describe),
];

const salt = new Uint8Array(16);
export const CREDENTIAL = {
  name: USER,
  mechanism: 1,
  iterations: 4_096,
  salt,
  saltedPassword: saltedPassword('SCRAM-SHA-256', SCRAM_PASSWORD, salt, 4_096),
};

export const QUOTAS = [
  'producer_byte_rate',
  'consumer_byte_rate',
  'request_percentage',
  'controller_mutation_rate',
].map((key) => ({ key, value: key.endsWith('byte_rate') ? 100 : 0.01, remove: false }));

/** A struct that has all fields of a sample takes their values. */
export const SECURITY_SAMPLES: readonly Readonly<Record<string, unknown>>[] = [
  ...ACLS,
  ...[match, literal, any].map((patternTypeFilter) => ({
    resourceTypeFilter: topic,
    resourceNameFilter: 'orders',
    patternTypeFilter,
    principalFilter: null,
    hostFilter: null,
    operation: any,
    permissionType: any,
  })),
  ...[USER, 'extreme', null].flatMap((entityName) =>
    ['user', 'client-id'].map((entityType) => ({ entityType, entityName })),
  ),
  { entityType: 'ip', entityName: '10.0.0.1' },
  ...[...QUOTAS, { key: 'connection_creation_rate', value: 1 }].map(({ key, value }) => ({ key, value })),
  ...[USER, null].map((name) => ({ entityType: 'user', matchType: name === null ? 2 : 0, match: name })),
  CREDENTIAL,
  ...[1, 2].map((mechanism) => ({ name: USER, mechanism })),
  { principalType: 'User', principalName: USER },
  { ownerPrincipalType: 'User', ownerPrincipalName: USER },
];
