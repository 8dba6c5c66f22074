/**
 * `npm run bench -- zookeeper [--quick] [--requests] [--write]`: how long partitions are without a leader in
 * ZooKeeper mode, the reference beside Apache Kafka 3.9.2 on one ZooKeeper server.
 *
 * Shape   for each number of partitions a broker stops, a broker is killed, and the controller is killed.
 *         Then the controller's requests for one killed broker are counted. `--write` writes its sections of
 *         docs/generated/bench.md.
 * Units   milliseconds since the signal was sent.
 * Errors  exit code 64 for invalid flags, 69 for a missing tool.
 */

import { flagsOf, toggle } from '../tools/flags.ts';
import { conclude } from './lib/ending.ts';
import { publish, type Section } from './lib/page.ts';
import { say, table } from './lib/report.ts';
import { sessionTimeoutMs, withRecordedCluster, withZkClusters } from './lib/zk-clusters.ts';
import { countRequests, events, grow, measure } from './lib/zk-elections.ts';

const help = `npm run bench -- zookeeper [--quick] [--requests] [--write]
Elections in ZooKeeper mode, the reference beside Apache Kafka 3.9.2.
  --quick      without 10,000 partitions
  --requests   only the requests for one failure
  --elections  only the elections
  --write      renews its sections of docs/generated/bench.md`;
const { values: flags } = flagsOf(help, {
  options: { quick: toggle, requests: toggle, elections: toggle, write: toggle },
});

const sizes = flags.quick ? [100, 1_000] : [100, 1_000, 10_000];
/** Requests for one failure are counted with so many brokers and partitions. */
const counted = [
  [3, 100],
  [3, 1_000],
  [5, 100],
] as const;

/** By the number of brokers and of partitions, for both products. */
async function requestCounts(): Promise<string[][]> {
  const rows: string[][] = [];
  for (const [brokers, partitions] of counted) {
    const row = [String(brokers), String(partitions)];
    for (const address of ['apache-kafka@3.9.2?mode=zk', 'reference-process?mode=zk'])
      await withRecordedCluster({ address, brokers, progress: say }, async (cluster, takeSent) => {
        await grow(cluster, 0, partitions);
        row.push(String(await countRequests(cluster, takeSent)));
      });
    say(`${row[0]} brokers, ${row[1]} partitions: ${row[2]} and ${row[3]} requests`);
    rows.push(row);
  }
  return rows;
}

const names = ['Apache Kafka 3.9.2', 'reference'];

function elections(results: ReadonlyMap<string, readonly string[]>): string {
  const head = ['partitions', 'event', ...names.flatMap((name) => [`${name}: first`, 'last'])];
  const rows = [...results].map(([row, numbers]) => [...row.split('|'), ...numbers]);
  return [
    'The cluster has three brokers and two replicas per partition. The table shows the milliseconds from the signal that ends a broker to the first and to the last new leader of its',
    `partitions, as another broker's Metadata shows them. ZooKeeper ends the session of a killed broker after ${sessionTimeoutMs} ms, which is part of`,
    'the figures. Apache Kafka runs with C2 and 1 GB of heap for each broker. Both use the same ZooKeeper server, one after the other; each figure is',
    'one measurement.',
    '',
    table(head, rows),
  ].join('\n');
}

const requests = (counts: readonly (readonly string[])[]): string =>
  [
    'The table counts the LeaderAndIsr, UpdateMetadata and StopReplica requests that the controller sends to the remaining brokers when one is killed. Their number grows',
    'with the brokers, not with the partitions.',
    '',
    table(['brokers', 'partitions', ...names], counts),
    '',
  ].join('\n');

async function measureElections(): Promise<ReadonlyMap<string, readonly string[]>> {
  const results = new Map<string, string[]>();
  await withZkClusters(say, async (cluster) => {
    let partitions = 0;
    for (const size of sizes) {
      await grow(cluster, partitions, size);
      partitions = size;
      for (const event of events) {
        const [firstMs, lastMs] = await measure(cluster, event);
        say(
          `${cluster.name}, ${size} partitions, ${event}: ${firstMs.toFixed(0)} to ${lastMs.toFixed(0)} ms`,
        );
        const row = `${size}|${event}`;
        results.set(row, [...(results.get(row) ?? []), firstMs.toFixed(0), lastMs.toFixed(0)]);
      }
    }
  });
  return results;
}

await conclude(async () => {
  const isBoth = flags.requests === flags.elections;
  const sections: Section[] = [];
  if (isBoth || flags.elections)
    sections.push({ title: 'Elections in ZooKeeper mode', text: elections(await measureElections()) });
  if (isBoth || flags.requests)
    sections.push({ title: 'Requests for one failure', text: requests(await requestCounts()) });
  publish('zookeeper', sections, flags.write);
});
