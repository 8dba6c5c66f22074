/**
 * `npm run bench -- tiered [--write]`: what tiered storage costs a broker, the reference beside Apache Kafka
 * 4.3.1.
 *
 * Shape   both brokers run at the same time, each with a remote directory on the same disk, and work in
 *         turns.
 * Units   in each row.
 * Errors  exit code 64 for invalid flags, 69 for a missing tool. A missing record ends the benchmark.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { storagePlugInSettings } from '../adapters/apache-kafka/storage-plug-in.ts';
import { newestRelease } from '../spec/protocol/releases.ts';
import { flagsOf, refuse, toggle } from '../tools/flags.ts';
import { type BenchBroker, startApache, startReference } from './lib/brokers.ts';
import { buildClients, type Clients } from './lib/clients.ts';
import { choice, conclude } from './lib/ending.ts';
import { publish } from './lib/page.ts';
import { say } from './lib/report.ts';
import { comparison, type Measured } from './lib/rows.ts';
import { apacheLookups, type LookupCost, referenceLookups } from './tiered/lookups.ts';
import { latencyOf, prepareSlowReads, slowableEnvironment } from './tiered/slow-reads.ts';
import { transferCost } from './tiered/transfers.ts';

const help = `npm run bench -- tiered [--write]
Copying to a remote directory, reading from it, local requests beside slow remote reads, and lookups among many remote segments:
the reference beside Apache Kafka 4.3.1. It takes about three minutes and 3 GB of the temporary directory.
  --only      some of transfers, latency, lookups
  --quick     one short round of each, to try the benchmark
  --profile   writes a CPU profile of the reference into this folder
  --write     renews its section of docs/generated/bench.md`;
const options = {
  only: { type: 'string' },
  profile: { type: 'string' },
  quick: toggle,
  write: toggle,
} as const;
const { values: flags } = flagsOf(help, { options });
if (flags.write && (flags.quick || flags.only !== undefined || flags.profile !== undefined))
  refuse(help, '--write needs the whole benchmark, without a profile.');
const isChosen = choice(help, flags.only, ['transfers', 'latency', 'lookups']);

const WARMING_BYTES = 200_000_000;
const segmentBytes = flags.quick ? WARMING_BYTES : 1_000_000_000;
const settings = {
  'remote.log.storage.system.enable': 'true',
  'rlmm.config.remote.log.metadata.topic.num.partitions': '1',
  'rlmm.config.remote.log.metadata.topic.replication.factor': '1',
  'rlmm.config.remote.log.metadata.topic.min.isr': '1',
  'remote.log.manager.task.interval.ms': '500',
  'remote.fetch.max.wait.ms': '5000',
  'log.retention.check.interval.ms': '500',
  'log.initial.task.delay.ms': '0',
  'log.segment.delete.delay.ms': '0',
};

/** The results of each broker. Round 0 only warms it. */
async function inTurns<Result>(
  title: string,
  brokers: readonly BenchBroker[],
  rounds: number,
  measure: (broker: BenchBroker, round: number) => Promise<Result>,
): Promise<Result[][]> {
  const results = brokers.map((): Result[] => []);
  const last = flags.quick ? 1 : rounds;
  for (let round = 0; round <= last; round++) {
    say(`${title}: round ${round + 1} of ${last + 1}`);
    for (const [at, broker] of brokers.entries()) results[at]!.push(await measure(broker, round));
  }
  return results.map((all) => all.slice(1));
}

/** `results` has those of Apache Kafka, then those of the reference. */
const row = <Result>(
  title: string,
  digits: number,
  results: readonly (readonly Result[])[],
  figure: (result: Result) => number,
): Measured => ({ title, digits, apache: results[0]!.map(figure), reference: results[1]!.map(figure) });

async function transferRows(clients: Clients, brokers: readonly BenchBroker[]): Promise<Measured[]> {
  const costs = await inTurns('Copy and read', brokers, 3, (broker, round) =>
    transferCost(clients, broker, `moved-${round}`, round === 0 ? WARMING_BYTES : segmentBytes),
  );
  return [
    row(
      `copy a segment of ${segmentBytes / 1e9} GB: broker CPU-seconds per GB`,
      2,
      costs,
      (cost) => cost.copyCpuPerGb,
    ),
    row('… seconds per GB', 1, costs, (cost) => cost.copySecondsPerGb),
    row('… additional resident memory, MB', 1, costs, (cost) => cost.copyMb),
    row(
      'read it from the remote tier, librdkafka: broker CPU-seconds per GB',
      2,
      costs,
      (cost) => cost.readCpuPerGb,
    ),
  ];
}

async function latencyRows(clients: Clients, brokers: readonly BenchBroker[]): Promise<Measured[]> {
  for (const broker of brokers) await prepareSlowReads(clients, broker);
  const rows: Measured[] = [];
  for (const request of ['Produce', 'Fetch'] as const) {
    const all = await inTurns(`Local ${request}`, brokers, 5, (broker, round) =>
      latencyOf(clients, broker, request, round === 0 && !flags.quick ? 3 : 1),
    );
    rows.push(
      row(`local ${request}: p99 latency, µs`, 0, all, ({ aloneP99Us }) => aloneP99Us),
      row(
        '… during slow remote reads, in % of the row above',
        0,
        all,
        (one) => (100 * one.besideP99Us) / one.aloneP99Us,
      ),
    );
  }
  return rows;
}

function lookupRows({ folder }: Clients): Measured[] {
  say('Lookups');
  const counts = [10_000, 100_000];
  const costs = [apacheLookups(counts, folder), counts.map(referenceLookups)].map((both) => [
    both as [LookupCost, LookupCost],
  ]);
  return (['offset', 'time'] as const).flatMap((by) => [
    row(`find a segment by ${by} among 10,000: CPU ns`, 0, costs, ([few]) => few[by]),
    row('… among 100,000, in % of the row above', 0, costs, ([few, many]) => (100 * many[by]) / few[by]),
  ]);
}

async function brokerRows(clients: Clients): Promise<Measured[]> {
  const brokers: BenchBroker[] = [];
  const tierOf = (name: string): Record<string, string> => ({
    ...settings,
    'rsm.config.dir': join(clients.folder, name),
  });
  const plugIn = await storagePlugInSettings(newestRelease, say);
  Object.assign(process.env, slowableEnvironment(clients));
  try {
    brokers.push(await startApache({ ...tierOf('apache'), ...plugIn }));
    brokers.push(await startReference(flags.profile, tierOf('reference')));
    // First, while the disk has nothing to write back.
    const latency = isChosen('latency') ? await latencyRows(clients, brokers) : [];
    return [...(isChosen('transfers') ? await transferRows(clients, brokers) : []), ...latency];
  } finally {
    delete process.env.LD_PRELOAD;
    for (const broker of brokers) await broker.stop();
  }
}

const introduction = `One broker uses a directory as its remote tier, Apache Kafka through the plug-in LocalTieredStorage. The reference has these goals: copying and reading take at most
Apache Kafka's CPU time; a copy takes under 64 MB; slow remote reads raise the p99 of local requests to at most 120 %; ten times the segments raise the time of a lookup to at
most 200 %. The reference syncs each copy and checks the CRC of each batch that it reads; the plug-in does neither. Batches have 64 kB. Local requests are sent one at a time,
while four connections read 1 MB each from a directory in which opening a segment takes 200 ms. Lookups run in the classes of each broker, without requests.
Both brokers warm up, and then run alternating rounds. The table shows medians and ranges.`;

await conclude(async () => {
  const clients = buildClients();
  try {
    const lookups = isChosen('lookups') ? lookupRows(clients) : [];
    const rows = isChosen('transfers') || isChosen('latency') ? await brokerRows(clients) : [];
    rows.push(...lookups);
    publish(
      'tiered',
      [{ title: 'Tiered storage', text: `${introduction}\n\n${comparison(rows)}` }],
      flags.write,
    );
  } finally {
    rmSync(clients.folder, { recursive: true, force: true });
  }
});
