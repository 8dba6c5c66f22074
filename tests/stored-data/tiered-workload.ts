/**
 * Fills a broker with tiered partitions: remote and local segments, an epoch that begins inside a remote
 * segment, aborted transactions whose markers are in later segments, a log start inside a remote segment, a
 * partition without local records, and a deleted topic.
 *
 * Units   a batch has 200 bytes and one record, and a segment five batches.
 * Errors  throws if the tiers do not reach their expected boundary.
 */
import type { Partner } from '../../cli/exchange/partner.ts';
import type { Client } from '../../conformance/driver/client/client.ts';
import { deleteAtLeader } from '../../conformance/testkit/cluster/replicas.ts';
import { openProducer } from '../../conformance/testkit/producers/transactions.ts';
import { sizedBatch } from '../../conformance/testkit/records/batches.ts';
import { offsetSpec, untilServed } from '../../conformance/testkit/records/list-offsets.ts';
import { tieredPartitions } from './tiered-directories.ts';

const tiered = {
  'remote.storage.enable': 'true',
  'retention.ms': '-1',
  'internal.segment.bytes': '1024',
  'index.interval.bytes': '200',
};
const oneLocal = { ...tiered, 'local.retention.bytes': '1' };

async function write(client: Client, topic: string, count: number, partition = 0): Promise<void> {
  const { offset } = await client.listOffset(topic, partition, offsetSpec.latest);
  for (let at = 0n; at < count; at++)
    await client.store(topic, partition, sizedBatch(200, 1_700_000_000_000n + 1_000n * (offset + at)));
}

async function until(
  client: Client,
  topic: string,
  boundary: 'earliestLocal' | 'latestTiered',
  offset: bigint,
  partition = 0,
): Promise<void> {
  const look = async (): Promise<bigint> =>
    (await client.listOffset(topic, partition, offsetSpec[boundary])).offset;
  const found = await client.eventually(look, (now) => now >= offset);
  if (found < offset)
    throw new Error(`${boundary} of ${topic}-${partition} stays at ${found}, before ${offset}`);
}

async function writeTransactions(client: Client): Promise<void> {
  const producer = await openProducer({ client, topicName: (name) => `${name}-of-txn` });
  await write(client, 'txn', 3);
  for (const [count, isCommitted] of [
    [8, false],
    [3, true],
    [7, false],
  ] as const) {
    await producer.add('txn');
    for (let at = 0; at < count; at++) await producer.write('txn', 'x'.repeat(125));
    await producer.finish(isCommitted);
  }
  await producer.connection.close();
}

export async function writeTiered(broker: Partner): Promise<void> {
  const before = broker.client;
  await before.createTopic('plain', { partitions: 2, configs: oneLocal });
  for (const topic of ['txn', 'trimmed', 'gone']) await before.createTopic(topic, { configs: oneLocal });
  await before.createTopic('both', { configs: { ...tiered, 'local.retention.bytes': '2000' } });
  await before.createTopic('all-remote', { configs: { ...tiered, 'local.retention.ms': '1' } });
  await write(before, 'plain', 12);
  await broker.down('clean');
  await broker.up();
  const { client } = broker;
  for (const [topic, partition] of [...tieredPartitions, ['gone', 0] as const])
    await untilServed(client, topic, partition);
  await write(client, 'plain', 11);
  await write(client, 'plain', 12, 1);
  for (const topic of ['both', 'trimmed', 'gone']) await write(client, topic, 23);
  await write(client, 'all-remote', 8);
  await writeTransactions(client);
  for (const topic of ['trimmed', 'gone']) await until(client, topic, 'earliestLocal', 20n);
  await deleteAtLeader(client, 'trimmed', 7n);
  await client.deleteTopic('gone');
  await untilSettled(broker);
}

/** Adds three segments to each partition. */
export async function appendTiered(broker: Partner): Promise<void> {
  for (const [topic, partition] of tieredPartitions) await write(broker.client, topic, 15, partition);
  await untilSettled(broker);
}

/**
 * Waits until the closed segments are copied and local retention has nothing left to delete, so that the
 * boundaries stay where they are.
 */
async function untilSettled({ client, disk }: Partner): Promise<void> {
  for (const [topic, partition] of tieredPartitions) {
    const end = (await client.listOffset(topic, partition, offsetSpec.latest)).offset;
    const names = (await disk.list(`${topic}-${partition}`)).map(({ name }) => name);
    const lastBase = BigInt(
      names
        .filter((name) => name.endsWith('.log'))
        .sort()
        .at(-1)!
        .slice(0, 20),
    );
    const active = topic === 'all-remote' ? end : lastBase;
    await until(client, topic, 'latestTiered', active - 1n, partition);
    await until(client, topic, 'earliestLocal', topic === 'both' ? active - 10n : active, partition);
  }
}
