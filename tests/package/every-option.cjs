/** A test for Jest, in the folder of the installation: a record goes through a cluster with each option of `startCluster()`. */
const { randomBytes } = require('node:crypto');
const { resolve } = require('node:path');
const { Kafka, logLevel } = require('kafkajs');
const { startCluster } = require('kafka-tck');

const users = { ann: 'secret' };
const acls = [
  { user: 'ann', operations: ['All'], topic: 'orders' },
  { user: 'ann', operations: ['Read'], group: 'billing' },
];
const compressed = (codec) => ({ topics: [{ name: 'orders', config: { 'compression.type': codec } }] });
/** Long enough for the native checksum. */
const value = randomBytes(1_000).toString('hex');

async function withRecord(options, use) {
  const cluster = await startCluster({ topics: ['orders'], ...options });
  try {
    const settings = cluster.clientSettings(options.users && 'ann', 'SCRAM-SHA-512').kafkajs;
    const kafka = new Kafka({ ...settings, logLevel: logLevel.NOTHING });
    const producer = kafka.producer();
    await producer.connect();
    const [sent] = await producer.send({ topic: 'orders', messages: [{ value }] });
    await producer.disconnect();
    expect(sent.baseOffset).toBe('0');
    await use?.(kafka);
  } finally {
    await cluster.stop();
  }
}

async function consume(kafka) {
  const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 100 });
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  const received = await new Promise((got, failed) => {
    consumer.run({ eachMessage: async ({ message }) => got(String(message.value)) }).catch(failed);
  });
  await consumer.disconnect();
  expect(received).toBe(value);
}

jest.setTimeout(60_000);

test.each([
  { users, acls, tls: true },
  { brokers: 2, controllers: 3, release: '3.9', host: '127.0.0.1', port: 0 },
  {
    dataDirectory: resolve('jest-data'),
    nodeId: 7,
    clusterId: 'MkU3OEVBNTcwNTJENDM2Qg',
    config: { 'num.partitions': 2 },
  },
  { remote: resolve('jest-remote'), topics: [{ name: 'orders', config: { 'remote.storage.enable': true } }] },
])('produces and consumes with %j', (options) => withRecord(options, consume));

// kafkajs cannot read these codecs.
test.each(['lz4', 'snappy', 'zstd'])('compresses with %s', (codec) => withRecord(compressed(codec)));
