/**
 * `npm run bench -- storage [--quick] [--write] [--only append,read,clean,load,lookup,memory,copies]`:
 * compares the log of the reference broker with Apache Kafka 4.3.1's own storage classes, on the same bytes
 * and directories.
 *
 * Shape   each measurement runs in its own process, in turns for both; medians are printed. `--write` writes
 *         its sections of docs/generated/bench.md and its diagrams.
 * Units   megabytes (10⁶) per CPU-second of the process; seconds; microseconds; megabytes of resident memory.
 * Errors  exit code 64 for invalid flags, 69 if Java or Maven is missing.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { resolveToolchain } from '../adapters/apache-kafka/toolchain.ts';
import { SubjectUnavailable } from '../conformance/driver/subject/subject.ts';
import { buildBatch } from '../conformance/wire/batch.ts';
import { joinBytes } from '../conformance/wire/bytes.ts';
import { RawClient } from '../conformance/wire/raw-client.ts';
import { newestRelease } from '../spec/protocol/releases.ts';
import { flagsOf, toggle } from '../tools/flags.ts';
import { type BenchBroker, startApache, startReference } from './lib/brokers.ts';
import { curve } from './lib/curve.ts';
import { choice, conclude } from './lib/ending.ts';
import { acknowledged, produceFrame } from './lib/frames.ts';
import { median } from './lib/measure.ts';
import { publish, type Section } from './lib/page.ts';
import { residentMb } from './lib/process-cost.ts';
import { say, table } from './lib/report.ts';
import { copies } from './storage/copies.ts';

const root = join(import.meta.dirname, '..');
const parts = ['append', 'read', 'clean', 'load', 'lookup', 'memory', 'copies'];
const help = `npm run bench -- storage [--quick] [--write] [--only PART,PART]
The reference's log beside Apache Kafka 4.3.1's own storage classes.
  --write            renews its sections of docs/generated/bench.md and the curves beside it
  --only PART,PART   ${parts.join(', ')}`;
const { values: flags } = flagsOf(help, {
  options: { quick: toggle, write: toggle, only: { type: 'string' } },
});
const { quick } = flags;
const chosen = choice(help, flags.only, parts);
const rounds = quick ? 1 : 3;
const folder = mkdtempSync(join(tmpdir(), 'ktck-storage-'));

type Numbers = Readonly<Record<string, number>>;
type Side = (...args: readonly string[]) => Numbers;

/** Runs one measurement in its own process and reads its result line. */
function measured(program: string, args: readonly string[]): Numbers {
  const ran = spawnSync(program, args, { encoding: 'utf8', maxBuffer: 1 << 26 });
  const line = ran.stdout.trim().split('\n').at(-1);
  if (ran.status !== 0 || !line?.startsWith('{'))
    throw new Error(`${args.slice(-4).join(' ')} ended with ${ran.status}: ${ran.stderr.slice(-400)}`);
  return JSON.parse(line) as Numbers;
}

const reference: Side = (...args) =>
  measured(process.execPath, [join(root, 'bench/storage/reference-storage.ts'), ...args]);

/** Compiles the Java program once. */
function apacheSide(): Side {
  const { java, classPath } = resolveToolchain(newestRelease, say);
  const classes = join(folder, 'classes');
  const source = join(root, 'bench/storage/ApacheStorage.java');
  const javac = process.env.JAVA_HOME ? join(process.env.JAVA_HOME, 'bin/javac') : 'javac';
  const compiled = spawnSync(javac, ['-nowarn', '-cp', classPath, '-d', classes, source], {
    encoding: 'utf8',
  });
  if (compiled.error) throw new SubjectUnavailable('The storage classes need a JDK with javac 17 or newer.');
  if (compiled.status !== 0) throw new Error(compiled.stderr);
  const jvm = ['-Xmx1g', '-XX:+UseG1GC', '-cp', `${classes}${delimiter}${classPath}`, 'ApacheStorage'];
  return (...args) => measured(java, [...jvm, ...args]);
}

/** A new partition directory. Its name ends in a partition number, which the reference broker needs. */
let directories = 0;
const freshDirectory = (): string => join(folder, `p${++directories}`, 'bench-0');

function copyOf(directory: string): string {
  const copy = freshDirectory();
  mkdirSync(join(copy, '..'), { recursive: true });
  cpSync(directory, copy, { recursive: true });
  return copy;
}

/** A file of batches, each after its length. */
function batchFile(name: string, batches: number, recordsEach: number): string {
  const value = Uint8Array.from({ length: 100 }, (_, at) => 97 + (at % 26));
  const timestamp = BigInt(Date.now());
  const parts = Array.from({ length: batches }, () => {
    const records = Array.from({ length: recordsEach }, () => ({ key: null, value, timestamp }));
    const batch = buildBatch({ records });
    const length = new Uint8Array(4);
    new DataView(length.buffer).setInt32(0, batch.length);
    return joinBytes([length, batch]);
  });
  const file = join(folder, name);
  writeFileSync(file, joinBytes(parts));
  return file;
}

type Row = readonly [string, string, string, string];

/** Measures both in turns; the ratio is that of the reference broker to Apache Kafka. */
function raced(
  title: string,
  run: (side: Side) => number,
  apache: Side,
  { digits = 0, turns = rounds }: { readonly digits?: number; readonly turns?: number } = {},
): Row {
  const ours: number[] = [];
  const theirs: number[] = [];
  for (let round = 1; round <= turns; round += 1) {
    theirs.push(run(apache));
    ours.push(run(reference));
    say(
      `${title}, round ${round}: Apache Kafka ${theirs.at(-1)!.toFixed(2)}, reference ${ours.at(-1)!.toFixed(2)}`,
    );
  }
  const [mine, other] = [median(ours), median(theirs)];
  return [title, other.toFixed(digits), mine.toFixed(digits), `${(mine / other).toFixed(2)} ×`];
}

const megabytesPerCpuSecond = ({ bytes, cpuSeconds }: Numbers): number => bytes! / 1e6 / cpuSeconds!;

function bytesRows(apache: Side): Row[] {
  const total = String(quick ? 200e6 : 1e9);
  const rows: Row[] = [];
  for (const [name, recordsEach] of [
    ['1 record of 100 B', 1],
    ['100 records', 100],
    ['5,000 records', 5_000],
  ] as const) {
    const file = batchFile(`batches-${recordsEach}`, recordsEach === 5_000 ? 20 : 200, recordsEach);
    const amount = recordsEach === 1 ? String(Number(total) / 10) : total;
    let written = '';
    const append = (side: Side): number => {
      const directory = freshDirectory();
      if (written !== '') rmSync(written, { recursive: true });
      const numbers = side('append', directory, file, amount);
      written = directory;
      return megabytesPerCpuSecond(numbers);
    };
    if (chosen('append')) rows.push(raced(`append batches of ${name}: MB per CPU-second`, append, apache));
    if (written === '') {
      written = freshDirectory();
      reference('append', written, file, amount);
    }
    const read = (side: Side): number => megabytesPerCpuSecond(side('read', written, total));
    if (chosen('read'))
      rows.push(raced(`read batches of ${name}, 1 MiB at a time: MB per CPU-second`, read, apache));
    rmSync(written, { recursive: true });
  }
  return rows;
}

/** Opens a log with many segments after a clean stop, and after a kill with full recovery. */
function loadRows(apache: Side): Row[] {
  const segments = quick ? 1_000 : 10_000;
  const directory = freshDirectory();
  reference('fill', directory, String(segments));
  return (['clean', 'unclean'] as const).map((how) => {
    const load = (side: Side): number => {
      const copy = copyOf(directory);
      const { seconds } = side('load', copy, how);
      rmSync(copy, { recursive: true });
      return seconds!;
    };
    const after = how === 'clean' ? 'a clean stop' : 'a kill, recovering all of them (see below)';
    // Apache Kafka needs ten to twenty minutes for ten thousand segments after a kill, so this runs once.
    const turns = how === 'clean' ? rounds : 1;
    return raced(`open ${segments} segments after ${after}: s`, load, apache, { digits: 2, turns });
  });
}

/**
 * One round of cleaning a log in which each key was overwritten about twenty times; the last of three equal
 * copies is measured.
 */
function cleanRow(apache: Side): Row {
  const megabytes = quick ? 50 : 250;
  const directory = freshDirectory();
  reference('fill-keyed', directory, String(megabytes));
  const cleaning = (side: Side): number => {
    const copies = [copyOf(directory), copyOf(directory), copyOf(directory)];
    const { cpuSeconds } = side('clean', ...copies);
    for (const copy of copies) rmSync(copy, { recursive: true });
    return megabytes / cpuSeconds!;
  };
  return raced('compact a log with 100,000 keys: MB per CPU-second', cleaning, apache);
}

interface Point {
  readonly segments: number;
  readonly apache: Numbers;
  readonly reference: Numbers;
}

function lookupPoints(apache: Side): Point[] {
  return (quick ? [10, 100, 1_000] : [10, 100, 1_000, 10_000]).map((segments) => {
    const directory = freshDirectory();
    reference('fill', directory, String(segments));
    const copy = copyOf(directory);
    const operations = quick ? '2000' : '20000';
    const point = {
      segments,
      apache: apache('lookup', copy, operations),
      reference: reference('lookup', directory, operations),
    };
    rmSync(copy, { recursive: true });
    rmSync(directory, { recursive: true });
    say(`lookup in ${segments} segments: ${JSON.stringify(point)}`);
    return point;
  });
}

/**
 * Thousands of partitions with a record in each, and what they add to the resident memory of a broker: the
 * first thousand also what a broker needs to be at work at all, the others what they cost.
 */
async function memoryRows(): Promise<Row[]> {
  const thousands = quick ? 2 : 5;
  const residentAfterEach = async (start: () => Promise<BenchBroker>): Promise<readonly number[]> => {
    const broker = await start();
    try {
      const resident = [residentMb(broker.pid)];
      const client = await RawClient.connect(broker.bootstrap);
      for (let thousand = 0; thousand < thousands; thousand += 1) {
        const topic = `thousand-${thousand}`;
        await client.createTopic(topic, 1_000);
        await acknowledged(client, produceFrame(topic, { partitions: 1_000, recordsEach: 1 }));
        resident.push(residentMb(broker.pid));
      }
      client.close();
      return resident;
    } finally {
      await broker.stop();
    }
  };
  const theirs = await residentAfterEach(startApache);
  const ours = await residentAfterEach(startReference);
  const row = (title: string, added: (resident: readonly number[]) => number): Row => {
    const [mine, other] = [added(ours), added(theirs)];
    return [title, other.toFixed(1), mine.toFixed(1), `${(mine / other).toFixed(2)} ×`];
  };
  const further = (resident: readonly number[]): number =>
    (resident.at(-1)! - resident[1]!) / (thousands - 1);
  return [
    row('the first 1,000 partitions with a record each: MB of memory', ([idle, one]) => one! - idle!),
    row('each further 1,000 partitions: MB of memory', further),
  ];
}

async function copyRows(): Promise<Row[]> {
  const { produced, fetched, converted } = await copies();
  const row = (title: string, ours: number): Row => [title, '–', ours.toFixed(2), '–'];
  return [
    row('bytes copied in memory per byte produced (the start of a large frame is copied)', produced),
    row('bytes copied in memory per byte fetched', fetched),
    row('… with down-conversion for Fetch v3', converted),
  ];
}

function lookupText(points: readonly Point[]): string {
  const us = (ns: number): string => (ns / 1_000).toFixed(1);
  const rows = points.map(({ segments, apache, reference: ours }) => [
    String(segments),
    us(apache.offsetNs!),
    us(ours.offsetNs!),
    us(apache.timestampNs!),
    us(ours.timestampNs!),
  ]);
  const head = [
    'segments',
    'offset, Apache Kafka: µs',
    'offset, reference: µs',
    'time, Apache Kafka: µs',
    'time, reference: µs',
  ];
  return `A lookup finds the batch that holds an offset, or the first record at or after a time. The cost of a lookup by offset should grow
logarithmically, which is a straight line in the diagram. A lookup by time checks the largest timestamp of each segment in turn, because
timestamps need not increase, so its cost grows linearly in both brokers.

${table(head, rows)}

![Lookup time against the number of segments](bench-lookup.svg)
`;
}

function storageText(rows: readonly Row[]): string {
  return `The log of the reference is compared with the storage classes of Apache Kafka 4.3.1. Each runs in its own process, on the same bytes.
The table shows the medians of ${rounds} alternating rounds, each after a warm-up of half its size.

${table(['', 'Apache Kafka 4.3.1', 'reference', 'ratio'], rows)}

**Recovery after a kill is a worst case, and the two sides do different work.** It is measured once, with the recovery point at 0; a broker normally recovers only its
unflushed segments. Both sides validate every batch and rebuild the indexes. For each segment, Apache Kafka also lists the whole directory, and writes and syncs a producer
snapshot, so its time grows quadratically. The reference rebuilds the producer state in one pass. This cause is derived from the source
(\`LogLoader.recoverSegment\` at Kafka's commit 1eb7644), not from a profile.`;
}

async function main(): Promise<void> {
  const apache = apacheSide();
  const rows = chosen('append') || chosen('read') ? bytesRows(apache) : [];
  if (chosen('clean')) rows.push(cleanRow(apache));
  const points = chosen('lookup') ? lookupPoints(apache) : [];
  if (chosen('memory')) rows.push(...(await memoryRows()));
  if (chosen('copies')) rows.push(...(await copyRows()));
  if (chosen('load')) rows.push(...loadRows(apache));
  const isPartial = flags.only !== undefined;
  const sections: Section[] =
    rows.length > 0 ? [{ title: 'Storage', text: storageText(rows), isPartial }] : [];
  if (points.length > 0)
    sections.push({ title: 'Lookups against the number of segments', text: lookupText(points) });
  publish('storage', sections, flags.write);
  if (!flags.write) return;
  const line = (name: string, ns: (point: Point) => number) => ({
    name,
    points: points.map((point) => [point.segments, ns(point) / 1_000] as const),
  });
  const lines = [
    line('offset, Apache Kafka', ({ apache: theirs }) => theirs.offsetNs!),
    line('offset, reference', ({ reference: ours }) => ours.offsetNs!),
    line('time, Apache Kafka', ({ apache: theirs }) => theirs.timestampNs!),
    line('time, reference', ({ reference: ours }) => ours.timestampNs!),
  ];
  if (points.length > 0)
    writeFileSync(join(root, 'docs/generated/bench-lookup.svg'), curve('segments', 'µs a lookup', lines));
}

await conclude(main, () => rmSync(folder, { recursive: true, force: true }));
