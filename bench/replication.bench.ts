/**
 * `npm run bench -- replication [--quick] [--write]`: three brokers that replicate, the reference beside
 * Apache Kafka 4.3.1.
 *
 * Shape   both clusters run at the same time and do the same work in turns, after a warm-up. `--write` writes
 *         its sections of docs/generated/bench.md.
 * Units   in each row.
 * Errors  exit code 64 for invalid flags, 69 for a missing tool.
 */

import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { waitInRealTime } from '../conformance/driver/real-time-waits.ts';
import { RawClient } from '../conformance/wire/raw-client.ts';
import type { Tree } from '../conformance/wire/tree.ts';
import { flagsOf, toggle } from '../tools/flags.ts';
import { buildClients, type Clients, raw, rdkafka } from './lib/clients.ts';
import {
  type BenchCluster,
  sessionTimeoutMs,
  startApacheCluster,
  startReferenceCluster,
} from './lib/clusters.ts';
import { conclude } from './lib/ending.ts';
import { acknowledged, produceFrame } from './lib/frames.ts';
import { publish } from './lib/page.ts';
import { cpuSeconds } from './lib/process-cost.ts';
import { say } from './lib/report.ts';
import { comparison } from './lib/rows.ts';

const help = `npm run bench -- replication [--quick] [--write]
Three brokers of the reference beside three of Apache Kafka 4.3.1.
  --quick   a tenth of the records, two rounds
  --write   renews its sections of docs/generated/bench.md`;
const { values: flags } = flagsOf(help, { options: { quick: toggle, write: toggle } });

const { rounds, records, warmRecords, requestSeconds } = flags.quick
  ? { rounds: 2, records: 50_000, warmRecords: 200_000, requestSeconds: 1 }
  : { rounds: 4, records: 500_000, warmRecords: 2_000_000, requestSeconds: 4 };

const rows = {
  cpu: { title: 'produce 100-byte records, acks=all: CPU-seconds of all brokers per million', digits: 2 },
  perSecond: { title: '… records/s', digits: 0 },
  p50Us: { title: 'one small Produce at a time, acks=all: median latency, µs', digits: 0 },
  p99Us: { title: '… p99 latency, µs', digits: 0 },
  failoverMs: { title: 'from the kill of a leader to the next acknowledged record, ms', digits: 0 },
} as const;
type Row = keyof typeof rows;
type Numbers = Record<Row, number>;

/** The results of one cluster. */
type Results = Record<Row, number[]>;

/**
 * Creates a topic with three replicas of each partition; broker 1 leads partition 0, broker 2 partition 1.
 */
async function createTopic({ ports }: BenchCluster, name: string, partitions: number): Promise<void> {
  const client = await RawClient.connect(`127.0.0.1:${ports[0]}`);
  const assignments = Array.from({ length: partitions }, (_, partitionIndex) => ({
    partitionIndex,
    brokerIds: ports.map((__, at) => ((partitionIndex + at) % ports.length) + 1),
  }));
  const topic = { name, numPartitions: -1, replicationFactor: -1, assignments, configs: [] };
  const { topics } = await client.call('CreateTopics', 5, {
    topics: [topic],
    timeoutMs: 30_000,
    validateOnly: false,
  });
  client.close();
  const { errorCode } = (topics as readonly Tree[])[0]!;
  if (errorCode !== 0) throw new Error(`CreateTopics of ${name} answered error ${errorCode}`);
}

async function produce(
  clients: Clients,
  cluster: BenchCluster,
  topic: string,
  count: number,
): Promise<Pick<Numbers, 'cpu' | 'perSecond'>> {
  await createTopic(cluster, topic, 3);
  const spent = (): number => cluster.pids().reduce((sum, pid) => sum + cpuSeconds(pid), 0);
  const before = spent();
  const bootstrap = cluster.ports.map((port) => `127.0.0.1:${port}`).join(',');
  const { seconds } = await rdkafka(clients, 'produce', bootstrap, topic, 3, count, 10_000, 5);
  return { cpu: ((spent() - before) * 1e6) / count, perSecond: count / seconds };
}

/** One connection to the leader, one record in each request. */
async function singles(
  clients: Clients,
  cluster: BenchCluster,
  topic: string,
): Promise<Pick<Numbers, 'p50Us' | 'p99Us'>> {
  await createTopic(cluster, topic, 1);
  const file = join(clients.folder, `${topic}.frames`);
  writeFileSync(file, produceFrame(topic, { partitions: 1, recordsEach: 1 }));
  await untilAcknowledged(cluster, topic, 1);
  const load = { connections: 1, window: 1, until: { seconds: requestSeconds } };
  const { p50Us, p99Us } = await raw(clients, cluster.ports[0]!, file, load);
  rmSync(file);
  return { p50Us, p99Us };
}

/** Asks these brokers in turns until one of them acknowledges a record. */
async function untilAcknowledged({ ports }: BenchCluster, topic: string, ...ids: number[]): Promise<void> {
  const frame = produceFrame(topic, { partitions: 1, recordsEach: 1 });
  for (let tries = 0; ; tries++) {
    const client = await RawClient.connect(`127.0.0.1:${ports[ids[tries % ids.length]! - 1]}`);
    const error = await acknowledged(client, frame).then(
      () => undefined,
      (failure: Error) => failure,
    );
    client.close();
    if (error === undefined) return;
    await sleep(5);
  }
}

/** Kills the leader of a partition, and starts it again afterwards. */
async function failover(cluster: BenchCluster, topic: string): Promise<number> {
  await createTopic(cluster, topic, 1);
  await untilAcknowledged(cluster, topic, 1);
  await cluster.kill(1);
  const killedMs = performance.now();
  await untilAcknowledged(cluster, topic, 2, 3);
  const took = performance.now() - killedMs;
  await cluster.restart(1);
  await untilListed(cluster, 1);
  return took;
}

/** Waits until the brokers of the cluster know this one again. */
async function untilListed({ ports }: BenchCluster, id: number): Promise<void> {
  const client = await RawClient.connect(`127.0.0.1:${ports.at(-1)}`);
  await waitInRealTime(`broker ${id} in Metadata`, async () => {
    const { brokers } = await client.call('Metadata', 5, { topics: [], allowAutoTopicCreation: false });
    return (brokers as readonly Tree[]).some(({ nodeId }) => nodeId === id);
  });
  client.close();
}

async function measure(
  clients: Clients,
  clusters: readonly BenchCluster[],
): Promise<Map<BenchCluster, Results>> {
  const results = new Map(
    clusters.map((cluster) => [
      cluster,
      { cpu: [], perSecond: [], p50Us: [], p99Us: [], failoverMs: [] } as Results,
    ]),
  );
  for (const cluster of clusters) {
    say(`warming ${cluster.name} with ${warmRecords / 1e6} M records`);
    await produce(clients, cluster, 'warm', warmRecords);
    await singles(clients, cluster, 'warm-singles');
  }
  const takeTurns = async (
    work: (cluster: BenchCluster, round: number) => Promise<Partial<Numbers>>,
  ): Promise<void> => {
    for (let round = 1; round <= rounds; round++) {
      // The cluster that starts alternates between rounds.
      for (const cluster of round % 2 === 0 ? clusters : [...clusters].reverse()) {
        const found = await work(cluster, round);
        for (const [name, value] of Object.entries(found)) results.get(cluster)![name as Row].push(value);
        say(`round ${round}: ${cluster.name} ${JSON.stringify(found)}`);
      }
    }
  };
  await takeTurns(async (cluster, round) => await produce(clients, cluster, `many-${round}`, records));
  await takeTurns(async (cluster, round) => await singles(clients, cluster, `single-${round}`));
  // Last, because a restarted JVM is slow again.
  await takeTurns(async (cluster, round) => ({ failoverMs: await failover(cluster, `lost-${round}`) }));
  return results;
}

function page(apache: Results, reference: Results): string {
  const measured = (Object.keys(rows) as Row[]).map((name) => ({
    ...rows[name],
    apache: apache[name],
    reference: reference[name],
  }));
  return `Each cluster has three brokers, three replicas and \`min.insync.replicas=2\`. Apache Kafka has the C2 compiler, and both clusters share the same cores.
They warm up with ${warmRecords / 1e6} million records, and then run ${rounds} alternating rounds. The table shows medians and ranges. A killed broker is detected after
\`broker.session.timeout.ms=${sessionTimeoutMs}\`, which accounts for most of the last row.

${comparison(measured)}`;
}

await conclude(async () => {
  const clients = buildClients();
  const clusters: BenchCluster[] = [];
  try {
    clusters.push(await startApacheCluster(), await startReferenceCluster());
    const results = await measure(clients, clusters);
    const text = page(results.get(clusters[0]!)!, results.get(clusters[1]!)!);
    publish('replication', [{ title: 'Replication', text }], flags.write);
  } finally {
    for (const cluster of clusters) await cluster.stop();
    rmSync(clients.folder, { recursive: true, force: true });
  }
});
