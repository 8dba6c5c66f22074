/**
 * Mutants of chapter 13: each makes an index say more than is true, or lets it be believed when it is lost.
 */
import type { Mutant } from './define.ts';

const segment = 'reference/storage/log/segment.ts';

export const indexMutants: readonly Mutant[] = [
  {
    id: 'IDX-001-a',
    requirement: 'IDX-001',
    file: segment,
    from: 'this.offsetIndex.append(last, position);',
    to: 'this.offsetIndex.append(last, position + 1);',
    killedBy: 'index/entries',
    fundamental: 'every look into the middle of a segment begins at an entry',
  },
  {
    id: 'IDX-002-a',
    requirement: 'IDX-002',
    file: segment,
    from: 'if (this.#bytesSinceLastEntry > this.indexIntervalBytes) {',
    to: 'if (this.#bytesSinceLastEntry > 0) {',
    killedBy: 'index/entries',
  },
  {
    id: 'IDX-003-a',
    requirement: 'IDX-003',
    file: segment,
    from: 'if (this.maxTimestampMs >= 0) this.timeIndex.maybeAppend',
    to: 'if (this.maxTimestampMs < 0) this.timeIndex.maybeAppend',
    killedBy: 'index/entries',
  },
  {
    id: 'IDX-004-a',
    requirement: 'IDX-004',
    file: segment,
    from: `      this.noteBatch(position, sizeBytes, offset(lastOffset), maxTimestampMs);
      next`,
    to: `      this.noteBatch(position, sizeBytes, offset(lastOffset), Math.min(maxTimestampMs, 0));
      next`,
    killedBy: 'index/lost',
  },
  {
    id: 'IDX-005-a',
    requirement: 'IDX-005',
    file: 'reference/storage/log/recover-segment.ts',
    from: 'segment.forget();',
    to: '',
    killedBy: 'index/garbage',
    fundamental: 'every start after a kill rebuilds indexes',
  },
  {
    id: 'IDX-007-a',
    requirement: 'IDX-007',
    file: 'reference/storage/log/segment.ts',
    from: 'if (maxTimestampMs > this.maxTimestampMs) {',
    to: 'if (maxTimestampMs >= this.maxTimestampMs) {',
    killedBy: 'log/state-after-restarts',
  },
  {
    id: 'IDX-008-a',
    requirement: 'IDX-008',
    file: 'reference/storage/log/timestamp-lookup.ts',
    from: 'isLate(record) && record.offset >= startOffset',
    to: 'isLate(record)',
    killedBy: 'index/above-the-log-start',
  },
  {
    id: 'LOF-003-c',
    requirement: 'LOF-003',
    file: 'reference/storage/log/segment.ts',
    from: 'this.#maxTimestampMs = timestampMs;',
    to: 'this.#maxTimestampMs = -1;',
    killedBy: 'index/across-restarts',
  },
];
