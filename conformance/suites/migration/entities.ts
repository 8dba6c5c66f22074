/**
 * The data of the case `migration/both-stores`: the znodes that exist before the migration copies them to the
 * metadata log, and the requests that change them afterwards, each with the znodes that must result.
 * "Entities" are settings, quotas, credentials, ACLs and delegation tokens.
 */

import { BROKER, DELETE, SET, TOPIC } from '../../testkit/admin/configs.ts';
import { clientEntity, quotaEntry } from '../../testkit/security/quotas.ts';
import { credentialDeletion, credentialUpsertion } from '../../testkit/security/scram-credentials.ts';
import type { Tree } from '../../wire/tree.ts';
import { readAclZnode, settingsZnode, storedCredential, tokenZnode } from './stored-cluster.ts';

/**
 * The ids of the fake brokers. The migration waits for `awaitedBroker` as long as it is registered in
 * ZooKeeper.
 */
export const [brokerA, brokerB, awaitedBroker] = [901, 902, 903];

/**
 * The entities before the migration, by the path of their znode. The case has a cluster of its own, so the
 * topic names need no prefix.
 */
export const firstEntities = {
  '/config/topics/states': settingsZnode({ 'retention.ms': '1000001', 'segment.ms': '1000002' }),
  '/config/brokers/<default>': settingsZnode({ 'log.retention.ms': '1000003' }),
  [`/config/brokers/${brokerA}`]: settingsZnode({ 'log.retention.ms': '1000004' }),
  '/config/users/ann': settingsZnode({
    producer_byte_rate: '1000005',
    'SCRAM-SHA-256': storedCredential(4_097),
  }),
  '/config/users/CN%3Dbob': settingsZnode({
    'SCRAM-SHA-256': storedCredential(4_098),
    'SCRAM-SHA-512': storedCredential(4_099),
  }),
  '/config/users/ann/clients/app': settingsZnode({
    consumer_byte_rate: '1000006',
    producer_byte_rate: '1000007',
  }),
  '/config/clients/app': settingsZnode({ consumer_byte_rate: '1000008' }),
  '/config/ips/10.0.0.1': settingsZnode({ connection_creation_rate: '1009' }),
  '/kafka-acl/Topic/states': readAclZnode('ann', 'bob'),
  '/kafka-acl-extended/prefixed/Topic/sta': readAclZnode('ann'),
  '/delegation_token/tokens/one': tokenZnode('one', 8_000_000_000_001),
  '/delegation_token/tokens/two': tokenZnode('two', 8_000_000_000_002),
};

/** The partitions of the topic `states`, each in another state. */
export const partitionStates = [
  { replicas: [brokerA, brokerB], leader: brokerA, leaderEpoch: 7 },
  { replicas: [brokerB, brokerA], leader: brokerB, leaderEpoch: 3, isr: [brokerB], isRecovering: true },
  { replicas: [brokerB, brokerA], leader: brokerA, leaderEpoch: 2 },
];

export const configResource = (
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
        configResource(TOPIC, 'states', 'retention.ms', '2000001'),
        configResource(TOPIC, 'moving', 'retention.ms', '2000002'),
        configResource(BROKER, '', 'log.roll.ms', '2000003'),
        configResource(BROKER, `${brokerA}`, 'log.retention.ms', null),
        configResource(BROKER, `${brokerB}`, 'log.retention.ms', '2000004'),
      ],
    },
    znodes: {
      '/config/topics/states': settingsZnode({ 'retention.ms': '2000001', 'segment.ms': '1000002' }),
      '/config/topics/moving': settingsZnode({ 'retention.ms': '2000002' }),
      '/config/brokers/<default>': settingsZnode({ 'log.retention.ms': '1000003', 'log.roll.ms': '2000003' }),
      [`/config/brokers/${brokerA}`]: settingsZnode({}),
      [`/config/brokers/${brokerB}`]: settingsZnode({ 'log.retention.ms': '2000004' }),
    },
  },
  {
    id: 'QTA-033',
    api: 'AlterClientQuotas',
    body: {
      entries: [
        quotaEntry({ user: 'ann' }, { consumer_byte_rate: 2_000_005 }),
        quotaEntry({ user: 'ann', ...clientEntity('app') }, { producer_byte_rate: null }),
        quotaEntry({ user: 'carl', ...clientEntity('app') }, { producer_byte_rate: 2_000_006 }),
        quotaEntry({ ip: '10.0.0.1' }, { connection_creation_rate: 2_007 }),
      ],
    },
    znodes: {
      '/config/users/ann': settingsZnode({
        producer_byte_rate: '1000005',
        consumer_byte_rate: '2000005',
        'SCRAM-SHA-256': storedCredential(4_097),
      }),
      '/config/users/ann/clients/app': settingsZnode({ consumer_byte_rate: '1000006' }),
      '/config/users/carl/clients/app': settingsZnode({ producer_byte_rate: '2000006' }),
      '/config/ips/10.0.0.1': settingsZnode({ connection_creation_rate: '2007' }),
    },
  },
  {
    id: 'AUN-042',
    api: 'AlterUserScramCredentials',
    body: () => ({
      upsertions: [
        credentialUpsertion('ann', 'SCRAM-SHA-256', 'secret', 4_100),
        credentialUpsertion('dora', 'SCRAM-SHA-512', 'secret'),
      ],
      deletions: [credentialDeletion('CN=bob', 'SCRAM-SHA-256')],
    }),
    znodes: {
      '/config/users/ann': settingsZnode({
        producer_byte_rate: '1000005',
        consumer_byte_rate: '2000005',
        'SCRAM-SHA-256': storedCredential(4_100),
      }),
      '/config/users/CN%3Dbob': settingsZnode({ 'SCRAM-SHA-512': storedCredential(4_099) }),
      '/config/users/dora': settingsZnode({ 'SCRAM-SHA-512': storedCredential(4_096) }),
    },
  },
  {
    id: 'ACL-028',
    api: 'CreateAcls',
    body: { creations: [reader('carl', 'sta', prefixed), reader('carl', 'later', literal)] },
    znodes: {
      '/kafka-acl-extended/prefixed/Topic/sta': readAclZnode('ann', 'carl'),
      '/kafka-acl/Topic/later': readAclZnode('carl'),
    },
  },
  {
    id: 'ACL-028',
    api: 'DeleteAcls',
    body: { filters: [aclsOf('bob')] },
    znodes: { '/kafka-acl/Topic/states': readAclZnode('ann') },
  },
] as const;
