/**
 * Transactions with kafkajs: what a consumer gets of committed and aborted ones, and the offsets that they
 * have committed.
 *
 * Errors  what kafkajs throws.
 */
import type { Admin, Kafka, Producer } from 'kafkajs';

const topic = 'kafkajs-transactions';
const input = 'kafkajs-none';
const groupId = 'kafkajs-transactions';
const partitions = [0, 1] as const;
const last = 'last';

/** The values of each partition, and the offset of the group. */
export async function transact(kafka: Kafka, admin: Admin): Promise<unknown> {
  await admin.createTopics({ topics: [{ topic, numPartitions: partitions.length }], waitForLeaders: true });
  const producer = kafka.producer({ idempotent: true, maxInFlightRequests: 1, transactionalId: 'kafkajs' });
  await producer.connect();
  for (const [at, value] of ['a', 'b', 'c', 'd', last].entries()) await write(producer, value, at);
  await producer.disconnect();
  const [committed] = await admin.fetchOffsets({ groupId, topics: [input] });
  return { values: await valuesRead(kafka), offset: committed?.partitions[0]?.offset };
}

/** Every second transaction is aborted. */
async function write(producer: Producer, value: string, at: number): Promise<void> {
  const transaction = await producer.transaction();
  await transaction.send({ topic, messages: partitions.map((partition) => ({ partition, value })) });
  const offsets = [{ partition: 0, offset: String(at) }];
  await transaction.sendOffsets({
    consumerGroupId: groupId,
    topics: [{ topic: input, partitions: offsets }],
  });
  if (at % 2 === 0) await transaction.commit();
  else await transaction.abort();
}

/** Reads up to the last value of each partition. */
async function valuesRead(kafka: Kafka): Promise<unknown> {
  const values: string[][] = partitions.map(() => []);
  const consumer = kafka.consumer({ groupId: `${groupId}-reader`, readUncommitted: false });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  await new Promise<void>((resolve, reject) => {
    consumer.on(consumer.events.CRASH, ({ payload }) => reject(payload.error));
    consumer
      .run({
        eachMessage: async ({ partition, message }) => {
          values[partition]!.push(String(message.value));
          if (values.every((read) => read.at(-1) === last)) resolve();
        },
      })
      .catch(reject);
  });
  await consumer.disconnect();
  return values;
}
