/** The log cleaner and its offset map, compared with those of Apache Kafka. */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { LibraryArgs } from '../../driver/library/operations.ts';
import { lastOffset, type ParsedBatch, parseBatches } from '../../wire/batch.ts';
import { specJson } from '../../wire/fixtures.ts';
import { defineLibraryCase, type LibraryCase } from '../library-case.ts';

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
  readonly end: string;
  readonly before: readonly SegmentFile[];
  readonly after: readonly SegmentFile[];
}

const slotBytes = 24;
const codecs = ['gzip', 'snappy', 'lz4', 'zstd'];
const fromHex = (hex: string): Buffer => Buffer.from(hex, 'hex');
const rounds = (): Round[] => specJson<{ rows: Round[] }>('vectors/storage/compaction.json').rows;
const codecOf = ({ id }: Round): string | undefined => codecs.find((codec) => id.includes(` of ${codec}/`));

const argsOf = (round: Round): LibraryArgs<'log.compact'> => ({
  segments: round.before.map(({ baseOffset, log }) => ({
    baseOffset,
    log: fromHex(log).toString('base64'),
  })),
  firstDirtyOffset: round.firstDirtyOffset,
  now: round.now,
  deleteRetentionMs: round.config['delete.retention.ms'],
  minCompactionLagMs: round.config['min.compaction.lag.ms'],
  mostKeys: Math.floor(Math.floor(round.mapBytes / slotBytes) * round.loadFactor),
});

/** The requirement that decides which records remain, by the subject of the example. */
const subjects: readonly (readonly [RegExp, RequirementId])[] = [
  [/^keys and values/, 'CMP-021'],
  [/^tombstones 999/, 'CMP-004'],
  [/^tombstones/, 'CMP-005'],
  [/^(an open transaction|young segments)/, 'CMP-003'],
  [/transaction|^aborted|^markers/, 'CMP-006'],
  [/^a map for/, 'CMP-013'],
];
const requirementOf = ({ id }: Round): RequirementId =>
  subjects.find(([pattern]) => pattern.test(id))?.[1] ?? 'CMP-019';

const textOf = (bytes: Uint8Array | null): string =>
  bytes === null ? 'null' : Buffer.from(bytes).toString('hex');

const recordsOf = (batches: readonly ParsedBatch[]): string[] =>
  batches.flatMap(({ records }) =>
    records.map(
      ({ offset, timestamp, key, value }) => `${offset}@${timestamp} ${textOf(key)}=${textOf(value)}`,
    ),
  );

/** What compaction keeps or defines of a batch, independent of compression. */
function headerOf(batch: ParsedBatch): object {
  const { baseOffset, attributes, baseTimestamp, maxTimestamp, recordsCount, crcValid } = batch;
  const { producerId, producerEpoch, baseSequence, partitionLeaderEpoch } = batch;
  return {
    baseOffset,
    lastOffset: lastOffset(batch),
    attributes,
    baseTimestamp,
    maxTimestamp,
    recordsCount,
    producerId,
    producerEpoch,
    baseSequence,
    partitionLeaderEpoch,
    crcValid,
  };
}

async function compareRound(
  { call, expect }: Parameters<LibraryCase['run']>[0],
  round: Round,
  requirement: RequirementId,
): Promise<void> {
  const cleaned = await call('log.compact', argsOf(round));
  const found = parseBatches(Buffer.from(cleaned.batches, 'base64'));
  const kept = parseBatches(Buffer.concat(round.after.map(({ log }) => fromHex(log))));
  const at = `after the example "${round.id}"`;
  expect(requirement, recordsOf(found), `the records ${at}`).equals(recordsOf(kept));
  for (const [nth, batch] of kept.entries()) {
    const header = found[nth] && headerOf(found[nth]);
    const decides = batch.recordsCount === 0 ? 'CMP-008' : 'CMP-016';
    expect(decides, header, `the header of batch ${nth + 1} ${at}`).equals(headerOf(batch));
  }
  expect('CMP-013', cleaned.firstDirtyOffset, `the first dirty offset ${at}`).equals(round.end);
}

const compaction = defineLibraryCase({
  id: 'compaction/one-round',
  why: 'Applications read a compacted topic as a table. A record that is removed too early is a lost row.',
  checks: [
    ...(['CMP-003', 'CMP-004', 'CMP-005', 'CMP-006', 'CMP-008'] as const),
    ...(['CMP-013', 'CMP-016', 'CMP-019', 'CMP-021'] as const),
  ],
  operations: ['log.compact'],
  async run(context) {
    for (const round of rounds().filter((each) => codecOf(each) === undefined))
      await compareRound(context, round, requirementOf(round));
  },
});

const compressed = defineLibraryCase({
  id: 'compaction/compressed-batches',
  why: 'Clients that could read the topic must still be able to.',
  checks: ['CMP-013', 'CMP-016', 'CMP-017'],
  operations: ['log.compact'],
  axes: { codec: codecs },
  async run(context) {
    for (const round of rounds().filter((each) => codecOf(each) === context.axis.codec))
      await compareRound(context, round, 'CMP-017');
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
  async run({ answers }) {
    const base64 = (hex: string): string => fromHex(hex).toString('base64');
    for (const row of specJson<{ rows: MapRow[] }>('vectors/storage/offset-map.json').rows) {
      const args = {
        memoryBytes: row.memoryBytes,
        entries: row.puts.map(([key, offset]) => ({ key: base64(key), offset })),
        lookups: row.gets.map(([key]) => base64(key)),
      };
      await answers('CMP-013', 'offsetMap.lookup', args, { offsets: row.gets.map(([, offset]) => offset) });
    }
  },
});

export const compactionCases: readonly LibraryCase[] = [compaction, compressed, offsetMap];
