/**
 * Tests for any test runner, in the folder of the installation: a record goes through a cluster with each
 * option of `startCluster()`, and nothing stays open. The caller passes the runner's `test`, and the package
 * as that runner has loaded it.
 */
const assert = require('node:assert/strict');
const { randomBytes } = require('node:crypto');
const { mkdtempSync } = require('node:fs');
const { join, resolve } = require('node:path');
const { setTimeout: sleep } = require('node:timers/promises');
const { Kafka, logLevel } = require('kafkajs');

const users = { ann: 'secret' };
const acls = [
  { user: 'ann', operations: ['All'], topic: 'orders' },
  { user: 'ann', operations: ['Read'], group: 'billing' },
];
const folder = mkdtempSync(resolve('cluster-'));
const everyOption = [
  { users, acls, tls: true },
  { brokers: 2, controllers: 3, release: '3.9', host: '127.0.0.1', port: 0 },
  {
    dataDirectory: join(folder, 'data'),
    nodeId: 7,
    clusterId: 'MkU3OEVBNTcwNTJENDM2Qg',
    config: { 'num.partitions': 2 },
  },
  { remote: join(folder, 'remote'), topics: [{ name: 'orders', config: { 'remote.storage.enable': true } }] },
];
const compressed = (codec) => ({ topics: [{ name: 'orders', config: { 'compression.type': codec } }] });
/** Long enough for the native checksum. */
const value = randomBytes(1_000).toString('hex');

async function withRecord(startCluster, options, use) {
  const cluster = await startCluster({ topics: ['orders'], ...options });
  try {
    const settings = cluster.clientSettings(options.users && 'ann', 'SCRAM-SHA-512').kafkajs;
    const kafka = new Kafka({ ...settings, logLevel: logLevel.NOTHING });
    const producer = kafka.producer();
    await producer.connect();
    const [sent] = await producer.send({ topic: 'orders', messages: [{ value }] });
    await producer.disconnect();
    assert.equal(sent.baseOffset, '0');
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
  assert.equal(received, value);
}

/**
 * What keeps the process alive, after closing sockets have had a moment. vitest ends its workers, and so
 * would hide it.
 */
const openHandles = () => sleep(20).then(() => process.getActiveResourcesInfo());

async function handlesBeyond(ofRunner) {
  const handles = await openHandles();
  for (const handle of ofRunner) if (handles.includes(handle)) handles.splice(handles.indexOf(handle), 1);
  return handles;
}

async function leavesNothingOpen(use) {
  const ofRunner = await openHandles();
  await use();
  let left = await handlesBeyond(ofRunner);
  for (let tries = 0; tries < 50 && left.length > 0; tries++) left = await handlesBeyond(ofRunner);
  assert.equal(left.join(', '), '');
}

module.exports = (test, { startCluster }) => {
  const add = (title, options, use) =>
    test(title, () => leavesNothingOpen(() => withRecord(startCluster, options, use)));
  for (const options of everyOption)
    add(`produces and consumes with ${Object.keys(options).join(', ')}`, options, consume);
  // kafkajs cannot read these codecs.
  for (const codec of ['lz4', 'snappy', 'zstd']) add(`compresses with ${codec}`, compressed(codec));
};
