/**
 * Tests that a node can forward and store whatever it has accepted in a request, and starts again on what it
 * has stored.
 */
import { expect, test } from 'vitest';
import { ask } from '../../reference/testing/sim-client.ts';
import { errorCodes } from '../../spec/protocol/errors.ts';
import { invalidated } from './extreme-values.ts';
import { askOn } from './sim-login.ts';
import { TOPICS, UsedCluster } from './used-cluster.ts';

const CONTROLLER = 3;
const LONGEST = 'x'.repeat(32_767);

/** Each has the text in a field that is stored or forwarded. */
const requestsWith = (text: string) => [
  [
    'JoinGroup',
    4,
    { groupId: text, protocolType: 'consumer', protocols: [{ name: 'range' }], sessionTimeoutMs: 6_000 },
  ],
  [
    'OffsetCommit',
    7,
    { groupId: text, generationIdOrMemberEpoch: -1, topics: [{ name: TOPICS[0], partitions: [{}] }] },
  ],
  ['DeleteGroups', 2, { groupsNames: [text] }],
  ['InitProducerId', 4, { transactionalId: text, transactionTimeoutMs: 1_000 }],
  [
    'CreateAcls',
    3,
    {
      creations: [
        {
          resourceType: 2,
          resourceName: text,
          resourcePatternType: 3,
          principal: 'User:a',
          host: '*',
          operation: 3,
          permissionType: 3,
        },
      ],
    },
  ],
  [
    'IncrementalAlterConfigs',
    1,
    { resources: [{ resourceType: 4, resourceName: '', configs: [{ name: text, value: text }] }] },
  ],
  [
    'AlterClientQuotas',
    1,
    {
      entries: [
        {
          entity: [{ entityType: 'user', entityName: text }],
          ops: [{ key: 'producer_byte_rate', value: 1 }],
        },
      ],
    },
  ],
];

test.each(['secured', 'secured-zk'] as const)(
  '%s: a string that outgrows its field closes the connection',
  (shape) => {
    const cluster = new UsedCluster(shape, 1);
    const isAnswered = (request, clientId = 'test'): boolean =>
      askOn(cluster.sim, cluster.open(1), request, { clientId, changed: invalidated }) !== undefined;
    const [fitting, tooLong] = ['~'.repeat(10_922), '~'.repeat(10_923)];
    for (const request of requestsWith(tooLong)) expect(isAnswered(request), String(request[0])).toBe(false);
    for (const request of requestsWith('a'))
      expect(isAnswered(request, tooLong), String(request[0])).toBe(false);
    for (const request of requestsWith(fitting))
      expect(isAnswered(request, fitting), String(request[0])).toBe(true);
    cluster.sim.advance(15_000);
    cluster.expectAlive();
    cluster.restart();
  },
);

test('a registration that is larger than a batch of the metadata log is refused', () => {
  const cluster = new UsedCluster('kraft', 1);
  const { clusterId } = ask(cluster.sim, 1, 'Metadata', 12, { topics: [] })!;
  const features = ask(cluster.sim, 1, 'ApiVersions', 4, {
    clientSoftwareName: 'a',
    clientSoftwareVersion: '1',
  })!.supportedFeatures.map(({ name }) => ({ name, maxSupportedVersion: 100 }));
  const listeners = Array.from({ length: 130 }, () => ({ name: LONGEST, host: LONGEST, port: 1 }));
  const broker = { brokerId: 9, clusterId: clusterId!, features, logDirs: ['ab'.repeat(16)] };
  const register = (body) => ask(cluster.sim, CONTROLLER, 'BrokerRegistration', 4, body)?.errorCode;
  expect(register({ ...broker, listeners })).toBe(errorCodes.INVALID_REGISTRATION);
  expect(
    ask(cluster.sim, CONTROLLER, 'ControllerRegistration', 0, { controllerId: 9, listeners })?.errorCode,
  ).toBe(errorCodes.RECORD_LIST_TOO_LARGE);
  expect(register({ ...broker, listeners: listeners.slice(0, 1) })).toBe(errorCodes.NONE);
});

test('unknown tagged fields of a request are neither stored nor repeated', () => {
  const { sim } = new UsedCluster('single', 1);
  const unknownTags = [{ tag: 0, bytes: new Uint8Array(9_000_000) }];
  const entity = [{ entityType: 'user', entityName: 'ann' }];
  const entries = [
    { entity: [{ ...entity[0], unknownTags }], ops: [{ key: 'producer_byte_rate', value: 1 }] },
  ];
  const [answer] = ask(sim, 1, 'AlterClientQuotas', 1, { entries })!.entries;
  expect([answer!.errorCode, answer!.entity]).toEqual([errorCodes.NONE, entity]);
});
