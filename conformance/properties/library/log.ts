/**
 * A model for a library under test. In its random steps, a log in a directory is written, read, flushed,
 * truncated, killed, damaged and opened again. No step imitates a power loss, so a flush that does not sync
 * passes.
 */

import { basename } from 'node:path';
import { between, oneOf } from '../scenarios/fields.ts';
import { type Step, stepKind } from '../scenarios/model.ts';
import {
  append,
  crash,
  endOf,
  expectOutOfRange,
  flush,
  type State as LogState,
  newLog,
  open,
  read,
  readEveryOffset,
  restartAt,
  truncate,
} from './checked-log.ts';
import { LastWrite } from './last-write.ts';
import { type LibraryModel, type LibraryScenarioContext, magnitude, magnitudes } from './library-model.ts';
import { damageFile, damages, fileEndingWith, isSegment } from './log-damage.ts';

type State = LogState<LibraryScenarioContext>;

/**
 * With the first size nearly every batch rolls the segment. The larger ones exceed a usual interval of the
 * offset index.
 */
const segmentSizes = [200, 1_000, 20_000, 1_000_000] as const;

const write = stepKind(
  24,
  { records: between(1, 4), valueBytes: oneOf(0, 0, 30, 200, 1_500) },
  async (state: State, step) => await append(state, step.records, step.valueBytes),
);

/** Appends a batch that fills a segment by itself. */
const roll = stepKind(
  3,
  {},
  async (state: State) => await append(state, 1, Math.min(state.segmentBytes, 20_000)),
);

const readBack = stepKind(
  24,
  { back: between(0, 60), maxBytes: oneOf(0, 100, 250, 1_000, 100_000) },
  async (state: State, { back, maxBytes }) => {
    const end = endOf(state);
    await read(state, end - (BigInt(back) % (end - state.startOffset + 1n)), maxBytes, 'PRD-009');
  },
);

const readOutside = stepKind(2, { beyond: oneOf(1, 2, -1, 2 ** 32) }, async (state: State, { beyond }) => {
  await expectOutOfRange(state, (beyond < 0 ? state.startOffset : endOf(state)) + BigInt(beyond));
});

const cutBack = stepKind(2, { batches: between(1, 6) }, async (state: State, step) => {
  const { context, batches } = state;
  const count = batches.length;
  if (!context.offers('log.truncate')) return context.skipStep('the library does not offer log.truncate');
  // A log may know its start offset only from its first batch.
  if (count === 0 || (state.startOffset > 0n && step.batches >= count))
    return context.skipStep('the log has too few batches');

  await truncate(state, step.batches);
  if (batches.length === count) context.skipStep('the library does not support this truncation');
});

/** Begins a new log just below a value such as 2³¹, so that its offsets soon outgrow a narrow type. */
const restart = stepKind(1, { near: magnitude, below: between(1, 12) }, async (state: State, step) => {
  const startOffset = magnitudes[step.near].int64 - BigInt(step.below);
  const { skipStep } = state.context;
  if (startOffset <= endOf(state)) skipStep('the log already ends beyond that offset', { do: 'flush' });
  else if (await restartAt(state, startOffset)) await append(state);
  else
    skipStep('the library cannot begin a log at that offset without log.restartAt', {
      do: 'reopen',
      flushes: true,
      segmentBytes: state.segmentBytes,
    });
  await flush(state);
});

const flushes = oneOf(true, true, false);

const reopen = stepKind(5, { flushes, segmentBytes: oneOf(...segmentSizes) }, async (state: State, step) => {
  if (step.flushes) await flush(state);
  state.segmentBytes = step.segmentBytes;
  await open(state);
});

const kill = stepKind(2, { flushes }, async (state: State, step) => {
  if (step.flushes) await flush(state);
  await crash(state);
  await open(state);
  await append(state);
});

/** The steps that a saved scenario has in place of a damage that could not be done. */
const withoutDamage = (flushes: boolean): Step[] => [
  { do: 'flush' },
  { do: 'append', records: 2, valueBytes: 0 },
  { do: 'kill', flushes },
];

/**
 * Writes a batch, kills the library and damages the end of its file. A crash damages no flushed batch, so
 * only a library that buffers the batch flushes it first. The requirements then still apply to an incomplete
 * batch or zeros in a segment file.
 */
const damaging = (name: keyof typeof damages) =>
  stepKind(name === 'cut' ? 2 : 1, { bytes: between(1, 100) }, async (state: State, { bytes }) => {
    const { context, batches } = state;
    const { requirement, losesBatch } = damages[name];
    await flush(state);
    await append(state, 2);
    const last = batches.at(-1)!;
    const isBuffered = name !== 'flip' && fileEndingWith(context.directory, last) === undefined;
    if (isBuffered) await flush(state);
    await crash(state);

    const file = fileEndingWith(context.directory, last);
    const isDamaged = file !== undefined && (!isBuffered || isSegment(file));
    if (isDamaged) {
      damageFile(file, damages[name], last, bytes);
      context.noteDamage(damages[name].event);
    } else context.skipStep(whyUndamaged(name, file), ...withoutDamage(isBuffered));

    if (isDamaged && losesBatch) batches.pop();
    state.flushed = Math.min(state.flushed, batches.length);
    await open(state, isDamaged ? requirement : 'RCV-001');
    await append(state);
  });

/** Says why the last batch could not be damaged. `file` is the one that ends with it, if there is one. */
function whyUndamaged(name: keyof typeof damages, file: string | undefined): string {
  if (name === 'flip')
    return 'the last batch was not the end of exactly one file before log.flush, and a crash changes no flushed batch';
  const found =
    file === undefined
      ? 'the last batch was not the end of exactly one file'
      : `the last batch was written only by log.flush, and ${basename(file)} has other data than batches`;
  return `${found} (the step tear-write works with any format)`;
}

/** Imitates a crash during a write, in any format. The batch is complete if only bytes behind it are lost. */
const tearWrite = stepKind(2, { bytes: between(1, 100) }, async (state: State, { bytes }) => {
  const { context } = state;
  await flush(state);
  const lastWrite = new LastWrite(context.directory);
  await append(state, 2);
  const isBuffered = !lastWrite.hasBegun;
  if (isBuffered) await context.ask('log.flush', {});

  if (await lastWrite.tear(async () => await crash(state), bytes))
    context.noteDamage('the end of the last write is lost');
  else context.skipStep('the library did more than append to a file', ...withoutDamage(isBuffered));
  await open(state);
  await append(state);
});

const flushStep = stepKind(3, {}, async (state: State) => {
  await flush(state);
  if (!state.context.offers('log.flush')) state.context.skipStep('the library does not offer log.flush');
});

export const log: LibraryModel<State> = {
  name: 'log',
  why: 'Every flushed record stays readable from any offset, also one that was written after a recovery.',
  checks: ['LOG-012', 'PRD-007', 'PRD-009', 'FET-001', 'FET-005', 'FET-006'],
  conditional: ['LOG-012', 'RCV-001', 'FET-006'],
  operations: ['log.open', 'log.append', 'log.read'],
  steps: {
    append: write,
    roll,
    read: readBack,
    'read-outside': readOutside,
    flush: flushStep,
    reopen,
    truncate: cutBack,
    'new-log': restart,
  },
  faults: {
    checks: ['RCV-001', 'RCV-002', 'RCV-003', 'RCV-006'],
    steps: {
      kill,
      'cut-tail': damaging('cut'),
      'append-zeros': damaging('zeros'),
      'flip-bit': damaging('flip'),
      'tear-write': tearWrite,
    },
  },
  begin: async (context) => await newLog(context, segmentSizes[0]),
  async end(state) {
    await readEveryOffset(state, 'PRD-009');
    await flush(state);
    await open(state);
  },
};
