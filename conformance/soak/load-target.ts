/**
 * A `Target` is the partition on which one client of a soak test's load works. Like a client library, it
 * remembers the leader, and looks for another one after an error.
 */

import { NONE } from '../../spec/protocol/generated/error-codes.ts';
import { preparation } from '../driver/waits.ts';
import { RoundBrokers } from '../faults/rounds/round-brokers.ts';
import type { WorkloadContext } from '../faults/workload/context.ts';
import type { KnownLog } from '../faults/workload/known-log.ts';
import type { ConcurrentClient } from '../testkit/cluster/concurrent-client.ts';
import type { History } from './history.ts';

/**
 * The longest wait. It is longer than a recovery, because on a running cluster the user decides how long a
 * fault lasts.
 */
const outageMs = 200_000;
export const retryMs = 100;

/** What all clients of a load share. */
export interface LoadParts {
  readonly context: WorkloadContext;
  readonly tasks: ConcurrentClient;
  readonly history: History;
}

/** Repeats an attempt until it has a result. A timeout makes the case inconclusive. */
export const until = <Result>(
  { context, tasks }: LoadParts,
  what: string,
  attempt: () => Promise<Result | undefined>,
): Promise<Result> =>
  context.client.waitFor(preparation(what), attempt, undefined, {
    timeoutMs: outageMs,
    intervalMs: retryMs,
    pause: tasks.sleep,
  });

export class Target implements LoadParts {
  readonly context: WorkloadContext;
  readonly tasks: ConcurrentClient;
  readonly history: History;
  readonly brokers: RoundBrokers;
  readonly log: KnownLog;
  #leader: number | undefined;
  #leaderEpoch = -1;
  #lookups = 0;

  constructor({ context, tasks, history }: LoadParts, log: KnownLog) {
    this.context = context;
    this.tasks = tasks;
    this.history = history;
    this.brokers = new RoundBrokers(context, tasks);
    this.log = log;
  }

  get name(): string {
    return `${this.log.partition.topic}-${this.log.partition.index}`;
  }

  /** Makes one attempt at the leader, if one is known. After a failure it looks for the leader again. */
  async atLeader<Result extends { readonly errorCode: number | undefined }>(
    attempt: (leader: number) => Promise<Result | undefined>,
  ): Promise<Result | undefined> {
    this.#leader ??= await this.#findLeader();
    const result = this.#leader === undefined ? undefined : await attempt(this.#leader);
    if (result?.errorCode !== NONE) this.#leader = undefined;
    return result;
  }

  /**
   * Asks the brokers in turn for the leader. A broker that was paused names an earlier leader until it has
   * the newest metadata, so an older leader epoch is ignored.
   */
  async #findLeader(): Promise<number | undefined> {
    const { nodes } = this.context.cluster;
    const view = await this.log.partition.led(nodes[this.#lookups++ % nodes.length]);
    if (view === undefined || view.leaderEpoch < this.#leaderEpoch) return undefined;

    this.#leaderEpoch = view.leaderEpoch;
    return view.leader;
  }
}
