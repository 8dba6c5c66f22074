/**
 * Prepares the class data archive of a release of Apache Kafka. A JVM that maps it needs half the processor
 * time until its broker answers.
 *
 * Shape   written once into the cache, by a JVM whose broker has served clients in each mode of the release.
 * Errors  those of a broker that does not start. If the JVM writes no archive, brokers start slowly.
 */
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { hasZooKeeperMode, needsZooKeeper } from './address.ts';
import { ApacheBroker } from './broker.ts';
import { BrokerJvms } from './broker-jvm.ts';
import { ApacheCluster, type ClusterParts, type KafkaCluster } from './cluster.ts';
import type { Toolchain } from './toolchain.ts';
import { runWarmUpClients } from './warm-up-clients.ts';
import { ZkCluster } from './zk-cluster.ts';

/** Makes the archive where there is none. `home` is for the broker, and is removed. */
export async function prepareClassArchive(
  toolchain: Toolchain,
  release: string,
  home: string,
  progress: (line: string) => void,
): Promise<void> {
  const { classArchive } = toolchain;
  if (existsSync(classArchive) || !toolchain.hasHost) return;
  progress(`Preparing faster startup of Apache Kafka ${release} (once) …`);
  const draft = `${classArchive}.${process.pid}`;
  const flags = [`-XX:ArchiveClassesAtExit=${draft}`];
  const jvms = new BrokerJvms({ toolchain, release, directory: home, flags, reuse: true });
  const parts = { home, release, toolchain, jvms };
  mkdirSync(home, { recursive: true });
  try {
    if (!needsZooKeeper(release)) {
      const broker = new ApacheBroker(join(home, 'broker'), release, toolchain, [], jvms);
      await loadClasses(ApacheCluster.ofOne(broker), parts);
    }
    if (hasZooKeeperMode(release)) await loadClasses(new ZkCluster(1, parts), parts);
    await jvms.close('orderly');
    if (existsSync(draft)) renameSync(draft, classArchive);
  } finally {
    await jvms.close();
    rmSync(home, { recursive: true, force: true });
  }
}

/**
 * Makes a broker load its usual classes. The second start loads those that read logs and the state of
 * coordinators.
 */
async function loadClasses(cluster: KafkaCluster, { toolchain, home }: ClusterParts): Promise<void> {
  try {
    await cluster.start({ 'log.cleaner.backoff.ms': '100' });
    const address = cluster.addresses[0]!;
    await runWarmUpClients(toolchain, home, address);
    await cluster.node(address.id).stop('clean');
    await cluster.startNode(address.id);
    await cluster.node(address.id).stop('clean');
  } finally {
    await cluster.discard('kill');
  }
}
