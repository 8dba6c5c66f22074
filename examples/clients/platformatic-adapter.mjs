// Connects @platformatic/kafka with ktck. Each line of standard input is one operation; no operation waits for a broker.
//
//     npm install @platformatic/kafka
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { Consumer, Producer, stringSerializers } from '@platformatic/kafka';

const { version } = JSON.parse(readFileSync(new URL('../package.json', import.meta.resolve('@platformatic/kafka'))));
const events = [];
const report = (event) => (error) => events.push({ event, message: String(error) });
let producer;
let transaction;

const common = (args) => ({
  clientId: 'ktck',
  bootstrapBrokers: args.bootstrap.split(','),
  retryDelay: args.retryBackoffMs,
  metadataMaxAge: args.metadataMaxAgeMs,
});

async function consume(args) {
  const consumer = new Consumer({ ...common(args), groupId: args.group, heartbeatInterval: 300, retries: 10 });
  consumer.on('error', report('error'));
  const stream = await consumer.consume({
    topics: [args.topic],
    mode: 'committed',
    fallbackMode: args.reset === 'none' ? 'fail' : args.reset,
    isolationLevel: args.isolation === 'read_committed' ? 1 : 0,
    autocommit: true,
    maxWaitTime: 200,
  });
  for await (const { partition, offset, value } of stream)
    events.push({ event: 'record', partition, offset: Number(offset), value: value?.toString() ?? null });
}

function openProducer(args) {
  producer = new Producer({
    ...common(args),
    serializers: stringSerializers,
    idempotent: args.idempotent,
    ...(args.transactionalId && { transactionalId: args.transactionalId }),
    requestTimeout: args.requestTimeoutMs,
    retries: Math.floor(args.deliveryTimeoutMs / args.retryBackoffMs), // The library counts attempts.
  });
}

async function send({ topic, records }) {
  try {
    const { offsets = [] } = await (transaction ?? producer).send({ acks: -1, messages: records.map((record) => ({ topic, ...record })) });
    const next = new Map(offsets.map(({ partition, offset }) => [partition, Number(offset)]));
    for (const { partition, value } of records) {
      events.push({ event: 'sent', value, offset: next.get(partition) ?? -1 });
      if (next.has(partition)) next.set(partition, next.get(partition) + 1);
    }
  } catch (error) {
    for (const { value } of records) events.push({ event: 'failed', value, message: String(error) });
  }
}

async function step({ action }) {
  if (action === 'begin') transaction = await producer.beginTransaction();
  else await transaction[action]();
}

const operations = {
  hello: () => ({ ok: { protocol: 1, name: '@platformatic/kafka', version, operations: Object.keys(operations) } }),
  'consumer.open': (args) => void consume(args).catch(report('ended')),
  'producer.open': (args) => void openProducer(args),
  'producer.send': (args) => void send(args),
  'producer.transaction': (args) => void step(args).then(() => events.push({ event: 'done' }), report('error')),
  events: () => ({ ok: { events: events.splice(0) } }),
};

// An exception that the library throws outside any call would end the application.
process.on('uncaughtException', report('ended'));
for await (const line of createInterface({ input: process.stdin })) {
  const { id, operation, args } = JSON.parse(line);
  process.stdout.write(`${JSON.stringify({ id, ...(operations[operation](args) ?? { ok: {} }) })}\n`);
}
process.exit();
