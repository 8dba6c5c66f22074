/**
 * Counts the entries of maps and sets that some work iterates over, to show that its cost does not grow with
 * the cluster.
 *
 *     expect(visitedEntries(() => controller.elected(epoch, now))).toBe(0);
 *
 * Shape   the iterators of Map and Set are replaced while the work runs, so copies made of a map count as
 *         well.
 */
const iterators = [new Map().entries(), new Set().values()].map(
  (iterator) => Object.getPrototypeOf(iterator) as { next(): IteratorResult<unknown> },
);

export function visitedEntries(work: () => void): number {
  let visited = 0;
  const originals = iterators.map(({ next }) => next);
  for (const [at, iterator] of iterators.entries()) {
    const next = originals[at]!;
    iterator.next = function counted() {
      const result = next.call(this);
      if (result.done !== true) visited += 1;
      return result;
    };
  }
  try {
    work();
  } finally {
    for (const [at, iterator] of iterators.entries()) iterator.next = originals[at]!;
  }
  return visited;
}
