/**
 * Formats record batches, segments and indexes for the report of a storage library. A check of the cleaner
 * names the offset that it is about in its field, as in `/batches/12`.
 */
import type { LibraryArgs, LibraryOk } from '../../../driver/library/operations.ts';
import { offsetEntries, timeEntries } from '../../../inspect/index-entries.ts';
import { transactionsIn } from '../../../properties/library/drawn-log.ts';
import { batchText } from '../../../properties/library/record-text.ts';
import { lastOffset, type ParsedBatch, readBatches } from '../../../wire/batch.ts';
import { around, cut, type Line, marked, markedAt, messageLines } from './lines.ts';

type Segments = LibraryArgs<'log.compact'>['segments'];

const streamOf = (base64: string): ReturnType<typeof readBatches> =>
  readBatches(Buffer.from(base64, 'base64'));

/** Describes one batch, as in `2 records (83 bytes)`. */
export function sizeText(base64: string): string {
  const count = streamOf(base64).batches[0]?.records.length ?? 0;
  return `${count} ${count === 1 ? 'record' : 'records'} (${Buffer.byteLength(base64, 'base64')} bytes)`;
}

/** Returns the index of the first batch that reaches the offset, or −1. */
const indexOfOffset = (batches: readonly ParsedBatch[], offset: bigint | undefined): number =>
  batches.findIndex((batch) => offset !== undefined && lastOffset(batch) >= offset);

/** Returns one line for each batch around the offset, and one for the bytes behind the batches. */
export function batchLines(label: string, base64: string, offset?: bigint): Line[] {
  const { batches, error = 'an incomplete batch', restIgnoredBytes } = streamOf(base64);
  const lines = [
    ...around(
      batches.map((batch) => ({ label, text: batchText(batch) })),
      indexOfOffset(batches, offset),
    ),
    ...(restIgnoredBytes > 0 ? [{ label, text: `${restIgnoredBytes} bytes: ${error}` }] : []),
  ];
  return lines.length > 0 ? lines : [{ label, text: 'no batches' }];
}

/**
 * Returns one line for each batch of a log. The batch with the offset gets the mark, followed by `remark`.
 */
export function segmentLines(segments: Segments, offset?: bigint, remark = ''): Line[] {
  const bySegment = segments.map(({ log }) => streamOf(log).batches);
  const all = bySegment.flat();
  const open = transactionsIn(all).flatMap(({ marker, batches }) => (marker ? [] : batches));
  const wrong = indexOfOffset(all, offset);
  const lines = bySegment.flatMap((batches, at) =>
    batches.map((batch) => {
      const notes = [
        open.includes(batch) ? 'still open' : [],
        at === segments.length - 1 ? 'active segment' : [],
      ].flat();
      return {
        label: `${at < 9 ? 'Segment' : 'Seg.'} ${at + 1}`,
        text: `${batchText(batch, notes)}${batch === all[wrong] ? ` <- here${remark}` : ''}`,
      };
    }),
  );
  return around(lines, wrong);
}

/** Returns the largest timestamp of the first segment that reaches the offset. */
function largestTimestampAt(segments: Segments, offset: bigint): bigint {
  const batches = segments
    .map(({ log }) => streamOf(log).batches)
    .find((each) => indexOfOffset(each, offset) >= 0);
  return (batches ?? []).reduce(
    (largest, { maxTimestamp }) => (maxTimestamp > largest ? maxTimestamp : largest),
    -1n,
  );
}

/** Shows a log before and after a cleaning, and marks the first batch that was cleaned wrongly. */
export function cleaningLines(
  { segments, ...settings }: LibraryArgs<'log.compact'>,
  { batches, firstDirtyOffset }: LibraryOk<'log.compact'>,
  field = '',
): Line[] {
  const [, part, place] = field.split('/');
  const offset = place === undefined ? undefined : BigInt(place);
  const isUnfinished = offset !== undefined && BigInt(firstDirtyOffset) <= offset;
  const remark = isUnfinished
    ? `: this segment should have been cleaned (largest timestamp ${largestTimestampAt(segments, offset)})`
    : ': cleaning must end before it';
  return [
    ...messageLines('Sent', 'log.compact', settings),
    ...segmentLines(segments, offset, part === 'firstDirtyOffset' ? remark : ''),
    marked({ label: 'Returned', text: `firstDirtyOffset: ${firstDirtyOffset}` }, offset === undefined),
    ...batchLines('Returned', batches, offset),
  ];
}

/** Shows the batches of a segment with their positions, and the decoded entries of both indexes. */
export function indexLines(
  { log, ...settings }: LibraryArgs<'index.build'>,
  ok: LibraryOk<'index.build'>,
  field = '',
): Line[] {
  let end = 0;
  const batches = streamOf(log).batches.map((batch) => {
    const text = `at position ${end}: offsets ${batch.baseOffset} to ${lastOffset(batch)}, max timestamp ${batch.maxTimestamp}`;
    end += batch.bytes.length;
    return { label: 'Batch', text };
  });

  const absolute = (relative: number): bigint => BigInt(settings.baseOffset) + BigInt(relative);
  const entries = {
    offsetIndex: offsetEntries(Buffer.from(ok.offsetIndex, 'base64')).map(
      ({ relative, position }) => `offset ${absolute(relative)} at position ${position}`,
    ),
    timeIndex: timeEntries(Buffer.from(ok.timeIndex, 'base64')).map(
      ({ timestamp, relative }) => `${timestamp} at offset ${absolute(relative)}`,
    ),
  };
  const indexes = Object.entries(entries).map(([name, texts]) => ({
    label: 'Returned',
    text: `${name}: ${cut(texts.join(', ')) || 'no entries'}`,
  }));
  return [
    ...messageLines('Sent', 'index.build', settings),
    ...around(batches),
    ...markedAt(indexes, field === '/timeIndex' ? 1 : 0),
  ];
}
