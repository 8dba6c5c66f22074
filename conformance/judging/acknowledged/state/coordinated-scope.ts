/**
 * Tracks what the responses of a test say about one group or transactional id: its coordinators, generations,
 * committed offsets, epochs and outcomes. It notes each response that contradicts an earlier one.
 *
 * This is the *scope* of that id (`scope.ts`). Its events make the timeline in the report of a failure, and
 * its *sightings* the table of the values that nodes have returned.
 */
import type { KeyType } from '../../../driver/client/destinations.ts';
import type { Tree, Value } from '../../../wire/tree.ts';
import { CommittedOffset } from './committed-offset.ts';
import type { TimelineEvent } from './events.ts';
import { Holders } from './holders.ts';
import { type Comparison, type DecodedExchange, outcomeEventOf, Scope, type Sighting } from './scope.ts';
import { type Transaction, Transactions } from './transactions.ts';

const mostSightings = 8;
const shownRows = 24;

export class CoordinatedScope extends Scope {
  readonly id: string;
  readonly keyType: KeyType;
  readonly transactions = new Transactions();
  /** The coordinators that have acknowledged a commit or returned the last one. */
  readonly holders = new Holders();
  /** Whether a commit has let the offsets expire or stored them in ZooKeeper, so that none is required. */
  mayExpire = false;
  #openDeletions = 0;
  /** The values that were seen, by partition or under `generation`, `producer` and `outcome`. */
  readonly #sightings = new Map<string, Sighting[]>();
  readonly #offsets = new Map<string, CommittedOffset>();
  /** The coordinator that each node has named last. */
  readonly #views = new Map<number, number>();
  #coordinator: number | undefined;
  #generation: { readonly id: number; readonly event: TimelineEvent } | undefined;
  #producer: { readonly id: string; readonly epoch: number; readonly event: TimelineEvent } | undefined;

  constructor(kind: 'group' | 'transactional id', id: string) {
    super(`${kind} ${id}`);
    this.id = id;
    this.keyType = kind === 'group' ? kind : 'transaction';
  }

  get offsets(): CommittedOffset[] {
    return [...this.#offsets.values()];
  }

  /** Returns the commits of this group for a partition, creating the entry on first use. */
  offsetOf(topic: string, partition: number): CommittedOffset {
    return this.#offsets.getOrInsertComputed(
      `${topic}-${partition}`,
      () => new CommittedOffset(topic, partition),
    );
  }

  get mustKeepOffsets(): boolean {
    return !this.mayExpire && this.#openDeletions === 0;
  }

  /**
   * Records that a request to delete the group or some of its offsets is being sent, and forgets its
   * generation. No offset is required until the response.
   */
  deleting(): void {
    this.#openDeletions++;
    this.#generation = undefined;
  }

  /** Records the response to a deletion. Each earlier commit of the group may be gone from now on. */
  deleted(): void {
    this.#openDeletions--;
    for (const offset of this.offsets) offset.notePossibleDeletion();
  }

  /** Records that FindCoordinator has named `node`. A new coordinator becomes an event of the timeline. */
  located(decoded: DecodedExchange, node: number): void {
    const isKnown = node === this.#coordinator || node === this.#views.get(decoded.node);
    this.#views.set(decoded.node, node);
    if (isKnown) {
      this.mention(decoded, {
        kind: 'other',
        text: `names node ${node} as the coordinator`,
        caption: `names ${node}`,
      });
      return;
    }
    this.#coordinator = node;
    const text = `is the coordinator${decoded.node === node ? '' : ` (says node ${decoded.node})`}`;
    this.add(decoded, { kind: 'role', node, text, caption: 'coordinator', role: 'coordinator' });
  }

  /**
   * Records the generation that JoinGroup has returned, and a contradiction if the generation has gone back.
   */
  joined(decoded: DecodedExchange, id: number): void {
    const before = this.#generation;
    const text = `admits a member to generation ${id}`;
    const event = this.add(decoded, {
      kind: id === before?.id ? 'other' : 'state',
      text,
      caption: `gen. ${id}`,
    });
    this.#addSighting('generation', { value: `${id}`, event });
    if (!before || id > before.id) this.#generation = { id, event };
    else if (id < before.id && before.event.atMs < decoded.sentMs)
      this.contradict({
        event,
        earlier: before.event,
        text: `${text}, after ${before.id}`,
        about: decoded.api,
      });
  }

  /** Records the member epoch that ConsumerGroupHeartbeat has returned. */
  heartbeat(decoded: DecodedExchange, { memberEpoch }: Tree): void {
    const kind = memberEpoch === decoded.request.memberEpoch ? 'other' : 'state';
    this.add(decoded, { kind, text: `gives a member epoch ${memberEpoch}`, caption: `epoch ${memberEpoch}` });
  }

  /** Records that the coordinator has acknowledged a commit for a partition. */
  committed(
    decoded: DecodedExchange,
    partition: string,
    offset: number,
    transaction: Transaction | undefined,
  ): void {
    const { producerId, generationIdOrMemberEpoch: generation } = decoded.request;
    const ofMember = Number(generation) >= 0 ? ` with generation ${generation}` : '';
    const remark = transaction ? ` in a transaction of producer ${producerId}` : ofMember;
    const text = `acknowledges the commit of offset ${offset} for ${partition}${remark}`;
    const event = this.add(decoded, { kind: 'write', text, caption: `commit ${offset}` });
    this.#addSighting(partition, { value: `${offset}`, event });
    this.#offsets.get(partition)?.acknowledged(decoded, event, transaction);

    this.holders.note(decoded, [decoded.node]);
    const proven = this.#offsets.get(partition)?.proof.acknowledged(decoded);
    if (this.mustKeepOffsets) this.keepAnswer('committed-offset', proven);
  }

  /** Records an error or a missing response to a commit or to OffsetFetch, for one partition or for all. */
  refused(decoded: DecodedExchange, errorCode: Value | undefined, partition?: string): void {
    this.add(decoded, outcomeEventOf(decoded, errorCode));
    const offsets = partition === undefined ? this.offsets : [this.#offsets.get(partition)];
    for (const offset of offsets) offset?.proof.refused(decoded, errorCode);
  }

  /**
   * Records the offset that OffsetFetch has returned, and a contradiction if the commits do not permit it.
   * The deletion of a topic removes its committed offsets.
   */
  fetched(decoded: DecodedExchange, partition: string, offset: number, wasTopicDeleted: boolean): void {
    const text = `returns ${offset < 0 ? 'no committed offset' : `the committed offset ${offset}`} for ${partition}`;
    const event = this.add(decoded, { kind: 'other', text, caption: `offset ${offset}` });
    this.#addSighting(partition, { value: offset < 0 ? undefined : `${offset}`, event });

    const committed = this.#offsets.get(partition);
    const contradiction = committed?.returned(decoded, offset, event);
    if (contradiction) this.contradict(contradiction);
    if (offset === committed?.offset) this.holders.note(decoded, [decoded.node]);
    if (this.mustKeepOffsets && !wasTopicDeleted) committed?.judge(decoded, offset, event);
  }

  /**
   * Records the result of InitProducerId, and a contradiction if the epoch of the same producer id has not
   * risen. A request that names its epoch is exempt, because it may be a retry.
   */
  initialized(decoded: DecodedExchange, { producerId, producerEpoch }: Tree): void {
    const id = String(producerId);
    const epoch = Number(producerEpoch);
    const before = this.#producer;
    const text = `answers InitProducerId with producer ${id}, epoch ${epoch}`;
    const event = this.add(decoded, { kind: 'state', text, caption: `epoch ${epoch}`, isOutcome: true });
    this.#addSighting('producer', { value: `id ${id}, epoch ${epoch}`, event });
    this.#producer = { id, epoch, event };
    // A producer that names its epoch may be repeating its request.
    if (before?.id === id && epoch <= before.epoch && Number(decoded.request.producerEpoch ?? -1) < 0)
      this.contradict({ event, earlier: before.event, text: `${text} again`, about: decoded.api });
  }

  /** Records that EndTxn has succeeded, which decides the outcome of the open transaction. */
  ended(decoded: DecodedExchange): void {
    const isCommit = decoded.request.committed === true;
    const caption = isCommit ? 'commit' : 'abort';
    const text = `acknowledges the ${caption} of the transaction of producer ${decoded.request.producerId}`;
    const event = this.add(decoded, { kind: 'state', text, caption, isOutcome: true });
    this.#addSighting('outcome', { value: caption, event });
    this.transactions.ended(decoded, event);
  }

  /**
   * Returns the table of the values seen for each partition and state, with the contradicting ones marked.
   */
  comparison(): Comparison {
    const judged = (each: Sighting): Sighting => ({
      ...each,
      isWrong: this.contradictionIn(each.event) !== undefined,
    });
    const shown = [...this.#sightings].slice(0, shownRows);
    return { heading: 'partition or state', rows: shown.map(([key, all]) => [key, all.map(judged)]) };
  }

  /**
   * Adds a value to a row of the comparison. A row keeps its last values up to the first contradiction about
   * data.
   */
  #addSighting(key: string, sighting: Sighting): void {
    if (this.contradictions.some(({ about, event }) => about === 'data' && event.atMs < sighting.event.atMs))
      return;
    const all = this.#sightings.get(key) ?? [];
    const last = all.at(-1)?.event;
    if (last?.text === sighting.event.text && last.node === sighting.event.node) return;
    this.#sightings.set(key, [...all, sighting].slice(-mostSightings));
  }
}
