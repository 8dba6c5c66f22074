/**
 * The remote reads of Fetch requests. A consumer that got no records in time asks for the same offset again:
 * it joins the read that still runs, or gets the records that came too late.
 *
 * Shape   one read for each key. A read that has not begun ends with its last request.
 * Units   monotonic milliseconds.
 * Errors  an error is told to the requests that wait, and is not kept.
 * Source  OURS: Kafka begins again with each request, so a tier that is slower than
 *         `remote.fetch.max.wait.ms` serves nothing.
 */
import type { Now } from '../../core/base/actor.ts';
import { later, type MonotonicMs } from '../../core/base/ids.ts';
import { isLogError, type LogError } from '../../storage/log/log-results.ts';
import type { RemoteRecords } from '../../storage/tiered/read-remote.ts';
import type { RemoteTask } from './remote-tasks.ts';

export type ReadListener = (outcome: RemoteRecords | LogError, now: Now) => void;

/** The request does not wait any longer. */
export type Leave = () => void;

const KEPT_MS = 10_000;
/** With the largest range of each: 256 MiB. */
const MOST_KEPT = 32;

export class SharedReads {
  readonly #running = new Map<string, { readonly task: RemoteTask; readonly listeners: Set<ReadListener> }>();
  /** The oldest first. */
  readonly #kept = new Map<string, { readonly records: RemoteRecords; readonly until: MonotonicMs }>();

  /** Removes and returns the records of a read that ended when no request waited for it. */
  take(key: string): RemoteRecords | undefined {
    const kept = this.#kept.get(key);
    this.#kept.delete(key);
    return kept?.records;
  }

  isRunning(key: string): boolean {
    return this.#running.has(key);
  }

  /** Starts a read under this key, without listeners. */
  begin(key: string, run: (done: ReadListener) => RemoteTask): void {
    const task = run((outcome, now) => this.#ended(key, outcome, now));
    this.#running.set(key, { task, listeners: new Set() });
  }

  /**
   * Adds a listener to a running read, and returns the function that removes it. A read that has not begun is
   * cancelled with its last listener.
   */
  join(key: string, listener: ReadListener): Leave {
    const { task, listeners } = this.#running.get(key)!;
    listeners.add(listener);
    return () => {
      if (!listeners.delete(listener) || listeners.size > 0 || task.hasBegun()) return;
      task.cancel();
      this.#running.delete(key);
    };
  }

  nextDeadline(): MonotonicMs | undefined {
    return this.#kept.values().next().value?.until;
  }

  /** Drops the kept records that are too old or too many. */
  expire(now: Now): void {
    for (const [key, { until }] of this.#kept) {
      if (until > now.monotonicMs && this.#kept.size <= MOST_KEPT) return;
      this.#kept.delete(key);
    }
  }

  /** Passes the outcome of a read to its listeners, or keeps the records for a while if it has none. */
  #ended(key: string, outcome: RemoteRecords | LogError, now: Now): void {
    const { listeners } = this.#running.get(key)!;
    this.#running.delete(key);
    if (listeners.size === 0 && !isLogError(outcome))
      this.#kept.set(key, { records: outcome, until: later(now.monotonicMs, KEPT_MS) });
    for (const listener of listeners) listener(outcome, now);
  }
}
