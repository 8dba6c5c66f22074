/**
 * Lets all clients of `faults/rounds/client-table.ts` take part in the faults of the load. To them, each of
 * these faults is one round. Their operations are not in the history.
 *
 * Errors  an ending goes to `noteEnding`, and stops only these clients.
 */

import { CaseEnded } from '../driver/endings.ts';
import { Clients } from '../faults/rounds/clients.ts';
import { Progress } from '../faults/rounds/progress.ts';
import { RoundSession } from '../faults/rounds/session.ts';
import type { Judge } from '../faults/workload/judge.ts';
import type { ClusterWatch } from '../judging/acknowledged/state/cluster-watch.ts';
import { LastingFaults } from '../testkit/cluster/lasting-faults.ts';

interface Parts {
  readonly judge: Judge;
  readonly watch: ClusterWatch;
  /** Counts those of the checker of acknowledged data. */
  readonly findings: () => number;
  readonly noteEnding: (part: string, error: CaseEnded) => void;
}

/** With fewer writes, only the plain producers send. */
const writesPerNode = 2;

export class RoundClients {
  readonly #parts: Parts;
  readonly #nodes: readonly number[];
  readonly #session: RoundSession;
  readonly #clients: Clients;
  readonly #progress: Progress;
  /** The clients know of the faults and repairs until this time. */
  #followedMs: number;
  #isClosed = false;

  constructor(parts: Parts) {
    const { judge, watch, findings } = parts;
    this.#parts = parts;
    this.#nodes = judge.cluster.nodes;
    this.#session = new RoundSession(judge, findings);
    this.#session.followsFaults = watch.calls.length > 0;
    this.#clients = new Clients(this.#session);
    this.#followedMs = watch.nowMs();

    // Each situation ends its own faults, so none is left to repair.
    const noFaults = new LastingFaults(judge, this.#session);
    this.#progress = new Progress(this.#session, this.#clients, noFaults);
  }

  /** Creates the topics and the first state of the clients. */
  async begin(hasFailover: boolean): Promise<void> {
    await this.#attempt(async () => {
      await this.#clients.begin();
      const { leader } = await this.#session.partition.untilLed();
      await this.#progress.begin(leader, hasFailover);
    });
  }

  /** Keeps the clients at work while `inject` makes and ends a fault, and returns its result. */
  async during<Result>(inject: () => Promise<Result>): Promise<Result> {
    if (this.#isClosed) return await inject();

    const session = this.#session;
    let isInjecting = true;
    session.spawn(async () => {
      while (isInjecting) {
        await this.#followFaults();
        await session.sleep(session.intervalMs);
      }
    });

    try {
      return await this.#clients.during('requests', this.#progress.leader, inject);
    } finally {
      isInjecting = false;
    }
  }

  /** Waits for the replicas of their topics, compares the state at each node, and takes the next steps. */
  async compare(): Promise<void> {
    await this.#attempt(() => this.#followFaults());
    await this.#attempt(() => this.#progress.recover(), 'recovery');
    await this.#attempt(() => this.#progress.finishRound({ until: 'clients', hasBurst: false }, this.#nodes));
  }

  /** Asks for everything once more, after the last fault. */
  async end(): Promise<void> {
    await this.#attempt(() => this.#progress.end());
  }

  /** Reports the pending checks and stops the clients. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#progress.report();
    await this.#session.close();
  }

  /** Begins a new phase if a fault or a repair was performed: the clients ask each node, and write to it. */
  async #followFaults(): Promise<void> {
    const { watch } = this.#parts;
    const clients = this.#clients;
    const calls = watch.calls.filter(({ doneMs = 0 }) => doneMs > this.#followedMs);
    if (calls.length === 0) return;
    this.#followedMs = watch.nowMs();

    for (const { operation, args } of calls) {
      if (operation === 'node.stop') {
        clients.consumers.rewind(args.node!);
        await this.#session.disconnect(args.node!);
      } else if (operation === 'node.wipe') {
        // Unlike a round, a situation also wipes a node that may have the only copy of a coordinator.
        this.#session.keepsCoordinatedState &&= this.#progress.showsReplicas;
        clients.releaseUnservedGroups();
      }
    }

    clients.watch(this.#nodes, this.#nodes);
    for (const node of this.#nodes) clients.send(node, writesPerNode);
  }

  /** Does the work unless the clients have stopped. It stops them after an ending or wrong data. */
  async #attempt(work: () => Promise<unknown>, part = 'the clients of the rounds'): Promise<void> {
    if (this.#isClosed) return;

    try {
      await (this.#progress.hasWrongData ? this.close() : work());
    } catch (error) {
      await this.close();
      if (!(error instanceof CaseEnded) || error.ending.kind === 'gone') throw error;
      this.#parts.noteEnding(part, error);
    }
  }
}
