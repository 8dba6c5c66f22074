/**
 * Prepares the start of one node, or of ZooKeeper: formats new directories, and writes the configuration and
 * the arguments of the JVM beside KTCK_DATA_DIR. The first start downloads the RELEASE of Apache Kafka.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeBootstrapCheckpoint } from '../../../adapters/apache-kafka/bootstrap-checkpoint.ts';
import { quickStartFlags, shortLifeFlags } from '../../../adapters/apache-kafka/broker-jvm.ts';
import { prepareClassArchive } from '../../../adapters/apache-kafka/class-archive.ts';
import type { Config } from '../../../adapters/apache-kafka/cluster.ts';
import { consoleLoggingFlags } from '../../../adapters/apache-kafka/logging.ts';
import { resolveToolchain } from '../../../adapters/apache-kafka/toolchain.ts';
import { zooKeeperMain, zooKeeperSettings } from '../../../adapters/apache-kafka/zookeeper.ts';
import { freshId } from '../../../adapters/common/fresh-id.ts';
import { nodeSettings } from './node-settings.ts';

const { KTCK_NODE_ID, KTCK_CLUSTER_ID, KTCK_DATA_DIR, KTCK_PORT_CLIENT, KTCK_ROLES, KTCK_IS_NEW } =
  process.env;
const release = process.env.RELEASE!;
const home = `${KTCK_DATA_DIR}.home`;
const toolchain = resolveToolchain(release, console.error);

function writeProperties(path: string, properties: Readonly<Record<string, unknown>>): void {
  const lines = Object.entries(properties).map(([name, value]) => `${name}=${value}\n`);
  writeFileSync(path, lines.join(''));
}

async function format(settings: Config): Promise<void> {
  const logs = settings['log.dirs']!.split(',');
  const metadata = settings['metadata.log.dir'] ?? logs[0]!;
  for (const directory of new Set([...logs, metadata])) {
    mkdirSync(directory, { recursive: true });
    const ids = { 'node.id': KTCK_NODE_ID, 'cluster.id': KTCK_CLUSTER_ID, 'directory.id': freshId() };
    writeProperties(join(directory, 'meta.properties'), { version: 1, ...ids });
  }
  await writeBootstrapCheckpoint(toolchain, release, metadata);
}

mkdirSync(home, { recursive: true });
await prepareClassArchive(toolchain, release, join(home, 'archive'), console.error);
const isZooKeeper = KTCK_ROLES === 'zookeeper';
const settings = isZooKeeper
  ? zooKeeperSettings(KTCK_DATA_DIR!, Number(KTCK_PORT_CLIENT))
  : await nodeSettings();
if (KTCK_IS_NEW === 'true' && 'process.roles' in settings) await format(settings);
const properties = join(home, 'server.properties');
writeProperties(properties, settings);
const flags = [...quickStartFlags(toolchain), ...shortLifeFlags, ...consoleLoggingFlags(home, release)];
const words = [...flags, '-cp', toolchain.classPath, isZooKeeper ? zooKeeperMain : 'kafka.Kafka', properties];
writeFileSync(join(home, 'java-arguments'), words.map((word) => JSON.stringify(word)).join('\n'));
