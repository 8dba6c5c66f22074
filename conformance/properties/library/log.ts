/** A log in a directory is written, read, flushed, truncated, killed, damaged and opened again. */

import { between, oneOf } from '../scenarios/fields.ts';
import { stepKind } from '../scenarios/model.ts';
import {
  append,
  crash,
  endOf,
  expectOutOfRange,
  flush,
  newLog,
  open,
  read,
  readEveryOffset,
  restartAt,
  type State,
  truncate,
} from './checked-log.ts';
import { LastWrite } from './last-write.ts';
import { type LibraryModel, magnitude, magnitudes } from './library-model.ts';
import { damageFile, damages, fileEndingWith } from './log-damage.ts';

/** With the first nearly every batch rolls; the others exceed a usual interval of the offset index. */
const segmentSizes = [200, 1_000, 20_000, 1_000_000] as const;

const write = stepKind(
  24,
  { records: between(1, 4), valueBytes: oneOf(0, 0, 30, 200, 1_500) },
  async (state: State, step) => await append(state, step.records, step.valueBytes),
);

/** A batch that fills a segment by itself. */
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
  // A log may know its start offset only from its first batch.
  const keepsStart = state.startOffset === 0n || step.batches < state.batches.length;
  if (keepsStart && state.stage.offers('log.truncate')) await truncate(state, step.batches);
});

const restart = stepKind(1, { near: magnitude, below: between(1, 12) }, async (state: State, step) => {
  const startOffset = magnitudes[step.near].int64 - BigInt(step.below);
  if (startOffset > endOf(state) && (await restartAt(state, startOffset))) await append(state);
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

/**
 * Writes a batch, kills the library and damages the end of its file. A crash damages no flushed batch, so
 * only a library that buffers the batch flushes it first. The requirements then still apply to an incomplete
 * batch or zeros in a `.log` file.
 */
const damaging = (name: keyof typeof damages) =>
  stepKind(name === 'cut' ? 2 : 1, { bytes: between(1, 100) }, async (state: State, { bytes }) => {
    const { stage, batches } = state;
    const { title, requirement, losesBatch } = damages[name];
    await flush(state);
    await append(state, 2);
    const last = batches.at(-1)!;
    const isBuffered = name !== 'flip' && fileEndingWith(stage.directory, last) === undefined;
    if (isBuffered) await flush(state);
    await crash(state);
    const file = fileEndingWith(stage.directory, last);
    const isDamaged = file !== undefined && (!isBuffered || file.endsWith('.log'));
    if (isDamaged) {
      damageFile(file, damages[name], last, bytes);
      stage.noteDamage(damages[name].event);
    } else
      stage.noteGap(
        'not-occurred',
        `some ${title}: the last batch was not the end of a ${isBuffered ? '.log ' : ''}file`,
        [],
      );
    if (isDamaged && losesBatch) batches.pop();
    state.flushed = Math.min(state.flushed, batches.length);
    await open(state, isDamaged ? requirement : 'RCV-001');
    await append(state);
  });

/** A crash during a write, in any format. The batch is complete if only bytes behind it are lost. */
const tearWrite = stepKind(2, { bytes: between(1, 100) }, async (state: State, { bytes }) => {
  const { stage } = state;
  await flush(state);
  const lastWrite = new LastWrite(stage.directory);
  await append(state, 2);
  if (!lastWrite.hasBegun) await stage.ask('log.flush', {});
  if (await lastWrite.tear(async () => await crash(state), bytes))
    stage.noteDamage('the end of the last write is lost');
  else stage.noteGap('not-occurred', 'some torn writes: the library did more than append to a file', []);
  await open(state);
  await append(state);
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
    flush: stepKind(3, {}, flush),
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
  begin: async (stage) => await newLog(stage, segmentSizes[0]),
  async end(state) {
    await readEveryOffset(state, 'PRD-009');
    await flush(state);
    await open(state);
  },
};
