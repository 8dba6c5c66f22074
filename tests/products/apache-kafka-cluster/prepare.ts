/**
 * Prepares the start of one node in KTCK_DATA_DIR: formats an empty directory, and writes the broker's configuration and the arguments of
 * its JVM. The first start downloads Apache Kafka.
 */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeBootstrapCheckpoint } from '../../../adapters/apache-kafka/bootstrap-checkpoint.ts';
import { freshId } from '../../../adapters/apache-kafka/broker.ts';
import { quickStartFlags } from '../../../adapters/apache-kafka/broker-jvm.ts';
import { prepareClassArchive } from '../../../adapters/apache-kafka/class-archive.ts';
import { loggingFlags } from '../../../adapters/apache-kafka/logging.ts';
import { resolveToolchain } from '../../../adapters/apache-kafka/toolchain.ts';

const release = '4.3.1';
const { KTCK_NODE_ID, KTCK_CLUSTER_ID, KTCK_LISTEN, KTCK_PORT_CONTROLLER, KTCK_NODES_CONTROLLER } =
  process.env;
const home = process.env.KTCK_DATA_DIR!;
const data = join(home, 'data');

const identity = {
  'process.roles': 'broker,controller',
  'node.id': KTCK_NODE_ID,
  'log.dirs': data,
  listeners: `PLAINTEXT://${KTCK_LISTEN},CONTROLLER://127.0.0.1:${KTCK_PORT_CONTROLLER}`,
  'controller.listener.names': 'CONTROLLER',
  'controller.quorum.voters': KTCK_NODES_CONTROLLER,
};

/** The same for all cases: fewer threads and partitions, and shorter waits than in production. */
const settings = {
  'num.network.threads': 2,
  'num.io.threads': 4,
  'background.threads': 2,
  'log.cleaner.dedupe.buffer.size': 2_097_152,
  'offsets.topic.num.partitions': 3,
  'transaction.state.log.num.partitions': 3,
  'group.initial.rebalance.delay.ms': 0,
  'broker.heartbeat.interval.ms': 250,
  'broker.session.timeout.ms': 4_000,
  'replica.lag.time.max.ms': 5_000,
  'log.initial.task.delay.ms': 500,
  'log.retention.check.interval.ms': 500,
  'log.cleaner.backoff.ms': 500,
};

function writeProperties(path: string, properties: Readonly<Record<string, unknown>>): void {
  const lines = Object.entries(properties).map(([name, value]) => `${name}=${value}\n`);
  writeFileSync(path, lines.join(''));
}

const toolchain = resolveToolchain(release, console.error);
await prepareClassArchive(toolchain, release, join(home, 'archive'), console.error);
if (!existsSync(data)) {
  mkdirSync(data);
  const ids = { 'node.id': KTCK_NODE_ID, 'cluster.id': KTCK_CLUSTER_ID, 'directory.id': freshId() };
  writeProperties(join(data, 'meta.properties'), { version: 1, ...ids });
  await writeBootstrapCheckpoint(toolchain, release, data);
}
const properties = join(home, 'server.properties');
writeProperties(properties, { ...identity, ...settings });
const flags = [...quickStartFlags(toolchain), ...loggingFlags(home, release, 'server')];
const words = [...flags, '-cp', toolchain.classPath, 'kafka.Kafka', properties];
writeFileSync(join(home, 'java-arguments'), words.map((word) => JSON.stringify(word)).join('\n'));
