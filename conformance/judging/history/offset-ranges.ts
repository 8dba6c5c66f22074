/** Ranges of offsets, with exclusive ends. */
export interface OffsetRange {
  readonly from: number;
  readonly to: number;
}

/**
 * Returns a test of whether the ranges together have every offset of another range. It takes logarithmic
 * time.
 */
export function coverageOf(ranges: readonly OffsetRange[]): (from: number, to: number) => boolean {
  const joined: { from: number; to: number }[] = [];
  for (const { from, to } of ranges.toSorted((one, other) => one.from - other.from)) {
    const last = joined.at(-1);
    if (last !== undefined && from <= last.to) last.to = Math.max(last.to, to);
    else joined.push({ from, to });
  }
  return (from, to) => {
    let [low, high] = [0, joined.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (joined[middle]!.from <= from) low = middle + 1;
      else high = middle;
    }
    return from === to || (low > 0 && to <= joined[low - 1]!.to);
  };
}
