// Connects @platformatic/kafka with ktck. Each line of standard input is one operation; no operation waits
// for a broker.
//
//     npm install @platformatic/kafka
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { Consumer, Producer } from '@platformatic/kafka';

const { version } = JSON.parse(readFileSync(new URL('../package.json', import.meta.resolve('@platformatic/kafka'))));
const features = ['keys', 'headers', 'timestamps', 'tombstones', 'compression', 'reset-latest', 'consumer-timeouts', 'partitioner'];
/** ktck draws one value of each. The library makes one batch of each call. */
const settings = { consumer: { maxBytes: [10_485_760, 100], highWaterMark: [1_024, 1] } };
const events = [];
const report = (event) => (error) => events.push({ event, message: String(error) });
let stream;
let producer;
let transaction;

const common = (args) => ({
  clientId: 'ktck',
  bootstrapBrokers: args.bootstrap.split(','),
  retryDelay: args.retryBackoffMs,
  metadataMaxAge: args.metadataMaxAgeMs,
  ...(args.requestTimeoutMs && { requestTimeout: args.requestTimeoutMs }),
});

const text = (bytes) => bytes?.toString() ?? null;
const binary = (string) => (typeof string === 'string' ? Buffer.from(string) : null);

/** Older releases have no `headerEntries`. */
const delivered = ({ partition, offset, key, value, headers, headerEntries = [...headers], timestamp }) => ({
  event: 'record',
  partition,
  offset: Number(offset),
  key: text(key),
  value: text(value),
  headers: headerEntries.map(([key, value]) => ({ key: text(key), value: text(value) })),
  timestamp: Number(timestamp),
});

const messageOf = (topic, { partition, key, value, headers = [], timestamp }) => ({
  topic,
  partition,
  key: binary(key),
  value: binary(value),
  headers: new Map(headers.map(({ key, value }) => [binary(key), binary(value)])),
  ...(timestamp && { timestamp: BigInt(timestamp) }),
});

async function consume(args) {
  const session = args.sessionTimeoutMs && { sessionTimeout: args.sessionTimeoutMs };
  const consumer = new Consumer({ ...common(args), ...session, groupId: args.group, heartbeatInterval: 300, retries: 10 });
  consumer.on('error', report('error'));
  stream = await consumer.consume({
    topics: [args.topic],
    mode: 'committed',
    fallbackMode: args.reset === 'none' ? 'fail' : args.reset,
    isolationLevel: args.isolation === 'read_committed' ? 1 : 0,
    autocommit: true,
    maxWaitTime: 200,
    ...args.settings,
  });
  stream.on('data', (message) => events.push(delivered(message))).on('error', report('ended'));
}

/** A stream has no seek, keeps its topics, and with `autocommit` ignores the commits of the application. */
function call(name) {
  stream?.[name]();
  events.push(stream ? { event: 'done' } : { event: 'refused', message: 'the stream is not open yet' });
}

function openProducer(args) {
  producer = new Producer({
    ...common(args),
    ...(args.compression && { compression: args.compression }),
    idempotent: args.idempotent,
    ...(args.transactionalId && { transactionalId: args.transactionalId }),
    retries: Math.floor(args.deliveryTimeoutMs / args.retryBackoffMs), // The library counts attempts.
  });
}

async function send({ topic, records }) {
  try {
    const { offsets = [] } = await (transaction ?? producer).send({ acks: -1, messages: records.map((record) => messageOf(topic, record)) });
    // The result does not say which partition the library has chosen for a record.
    const known = records.every(({ partition }) => partition !== undefined) ? offsets : [];
    const next = new Map(known.map(({ partition, offset }) => [partition, Number(offset)]));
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
  hello: () => ({ ok: { protocol: 1, name: '@platformatic/kafka', version, operations: Object.keys(operations), features, settings } }),
  'consumer.open': (args) => void consume(args).catch(report('ended')),
  'consumer.pause': () => call('pause'),
  'consumer.resume': () => call('resume'),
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
