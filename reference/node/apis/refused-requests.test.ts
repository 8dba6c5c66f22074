/**
 * Goal:   a request of a user without permissions changes no file of any node, whatever its API, version and
 *         fields; and a controller serves nodes only with ClusterAction. @requirement ACL-017 ACL-026 ACL-032
 * Method: random requests that name an existing topic, group and transactional id, on a cluster in the
 *         simulator that is otherwise idle.
 */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { apiKeys } from '../../../spec/protocol/api-keys.ts';
import { ZERO_UUID } from '../../core/base/ids.ts';
import { AUTHORIZER_CLASSES } from '../../core/config/authorizer-settings.ts';
import { aMessage } from '../../core/protocol/arbitraries.ts';
import { encodeRequest } from '../../core/protocol/headers.ts';
import { planMessage } from '../../core/protocol/schema.ts';
import { buildBatch } from '../../core/records/build-batch.ts';
import { nodeCompression } from '../../hosts/node/ports/compression.ts';
import { nodeDigest } from '../../hosts/node/ports/digest.ts';
import type { SimCluster } from '../../hosts/sim/sim-cluster.ts';
import { simulated, startSimulated } from '../../hosts/sim/start-simulated.ts';
import { SETTINGS_WITH_INTRUDER } from '../../simulation/clients/intruder.ts';
import { ask, createTopic, produce } from '../../testing/sim-client.ts';

const seed = Number(process.env.KTCK_SEED ?? 1);
const NAME = 'orders';
const nameOfKey = new Map(Object.entries(apiKeys).map(([name, key]) => [key, name]));

/** The size of every file, which grows with each record and each change in ZooKeeper. */
function files(cluster: SimCluster, node: number, directory = '.'): string[] {
  const disk = cluster.disk(node);
  return disk.list(directory).flatMap(({ name, directory: isDirectory }) => {
    const path = directory === '.' ? name : `${directory}/${name}`;
    return isDirectory ? files(cluster, node, path) : `${node} ${path} ${disk.sizeOf(path)}`;
  });
}

/** Values with which a request is carried out if it is allowed. */
const PLAUSIBLE = {
  validateOnly: false,
  resourceType: 2,
  partition: 0,
  partitionIndex: 0,
  index: 0,
  offset: 1,
  count: 2,
  acks: 1,
  memberId: '',
  groupInstanceId: null,
  generationIdOrMemberEpoch: -1,
  configOperation: 0,
  configs: [{ name: 'flush.ms', value: '5' }],
  records: buildBatch(
    { records: [{ timestamp: 0, key: null, value: null }] },
    { digest: nodeDigest(), compression: nodeCompression() },
  ),
  unknownTags: [],
};

/** Makes a random request name what exists. */
function aimed(value: unknown, field: string, given: Record<string, unknown>): unknown {
  if (field in given) return given[field];
  if (/timeoutMs$/i.test(field)) return 10_000;
  if (Array.isArray(value)) return value.slice(0, 1).map((entry) => aimed(entry, '', given));
  if (typeof value === 'string' && value !== '') return /^[0-9a-f]{32}$/.test(value) ? value : NAME;
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, aimed(inner, name, given)]));
}

const OF_API = {
  CreatePartitions: { assignments: null },
  CreateTopics: { name: 'new', numPartitions: 1, replicationFactor: 1, assignments: [] },
  DeleteTopics: { topicId: ZERO_UUID },
  InitProducerId: { producerId: -1, producerEpoch: -1 },
  JoinGroup: { groupId: 'new' },
};

function sendAsIntruder(cluster: SimCluster, name: string, version: number, body: unknown): void {
  const line = cluster.open(1, 'SASL_PLAINTEXT');
  const authBytes = new TextEncoder().encode('\0intruder\0password');
  const requests = [
    ['SaslHandshake', 1, { mechanism: 'PLAIN' }],
    ['SaslAuthenticate', 1, { authBytes }],
    [name, version, body],
  ];
  for (const [at, request] of requests.entries()) {
    cluster.send(
      line,
      encodeRequest(request[0], request[1], { correlationId: at, clientId: '' }, request[2]),
    );
    const received = cluster.receive(line, 100);
    if (at < 2) expect(received).toHaveProperty('frame');
  }
  cluster.close(line);
}

test.each([
  ['KRaft', { brokers: 1, controllers: 1 }],
  ['ZooKeeper', { brokers: 1, controllers: 0, hasZooKeeper: true }],
])(
  `in %s mode no request of a user without permissions changes a file, seed ${seed}`,
  { timeout: 120_000 },
  async (_, size) => {
    const small = { 'offsets.topic.num.partitions': '1', 'offsets.topic.replication.factor': '1' };
    const config = { ...SETTINGS_WITH_INTRUDER, ...small, 'allow.everyone.if.no.acl.found': 'false' };
    const cluster = startSimulated(size, { seed, config });
    cluster.advance(1_000);
    expect(createTopic(cluster, 1, NAME, [1])).toBe(0);
    ask(cluster, 1, 'FindCoordinator', 3, { key: NAME });
    cluster.advance(1_000);
    expect(produce(cluster, 1, NAME, 'a')).toEqual([0, 0]);
    const topics = [{ name: NAME, partitions: [{ partitionIndex: 0, committedOffset: 1 }] }];
    expect(
      ask(cluster, 1, 'OffsetCommit', 8, { groupId: NAME, topics })?.topics[0]?.partitions[0]?.errorCode,
    ).toBe(0);
    const { topicId } = ask(cluster, 1, 'Metadata', 12, { topics: [{ name: NAME }] })!.topics[0]!;
    cluster.advance(6_000); // The first checkpoints are written.
    const state = () => [files(cluster, 1), files(cluster, 2), ask(cluster, 1, 'ListGroups', 4, {})];
    const before = state();
    for (const { apiKey, minVersion, maxVersion } of ask(cluster, 1, 'ApiVersions', 0, {})!.apiKeys) {
      const name = nameOfKey.get(apiKey)!;
      for (let version = minVersion; version <= maxVersion; version++) {
        const bodies = await fc.sample(aMessage(planMessage(`${name}Request`, version)!), {
          seed: seed + version,
          numRuns: version === maxVersion ? 5 : 1,
        });
        for (const body of bodies)
          sendAsIntruder(cluster, name, version, aimed(body, '', { ...PLAUSIBLE, topicId, ...OF_API[name] }));
      }
      expect(state(), `after ${name}`).toEqual(before);
    }
  },
);

const enforcing = { 'authorizer.class.name': AUTHORIZER_CLASSES.kraft, 'super.users': 'User:root' };
const OF_NODES = [
  'Vote',
  'BeginQuorumEpoch',
  'EndQuorumEpoch',
  'Fetch',
  'FetchSnapshot',
  'UpdateRaftVoter',
  'BrokerRegistration',
  'BrokerHeartbeat',
  'ControllerRegistration',
  'AlterPartition',
  'AllocateProducerIds',
  'AssignReplicasToDirs',
  'Envelope',
] as const;

test('a controller answers 31 to the requests of nodes without ClusterAction, and a broker without it serves nobody', () => {
  const cluster = simulated({ brokers: 1, controllers: 1 }, { seed });
  cluster.startNode(2, enforcing);
  cluster.advance(5_000);
  const served = ask(cluster, 2, 'ApiVersions', 0, {})!.apiKeys;
  for (const name of OF_NODES) {
    const { maxVersion } = served.find(({ apiKey }) => apiKey === apiKeys[name])!;
    expect(ask(cluster, 2, name, maxVersion, {}), name).toMatchObject({ errorCode: 31 });
  }
  cluster.startNode(1, { ...enforcing, 'initial.broker.registration.timeout.ms': '2000' });
  cluster.awaitRunning(1);
  expect(cluster.alive(1)).toMatchObject({ alive: false, exit: expect.stringContaining('super.users') });
});

test('a controller that has not read the metadata log serves only super users, also if everything is allowed', () => {
  const cluster = simulated({ brokers: 1, controllers: 3 }, { seed });
  const open = { ...enforcing, 'allow.everyone.if.no.acl.found': 'true' };
  cluster.startNode(2, open);
  cluster.startNode(3, { ...open, 'super.users': 'User:ANONYMOUS' });
  cluster.setLink(2, 3, { isCut: true });
  cluster.setLink(3, 2, { isCut: true });
  const filter = { resourceTypeFilter: 1, patternTypeFilter: 1, operation: 1, permissionType: 1 };
  expect([2, 3].map((node) => ask(cluster, node, 'DescribeAcls', 2, filter)?.errorCode)).toEqual([-1, 0]);
});
