/**
 * Cases on a log that is far larger than a usual index interval, because a small log hides the bugs of an
 * index. Every offset is read in each state that the log can be in.
 *
 * Units   the first segments have 20,000 bytes. The last one has about 50,000, or twelve intervals of 4,096
 *         bytes.
 */
import { rmSync, statSync } from 'node:fs';
import type { RequirementId } from '../../../../spec/requirements/index.ts';
import { CaseEnded, untestable } from '../../../driver/endings.ts';
import type { Comparisons } from '../../../faults/workload/comparisons.ts';
import {
  append,
  appendBatch,
  crash,
  endOf,
  expectOutOfRange,
  flush,
  newLog,
  open,
  readEveryOffset,
  restartAt,
  type State,
  truncate,
} from '../../../properties/library/checked-log.ts';
import { magnitudes } from '../../../properties/library/library-model.ts';
import {
  damageFile,
  damages,
  fileEndingWith,
  filesIn,
  flipBitOf,
  isSegment,
  withoutSegments,
} from '../../../properties/library/log-damage.ts';
import { type BatchSpec, buildBatch, readBatches } from '../../../wire/batch.ts';
import { fixedChecks } from '../fixed-checks.ts';
import { givenLogOf, logContextOf, withoutLargeOffsets } from '../given-log.ts';
import type { LibraryCase, ModelContext } from '../library-case.ts';

const segmentBytes = 20_000;
const valueBytes = [40, 700, 0, 150, 90, 1_300, 20];

/** Returns the checks for a log. Opening a new log does not meet the rule about restarts. */
const checksOf = ({ expect }: ModelContext, when: string): Comparisons =>
  fixedChecks(expect, when, { 'LOG-012': when === 'after reopening' });

/**
 * Appends batches. Their sizes differ, so that a stale index entry of a removed batch points into the middle
 * of another one.
 */
async function fill(log: State, batches: number): Promise<void> {
  for (let left = batches; left > 0; left--)
    await append(log, 1 + (log.written % 3), valueBytes[log.written % valueBytes.length]);
}

/**
 * Reopens the log with a large segment size and appends, so that the last segment spans many index intervals.
 */
async function fillLastSegment(log: State): Promise<void> {
  await flush(log);
  log.segmentBytes = 1_000_000;
  await open(log);
  await fill(log, 60);
}

/**
 * Reads the log, and continues to append. A wrong position or index entry may show only when later batches
 * follow it.
 */
async function readAndContinue(log: State, requirement: RequirementId = 'PRD-009'): Promise<void> {
  await readEveryOffset(log, requirement);
  await fill(log, 30);
  await readEveryOffset(log, 'PRD-009');
}

/**
 * Defines a case that appends 80 batches to a new log, and then does `work`. `when` completes the messages of
 * its checks.
 */
function largeLog(
  name: string,
  when: string,
  { checks = [], operations = [], ...facts }: Pick<LibraryCase, 'why'> & Partial<LibraryCase>,
  work: (log: State, context: ModelContext) => Promise<void>,
): LibraryCase {
  return {
    id: `log/every-offset-${name}`,
    ...facts,
    checks: [...checks, 'PRD-009', 'PRD-007', 'LOG-012', 'FET-001', 'FET-005', 'FET-006'],
    operations: ['log.open', 'log.append', 'log.read', ...operations],
    async run(context: ModelContext) {
      await context.example('PRD-009', `a large log ${when}`, async () => {
        const log = await newLog(logContextOf(context, checksOf(context, 'of a new log')), segmentBytes);
        await fill(log, 80);
        log.context = { ...log.context, ...checksOf(context, when) };
        await work(log, context);
      });
    },
  };
}

const appended = largeLog(
  'appended',
  'after appending',
  { why: 'A wrong index entry hides only the few offsets that lead to it.', checks: ['LOG-004'] },
  async (log) => {
    await fill(log, 200);
    const sizes = filesIn(log.context.directory)
      .filter((path) => /\b\d{20}\.log$/.test(path))
      .map((path) => statSync(path).size);
    // A log in one file has no segments.
    const hasSegments = sizes.length > 1;
    const tooLarge = sizes.filter((size) => hasSegments && size > segmentBytes);
    log.context.advise('LOG-004', `the sizes of segments above ${segmentBytes} bytes`, tooLarge, [], {
      isVacuous: !hasSegments,
    });
    await readEveryOffset(log, 'PRD-009');
  },
);

const reopened = largeLog(
  'reopened',
  'after reopening',
  { why: 'An index that is loaded or rebuilt must lead to the same batches.', operations: ['log.flush'] },
  async (log) => {
    await fillLastSegment(log);
    await flush(log);
    await open(log);
    await readAndContinue(log, 'LOG-012');
  },
);

const truncated = largeLog(
  'truncated',
  'after truncating',
  {
    why: 'An index entry or a segment that outlives its batches leads to other records.',
    operations: ['log.truncate'],
  },
  async (log) => {
    await fillLastSegment(log);
    // Inside the last segment, and then across segments.
    for (const batches of [25, 110]) {
      await truncate(log, batches);
      await readAndContinue(log);
    }
    await open(log);
    await readEveryOffset(log, 'PRD-009');
  },
);

const afterKill = (why: string, ...checks: readonly RequirementId[]): Parameters<typeof largeLog>[2] => ({
  why,
  checks: [...checks, 'RCV-001'],
  operations: ['log.flush'],
  kills: true,
});

/** Opens the log again. It must end with its remaining batches, also at the next start. */
async function recover(log: State, requirement: RequirementId): Promise<void> {
  log.flushed = log.batches.length;
  await open(log, requirement);
  await readAndContinue(log, requirement);
  await flush(log);
  await crash(log);
  await open(log);
}

const killed = largeLog(
  'killed',
  'after a kill',
  afterKill('Recovery rebuilds indexes with other code than appending.'),
  async (log) => {
    await fillLastSegment(log);
    await flush(log);
    await crash(log);
    await recover(log, 'RCV-001');
  },
);

const withoutIndexes = largeLog(
  'without-indexes',
  'after the loss of the indexes',
  afterKill('An index is derived from its segment, and operators delete a damaged one.', 'IDX-004'),
  async (log) => {
    await flush(log);
    await crash(log);
    const indexes = filesIn(log.context.directory).filter((path) => /\b\d{20}\.(time)?index$/.test(path));
    if (indexes.length === 0)
      untestable(
        'capability',
        'the library has no index files with the names of Kafka, such as 00000000000000000000.index, that could be deleted',
      );
    for (const path of indexes) rmSync(path);
    await recover(log, 'IDX-004');
  },
);

const notStored = (): never => untestable('capability', withoutSegments);

const torn = largeLog(
  'torn',
  'after a torn tail',
  afterKill('The index may have an entry for the batch that recovery removes.', 'RCV-002'),
  async (log) => {
    await fillLastSegment(log);
    // The batch after a large one gets an index entry.
    await append(log, 1, 10_000);
    await append(log, 9, 100);
    await flush(log);
    await crash(log);
    const last = log.batches.pop()!;
    const path = fileEndingWith(log.context.directory, last);
    damageFile(path && isSegment(path) ? path : notStored(), damages.cut, last, 5);
    log.context.noteDamage(damages.cut.event);
    await recover(log, 'RCV-002');
  },
);

/** Whether the log opens as if no batch were damaged. */
async function trustsSegment({ context }: State, offset: bigint): Promise<boolean> {
  const { logEndOffset } = await context.call('log.open', { directory: context.directory, segmentBytes });
  if (BigInt(logEndOffset) <= offset) return false;
  const read = { offset: String(offset), maxBytes: 0 };
  if ((await context.errorOf('log.read', read)) !== undefined) return true;
  const { batches: bytes } = await context.call('log.read', read);
  return readBatches(Buffer.from(bytes, 'base64')).batches[0]?.baseOffset === offset;
}

/**
 * A log that syncs a segment when it rolls need not check it again. One that finds the damage must also
 * remove all later segments.
 */
const damaged = largeLog(
  'damaged',
  'after a flipped bit',
  {
    ...afterKill('Records behind a removed batch would follow a gap that no replica has.', 'RCV-003'),
    axes: { segment: ['last', 'earlier'] },
  },
  async (log, { axis }) => {
    if (axis.segment === 'last') await fillLastSegment(log);
    // A flush may move the recovery point, so only a log that buffers gets one.
    if (fileEndingWith(log.context.directory, log.batches.at(-1)!) === undefined) await flush(log);
    await crash(log);
    // Damage the 44th batch from the end. Recovery must remove it and all later ones.
    const batch = log.batches.splice(-44)[0]!;
    const flip = flipBitOf(log.context.directory, batch) ?? notStored();
    log.context.noteDamage(`a bit of the batch at offset ${batch.baseOffset} is flipped`);
    if (!flip.isInLastSegment && (await trustsSegment(log, batch.baseOffset)) && flip.remains())
      untestable(
        'declined',
        'the library does not check closed segments, which may be below its recovery point',
      );
    await recover(log, 'RCV-003');
  },
);

/**
 * The values at which numbers outgrow a narrow type. They ascend, because a log restarts only beyond its end.
 */
const boundaries = Object.values(magnitudes);

/** The first segment crosses the boundary, and the second begins above it. */
const largeStarts = boundaries.map(({ int64 }) => int64 - 25n);

const ifRestartable = (definition: LibraryCase): LibraryCase => ({
  ...definition,
  async run(context: ModelContext) {
    if (!context.offers('log.restartAt') && !(await givenLogOf(context)))
      throw new CaseEnded({ kind: 'inapplicable', reason: withoutLargeOffsets });
    await definition.run(context);
  },
});

const fromLargeStarts =
  (work: (log: State) => Promise<void>) =>
  async (log: State): Promise<void> => {
    for (const startOffset of largeStarts) {
      if (!(await restartAt(log, startOffset))) continue;
      await fill(log, 40);
      await flush(log);
      await work(log);
    }
  };

const largeOffsets = largeLog(
  'large',
  'with large offsets',
  {
    why: 'A busy partition passes offset 2³¹ within days, and an index stores offsets in 32 bits.',
    operations: ['log.flush'],
  },
  fromLargeStarts(async (log) => {
    await readEveryOffset(log, 'PRD-009');
    await open(log);
    // Above the boundary, and then below it.
    for (const batches of [3, 30]) {
      await truncate(log, batches);
      await readEveryOffset(log, 'PRD-009');
      for (const offset of [log.startOffset - 1n, endOf(log) + 1n, endOf(log) + 50n])
        await expectOutOfRange(log, offset);
    }
    // An offset below the boundary, in a log that begins above it.
    const { startOffset } = log;
    await restartAt(log, startOffset + 100n);
    await expectOutOfRange(log, startOffset);
  }),
);

const killedAtLargeOffsets = largeLog(
  'large-killed',
  'with large offsets after a kill',
  afterKill('Recovery reads offsets from the names of files and from batches.'),
  fromLargeStarts(async (log) => {
    await crash(log);
    await open(log);
    await fill(log, 1);
    await readEveryOffset(log, 'PRD-009');
  }),
);

type Boundary = Readonly<Record<'int64' | 'int16', bigint>>;

/** A boundary so low that the timestamps, producer ids and epochs around it begin at 0. */
const nearZero: Boundary = { int64: 3n, int16: 1n };

/** Timestamps rise and fall across the boundary, inside batches and between them. */
const timedBatches = ({ int64 }: Boundary): BatchSpec[] =>
  [[-2n], [-1n, 0n, 1n], [2n, -3n], [-1n], [3n]].map((distances) => ({
    records: distances.map((distance) => ({ timestamp: int64 + distance, value: 'v'.repeat(1_500) })),
  }));

/**
 * Each batch begins a producer or an epoch. A log that confuses two of them sees a duplicate or a fenced
 * producer.
 */
const producedBatches = ({ int64, int16 }: Boundary): BatchSpec[] =>
  [int64 - 3n, int64, int64 + 1n].flatMap((producerId) =>
    [int16 - 1n, int16, int16 + 1n].map((epoch) => ({
      producerId,
      producerEpoch: Number(epoch),
      baseSequence: 0,
      records: [{ value: 'v' }],
    })),
  );

/**
 * Whether the log accepts this batch. It may refuse a timestamp by its clock, or have no producers. Its
 * adapter need not expect that, and may throw or exit.
 */
async function accepts(context: ModelContext, batch: BatchSpec): Promise<boolean> {
  const log = await newLog(logContextOf(context, checksOf(context, 'of a new log')), segmentBytes);
  return await log.context.call('log.append', { batch: buildBatch(batch).toBase64() }).then(
    () => true,
    () => false,
  );
}

/** The first segments have no timestamps, so that retention cannot delete the old records behind them. */
const largeHeaders = largeLog(
  'timestamps',
  'with large timestamps and producer ids',
  {
    why: 'Producers choose their timestamps, which a log indexes and compares when it rolls.',
    operations: ['log.flush'],
  },
  async (log, context) => {
    await flush(log);
    const accepted: BatchSpec[] = [];
    for (const [name, batchesAt] of Object.entries({
      timestamps: timedBatches,
      'producer ids': producedBatches,
    }))
      for (const boundary of [nearZero, ...boundaries]) {
        const batches = batchesAt(boundary);
        if (await accepts(context, batches.at(-1)!)) accepted.push(...batches);
        else context.noteGap('not-offered', `${name} near ${boundary.int64}, which the log refuses`, []);
      }
    await open(log);
    for (const batch of accepted) await appendBatch(log, batch);
    await readEveryOffset(log, 'PRD-009');
    await flush(log);
    await open(log);
  },
);

export const largeLogCases: readonly LibraryCase[] = [
  appended,
  reopened,
  truncated,
  killed,
  withoutIndexes,
  torn,
  damaged,
  ifRestartable(largeOffsets),
  ifRestartable(killedAtLargeOffsets),
  largeHeaders,
];
