/**
 * Cases that run a library's log cleaner on logs that Apache Kafka has written, and test its offset map.
 * `forAllMagnitudes` repeats the examples with large offsets and timestamps.
 */

import type { LibraryArgs } from '../../../driver/library/operations.ts';
import {
  cleaningOf,
  cleaningRequirements,
  conditionsIn,
  expectCleaning,
} from '../../../properties/library/cleaning-rules.ts';
import { buildBatch, parseBatches } from '../../../wire/batch.ts';
import { hexToBase64 } from '../../../wire/bytes.ts';
import { specJson } from '../../../wire/fixtures.ts';
import { fixedChecks } from '../fixed-checks.ts';
import { defineLibraryCase, type LibraryCase, type LibraryContext } from '../library-case.ts';
import { answersAtAllMagnitudes, forAllMagnitudes } from '../magnitudes.ts';

interface SegmentFile {
  readonly baseOffset: string;
  readonly log: string;
}

/** One round of the cleaner. */
interface Round {
  readonly id: string;
  readonly now: string;
  readonly mapBytes: number;
  readonly loadFactor: number;
  readonly config: Readonly<Record<'delete.retention.ms' | 'min.compaction.lag.ms', string>>;
  readonly firstDirtyOffset: string;
  readonly before: readonly SegmentFile[];
}

/** The size of an entry in Kafka's offset map: a hash of 16 bytes and an offset of 8. */
const slotBytes = 24;
const codecs = ['gzip', 'snappy', 'lz4', 'zstd'];
const rounds = (): Round[] => specJson<{ rows: Round[] }>('vectors/storage/compaction.json').rows;
const codecOf = ({ id }: Round): string | undefined => codecs.find((codec) => id.includes(` of ${codec}/`));

export const argsOf = (round: Round): LibraryArgs<'log.compact'> => ({
  segments: round.before.map(({ baseOffset, log }) => ({ baseOffset, log: hexToBase64(log) })),
  firstDirtyOffset: round.firstDirtyOffset,
  now: round.now,
  deleteRetentionMs: round.config['delete.retention.ms'],
  minCompactionLagMs: round.config['min.compaction.lag.ms'],
  mostKeys: Math.floor(Math.floor(round.mapBytes / slotBytes) * round.loadFactor),
});

/**
 * Builds a log with records that a careless cleaner removes. An empty value shares its batch with an expired
 * tombstone, and two different binary keys are equal if they are read as UTF-8.
 */
function confusableRecords(): LibraryArgs<'log.compact'> {
  const timestamp = 1_600_000_000_000n;
  const withDeleteHorizon = { attributes: 0x40, baseTimestamp: timestamp + 1_000n };
  const clean = ['', null].map((value, at) => ({ key: `k${at}`, value, timestamp }));
  const dirty = [0xfa, 0xfb].map((byte) => ({ key: Uint8Array.of(byte), value: 'v', timestamp }));
  return {
    segments: [
      { baseOffset: '0', log: buildBatch({ records: clean, ...withDeleteHorizon }).toBase64() },
      { baseOffset: '2', log: buildBatch({ records: dirty, baseOffset: 2n }).toBase64() },
      { baseOffset: '4', log: '' },
    ],
    firstDirtyOffset: '2',
    now: String(timestamp + 2_000n),
    deleteRetentionMs: '1000',
    minCompactionLagMs: '0',
    mostKeys: 100,
  };
}

/** The only closed segment has a timestamp in the future, which does not protect it without a lag. */
function futureSegment(): LibraryArgs<'log.compact'> {
  const records = ['old', 'new'].map((value) => ({ key: 'k', value, timestamp: 1_600_000_000_700n }));
  const segments = [
    { baseOffset: '0', log: buildBatch({ records }).toBase64() },
    { baseOffset: '2', log: '' },
  ];
  return { ...confusableRecords(), segments, firstDirtyOffset: '0', now: '1600000000000' };
}

async function cleanAll({ call, expect, example, axis }: LibraryContext): Promise<void> {
  const examples = rounds()
    .filter((row) => codecOf(row) === axis.codec)
    .map((row) => ({ name: row.id, args: argsOf(row) }));
  if (axis.codec === undefined)
    examples.push(
      { name: 'an empty value and binary keys', args: confusableRecords() },
      { name: 'a timestamp in the future', args: futureSegment() },
    );
  await forAllMagnitudes('log.compact', examples, async ({ name, args }, suffix) => {
    const title = `the example "${name}"${suffix}`;
    return await example('CMP-019', title, async () => {
      const round = cleaningOf(args, await call('log.compact', args));
      expectCleaning(fixedChecks(expect, `after ${title}`, conditionsIn(round)), round);
    });
  });
}

const compaction = defineLibraryCase({
  id: 'compaction/one-round',
  why: 'Applications read a compacted topic as a table. A record that is removed too early is a lost row.',
  checks: cleaningRequirements,
  operations: ['log.compact'],
  run: cleanAll,
});

const compressed = defineLibraryCase({
  id: 'compaction/compressed-batches',
  why: 'Clients that could read the topic must still be able to.',
  checks: cleaningRequirements,
  operations: ['log.compact'],
  axes: { codec: codecs },
  run: cleanAll,
});

/** The offsets of the records in these batches. */
const offsetsIn = (batches: string): string[] =>
  parseBatches(Buffer.from(batches, 'base64')).flatMap(({ records }) =>
    records.map(({ offset }) => String(offset)),
  );

/** Two closed segments. Each key of the first one has a later record in the second. */
function supersededSegment(): LibraryArgs<'log.compact'>['segments'] {
  const batchAt = (baseOffset: bigint, key: string): Uint8Array =>
    buildBatch({ records: [{ key, value: 'v'.repeat(400), timestamp: 1_600_000_000_000n }], baseOffset });
  const segmentAt = (baseOffset: bigint) => ({
    baseOffset: String(baseOffset),
    log: Buffer.concat([batchAt(baseOffset, 'a'), batchAt(baseOffset + 1n, 'b')]).toBase64(),
  });
  return [segmentAt(0n), segmentAt(2n), { baseOffset: '4', log: '' }];
}

export const truncatedOffsetMap = defineLibraryCase({
  id: 'compaction/truncated-offset-map',
  why: 'The offset map of a running cleaning may name records that a truncation has removed.',
  checks: ['CMP-035'],
  operations: ['log.truncateWhileCompacting'],
  async run({ call, expect, example }) {
    // The second segment supersedes all keys of the first, and is truncated during the cleaning. So the
    // records of the first must stay. With the smaller limit each segment is replaced on its own, and with
    // the larger one both together.
    const examples = [1_024, 4_096].map((segmentBytes) => ({
      segments: supersededSegment(),
      segmentBytes,
      offset: '2',
    }));
    await forAllMagnitudes('log.truncateWhileCompacting', examples, async (args, suffix) => {
      const title = `the truncation of the second segment, with segments of ${args.segmentBytes} bytes${suffix}`;
      return await example('CMP-035', title, async () => {
        const { batches } = await call('log.truncateWhileCompacting', args);
        expect('CMP-035', offsetsIn(batches), `the offsets of the records after ${title}`).equals(
          offsetsIn(args.segments[0]!.log),
        );
      });
    });
  },
});

interface MapRow {
  readonly memoryBytes: number;
  readonly puts: readonly (readonly [key: string, offset: string])[];
  readonly gets: readonly (readonly [key: string, offset: string])[];
}

const offsetMap = defineLibraryCase({
  id: 'compaction/offset-map',
  why: 'The cleaner removes every record whose key has a higher offset in this map.',
  checks: ['CMP-013'],
  operations: ['offsetMap.lookup'],
  async run(context) {
    const { rows } = specJson<{ rows: MapRow[] }>('vectors/storage/offset-map.json');
    await answersAtAllMagnitudes(context, 'offsetMap.lookup', rows, (row) => ({
      requirement: 'CMP-013',
      args: {
        memoryBytes: row.memoryBytes,
        entries: row.puts.map(([key, offset]) => ({ key: hexToBase64(key), offset })),
        lookups: row.gets.map(([key]) => hexToBase64(key)),
      },
      ok: { offsets: row.gets.map(([, offset]) => offset) },
    }));
  },
});

export const compactionCases: readonly LibraryCase[] = [
  compaction,
  compressed,
  offsetMap,
  truncatedOffsetMap,
];
