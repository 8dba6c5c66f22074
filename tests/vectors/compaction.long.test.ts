/**
 * Compares the log cleaner of the reference broker with segments that Apache Kafka's cleaner wrote, and
 * checks both with the inspector.
 *
 * Each row of the vectors is one cleaning, with its own time and offset map. Recompressed batches are
 * compared by their records, because another library compresses to other bytes. Segments that were never
 * cleaned are also loaded as after a crash, and must get the same indexes.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { inspectDirectory } from '../../conformance/inspect/check-directory.ts';
import { memoryTree } from '../../conformance/inspect/source.ts';
import type { Now } from '../../reference/core/base/actor.ts';
import { monotonicMs, wallMs } from '../../reference/core/base/ids.ts';
import { batchesIn } from '../../reference/core/records/batch-cursor.ts';
import * as header from '../../reference/core/records/batch-header.ts';
import { readRecords } from '../../reference/core/records/read-batch.ts';
import { SimDisk } from '../../reference/hosts/sim/sim-disk.ts';
import { LogCleaner } from '../../reference/storage/compaction/log-cleaner.ts';
import type { PartitionLog } from '../../reference/storage/log/partition-log.ts';
import {
  brokerConfig,
  compression,
  digest,
  logConfig,
  startManager,
} from '../../reference/testing/disk-log.ts';
import { seededRandom } from '../../reference/testing/disk-random.ts';

interface SegmentFiles {
  readonly baseOffset: string;
  readonly log: string;
  /** Absent for the active segment. */
  readonly index?: string;
  readonly timeindex?: string;
  readonly txnindex?: string;
}

interface Round {
  readonly id: string;
  readonly now: string;
  readonly mapBytes: number;
  readonly loadFactor: number;
  readonly config: Record<string, string>;
  readonly firstDirtyOffset: string;
  readonly upperEnd: string;
  readonly end: string;
  readonly logEndOffset: string;
  readonly snapshot: string;
  readonly before: readonly SegmentFiles[];
  readonly after: readonly SegmentFiles[];
}

const SUFFIXES = ['log', 'index', 'timeindex', 'txnindex'] as const;
const DIRECTORY = 'data/t-0';
const CHECKPOINT = 'data/cleaner-offset-checkpoint';

const passesOf = (file: string): Round[] =>
  JSON.parse(readFileSync(join(import.meta.dirname, '../../spec/vectors/storage', file), 'utf8')).rows;
const unhex = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, 'hex'));
const nameOf = (base: string | number, suffix: string): string =>
  `${String(base).padStart(20, '0')}.${suffix}`;

function write(disk: SimDisk, path: string, content: Uint8Array): void {
  const file = disk.open(path, 'create');
  file.write(0, [content]);
  file.sync();
  file.close();
}

function read(disk: SimDisk, path: string): Uint8Array {
  const file = disk.open(path, 'read');
  const bytes = new Uint8Array(file.size());
  file.read(0, bytes);
  file.close();
  return bytes;
}

/** The files of a log on disk, in the form of a row. */
function filesOf(disk: SimDisk, { segments }: PartitionLog): SegmentFiles[] {
  return segments.map(({ baseOffset }, nth) => {
    const isActive = nth === segments.length - 1;
    const wanted = isActive ? (['log', 'txnindex'] as const) : SUFFIXES;
    const present = wanted.filter((suffix) => disk.exists(`${DIRECTORY}/${nameOf(baseOffset, suffix)}`));
    const hex = (suffix: string): string =>
      Buffer.from(read(disk, `${DIRECTORY}/${nameOf(baseOffset, suffix)}`)).toString('hex');
    const files = Object.fromEntries(present.map((suffix) => [suffix, hex(suffix)]));
    return { baseOffset: String(baseOffset), ...files } as unknown as SegmentFiles;
  });
}

/** The content of the batches, independent of compression. */
function contentsOf({ log }: SegmentFiles): object[] {
  const bytes = unhex(log);
  return batchesIn(bytes).positions.map((at) => {
    const size = header.sizeInBytes(bytes, at);
    const { records } = readRecords(bytes, at, size, compression);
    const plain = bytes.slice(at, at + header.RECORDS_AT);
    plain.fill(0, 8, 12); // The length,
    plain.fill(0, 17, 21); // and the checksum, are those of the compressed bytes.
    return { header: Buffer.from(plain).toString('hex'), records };
  });
}

const isCompressed = ({ log }: SegmentFiles): boolean => {
  const bytes = unhex(log);
  return batchesIn(bytes).positions.some((at) => header.compressionOf(bytes, at) !== 'none');
};

/** Compares bytes, or content if a batch was compressed by another library. */
function expectFiles(found: readonly SegmentFiles[], wanted: readonly SegmentFiles[]): void {
  expect(found.map(({ baseOffset }) => baseOffset)).toEqual(wanted.map(({ baseOffset }) => baseOffset));
  for (const [nth, segment] of wanted.entries()) {
    const mine = found[nth]!;
    if (mine.log !== segment.log && isCompressed(segment)) {
      expect(contentsOf(mine)).toEqual(contentsOf(segment));
      expect(mine.txnindex).toBe(segment.txnindex);
    } else expect(mine).toEqual(segment);
  }
}

/** The disk of a node that stopped with these segments; after a kill their indexes must be rebuilt. */
function diskWith(round: Round, killed: boolean): SimDisk {
  const disk = new SimDisk({ random: seededRandom(1) });
  const config = logConfig(round.config);
  startManager(disk, { config }).close({ brokerEpoch: 1 }, at(round));
  if (killed) disk.remove('data/.kafka_cleanshutdown');
  disk.makeDirectory(DIRECTORY);
  for (const { baseOffset, ...files } of round.before) {
    for (const [suffix, hex] of Object.entries(files)) {
      if (killed && suffix !== 'log') continue;
      write(disk, `${DIRECTORY}/${nameOf(baseOffset, suffix)}`, unhex(hex));
    }
  }
  if (!killed) write(disk, `${DIRECTORY}/${nameOf(round.logEndOffset, 'snapshot')}`, unhex(round.snapshot));
  write(disk, CHECKPOINT, new TextEncoder().encode(`0\n1\nt 0 ${round.firstDirtyOffset}\n`));
  return disk;
}

const at = ({ now }: Round): Now => ({ monotonicMs: monotonicMs(0), wallMs: wallMs(Number(now)) });

/** The indexes after a start that follows a crash. */
function recovered(round: Round): SegmentFiles[] {
  const disk = diskWith(round, true);
  const manager = startManager(disk, { config: logConfig(round.config), now: at(round) });
  return filesOf(disk, manager.get('t', 0)!);
}

function check(round: Round): void {
  const disk = diskWith(round, false);
  const manager = startManager(disk, { config: logConfig(round.config), now: at(round) });
  const log = manager.get('t', 0)!;
  expectFiles(filesOf(disk, log), round.before);
  log.updateHighWatermark(log.logEndOffset);

  const settings = brokerConfig({
    'log.cleaner.dedupe.buffer.size': String(round.mapBytes),
    'log.cleaner.io.buffer.load.factor': String(round.loadFactor),
  });
  const cleaner = new LogCleaner({ logs: manager, config: () => settings, ports: { compression, digest } });
  const checkpointed = (): string =>
    new TextDecoder().decode(read(disk, CHECKPOINT)).trim().split(' ').at(-1)!;
  const turns = cleanOnce(cleaner, at(round), checkpointed);
  expect(turns).toBeLessThan(100);
  expect(checkpointed()).toBe(round.end);
  expectFiles(filesOf(disk, log), round.after);
}

/** Runs the cleaner until the round has ended. */
function cleanOnce(cleaner: LogCleaner, now: Now, noted: () => string): number {
  const before = noted();
  let turns = 0;
  while (noted() === before && turns < 100) {
    cleaner.turn(now);
    turns++;
  }
  return turns;
}

/** The findings of the inspector for closed segments. */
function findings(segments: readonly SegmentFiles[]): unknown[] {
  const files = new Map<string, Uint8Array>();
  for (const { baseOffset, ...contents } of segments.slice(0, -1)) {
    for (const [suffix, hex] of Object.entries(contents)) files.set(nameOf(baseOffset, suffix), unhex(hex));
  }
  const { findings: found } = inspectDirectory(memoryTree(files), { name: 't-0' });
  // A row contains no files of the partition itself, only of segments.
  return found.filter(({ file }) => files.has(file));
}

describe.each(['compaction.json', 'compaction-drawn.json'])('%s', (file) => {
  test.each(passesOf(file))('$id', (round) => {
    check(round);
    // After more cleanings the transaction index still has entries whose records were removed.
    if (round.id.endsWith('/1')) expectFiles(recovered(round), round.before);
    expect(findings(round.before)).toEqual([]);
    expect(findings(round.after)).toEqual([]);
  });
});
