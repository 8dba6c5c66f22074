/**
 * The data of the case `migration/both-stores`: the znodes that exist before the migration copies them to the
 * metadata log, and the requests that change them afterwards, each with the znodes that must result.
 * "Entities" are settings, quotas, credentials, ACLs and delegation tokens.
 */

import { BROKER, DELETE, SET, TOPIC } from '../../testkit/admin/configs.ts';
import { ofClient, set } from '../../testkit/security/quotas.ts';
import { deletion, upsertion } from '../../testkit/security/scram-credentials.ts';
import type { Tree } from '../../wire/tree.ts';
import { credential, readers, settings, token } from './stored-cluster.ts';

/**
 * The ids of the fake brokers. The migration waits for `awaited` as long as it is registered in ZooKeeper.
 */
export const [a, b, awaited] = [901, 902, 903];

/**
 * The entities before the migration, by the path of their znode. The case has a cluster of its own, so the
 * topic names need no prefix.
 */
export const firstEntities = {
  '/config/topics/states': settings({ 'retention.ms': '1000001', 'segment.ms': '1000002' }),
  '/config/brokers/<default>': settings({ 'log.retention.ms': '1000003' }),
  [`/config/brokers/${a}`]: settings({ 'log.retention.ms': '1000004' }),
  '/config/users/ann': settings({ producer_byte_rate: '1000005', 'SCRAM-SHA-256': credential(4_097) }),
  '/config/users/CN%3Dbob': settings({
    'SCRAM-SHA-256': credential(4_098),
    'SCRAM-SHA-512': credential(4_099),
  }),
  '/config/users/ann/clients/app': settings({ consumer_byte_rate: '1000006', producer_byte_rate: '1000007' }),
  '/config/clients/app': settings({ consumer_byte_rate: '1000008' }),
  '/config/ips/10.0.0.1': settings({ connection_creation_rate: '1009' }),
  '/kafka-acl/Topic/states': readers('ann', 'bob'),
  '/kafka-acl-extended/prefixed/Topic/sta': readers('ann'),
  '/delegation_token/tokens/one': token('one', 8_000_000_000_001),
  '/delegation_token/tokens/two': token('two', 8_000_000_000_002),
};

/** The partitions of the topic `states`, each in another state. */
export const states = [
  { replicas: [a, b], leader: a, leaderEpoch: 7 },
  { replicas: [b, a], leader: b, leaderEpoch: 3, isr: [b], isRecovering: true },
  { replicas: [b, a], leader: a, leaderEpoch: 2 },
];

export const settingOf = (
  resourceType: number,
  resourceName: string,
  name: string,
  value: string | null,
): Tree => ({
  resourceType,
  resourceName,
  configs: [{ name, configOperation: value === null ? DELETE : SET, value }],
});

const [literal, prefixed] = [3, 4];
const mayRead = { operation: 3, permissionType: 3 };

const reader = (user: string, resourceName: string, resourcePatternType: number): Tree => ({
  resourceType: TOPIC,
  resourceName,
  resourcePatternType,
  principal: `User:${user}`,
  host: '*',
  ...mayRead,
});

const aclsOf = (user: string): Tree => ({
  resourceTypeFilter: TOPIC,
  resourceNameFilter: null,
  patternTypeFilter: literal,
  principalFilter: `User:${user}`,
  hostFilter: null,
  ...mayRead,
});

/** Each request, and the znodes that it changes. */
export const entityChanges = [
  {
    id: 'MIG-010',
    api: 'IncrementalAlterConfigs',
    body: {
      resources: [
        settingOf(TOPIC, 'states', 'retention.ms', '2000001'),
        settingOf(TOPIC, 'moving', 'retention.ms', '2000002'),
        settingOf(BROKER, '', 'log.roll.ms', '2000003'),
        settingOf(BROKER, `${a}`, 'log.retention.ms', null),
        settingOf(BROKER, `${b}`, 'log.retention.ms', '2000004'),
      ],
    },
    znodes: {
      '/config/topics/states': settings({ 'retention.ms': '2000001', 'segment.ms': '1000002' }),
      '/config/topics/moving': settings({ 'retention.ms': '2000002' }),
      '/config/brokers/<default>': settings({ 'log.retention.ms': '1000003', 'log.roll.ms': '2000003' }),
      [`/config/brokers/${a}`]: settings({}),
      [`/config/brokers/${b}`]: settings({ 'log.retention.ms': '2000004' }),
    },
  },
  {
    id: 'QTA-033',
    api: 'AlterClientQuotas',
    body: {
      entries: [
        set({ user: 'ann' }, { consumer_byte_rate: 2_000_005 }),
        set({ user: 'ann', ...ofClient('app') }, { producer_byte_rate: null }),
        set({ user: 'carl', ...ofClient('app') }, { producer_byte_rate: 2_000_006 }),
        set({ ip: '10.0.0.1' }, { connection_creation_rate: 2_007 }),
      ],
    },
    znodes: {
      '/config/users/ann': settings({
        producer_byte_rate: '1000005',
        consumer_byte_rate: '2000005',
        'SCRAM-SHA-256': credential(4_097),
      }),
      '/config/users/ann/clients/app': settings({ consumer_byte_rate: '1000006' }),
      '/config/users/carl/clients/app': settings({ producer_byte_rate: '2000006' }),
      '/config/ips/10.0.0.1': settings({ connection_creation_rate: '2007' }),
    },
  },
  {
    id: 'AUN-042',
    api: 'AlterUserScramCredentials',
    body: () => ({
      upsertions: [
        upsertion('ann', 'SCRAM-SHA-256', 'secret', 4_100),
        upsertion('dora', 'SCRAM-SHA-512', 'secret'),
      ],
      deletions: [deletion('CN=bob', 'SCRAM-SHA-256')],
    }),
    znodes: {
      '/config/users/ann': settings({
        producer_byte_rate: '1000005',
        consumer_byte_rate: '2000005',
        'SCRAM-SHA-256': credential(4_100),
      }),
      '/config/users/CN%3Dbob': settings({ 'SCRAM-SHA-512': credential(4_099) }),
      '/config/users/dora': settings({ 'SCRAM-SHA-512': credential(4_096) }),
    },
  },
  {
    id: 'ACL-028',
    api: 'CreateAcls',
    body: { creations: [reader('carl', 'sta', prefixed), reader('carl', 'later', literal)] },
    znodes: {
      '/kafka-acl-extended/prefixed/Topic/sta': readers('ann', 'carl'),
      '/kafka-acl/Topic/later': readers('carl'),
    },
  },
  {
    id: 'ACL-028',
    api: 'DeleteAcls',
    body: { filters: [aclsOf('bob')] },
    znodes: { '/kafka-acl/Topic/states': readers('ann') },
  },
] as const;
