/**
 * What the programs find on a broker before they begin.
 *
 * Shape   `orders-0` has the records a, b and c, and starts at b, inside its first batch. `orders-1` has an
 *         aborted transaction of `writer` between two committed ones, and then an open one. The group
 *         `readers` has a classic member and a committed offset, and `members` has one with the consumer
 *         protocol if the broker offers it.
 */
import type { Client } from '../../conformance/driver/client/client.ts';
import { Group } from '../../conformance/testkit/groups/classic-group.ts';
import { encodeSubscription } from '../../conformance/testkit/groups/classic-requests.ts';
import { Consumer } from '../../conformance/testkit/groups/consumer-member.ts';
import { TransactionalProducer } from '../../conformance/testkit/producers/transactional-producer.ts';
import { textBatch } from '../../conformance/testkit/records/batches.ts';
import { joinBytes } from '../../conformance/wire/bytes.ts';

const topic = 'orders';
/** The members send no heartbeats, and the transaction stays open. */
const patienceMs = 600_000;

/** The settings of the broker that this state needs. */
export const preparedConfig: Readonly<Record<string, string>> = {
  'group.consumer.session.timeout.ms': String(patienceMs),
  'group.consumer.max.session.timeout.ms': String(patienceMs),
};

const recordAt = (value: string, afterMs: number) => ({
  value,
  timestamp: BigInt(1_700_000_000_000 + afterMs),
});

async function writeRecords(client: Client): Promise<void> {
  await client.createTopic(topic, { partitions: 2, configs: { 'retention.ms': '9000000000000' } });
  await client.store(topic, 0, textBatch([recordAt('a', 1_000), recordAt('b', 3_000)]));
  await client.store(topic, 0, textBatch([recordAt('c', 2_000)]));
  const partitions = [{ partitionIndex: 0, offset: 1n }];
  await client.call('DeleteRecords', { topics: [{ name: topic, partitions }], timeoutMs: 10_000 });
}

async function writeTransactions(client: Client): Promise<void> {
  const connection = await client.connect(await client.coordinatorOf('transaction', 'writer'));
  const producer = new TransactionalProducer(client, 'writer', { connection, timeoutMs: patienceMs });
  await producer.init();
  for (const value of ['first', 'aborted', 'second', 'open']) {
    await producer.add(topic, 1);
    await producer.write(topic, [recordAt(value, 4_000)], { partition: 1 });
    if (value !== 'open') await producer.end(value !== 'aborted');
  }
}

/** The assignment of both partitions: the subscription, with the partitions before its user data. */
const assignment = joinBytes([
  encodeSubscription(topic).subarray(0, -4),
  Buffer.from('00000002' + '00000000' + '00000001' + 'ffffffff', 'hex'),
]);

async function joinGroups(client: Client): Promise<void> {
  const coordinator = await client.coordinatorOf('group', 'readers');
  const group = new Group(client, 'readers', coordinator);
  const reader = await group.member({
    instanceId: client.version('JoinGroup') >= 5 ? 'reader-1' : undefined,
    protocols: [{ name: 'range', metadata: encodeSubscription(topic) }],
    sessionTimeoutMs: patienceMs,
  });
  await group.gather([reader]);
  await reader.sync({ [reader.id]: assignment });
  await reader.storeOffset(topic, 2n);
  if (!client.versions('ConsumerGroupHeartbeat')) return;

  const options = { topics: [topic], instanceId: 'member-1' };
  const member = new Consumer(
    client,
    await client.connect(coordinator),
    'members',
    new Map(),
    'member',
    options,
  );
  await client.eventually(
    () => member.beat({ rackId: 'rack-1' }),
    () => member.owned.length > 0,
  );
  await member.beat({ rackId: 'rack-1' });
}

export async function prepareState(client: Client): Promise<void> {
  await writeRecords(client);
  await writeTransactions(client);
  await joinGroups(client);
}
