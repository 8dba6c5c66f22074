/**
 * Tests that small requests which ask for very large responses get an error, and that valid requests with
 * extreme values end no node. `npm run extreme-requests` sends more of them, with new seeds.
 */
import { beforeAll, expect, test, vi } from 'vitest';
import { codec } from '../../reference/core/protocol/codec.ts';
import { encodedAnswer } from '../../reference/network/requests/response.ts';
import { ask } from '../../reference/testing/sim-client.ts';
import { apiKeys } from '../../spec/protocol/api-keys.ts';
import { watched } from '../support/campaign-process.ts';
import { shapes, UsedCluster } from './used-cluster.ts';

const SEED = Number(process.env.KTCK_SEED ?? 1);
const times = (count, value) => new Array(count).fill(value);
let cluster: UsedCluster;

beforeAll(() => {
  cluster = new UsedCluster('single', 1);
});

/** The different error codes of the entries of a response. */
function errorsOf(api, version, body): number[] {
  const codes = JSON.stringify(ask(cluster.sim, 1, api, version, body)).matchAll(/"errorCode":(-?\d+)/g);
  return [...new Set(Array.from(codes, ([, code]) => Number(code)))].filter((code) => code !== 0);
}

test.each([
  ['DescribeGroups', 4, (count) => ({ groups: times(count, 'classic') })],
  ['ConsumerGroupDescribe', 1, (count) => ({ groupIds: times(count, 'consumer') })],
  ['DescribeTransactions', 0, (count) => ({ transactionalIds: times(count, 'open') })],
  ['OffsetFetch', 8, (count) => ({ groups: times(count, { groupId: 'classic', topics: null }) })],
  [
    'OffsetFetch',
    7,
    (count) => ({ groupId: 'classic', topics: [{ name: 'orders', partitionIndexes: times(count, 0) }] }),
  ],
  ['DescribeProducers', 0, (count) => ({ topics: times(count, { name: 'orders', partitionIndexes: [0] }) })],
  [
    'DescribeConfigs',
    4,
    (count) => ({
      resources: Array.from({ length: count }, (_, at) => ({
        resourceType: 4,
        resourceName: `${'0'.repeat(at)}1`,
        configurationKeys: ['node.id'],
      })),
    }),
  ],
])('%s v%i may name the same thing 16 times, and not 17 times', (api, version, bodyOf) => {
  expect([16, 17].map((count) => errorsOf(api, version, bodyOf(count)))).toEqual([[], [-1]]);
});

test('a group that is named 2,200 times gets error -1 each time', () => {
  const { groups } = ask(cluster.sim, 1, 'DescribeGroups', 4, { groups: times(2_200, 'classic') })!;
  expect(groups.map(({ errorCode }) => errorCode)).toEqual(times(2_200, -1));
});

test('5,000 partitions below a name of 32,767 characters are refused', () => {
  const partitions = Array.from({ length: 5_000 }, (_, partition) => ({ partition }));
  expect(errorsOf('Fetch', 12, { topics: [{ topic: 'x'.repeat(32_767), partitions }] })).toEqual([-1]);
});

test.each([
  ['is larger than 256 MiB', { members: times(300, { memberAssignment: new Uint8Array(1024 * 1024) }) }],
  ['has a number that does not fit its field', { authorizedOperations: 2 ** 31 }],
])('a response that %s becomes error -1', (_, group) => {
  const request = { groups: ['a'] };
  const version = { apiKey: apiKeys.DescribeGroups, apiVersion: 4, bodyVersion: 4, correlationId: 1 };
  const answers = { name: 'DescribeGroupsResponse', api: 'DescribeGroups', request, ...version };
  const [frame] = encodedAnswer(answers, { groups: [group] })!;
  const { groups } = codec('DescribeGroupsResponse', 4).decode(frame as Uint8Array, 8).value;
  expect(groups).toMatchObject([{ groupId: 'a', errorCode: -1 }]);
});

test(`every kind of cluster survives extreme requests, seed ${SEED}`, { timeout: 180_000 }, async () => {
  vi.stubEnv('NODE_OPTIONS', '--max-old-space-size=768');
  const counts = await watched('bad-input/extreme-requests.ts', [
    '--clusters',
    `${shapes.length}`,
    '--seed',
    `${SEED}`,
  ]);
  expect(counts.accepted).toBeGreaterThan(30);
});
