/**
 * Derives from the responses what the faults of a test have caused, such as a failover. That ktck has killed
 * a node does not show that the cluster has reacted. To bound the memory, it keeps one observation of each
 * kind for each node between two faults or repairs.
 *
 * Units   milliseconds of the journal.
 */
import { NONE } from '../../../../spec/protocol/generated/error-codes.ts';
import { asList } from '../../../driver/client/destinations.ts';
import type { ControlCall } from './cluster-watch.ts';
import { type PerformedFault, performedFaults } from './faults.ts';
import type { PartitionScope } from './partition-scope.ts';
import type { DecodedExchange } from './scope.ts';

export type Effect =
  // Another node has acknowledged a write while the leader of its partition was away.
  | 'failover'
  // Another node has acknowledged a write, and the former leader was not away.
  | 'move'
  // A node that was stopped has served a record that was acknowledged before.
  | 'recovery'
  // The cluster has created a topic while a node was away.
  | 'new-topic'
  // A node has answered a request that was sent after the fault.
  | 'response';

export interface Shown {
  readonly effect: Effect;
  /** The kind of the fault, such as `kill`. A move has none. */
  readonly fault?: string;
}

/** An exchange, and the node that it shows something about. */
interface Observed extends Pick<DecodedExchange, 'sentMs' | 'atMs'> {
  readonly node: number;
}

/** Joins lists of evidence, each entry once. */
export const distinctShown = (shown: readonly Shown[]): Shown[] => [
  ...new Map(shown.map((each) => [`${each.effect} ${each.fault}`, each])).values(),
];

const isWithin = ({ fromMs, untilMs }: PerformedFault, { sentMs, atMs }: Observed): boolean =>
  fromMs < atMs && sentMs < untilMs;

export class Effects {
  readonly #lastWriters = new WeakMap<PartitionScope, number>();
  /** The writes that another node has acknowledged, by the former leader. */
  readonly #takeovers = new Map<string, Observed>();
  readonly #reads = new Map<string, Observed & { readonly acknowledgedMs: number }>();
  readonly #creations = new Map<number | undefined, Observed>();
  #lastAnsweredMs = 0;

  /** Notes that a request has got a response, and whether it has created a topic. */
  read({ api, request, response, node, sentMs, atMs, lastFaultMs }: DecodedExchange): void {
    if (response === undefined) return;
    this.#lastAnsweredMs = Math.max(this.#lastAnsweredMs, sentMs);

    const isCreation = api === 'CreateTopics' && !request.validateOnly;
    if (isCreation && asList(response.topics).some(({ errorCode }) => errorCode === NONE))
      this.#creations.set(lastFaultMs, { node, sentMs, atMs });
  }

  /**
   * Notes a successful Produce. A node that Metadata has never named as the leader may only forward writes.
   */
  acknowledged({ node, sentMs, atMs, lastFaultMs }: DecodedExchange, scope: PartitionScope): void {
    const former = this.#lastWriters.get(scope) ?? node;
    this.#lastWriters.set(scope, node);

    const key = `${former} ${lastFaultMs}`;
    if (former === node || !scope.roles.views.some(({ leader }) => leader === former)) return;
    this.#takeovers.set(key, { node: former, sentMs, atMs });
  }

  /** Notes a successful Fetch, whose oldest record was acknowledged at this time. */
  served({ node, sentMs, atMs, lastFaultMs }: DecodedExchange, acknowledgedMs: number): void {
    const key = `${node} ${lastFaultMs}`;
    if (acknowledgedMs <= (this.#reads.get(key)?.acknowledgedMs ?? Number.MAX_VALUE))
      this.#reads.set(key, { node, sentMs, atMs, acknowledgedMs });
  }

  /** Returns what the faults among these calls, and the moves of leaders, have shown since `sinceMs`. */
  shown(calls: readonly ControlCall[], sinceMs: number): Shown[] {
    const faults = performedFaults(calls).filter(({ fromMs }) => fromMs >= sinceMs);
    const ofFaults = faults.flatMap((fault) =>
      this.#effectsOf(fault).map((effect): Shown => ({ effect, fault: fault.kind })),
    );
    const hasMoved = [...this.#takeovers.values()].some(
      (takeover) => takeover.sentMs >= sinceMs && !faults.some((fault) => isFailover(fault, takeover)),
    );
    return distinctShown(hasMoved ? [...ofFaults, { effect: 'move' }] : ofFaults);
  }

  #effectsOf(fault: PerformedFault): Effect[] {
    const { away, stopped, fromMs, untilMs } = fault;
    const holds: Record<Exclude<Effect, 'move'>, boolean> = {
      failover: [...this.#takeovers.values()].some((takeover) => isFailover(fault, takeover)),
      recovery: [...this.#reads.values()].some(
        ({ node, sentMs, acknowledgedMs }) => node === stopped && acknowledgedMs < fromMs && sentMs > untilMs,
      ),
      'new-topic': away.length > 0 && [...this.#creations.values()].some((each) => isWithin(fault, each)),
      response: this.#lastAnsweredMs > fromMs,
    };
    return Object.entries(holds).flatMap(([effect, isShown]) => (isShown ? (effect as Effect) : []));
  }
}

function isFailover(fault: PerformedFault, takeover: Observed): boolean {
  return fault.away.includes(takeover.node) && isWithin(fault, takeover);
}
