/**
 * Tests that requests about groups with impossible sizes, times and texts get an error, and that other groups
 * go on.
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { encodeRequest } from '../../reference/core/protocol/headers.ts';
import { type StartedCluster, startCluster } from '../../reference/hosts/node/launch/start-cluster.ts';
import { ConnectionEnded, WireClient } from '../../reference/testing/wire-client.ts';

const UNKNOWN_SERVER_ERROR = -1;
/** As U+FFFD they take 32,769 bytes: more than a text of the protocol may have. */
const DAMAGED_CHARACTERS = 10_923;
const longest = 'x'.repeat(32_767);
const times = { sessionTimeoutMs: 10_000, rebalanceTimeoutMs: 10_000, protocolType: 'consumer' };
const protocols = [{ name: 'range', metadata: new Uint8Array(10) }];
let cluster: StartedCluster;
let client: WireClient;
let healthy: Awaited<ReturnType<typeof joined>>;

beforeAll(async () => {
  cluster = await startCluster({
    config: { 'group.initial.rebalance.delay.ms': '0', 'offset.metadata.max.bytes': '3000' },
  });
  client = await WireClient.connect(cluster.nodes[0]!.port);
  const topics = [{ name: 't', numPartitions: 600, replicationFactor: 1, assignments: [], configs: [] }];
  await client.call('CreateTopics', 7, { topics, timeoutMs: 10_000 });
  while ((await client.call('FindCoordinator', 3, { key: 'g' })).errorCode !== 0);
  healthy = await joined('healthy', { sessionTimeoutMs: 600_000, rebalanceTimeoutMs: 600_000 });
}, 60_000);

afterAll(async () => {
  client.close();
  await cluster.stop();
});

async function joined(groupId: string, changes = {}) {
  const body = { groupId, memberId: '', ...times, protocols, ...changes };
  const { errorCode, memberId, generationId } = await client.call('JoinGroup', 3, body);
  return { groupId, memberId, generationId, errorCode };
}

async function stillHealthy(): Promise<void> {
  const { errorCode, ...member } = healthy;
  expect([errorCode, (await client.call('Heartbeat', 3, member)).errorCode]).toEqual([0, 0]);
}

/** Bytes that are in use after garbage collection. */
function usedHeap(): number {
  setFlagsFromString('--expose-gc');
  (runInNewContext('gc') as () => void)();
  return process.memoryUsage().heapUsed;
}

const commit = async (groupId: string, partitions: readonly object[], changes = {}) => {
  const body = { groupId, generationIdOrMemberEpoch: -1, topics: [{ name: 't', partitions }], ...changes };
  const { topics } = await client.call('OffsetCommit', 4, body);
  return [...new Set(topics[0]!.partitions.map(({ errorCode }) => errorCode))];
};

/** Sends the request on a new connection, with a damaged byte in place of each `~`. */
async function damaged(api: 'JoinGroup' | 'OffsetCommit', version: number, body) {
  const bytes = encodeRequest(api, version, { correlationId: 9, clientId: 'test' }, body);
  for (let at = bytes.indexOf(0x7e); at >= 0 && bytes[at] === 0x7e; at++) bytes[at] = 0xff;
  return await (await WireClient.connect(cluster.nodes[0]!.port)).exchange(bytes);
}

test('the longest texts are stored, and longer ones close the connection', async () => {
  const offset = { partitionIndex: 0, committedOffset: 1, committedMetadata: '' };
  expect(await commit(longest, [offset])).toEqual([0]);
  expect((await joined(longest)).errorCode).toBe(0);
  expect((await joined('g', { protocolType: longest })).errorCode).toBe(0);
  const groupId = '~'.repeat(DAMAGED_CHARACTERS);
  const join = { groupId, memberId: '', ...times, protocols };
  await expect(damaged('JoinGroup', 3, join)).rejects.toThrow(ConnectionEnded);
  const body = { groupId, generationIdOrMemberEpoch: -1, topics: [{ name: 't', partitions: [offset] }] };
  await expect(damaged('OffsetCommit', 4, body)).rejects.toThrow(ConnectionEnded);
  await stillHealthy();
});

test('offsets and members that are larger than a batch may be are refused, and the group begins anew', async () => {
  const many = Array.from({ length: 600 }, (_, partitionIndex) => {
    return { partitionIndex, committedOffset: 1, committedMetadata: 'm'.repeat(2_000) };
  });
  expect(await commit('large', many)).toEqual([UNKNOWN_SERVER_ERROR]);
  const large = await joined('large', {
    protocols: [{ name: 'range', metadata: new Uint8Array(2_000_000) }],
  });
  const { groupId, memberId, generationId } = large;
  const synced = await client.call('SyncGroup', 3, { groupId, memberId, generationId, assignments: [] });
  expect(synced.errorCode).toBe(UNKNOWN_SERVER_ERROR);
  expect((await client.call('Heartbeat', 3, { groupId, memberId, generationId })).errorCode).toBe(27);
  await stillHealthy();
});

test.each([0n, -2n, 2n ** 63n - 1n, -(2n ** 63n)])(
  'a retention time and an offset of %i do no harm',
  async (value) => {
    const partition = { partitionIndex: 0, committedOffset: value, committedMetadata: '' };
    expect(await commit('times', [partition], { retentionTimeMs: value })).toEqual([0]);
    const topics = [{ name: 't', partitionIndexes: [0] }];
    const fetched = await client.call('OffsetFetch', 3, { groupId: 'times', topics });
    expect(BigInt(fetched.topics[0]!.partitions[0]!.committedOffset)).toBe(value);
    await stillHealthy();
  },
);

test.each([-1, 0, 2_147_483_647])(
  'a rebalance timeout of %i ends no other group',
  async (rebalanceTimeoutMs) => {
    expect(await joined(`timeout-${rebalanceTimeoutMs}`, { rebalanceTimeoutMs })).toMatchObject({
      errorCode: 0,
    });
    await stillHealthy();
  },
);

/** The errors that a member gets with the name of another member or generation. */
async function errorsOf(member: { groupId: string; memberId: string; generationId: number }) {
  const { groupId, memberId, generationId } = member;
  const offset = { partitionIndex: 0, committedOffset: 77, committedMetadata: '' };
  const synced = await client.call('SyncGroup', 3, { ...member, assignments: [] });
  const changes = { memberId, generationIdOrMemberEpoch: generationId };
  return [
    (await client.call('Heartbeat', 3, member)).errorCode,
    synced.errorCode,
    ...(await commit(groupId, [offset], changes)),
  ];
}

test.each([-1, 1])('a generation that is off by %i is refused everywhere', async (by) => {
  const { errorCode, ...member } = healthy;
  expect(errorCode).toBe(0);
  expect(await errorsOf({ ...member, generationId: member.generationId + by })).toEqual([22, 22, 22]);
  await stillHealthy();
});

test('a member of another group is unknown, and cannot leave or join', async () => {
  const { errorCode, ...other } = await joined('other');
  expect(errorCode).toBe(0);
  const { memberId } = other;
  expect(await errorsOf({ ...healthy, memberId })).toEqual([25, 25, 25]);
  const left = await client.call('LeaveGroup', 3, { groupId: 'healthy', members: [{ memberId }] });
  expect(left.members[0]!.errorCode).toBe(25);
  expect((await joined('healthy', { memberId })).errorCode).toBe(25);
  expect((await client.call('Heartbeat', 3, other)).errorCode).toBe(0);
  await stillHealthy();
});

test('metadata that is too long and topics that do not exist are refused, and the other offsets are stored', async () => {
  const offset = { committedOffset: 5, committedMetadata: '' };
  const long = { partitionIndex: 1, committedOffset: 5, committedMetadata: 'm'.repeat(3_001) };
  const partitions = [{ partitionIndex: 0, ...offset }, long, { partitionIndex: 600, ...offset }];
  const unknown = { name: 'unknown', partitions: [{ partitionIndex: 0, ...offset }] };
  const topics = [{ name: 't', partitions }, unknown];
  const body = { groupId: 'mixed', generationIdOrMemberEpoch: -1, topics };
  const answer = await client.call('OffsetCommit', 8, body);
  expect(answer.topics.map((topic) => topic.partitions.map(({ errorCode }) => errorCode))).toEqual([
    [0, 12, 3],
    [3],
  ]);
  const fetched = await client.call('OffsetFetch', 7, { groupId: 'mixed', topics: null });
  expect(fetched.topics.map(({ name, partitions: found }) => [name, found.length])).toEqual([['t', 1]]);
  await stillHealthy();
});

test('a thousand members that join and leave take no memory afterwards', {
  timeout: 60_000,
}, async () => {
  const visits = async (): Promise<void> => {
    for (let visit = 0; visit < 1_000; visit++) {
      const { groupId, memberId } = await joined('visited');
      await client.call('LeaveGroup', 3, { groupId, members: [{ memberId }] });
    }
  };
  await visits();
  const before = usedHeap();
  await visits();
  expect(usedHeap() - before).toBeLessThan(500_000);
  const { groups } = await client.call('DescribeGroups', 5, { groups: ['visited'] });
  expect(groups.map(({ groupState, members }) => [groupState, members.length])).toEqual([['Empty', 0]]);
  await stillHealthy();
});
