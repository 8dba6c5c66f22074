/** The entry of the map with this key, which is created if there is none. */
export function entryOf<Key, Entry>(map: Map<Key, Entry>, key: Key, create: (key: Key) => Entry): Entry {
  if (!map.has(key)) map.set(key, create(key));
  return map.get(key)!;
}
