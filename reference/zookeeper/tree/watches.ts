/**
 * Watches: each reports one change to one watcher and is gone.
 *
 * Shape   `exists` and `getData` watch the data of a path, `getChildren` its list of children. A watcher is
 *         known by its identity.
 * Source  zookeeper@release-3.8.4:zookeeper-server/src/main/java/org/apache/zookeeper/server/watch/WatchManager.java,
 *         DataTree.java#createNode, #deleteNode, #setData
 */
import type { ZkEvent } from '../api/zookeeper.ts';
import { parentOf } from './paths.ts';
import type { ZnodeChange } from './znodes.ts';

export type Watcher = (event: ZkEvent) => void;
export type WatchKind = 'data' | 'children';

export class Watches {
  readonly #watchers = { data: new Map<string, Set<Watcher>>(), children: new Map<string, Set<Watcher>>() };

  add(kind: WatchKind, path: string, watcher: Watcher): void {
    const watchers = this.#watchers[kind].get(path);
    if (watchers === undefined) this.#watchers[kind].set(path, new Set([watcher]));
    else watchers.add(watcher);
  }

  removeAll(watcher: Watcher): void {
    for (const paths of Object.values(this.#watchers))
      for (const [path, watchers] of paths)
        if (watchers.delete(watcher) && watchers.size === 0) paths.delete(path);
  }

  /** Reports a change to everybody who watches for it. */
  fire({ change, path }: ZnodeChange): void {
    if (change === 'setData') {
      report(this.#take('data', path), { type: 'data-changed', path });
      return;
    }
    const watchers = this.#take('data', path);
    // A watcher of both, data and children, hears of the deletion once.
    if (change === 'delete') for (const watcher of this.#take('children', path)) watchers.add(watcher);
    report(watchers, { type: change === 'create' ? 'created' : 'deleted', path });
    const parent = parentOf(path);
    report(this.#take('children', parent), { type: 'children-changed', path: parent });
  }

  #take(kind: WatchKind, path: string): Set<Watcher> {
    const watchers = this.#watchers[kind].get(path) ?? new Set();
    this.#watchers[kind].delete(path); // ZKT-008
    return watchers;
  }
}

function report(watchers: Iterable<Watcher>, event: ZkEvent): void {
  for (const watcher of watchers) watcher(event);
}
