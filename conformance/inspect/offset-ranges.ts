/**
 * Computes which offsets of a log its remote segments hold, and which offsets are in none of them.
 *
 * Shape   pure functions.
 * Units   offsets are bigint, ends exclusive.
 */
import type { EpochStart, RecordedSegment } from './remote-metadata.ts';

export interface OffsetRange {
  readonly base: bigint;
  readonly end: bigint;
}

export const byBase = (one: { readonly base: bigint }, other: { readonly base: bigint }): number =>
  Number(one.base - other.base);

/** The parts of `wanted` that no range covers. */
export function uncovered(wanted: OffsetRange, ranges: readonly OffsetRange[]): OffsetRange[] {
  const gaps: OffsetRange[] = [];
  let next = wanted.base;
  for (const { base, end } of ranges.filter((range) => range.base < range.end).sort(byBase)) {
    if (base >= wanted.end) break;
    if (base > next) gaps.push({ base: next, end: base });
    if (end > next) next = end;
  }
  return next < wanted.end ? [...gaps, { base: next, end: wanted.end }] : gaps;
}

const rangesOf = (epochs: readonly EpochStart[], end: bigint): Map<number, OffsetRange> =>
  new Map(
    epochs.map(({ epoch, startOffset }, at) => [
      epoch,
      { base: startOffset, end: epochs[at + 1]?.startOffset ?? end },
    ]),
  );

const common = (one: OffsetRange, other: OffsetRange): OffsetRange => ({
  base: one.base > other.base ? one.base : other.base,
  end: one.end < other.end ? one.end : other.end,
});

/**
 * The offsets that the segments hold for a log with these epochs. After an unclean election the remote tier
 * also has records of another log (TIR-047). Before its first epoch the log accepts any segment.
 */
export function heldFor(
  segments: readonly RecordedSegment[],
  epochs: readonly EpochStart[],
  logEnd: bigint,
): OffsetRange[] {
  const ofLog = rangesOf(epochs, logEnd);
  const beforeEpochs = { base: 0n, end: epochs[0]?.startOffset ?? logEnd };
  return segments.flatMap((segment) => [
    common(segment, beforeEpochs),
    ...[...rangesOf(segment.epochs, segment.end)].flatMap(([epoch, range]) => {
      const same = ofLog.get(epoch);
      return same === undefined ? [] : [common(common(segment, range), same)];
    }),
  ]);
}
