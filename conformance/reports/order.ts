/** Returns a comparator that sorts by the first key in which two items differ. `false` comes before `true`. */
export const byKeys =
  <Item>(keys: readonly ((item: Item) => number | boolean)[]) =>
  (a: Item, b: Item): number =>
    keys.map((key) => Number(key(a)) - Number(key(b))).find(Boolean) ?? 0;
