/**
 * `npm run bench -- broker [--quick] [--write] [--only ID,ID] [--profile FOLDER]`: compares the reference
 * broker with Apache Kafka 4.3.1 in one run.
 *
 * Shape   both brokers are started and warmed up. Then they run each workload in turns, so that
 *         other load on the machine affects both. Memory, start times, the codec and the time of all cases
 *         follow. Medians are printed with their spread. `--write` writes its sections of
 *         docs/generated/bench.md; `--profile` runs only the reference broker and writes a CPU profile.
 *         Missing tools are named.
 * Units   in each row.
 * Errors  exit code 64 for invalid flags, 69 for a missing tool.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { flagsOf, toggle } from '../tools/flags.ts';
import { type BenchBroker, referenceCommand, startApache, startReference } from './lib/brokers.ts';
import { buildClients, type Clients } from './lib/clients.ts';
import { choice, conclude } from './lib/ending.ts';
import type { Speed } from './lib/measure.ts';
import { publish, type Section } from './lib/page.ts';
import { residentMb } from './lib/process-cost.ts';
import { say, speedTable } from './lib/report.ts';
import { comparison, lifeRows, type Measured, type Row, workloadRows } from './lib/rows.ts';
import { type Numbers, type Workload, workloads } from './lib/workloads.ts';

const root = join(import.meta.dirname, '..');
const parts = ['produce', 'consume', 'partitions', 'single', 'connections', 'wide', 'alone'];
const help = `npm run bench -- broker [--quick] [--write] [--only ID,ID] [--profile FOLDER]
The reference beside Apache Kafka 4.3.1 with its full JIT.
  --write            renews its sections of docs/generated/bench.md; with --only, the rows that were measured
  --only ID,ID       ${parts.join(', ')}
  --profile FOLDER   runs the reference alone and leaves a CPU profile there`;
const { values: flags } = flagsOf(help, {
  options: { quick: toggle, write: toggle, only: { type: 'string' }, profile: { type: 'string' } },
});
const { quick } = flags;
const chosen = choice(help, flags.only, parts);
/** Memory and start times belong to a run of all workloads. */
const isPartial = parts.some((part) => part !== 'alone' && !chosen(part));
const amount = quick
  ? { records: 250_000, smallRecords: 20_000, requests: { seconds: 1 } }
  : { records: 1_000_000, smallRecords: 200_000, requests: { seconds: 4 } };
const rounds = quick ? 2 : 4;
const warmRecords = 2_000_000;
/** The JIT compiler of Apache Kafka needs several seconds for each kind of request. */
const warmRequests = { seconds: quick ? 2 : 15 };

/** The results of one broker: the numbers of each workload, by round. */
class Ledger {
  readonly #numbers = new Map<string, number[]>();

  add(workload: string, numbers: Numbers): void {
    for (const [name, value] of Object.entries(numbers)) this.of(`${workload}.${name}`).push(value);
  }

  of(key: string): number[] {
    const found = this.#numbers.get(key) ?? [];
    this.#numbers.set(key, found);
    return found;
  }
}

async function warm(clients: Clients, brokers: readonly BenchBroker[]): Promise<void> {
  const heavy = workloads(clients, { records: warmRecords, smallRecords: 20_000, requests: warmRequests });
  for (const broker of brokers) {
    say(`warming ${broker.name} with ${warmRecords / 1e6} M records and each workload`);
    for (const workload of heavy)
      if (workload.id === 'produce' || chosen(workload.id)) await workload.run(broker, 'warm');
  }
}

async function takeTurns(
  work: readonly Workload[],
  brokers: readonly BenchBroker[],
  ledgers: ReadonlyMap<BenchBroker, Ledger>,
): Promise<void> {
  for (let round = 1; round <= rounds; round += 1) {
    for (const workload of work) {
      // The broker that starts alternates between rounds.
      for (const broker of round % 2 === 0 ? brokers : [...brokers].reverse()) {
        const numbers = await workload.run(broker, String(round));
        ledgers.get(broker)!.add(workload.id, numbers);
        say(`round ${round}, ${workload.title}: ${broker.name} ${compact(numbers)}`);
      }
    }
  }
}

const compact = (numbers: Numbers): string =>
  Object.entries(numbers)
    .map(([name, value]) => `${name} ${value >= 1_000 ? Math.round(value) : value.toPrecision(3)}`)
    .join(', ');

/** Both brokers through all workloads, first those that count towards memory. */
async function compare(clients: Clients): Promise<Measured[]> {
  const apache = await startApache();
  const reference = await startReference();
  const brokers = [apache, reference];
  const ledgers = new Map(brokers.map((broker) => [broker, new Ledger()]));
  try {
    const idle = brokers.map(({ pid }) => residentMb(pid));
    await warm(clients, brokers);
    const work = workloads(clients, amount).filter(({ id }) => chosen(id));
    const large = work.filter(({ id }) => id === 'produce' || id === 'consume');
    await takeTurns(large, brokers, ledgers);
    const loaded = brokers.map(({ pid }) => residentMb(pid));
    await takeTurns(
      work.filter((each) => !large.includes(each)),
      brokers,
      ledgers,
    );
    const [ofApache, ofReference] = [ledgers.get(apache)!, ledgers.get(reference)!];
    const rows = Object.entries(workloadRows)
      .map(([key, row]) => ({ ...row, apache: ofApache.of(key), reference: ofReference.of(key) }))
      .filter((measured) => measured.reference.length > 0);
    if (isPartial) return rows;
    const life = (row: Row, [theirs, ours]: readonly number[]): Measured => ({
      ...row,
      apache: [theirs!],
      reference: [ours!],
    });
    return [
      ...rows,
      life(lifeRows.idle, idle),
      life(lifeRows.loaded, loaded),
      await starts(apache, reference),
    ];
  } finally {
    for (const broker of brokers) await broker.stop();
  }
}

/**
 * Measures the time from process start to the first acknowledged record; several times for the reference
 * broker.
 */
async function starts(apache: BenchBroker, first: BenchBroker): Promise<Measured> {
  const seconds = [first.secondsToFirstAck];
  for (let again = 0; again < (quick ? 2 : 6); again += 1) {
    const broker = await startReference();
    seconds.push(broker.secondsToFirstAck);
    await broker.stop();
  }
  return { ...lifeRows.firstAck, apache: [apache.secondsToFirstAck], reference: seconds };
}

/**
 * Compares the codec with those of two clients, and measures the time of all cases. No broker process is
 * needed.
 */
function alone(): Section[] {
  const folder = mkdtempSync(join(tmpdir(), 'ktck-bench-'));
  const node = (...args: string[]): number => {
    const began = performance.now();
    const ran = spawnSync(process.execPath, args, { cwd: root, encoding: 'utf8' });
    if (ran.status !== 0) throw new Error(`${args[0]} ended with ${ran.status}: ${ran.stderr.slice(-300)}`);
    return (performance.now() - began) / 1_000;
  };
  const report = join(folder, 'codec.json');
  node('bench/codec.bench.ts', ...(quick ? ['--quick'] : []), '--json', report);
  const { encode, decode } = JSON.parse(readFileSync(report, 'utf8')) as Record<'encode' | 'decode', Speed[]>;
  const slice = node(referenceCommand, 'run', 'builtin:reference', '--out', join(folder, 'run'));
  rmSync(folder, { recursive: true, force: true });
  const codecs = [
    'The codec of the reference is compared with those of two clients, in one thread.',
    speedTable('encode 1,000 records of 100 B', 'records', encode),
    speedTable('decode 1,000 records of 1 KiB', 'records', decode),
  ];
  return [
    { title: 'Codec', text: codecs.join('\n\n') },
    {
      title: 'All cases on the reference',
      text: `\`ktck run builtin:reference\` takes ${slice.toFixed(0)} s.`,
    },
  ];
}

const oneBroker = (rows: readonly Measured[]): Section => ({
  title: 'One broker',
  isPartial,
  text: `The reference (\`${referenceCommand}\`) is compared with Apache Kafka 4.3.1, which has the C2 compiler and a 1 GB heap. Both warm up with ${warmRecords / 1e6} million records and ${warmRequests.seconds} s of each request workload, and then run ${rounds} alternating
rounds. The table shows medians, and the range where there are three or more values.

${comparison(rows)}`,
});

/** The same work on the reference alone, under the profiler of V8. */
async function profile(clients: Clients, folder: string): Promise<void> {
  const reference = await startReference(folder);
  try {
    await takeTurns(
      workloads(clients, amount).filter(({ id }) => chosen(id)),
      [reference],
      new Map([[reference, new Ledger()]]),
    );
  } finally {
    await reference.stop();
  }
}

async function main(): Promise<void> {
  const clients = buildClients();
  try {
    if (flags.profile !== undefined) return await profile(clients, flags.profile);
    const isCompared = parts.some((part) => part !== 'alone' && chosen(part));
    const compared = isCompared ? [oneBroker(await compare(clients))] : [];
    publish('broker', [...compared, ...(chosen('alone') ? alone() : [])], flags.write);
  } finally {
    rmSync(clients.folder, { recursive: true, force: true });
  }
}

await conclude(main);
