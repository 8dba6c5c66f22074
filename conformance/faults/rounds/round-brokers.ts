/**
 * Sends the requests of the producers and groups during the fault rounds. Any request may stay unanswered
 * there, because the next fault may already have begun.
 *
 * Any number of clients may send at the same time. A client that would wait for a recovery gives up after a
 * few attempts. It then gets `GaveUp` in place of a timeout.
 */
import type { Awaited } from '../../driver/waits.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import type { ConcurrentClient } from '../../testkit/cluster/concurrent-client.ts';
import { produceTimeoutMs } from '../../testkit/cluster/partition-requests.ts';
import type { Api, RequestOf, ResponseOf } from '../../wire/messages.ts';
import type { Tree } from '../../wire/tree.ts';
import type { WorkloadContext } from '../workload/context.ts';

/**
 * The attempts of a wait. They suffice for a coordinator that is still writing the markers of the last
 * transaction.
 */
const mostAttempts = 4;
/** How much longer a client waits for a response than the timeout in its request. */
const graceMs = 1_000;

/** A client has left a step unfinished. Its requests may still take effect. */
export class GaveUp extends Error {}

/** Sends the requests, and makes the pauses between two attempts. */
type Sender = Pick<ConcurrentClient, 'ask' | 'sleep' | 'intervalMs'>;

export class RoundBrokers extends Brokers {
  /** The nodes that should serve in this round. */
  serving: readonly number[];
  readonly #sender: Sender;

  constructor(context: WorkloadContext, sender: Sender) {
    super(context);
    this.serving = context.cluster.nodes;
    this.#sender = sender;
  }

  override get running(): number[] {
    return [...this.serving];
  }

  override async ask<Name extends Api>(
    node: number,
    api: Name,
    version: number,
    body: RequestOf<Name>,
  ): Promise<ResponseOf<Name> | undefined> {
    const timeoutMs = Math.max(produceTimeoutMs, Number((body as Tree).timeoutMs ?? 0));
    return await this.#sender.ask(node, [api, version, body], timeoutMs + graceMs);
  }

  override async waitFor<Value>(
    awaited: Awaited,
    read: () => Promise<Value | undefined>,
    isDone: (value: Value) => boolean = () => true,
  ): Promise<Value> {
    for (let attempt = 1; ; attempt++) {
      const value = await read();
      if (value !== undefined && isDone(value)) return value;
      if (attempt === mostAttempts) throw new GaveUp(awaited.what);

      this.nextBroker();
      await this.#sender.sleep(attempt * this.#sender.intervalMs);
    }
  }
}
