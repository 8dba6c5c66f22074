/**
 * `npm run bench -- transactions [--write]`: committed transactions per second, the reference beside Apache
 * Kafka 4.3.1.
 *
 * Shape   a transaction is one Produce with one record and one EndTxn, as with `transaction.version` 2. Each
 *         producer has its own connection and begins the next transaction as soon as the broker lets it. Both
 *         brokers run at the same time and work in turns.
 * Units   in each row.
 * Errors  exit code 64 for invalid flags, 69 for a missing tool. A missing record or marker ends the
 *         benchmark.
 */
import { RawClient } from '../conformance/wire/raw-client.ts';
import { clientOn } from '../tests/support/kit-client.ts';
import { flagsOf, toggle } from '../tools/flags.ts';
import { type BenchBroker, startApache, startReference } from './lib/brokers.ts';
import { conclude } from './lib/ending.ts';
import { publish } from './lib/page.ts';
import { cpuSeconds } from './lib/process-cost.ts';
import { comparison, type Measured } from './lib/rows.ts';
import { commitRecord, startProducer } from './lib/transactional-producer.ts';

const help = `npm run bench -- transactions [--write]
Transactions of 1 and of 50 producers, the reference beside Apache Kafka 4.3.1.
  --write   renews its section of docs/generated/bench.md`;
const { values: flags } = flagsOf(help, { options: { write: toggle } });

const rounds = 3;
const roundSeconds = 3;
const warmSeconds = 20;
const retryBackoff = 'add.partitions.to.txn.retry.backoff.ms';
const settings = { [retryBackoff]: '1' };

interface Round {
  readonly perSecond: number;
  readonly cpuUs: number;
}

async function round(broker: BenchBroker, topic: string, count: number, seconds: number): Promise<Round> {
  const client = await RawClient.connect(broker.bootstrap);
  await client.createTopic(topic);
  const setUp = await clientOn([{ id: 1, port: broker.port }]);
  const connections = await Promise.all(
    Array.from({ length: count }, () => RawClient.connect(broker.bootstrap)),
  );
  const producers = [];
  for (const [at, connection] of connections.entries())
    producers.push(await startProducer(setUp, connection, `${topic}-${at}`));
  await setUp.dispose();
  const cpuBefore = cpuSeconds(broker.pid);
  const until = performance.now() + seconds * 1_000;
  let committed = 0;
  await Promise.all(
    producers.map(async (producer) => {
      for (; performance.now() < until; committed++) await commitRecord(producer, topic);
    }),
  );
  const cpuUs = ((cpuSeconds(broker.pid) - cpuBefore) * 1e6) / committed;
  await client.untilEnd(topic, BigInt(2 * committed));
  for (const connection of [client, ...connections]) connection.close();
  process.stderr.write(`${broker.name}, ${topic}: ${committed} transactions\n`);
  return { perSecond: committed / seconds, cpuUs };
}

async function rowsFor(count: number, apache: BenchBroker, reference: BenchBroker): Promise<Measured[]> {
  const theirs: Round[] = [];
  const ours: Round[] = [];
  for (let at = 0; at < rounds; at++) {
    theirs.push(await round(apache, `of-${count}-${at}`, count, roundSeconds));
    ours.push(await round(reference, `of-${count}-${at}`, count, roundSeconds));
  }
  const row = (title: string, of: keyof Round): Measured => ({
    title,
    digits: 0,
    apache: theirs.map((each) => each[of]),
    reference: ours.map((each) => each[of]),
  });
  return [
    row(`${count === 1 ? 'one producer' : `${count} producers`}: transactions/s`, 'perSecond'),
    row('… broker CPU µs per transaction', 'cpuUs'),
  ];
}

await conclude(async () => {
  const brokers: BenchBroker[] = [];
  try {
    brokers.push(await startApache(settings));
    brokers.push(await startReference(undefined, settings));
    const [apache, reference] = brokers as [BenchBroker, BenchBroker];
    for (const broker of brokers)
      for (const count of [50, 1]) await round(broker, `warm-${count}`, count, warmSeconds);
    const rows = [...(await rowsFor(1, apache, reference)), ...(await rowsFor(50, apache, reference))];
    const text = `Each product runs as one broker. A transaction writes one record and commits, with \`transaction.version\` 2; a producer retries immediately
if its previous transaction is still completing. Both brokers warm up for ${warmSeconds} s with each number of producers, and then run ${rounds} alternating rounds. The table shows medians and ranges.

${comparison(rows)}

EndTxn returns before the transaction is complete. If the next Produce arrives in between, both brokers hold it for \`${retryBackoff}\`, which is ${settings[retryBackoff]} ms here.
The default of 20 ms would limit a producer that always waits to 50 transactions per second. **The shorter delay may still explain much of the ratio for one producer;** the retries were not counted.`;
    publish('transactions', [{ title: 'Transactions', text }], flags.write);
  } finally {
    for (const broker of brokers) await broker.stop();
  }
});
