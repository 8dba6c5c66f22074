/**
 * A KRaft cluster in which some nodes are Apache Kafka and the others the reference.
 *
 * Shape   all nodes are started by the adapter of Apache Kafka. A node of the reference has a command in the
 *         place of Java.
 * Errors  those of the adapter.
 */
import { chmodSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { openSubject } from '../../adapters/apache-kafka/apache-kafka-adapter.ts';
import { BrokerJvms } from '../../adapters/apache-kafka/broker-jvm.ts';
import { ApacheCluster, ClusterNode, type Config } from '../../adapters/apache-kafka/cluster.ts';
import { resolveToolchain } from '../../adapters/apache-kafka/toolchain.ts';
import type { Subject } from '../../conformance/driver/subject/subject.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';

export const kraftRelease = newestRelease;
const launcher = join(import.meta.dirname, 'reference-instead-of-kafka.ts');

/** Without this file a cluster has only the features that the reference supports, too. */
class MixedNode extends ClusterNode {
  override async format(config: Config, clusterId?: string): Promise<void> {
    await super.format(config, clusterId);
    rmSync(join(this.dataDirectory, 'bootstrap.checkpoint'), { force: true });
  }
}

export function openMixed(
  isReference: (node: number) => boolean,
  directory: string,
  progress: (line: string) => void,
): Subject {
  const release = kraftRelease;
  mkdirSync(directory, { recursive: true });
  const toolchain = resolveToolchain(release, progress);
  const java = join(directory, 'reference.sh');
  writeFileSync(java, `#!/bin/sh\nfor last; do :; done\nexec "${process.execPath}" "${launcher}" "$last"\n`);
  chmodSync(java, 0o755);
  const startsWith = (own: typeof toolchain, name: string): BrokerJvms =>
    new BrokerJvms({ toolchain: own, release, directory: join(directory, name), reuse: false });
  const apache = startsWith(toolchain, 'apache');
  const reference = startsWith({ java, classPath: '', hasHost: false, classArchive: '' }, 'reference');
  return openSubject({
    address: 'mixed',
    release,
    isKraft: true,
    makeCluster: (home, brokers, controllers = 3) => {
      const parts = { home, release, toolchain, jvms: apache };
      return ApacheCluster.ofSeveral(brokers, controllers, parts, (id, meeting) => {
        const jvms = isReference(id) ? reference : apache;
        return new MixedNode(id, meeting, { ...parts, jvms });
      });
    },
    directory: join(directory, 'clusters'),
    openAnother: () => Promise.reject(new Error('there is one mixed cluster')),
  });
}
