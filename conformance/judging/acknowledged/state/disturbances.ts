/**
 * Finds signs in the responses of a test that a node was stuck, although ktck has injected no fault there: it
 * has lost a role, is absent from Metadata, or has answered late. Such a disturbance can explain a failure,
 * so that a retry may clear it.
 *
 * A role has moved only if the same node names another holder, or the leader epoch has risen. Nodes that
 * always disagree show no move.
 */
import { asList } from '../../../driver/client/destinations.ts';
import { thresholds } from '../../../driver/thresholds.ts';
import type { Tree } from '../../../wire/tree.ts';
import type { ControlCall } from './cluster-watch.ts';
import type { DecodedExchange, Scope } from './scope.ts';

/** An observation which suggests that a node has stalled. */
export interface Sign {
  /** `absence`: the node has left an ISR or the list of brokers. */
  readonly kind: 'move' | 'absence' | 'delay';
  readonly node: number;
  /** The partition or group. A sign without one concerns all that the node serves. */
  readonly scope?: Scope;
  readonly text: string;
  /** Returns the time after which the disturbance began, as far as the asked node knew. */
  sinceMs(askedNode: number | string): number;
}

/** For each node that was asked, the time at which it has last described a state. */
type Sightings = Map<number | string, number>;

/** Returns a `sinceMs` that gives each node's last sighting as of now, or 0. */
function sinceLastSighting(sightings: Sightings | undefined): Sign['sinceMs'] {
  const copy = new Map(sightings);
  return (askedNode) => copy.get(askedNode) ?? 0;
}

/**
 * How long a broker may hold the request back. Of the members of a group, only the leader with its
 * assignments waits for nobody.
 */
function permittedWaitMs({ api, request }: DecodedExchange): number {
  const waitsForMembers =
    api === 'JoinGroup' || (api === 'SyncGroup' && asList(request.assignments).length === 0);
  return waitsForMembers ? Number.POSITIVE_INFINITY : Number(request.maxWaitMs ?? 0);
}

const movingApis: readonly string[] = ['ElectLeaders', 'AlterPartitionReassignments'];

export class Disturbances {
  /** The first sign of each kind for each node and scope. */
  readonly #signs = new Map<string, Sign>();
  /** By scope and asked node, the leader or coordinator that it has named last. */
  readonly #holders = new Map<string, number>();
  readonly #epochs = new Map<Scope, { readonly epoch: number; readonly leader: number }>();
  readonly #isrs = new Map<Scope, readonly number[]>();
  readonly #sightings = new Map<Scope, Sightings>();
  readonly #brokerLists = new Map<string, Pick<Sign, 'sinceMs'> & { readonly ids: readonly number[] }>();
  readonly #brokerSightings: Sightings = new Map();
  #hasAskedForMove = false;

  /**
   * Notes whether an exchange was late or has asked for a move, and which brokers a Metadata response lists.
   */
  read(decoded: DecodedExchange): void {
    const { api, node, response, sentMs, atMs, lastFaultMs } = decoded;
    this.#hasAskedForMove ||= movingApis.includes(api);
    if (response === undefined) return;
    const lateMs = atMs - sentMs - permittedWaitMs(decoded);
    // After a fault a node may wait for others.
    if (lateMs >= thresholds.stallMs && lastFaultMs === undefined) {
      const text = `node ${node} answered ${api} after ${Math.round(lateMs / 1000)} s`;
      this.#noteIfFirst({ kind: 'delay', node, text, sinceMs: () => sentMs });
    }
    if (api !== 'Metadata') return;
    const ids = asList(response.brokers).map(({ nodeId }) => Number(nodeId));
    this.#brokerLists.getOrInsertComputed(ids.join(), () => ({
      ids,
      sinceMs: sinceLastSighting(this.#brokerSightings),
    }));
    this.#brokerSightings.set(node, sentMs);
  }

  /**
   * Notes the signs in the metadata of a partition: a higher leader epoch, a node that has left the ISR, or
   * another leader.
   */
  described(decoded: DecodedExchange, scope: Scope, { leaderId, leaderEpoch, isrNodes }: Tree): void {
    const leader = Number(leaderId);
    const epoch = Number(leaderEpoch ?? -1);
    const first = this.#epochs.get(scope);
    if (first === undefined && leader >= 0 && epoch >= 0) this.#epochs.set(scope, { epoch, leader });
    if (first && epoch > first.epoch)
      this.#noteChange(
        'move',
        first.leader,
        scope,
        `the leader epoch of ${scope.name} rose from ${first.epoch} to ${epoch}`,
      );

    const isr = isrNodes as number[];
    for (const node of this.#isrs.get(scope) ?? [])
      if (!isr.includes(node))
        this.#noteChange('absence', node, scope, `node ${node} left the ISR of ${scope.name}`);
    this.#isrs.set(scope, isr);
    this.located(decoded, scope, 'leader', leader);
  }

  /**
   * Records the leader or coordinator that a node names, and notes a move if it has named another one before.
   * `holder` is -1 if there is none.
   */
  located(
    { node, sentMs }: DecodedExchange,
    scope: Scope,
    role: 'leader' | 'coordinator',
    holder: number,
  ): void {
    const before = this.#holders.get(`${scope.name} ${node}`) ?? -1;
    this.#holders.set(`${scope.name} ${node}`, holder);
    if (before >= 0 && before !== holder)
      this.#noteChange('move', before, scope, `the ${role} of ${scope.name} moved away from node ${before}`);
    this.#sightings.getOrInsertComputed(scope, (): Sightings => new Map()).set(node, sentMs);
  }

  /**
   * Returns the signs that the case has not caused itself, by a fault on that node or by asking for a move.
   */
  find(brokers: readonly number[], calls: readonly ControlCall[]): Sign[] {
    const touched = calls.flatMap(({ args }) => [args.node, args.from, args.to]);
    const absences = brokers.flatMap((node): Sign[] => {
      const { sinceMs } = [...this.#brokerLists.values()].find(({ ids }) => !ids.includes(node)) ?? {};
      return sinceMs ? [{ kind: 'absence', node, text: `Metadata did not list node ${node}`, sinceMs }] : [];
    });
    return [...this.#signs.values(), ...absences].filter(
      ({ node, kind }) => !touched.includes(node) && !(kind === 'move' && this.#hasAskedForMove),
    );
  }

  /** Notes a sign that began after the scope was last described. */
  #noteChange(kind: Sign['kind'], node: number, scope: Scope, text: string): void {
    this.#noteIfFirst({ kind, node, scope, text, sinceMs: sinceLastSighting(this.#sightings.get(scope)) });
  }

  #noteIfFirst(sign: Sign): void {
    this.#signs.getOrInsertComputed(`${sign.kind} ${sign.node} ${sign.scope?.name}`, () => sign);
  }
}
