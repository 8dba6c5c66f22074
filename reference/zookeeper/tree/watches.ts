/**
 * Watches: who is told of which change of a znode.
 *
 * Shape   `exists` and `getData` watch the data of a path, `getChildren` its list of children. Such a watch
 *         reports one change and is gone. `addWatch` sets the two kinds that stay: a persistent watch reports
 *         the changes of both, and a recursive one reports creations, deletions and changed data of a path
 *         and of all paths below it. A watcher is known by its identity, and hears of each event once.
 * Source  zookeeper@release-3.8.4:zookeeper-server/src/main/java/org/apache/zookeeper/server/watch/WatchManager.java,
 *         DataTree.java#createNode, #deleteNode, #setData. As since 3.9.0, one watcher can have several kinds
 *         on one path.
 */
import type { ZkEvent } from '../api/zookeeper.ts';
import { parentOf } from './paths.ts';
import type { ZnodeChange } from './znodes.ts';

export type Watcher = (event: ZkEvent) => void;
export type WatchKind = 'data' | 'children' | 'persistent' | 'recursive';

export class Watches {
  readonly #watchers: Readonly<Record<WatchKind, Map<string, Set<Watcher>>>> = {
    data: new Map(),
    children: new Map(),
    persistent: new Map(),
    recursive: new Map(),
  };

  add(kind: WatchKind, path: string, watcher: Watcher): void {
    const watchers = this.#watchers[kind].get(path);
    if (watchers === undefined) this.#watchers[kind].set(path, new Set([watcher]));
    else watchers.add(watcher);
  }

  has(kind: WatchKind, path: string, watcher: Watcher): boolean {
    return this.#watchers[kind].get(path)?.has(watcher) ?? false;
  }

  remove(kind: WatchKind, path: string, watcher: Watcher): void {
    const paths = this.#watchers[kind];
    const watchers = paths.get(path);
    if (watchers?.delete(watcher) && watchers.size === 0) paths.delete(path);
  }

  removeAll(watcher: Watcher): void {
    for (const paths of Object.values(this.#watchers))
      for (const [path, watchers] of paths)
        if (watchers.delete(watcher) && watchers.size === 0) paths.delete(path);
  }

  /** Reports a change to everybody who watches for it. */
  fire({ change, path }: ZnodeChange): void {
    const watchers = [...this.#take('data', path), ...this.#persistent(path), ...this.#recursive(path)];
    if (change === 'setData') {
      report(watchers, { type: 'data-changed', path });
      return;
    }

    if (change === 'delete') watchers.push(...this.#take('children', path));
    report(watchers, { type: change === 'create' ? 'created' : 'deleted', path });

    const parent = parentOf(path);
    const ofParent = [...this.#take('children', parent), ...this.#persistent(parent)];
    report(ofParent, { type: 'children-changed', path: parent });
  }

  /** Removes the watches that fire once, and returns their watchers. */
  #take(kind: 'data' | 'children', path: string): Iterable<Watcher> {
    const watchers = this.#watchers[kind].get(path) ?? [];
    this.#watchers[kind].delete(path); // ZKT-008
    return watchers;
  }

  #persistent(path: string): Iterable<Watcher> {
    return this.#watchers.persistent.get(path) ?? [];
  }

  /** The watchers with a recursive watch on the path, or on one above it. */
  *#recursive(path: string): Iterable<Watcher> {
    const paths = this.#watchers.recursive;
    if (paths.size === 0) return;
    for (let above = path; above !== '/'; above = parentOf(above)) yield* paths.get(above) ?? [];
    yield* paths.get('/') ?? [];
  }
}

function report(watchers: readonly Watcher[], event: ZkEvent): void {
  for (const watcher of new Set(watchers)) watcher(event);
}
