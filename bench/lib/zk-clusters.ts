/**
 * Three brokers in ZooKeeper mode, of Apache Kafka 3.9.2 and of the reference, on one ZooKeeper server.
 *
 * Shape   the cluster of Apache Kafka brings the server; the reference uses a chroot in it.
 * Errors  `SubjectUnavailable` if a toolchain is missing.
 */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { apacheKafkaWith } from '../../adapters/apache-kafka/apache-kafka-adapter.ts';
import { ManagedProcess } from '../../adapters/common/processes.ts';
import { withSubject } from '../../cli/subjects/own-subject.ts';
import { waitInRealTime } from '../../conformance/driver/real-time-waits.ts';
import type { LinkFrame, NodeAddress } from '../../conformance/driver/subject/operations.ts';
import { perform } from '../../conformance/driver/subject/perform.ts';
import type { Subject } from '../../conformance/driver/subject/subject.ts';
import { referenceCommand } from './brokers.ts';

export interface ZkBenchCluster {
  readonly name: string;
  /** The ports of the brokers 1 to 3. */
  readonly ports: readonly number[];
  stop(id: number, how: 'clean' | 'kill'): Promise<void>;
  restart(id: number): Promise<void>;
}

const root = join(import.meta.dirname, '../..');
const brokers = 3;
/** How soon ZooKeeper ends the session of a killed broker. */
export const sessionTimeoutMs = 6_000;
/** The limit of each wait. Apache Kafka has needed 37 s to replace a controller with 10,000 partitions. */
export const timeoutMs = 180_000;
const config = {
  'zookeeper.session.timeout.ms': String(sessionTimeoutMs),
  'auto.leader.rebalance.enable': 'false',
  'log.index.size.max.bytes': '4096',
};

/** Gives both clusters to `work`, one after the other. */
export async function withZkClusters(
  progress: (line: string) => void,
  work: (cluster: ZkBenchCluster) => Promise<void>,
): Promise<void> {
  const adapter = apacheKafkaWith(['-Xmx1g', '-XX:TieredStopAtLevel=4']);
  await withSubject({ address: 'apache-kafka@3.9.2?mode=zk', adapter, progress }, async (subject) => {
    const { nodes, zookeeper } = await perform(subject, 'cluster.start', { config, nodes: brokers });
    await work(clusterOf(subject, 'Apache Kafka 3.9.2', nodes));
    for (const { id: node } of nodes) await perform(subject, 'node.stop', { node, how: 'kill' });
    await withReference(zookeeper!, work);
  });
}

const clusterOf = (subject: Subject, name: string, nodes: readonly NodeAddress[]): ZkBenchCluster => ({
  name,
  ports: nodes.map(({ port }) => port),
  stop: async (node, how) => void (await perform(subject, 'node.stop', { node, how })),
  restart: async (node) => void (await perform(subject, 'node.start', { node })),
});

/** LeaderAndIsr, StopReplica and UpdateMetadata. */
const controlApis = new Set([4, 5, 6]);

export type TakeSent = (roles: { readonly controller: number; readonly killed: number }) => Promise<number>;

/**
 * A cluster whose links are recorded. `takeSent` returns how many requests the controller has sent to other
 * brokers, without the killed one, since it was called last.
 */
export async function withRecordedCluster(
  { address, brokers: count, progress }: RecordedCluster,
  work: (cluster: ZkBenchCluster, takeSent: TakeSent) => Promise<void>,
): Promise<void> {
  await withSubject({ address, progress }, async (subject) => {
    const { nodes } = await perform(subject, 'cluster.start', { config, nodes: count });
    const isSent = (
      { from, to, isRequest, frame }: LinkFrame,
      { controller, killed }: Parameters<TakeSent>[0],
    ): boolean =>
      isRequest &&
      from === controller &&
      to !== controller &&
      to !== killed &&
      to <= count &&
      controlApis.has(Buffer.from(frame, 'base64').readInt16BE(0));
    await work(clusterOf(subject, address, nodes), async (roles) => {
      const { frames } = await perform(subject, 'link.record', {});
      return frames.filter((frame) => isSent(frame, roles)).length;
    });
  });
}

interface RecordedCluster {
  readonly address: string;
  readonly brokers: number;
  readonly progress: (line: string) => void;
}

interface ReadyNode {
  readonly port: number;
  readonly pid: number;
  readonly start: string;
}

async function withReference(
  { host, port }: NodeAddress,
  work: (cluster: ZkBenchCluster) => Promise<void>,
): Promise<void> {
  const home = mkdtempSync(join(tmpdir(), 'ktck-bench-'));
  const settings = Object.entries(config).flatMap(([key, value]) => ['--config', `${key}=${value}`]);
  const where = ['--mode', 'zk', '--brokers', String(brokers), '--data', join(home, 'data')];
  const args = [join(root, referenceCommand), 'reference', ...where, ...settings];
  const cluster = new ManagedProcess(process.execPath, [...args, '--zookeeper', `${host}:${port}/reference`]);
  const restarted: ManagedProcess[] = [];
  try {
    const { nodes } = JSON.parse(await cluster.firstLine(60_000)) as { nodes: readonly ReadyNode[] };
    const pids = nodes.map(({ pid }) => pid);
    await work({
      name: 'reference',
      ports: nodes.map((node) => node.port),
      async stop(id, how) {
        process.kill(pids[id - 1]!, how === 'kill' ? 'SIGKILL' : 'SIGTERM');
        await waitInRealTime(`the exit of broker ${id}`, () => !existsSync(`/proc/${pids[id - 1]}`), {
          timeoutMs,
        });
      },
      async restart(id) {
        const again = new ManagedProcess('sh', ['-c', `exec ${nodes[id - 1]!.start}`]);
        restarted.push(again);
        await again.firstLine(timeoutMs);
        pids[id - 1] = again.child.pid!;
      },
    });
  } finally {
    await Promise.all([cluster, ...restarted].map(async (each) => await each.stop('clean', 30_000)));
    rmSync(home, { recursive: true, force: true });
  }
}
