/**
 * The watches that a client has set and that have not fired: after a new connection the server has to be told
 * of them.
 *
 * Source  zookeeper@release-3.8.4:zookeeper-server/src/main/java/org/apache/zookeeper/ZKWatchManager.java#materialize
 */
import type { ZkErrorName, ZkEvent, ZkRead } from '../api/zookeeper.ts';
import type { LostWatches } from '../tree/zk-database.ts';

type Kind = 'data' | 'exists' | 'children';

const firedBy: Readonly<Record<ZkEvent['type'], readonly Kind[]>> = {
  created: ['data', 'exists'],
  'data-changed': ['data', 'exists'],
  deleted: ['data', 'exists', 'children'],
  'children-changed': ['children'],
};
/** Paths of one message take about so many characters. */
const MOST_CHARACTERS = 128 * 1024;

export class ClientWatches {
  readonly #paths: Readonly<Record<Kind, Set<string>>> = {
    data: new Set(),
    exists: new Set(),
    children: new Set(),
  };

  /** A read that asked for a watch was answered. */
  answered({ op, path }: ZkRead, failed: ZkErrorName | undefined): void {
    if (failed === undefined) this.#paths[op === 'getChildren' ? 'children' : 'data'].add(path);
    else if (failed === 'no-node' && op === 'exists') this.#paths.exists.add(path);
  }

  fired({ type, path }: ZkEvent): void {
    for (const kind of firedBy[type]) this.#paths[kind].delete(path);
  }

  clear(): void {
    for (const paths of Object.values(this.#paths)) paths.clear();
  }

  /** In messages that are small enough for a server. */
  *lists(sinceZxid: number): Iterable<LostWatches> {
    const lists: Record<Kind, string[]> = { data: [], exists: [], children: [] };
    let characters = 0;
    for (const kind of ['data', 'exists', 'children'] as const) {
      for (const path of this.#paths[kind]) {
        lists[kind].push(path);
        characters += path.length;
        if (characters < MOST_CHARACTERS) continue;
        yield { sinceZxid, ...lists };
        for (const one of ['data', 'exists', 'children'] as const) lists[one] = [];
        characters = 0;
      }
    }
    if (characters > 0) yield { sinceZxid, ...lists };
  }
}
