/** The versions, offsets or positions from `first` up to `end`, which is excluded. */
export function numberRange(first: number, end: number, step?: number): Iterable<number>;
export function numberRange(first: bigint, end: bigint, step?: bigint): Iterable<bigint>;
/** Yields the numbers from `first` up to `end`, which is excluded. */
export function* numberRange(
  first: number | bigint,
  end: number | bigint,
  step: number | bigint = 1,
): Iterable<number | bigint> {
  for (let value = BigInt(first); value < end; value += BigInt(step))
    yield typeof first === 'number' ? Number(value) : value;
}
