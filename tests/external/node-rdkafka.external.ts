/** node-rdkafka produces to the embedded broker and consumes from it in a group, all in this process. */
import { deepEqual } from 'node:assert/strict';
import { promisify } from 'node:util';
import { RawClient } from '../../conformance/wire/raw-client.ts';
import { startCluster } from '../../index.ts';
import { conclude } from '../support/external-session.ts';
import { installNodeRdkafka, type Message, type NodeRdkafka } from '../support/node-rdkafka.ts';

const topic = 'orders';
const partitions = 2;
const patienceMs = 60_000;

async function produce({ HighLevelProducer }: NodeRdkafka, server: string, values: string[]): Promise<void> {
  const producer = new HighLevelProducer({ 'metadata.broker.list': server });
  await promisify(producer.connect.bind(producer))({});
  const send = promisify(producer.produce.bind(producer));
  const now = Date.now();
  await Promise.all(values.map((value, n) => send(topic, n % partitions, Buffer.from(value), null, now)));
  await promisify(producer.disconnect.bind(producer))();
}

/**
 * The next records of the group. Their offsets are committed when the consumer leaves; a synchronous commit
 * would block the broker.
 */
async function consume({ KafkaConsumer }: NodeRdkafka, server: string, count: number): Promise<string[]> {
  const consumer = new KafkaConsumer(
    { 'metadata.broker.list': server, 'group.id': 'billing' },
    { 'auto.offset.reset': 'earliest' },
  );
  await promisify(consumer.connect.bind(consumer))({});
  const values: string[] = [];
  await new Promise<void>((done, fail) => {
    const late = (): void =>
      fail(new Error(`${values.length} of ${count} records in ${patienceMs / 1_000} s`));
    const timer = setTimeout(late, patienceMs);
    consumer.on('event.error', fail);
    consumer.on('data', (message: Message) => {
      values.push(`${message.value}`);
      if (values.length < count) return;
      clearTimeout(timer);
      done();
    });
    consumer.subscribe([topic]);
    consumer.consume();
  });
  await promisify(consumer.disconnect.bind(consumer))();
  return values.sort();
}

async function session(): Promise<string> {
  const client = installNodeRdkafka();
  const cluster = await startCluster({ config: { 'group.initial.rebalance.delay.ms': '0' } });
  try {
    const server = cluster.bootstrap[0]!;
    const raw = await RawClient.connect(server);
    await raw.createTopic(topic, partitions);
    raw.close();
    const [first, second] = [
      ['a1', 'a2', 'a3', 'a4'],
      ['b1', 'b2', 'b3'],
    ] as const;
    await produce(client, server, [...first]);
    deepEqual(await consume(client, server, first.length), first);
    await produce(client, server, [...second]);
    deepEqual(await consume(client, server, second.length), second); // From the committed offsets.
    return `node-rdkafka with librdkafka ${client.librdkafkaVersion} produces and consumes in a group`;
  } finally {
    await cluster.stop();
  }
}

await conclude(session);
