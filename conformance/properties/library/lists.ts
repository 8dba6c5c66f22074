/** Helpers for the lists of ids, batches and records in the models. */

/**
 * Returns the item at this index modulo the length, so that a drawn number fits any list but an empty one.
 */
export const nth = <Item>(items: readonly Item[], number: number): Item | undefined =>
  items[number % items.length];

/** Sorts numbers in ascending order. */
export const ascending = (ids: Iterable<number>): number[] => [...ids].sort((a, b) => a - b);

/** Returns the items that are not among `others`. */
export const without = <Item>(items: readonly Item[], others: readonly Item[]): Item[] =>
  items.filter((item) => !others.includes(item));
