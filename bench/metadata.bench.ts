/**
 * `npm run bench -- metadata [--quick] [--write]`: failovers of the active controller, single changes, and
 * loading snapshots, by the size of the cluster, the reference beside Apache Kafka.
 *
 * Shape   three controllers of Apache Kafka, then three of the reference, each alone on the machine.
 *         `--write` writes its sections of docs/generated/bench.md.
 * Errors  exit code 64 for invalid flags, 69 if Java or Maven is missing.
 */

import { flagsOf, toggle } from '../tools/flags.ts';
import { choice, conclude } from './lib/ending.ts';
import { publish, type Section } from './lib/page.ts';
import { startApacheQuorum, startReferenceQuorum } from './lib/quorum-clusters.ts';
import { rate, say, table } from './lib/report.ts';
import { changes, events, type Measured, measureSizes } from './metadata/failovers.ts';
import { loads, measureLoads } from './metadata/snapshot-loads.ts';

const parts = ['quorum', 'snapshots'] as const;
const help = `npm run bench -- metadata [--quick] [--only PART] [--write]
Failovers of the active controller, single changes, and loading snapshots, the reference beside Apache Kafka 4.3.1.
  --quick   1,000 and 10,000 partitions, one round
  --only    one of ${parts.join(', ')}
  --write   renews its sections of docs/generated/bench.md`;
const { values: flags } = flagsOf(help, {
  options: { quick: toggle, write: toggle, only: { type: 'string' } },
});
const isWanted = choice(help, flags.only, parts);
const sizes = flags.quick ? [1_000, 10_000] : [1_000, 10_000, 100_000];
const rounds = flags.quick ? 1 : 3;
const changesEach = flags.quick ? 100 : 500;
const count = (value: number): string => value.toLocaleString('en');

/** For each product, by size. */
type Results = ReadonlyMap<string, ReadonlyMap<number, Measured>>;

async function measureQuorums(): Promise<Results> {
  const results = new Map<string, Map<number, Measured>>();
  for (const start of [startApacheQuorum, startReferenceQuorum]) {
    const cluster = await start();
    const measured = new Map<number, Measured>();
    results.set(cluster.name, measured);
    try {
      await measureSizes(cluster, sizes, { rounds, changes: changesEach }, (size, found) => {
        measured.set(size, found);
        const shown = [...found.failoverMs, ...found.cpuMicroseconds].map(
          ([what, value]) => `${what} ${value.toFixed(0)}`,
        );
        say(`${cluster.name}, ${count(size)} partitions: ${shown.join(', ')}`);
      });
    } finally {
      await cluster.end();
    }
  }
  return results;
}

/** One row for each subject and size, with a column for each product. */
function resultRows(
  results: Results,
  subjects: readonly string[],
  of: (measured: Measured) => ReadonlyMap<string, number>,
): string[][] {
  return subjects.flatMap((subject) =>
    sizes.map((size) => [
      subject,
      count(size),
      ...[...results.values()].map((measured) => of(measured.get(size)!).get(subject)!.toFixed(0)),
    ]),
  );
}

async function quorumSections(): Promise<Section[]> {
  const results = await measureQuorums();
  const products = [...results.keys()];
  const failovers = `The cluster has three controllers, and partitions with two replicas on simulated brokers. The table shows the milliseconds from the signal until another controller has committed a
change, as the median of ${rounds}. Apache Kafka detects a killed controller after controller.quorum.fetch.timeout.ms, 2,000 ms by default, which is part of
its figures. In [ZooKeeper mode](#elections-in-zookeeper-mode) a new controller reads every partition first, so its time grows with the cluster.

${table(
  ['event', 'partitions', ...products],
  resultRows(results, events, ({ failoverMs }) => failoverMs),
)}`;
  const oneChange = `The table shows the CPU microseconds of the active controller for a request with one change, as the mean of ${changesEach} requests after an equally long warm-up.

${table(
  ['change', 'partitions', ...products],
  resultRows(results, changes, ({ cpuMicroseconds }) => cpuMicroseconds),
)}`;
  return [
    { title: 'Failover of the active controller', text: failovers },
    { title: 'One change of the metadata', text: oneChange },
  ];
}

function snapshotText(): string {
  const rows = measureLoads(sizes, rounds, say).map(({ partitions, records, apache, reference }) => {
    say(
      `${count(partitions)} partitions: Apache Kafka ${rate(apache)}, reference ${rate(reference)} records per second`,
    );
    return [
      count(partitions),
      count(records),
      rate(apache),
      rate(reference),
      `${(reference / apache).toPrecision(2)} ×`,
    ];
  });
  return `A node that starts, or that has lost its metadata log, loads a snapshot: it checks the file, decodes the records and builds its metadata
image. The table shows records per second in a process that has loaded the file ${loads / 2} times before. Apache Kafka's classes run with the C2 compiler and a 1 GB
heap. Each figure is the median of ${rounds} alternating rounds. Both load the file that the reference has written. Topics have 10 partitions with 3 replicas.

${table(['partitions', 'records', 'Apache Kafka 4.3.1', 'reference', 'ratio'], rows)}
`;
}

await conclude(async () => {
  const sections: Section[] = isWanted('quorum') ? await quorumSections() : [];
  if (isWanted('snapshots')) sections.push({ title: 'Loading a snapshot', text: snapshotText() });
  publish('metadata', sections, flags.write);
});
