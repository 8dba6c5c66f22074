/**
 * Goal:   `startCluster({ brokers: 3 })` gives three brokers that replicate, and starts again on its
 *         directory. Nodes can be broker and controller in one.
 * Method: real sockets and files in this process; a client writes with acks=all and reads what Metadata
 *         shows.
 */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import { buildBatch } from '../../../core/records/build-batch.ts';
import { WireClient } from '../../../testing/wire-client.ts';
import { nodeCompression } from '../ports/compression.ts';
import { nodeDigest } from '../ports/digest.ts';
import { freePort } from './free-port.ts';
import { startCluster } from './start-cluster.ts';
import { startNode } from './start-node.ts';

const directory = mkdtempSync(join(tmpdir(), 'members-'));
afterEach(() => rmSync(directory, { recursive: true, force: true }));

async function connect(port: number): Promise<WireClient> {
  return await WireClient.connect(port);
}

test('three brokers replicate, stop in good order and start again', { timeout: 60_000 }, async () => {
  const first = await startCluster({ brokers: 3, dataDirectory: directory });
  const client = await connect(first.nodes[0]!.port);
  const topic = { name: 't', numPartitions: 1, replicationFactor: 3, assignments: [], configs: [] };
  const created = await client.call('CreateTopics', 7, { topics: [topic], timeoutMs: 10_000 });
  expect(created.topics[0]?.errorCode).toBe(0);
  const leader = await leaderOf(client);
  const writer = await connect(first.nodes[leader - 1]!.port);
  const record = { timestamp: Date.now(), key: null, value: new Uint8Array(10) };
  const records = buildBatch({ records: [record] }, { digest: nodeDigest(), compression: nodeCompression() });
  const topicData = [{ name: 't', partitionData: [{ index: 0, records }] }];
  const written = await writer.call('Produce', 9, { acks: -1, timeoutMs: 10_000, topicData });
  expect(written.responses[0]?.partitionResponses[0]).toMatchObject({ errorCode: 0, baseOffset: 0 });
  client.close();
  writer.close();
  await first.stop();
  expect(readdirSync(directory).sort()).toEqual(['node-1', 'node-2', 'node-3', 'node-4']);

  const second = await startCluster({ brokers: 3, dataDirectory: directory });
  const reader = await connect(second.nodes[1]!.port);
  expect(await leaderOf(reader)).toBeGreaterThan(0);
  reader.close();
  await second.stop();
});

test('a broker can have several controllers', { timeout: 60_000 }, async () => {
  const cluster = await startCluster({ brokers: 1, controllers: 3 });
  expect(cluster.controllers?.map(({ id }) => id)).toEqual([2, 3, 4]);
  await cluster.stop();
  await expect(startCluster({ controllers: 10 })).rejects.toThrow(
    'The number of controllers must be from 1 to 9',
  );
});

test('nodes that are broker and controller go on without one of them', { timeout: 60_000 }, async () => {
  const host = '127.0.0.1';
  const ids = [1, 2, 3];
  const controllers = await Promise.all(ids.map(async (id) => ({ id, host, port: await freePort(host) })));
  const clusterId = 'Y29tYmluZWQtbm9kZXMtMQ';
  const start = (nodeId: number) => {
    const dataDirectory = join(directory, `combined-${nodeId}`);
    return startNode({ nodeId, controllers, isCombined: true, clusterId, directories: [dataDirectory] });
  };
  const [first, ...others] = await Promise.all(ids.map(start));
  const client = await connect(others[0]!.port);
  const create = async (name: string) => {
    const topic = { name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
    const { topics } = await client.call('CreateTopics', 7, { topics: [topic], timeoutMs: 10_000 });
    return topics[0]?.errorCode;
  };
  expect(await create('before')).toBe(0);
  await first!.stop();
  // A request that is repeated at the next controller finds the topic.
  expect([0, 36]).toContain(await create('after'));
  client.close();
  await Promise.all(others.map((member) => member.stop()));
});

/** Asks until the topic is known there and has a leader. */
async function leaderOf(client: WireClient): Promise<number> {
  for (;;) {
    const { topics } = await client.call('Metadata', 12, { topics: [{ name: 't' }] });
    const leaderId = topics[0]?.partitions[0]?.leaderId ?? -1;
    if (leaderId > 0) return leaderId;
  }
}
