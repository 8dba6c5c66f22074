/**
 * A library has no cluster, so the model `cluster` simulates one around it: four brokers with one partition,
 * and the messages between them and their controller. The log start offset of every replica is 0.
 *
 * A broker acts on the metadata that it has last learned, so a replaced leader goes on until it learns of its
 * successor. `leader.replicate` has no event for new metadata: a leader that learns any begins a new leader
 * epoch, as in ZooKeeper mode.
 */
import { REQUEST_TIMED_OUT } from '../../../../spec/protocol/generated/error-codes.ts';
import { expectCommitted, type LibraryScenarioContext } from '../library-model.ts';
import { type Fate, Network } from '../network.ts';
import { Controller, type Proposal, uuidOf } from './controller.ts';
import type { Partition, Settings } from './elections.ts';
import { type LeaderEvent, Leadership, type Outcome } from './leadership.ts';
import { applyFetch, type ReplicaLog } from './replica-log.ts';

export const brokerIds = [1, 2, 3, 4] as const;

export interface Broker extends ReplicaLog {
  readonly id: number;
  /** The broker epoch of its process. */
  epoch: string;
  /** The state of the partition as this broker has last learned it. */
  known: Partition;
  leadership?: Leadership | undefined;
  /** Identifies the only Fetch whose response it still takes. */
  openFetch?: object | undefined;
  /** The process that it has replaced, which may still run on a copy of the log. */
  zombie?: Broker;
}

/** Whether a request and its response are sent, delayed, repeated or dropped. */
export interface Fates {
  readonly request: Fate;
  readonly response: Fate;
}

export const reliable: Fates = { request: 'sent', response: 'sent' };

/** Makes a new process of a broker, with its own copy of the log. */
function processOf({ id, epoch, known, epochs }: Omit<Broker, 'highWatermark'>): Broker {
  return { id, epoch, known, epochs: [...epochs], highWatermark: 0 };
}

export class FakeCluster {
  readonly context: LibraryScenarioContext;
  readonly network = new Network();
  readonly controller: Controller;
  readonly brokers: readonly Broker[];
  /**
   * The epochs of the records that were below the high watermark of any replica since the last unclean
   * election.
   */
  #committed: readonly number[] = [];
  #uncleanEpoch = 0;
  #lastLedEpoch = 0;
  #processes: number = brokerIds.length;

  constructor(context: LibraryScenarioContext, settings: Settings, replicas: readonly number[]) {
    const lists = { addingReplicas: [], removingReplicas: [], eligibleLeaderReplicas: [], lastKnownElr: [] };
    const partition: Partition = {
      leader: replicas[0]!,
      leaderEpoch: 1,
      partitionEpoch: 1,
      leaderRecoveryState: 0,
      replicas,
      isr: replicas,
      ...lists,
    };
    const brokers = brokerIds.map((id) => ({ id, epoch: String(id * 10), state: 'UNFENCED' as const }));
    this.context = context;
    this.controller = new Controller(context, settings, { brokers, partition });
    this.brokers = brokers.map((broker) => processOf({ ...broker, known: partition, epochs: [] }));
    this.learnAll();
  }

  /** The brokers that believe that they lead, the latest first. */
  get leaders(): Broker[] {
    return this.brokers
      .filter(({ leadership }) => leadership)
      .sort((a, b) => b.known.leaderEpoch - a.known.leaderEpoch);
  }

  /** Gives a broker the controller's current metadata, which begins or ends its leadership. */
  learn(broker: Broker): void {
    const { controller } = this;
    const leads = controller.partition.leader === broker.id;
    if (leads && broker.leadership?.knows(controller.metadata)) return;
    if (leads && controller.partition.leaderEpoch <= this.#lastLedEpoch)
      controller.edit({ leaderEpoch: this.#lastLedEpoch + 1 });
    if (leads) this.#lastLedEpoch = controller.partition.leaderEpoch;
    if (broker.known.leaderEpoch !== controller.partition.leaderEpoch) broker.openFetch = undefined;
    broker.known = controller.partition;
    broker.leadership = leads
      ? new Leadership(this.context, broker, controller.metadata, controller.settings.minInsyncReplicas)
      : undefined;
  }

  /** Gives all brokers the current metadata, the leader first. */
  learnAll(): void {
    const { leader } = this.controller.partition;
    for (const broker of this.brokers.toSorted((a, b) => Number(b.id === leader) - Number(a.id === leader)))
      this.learn(broker);
  }

  /** Gives an event to a leader, and sends the AlterPartition that it causes. */
  async lead(broker: Broker, event: LeaderEvent, fates: Fates): Promise<Outcome> {
    const leadership = broker.leadership!;
    const open = leadership.proposal;
    const outcome = await leadership.apply(event);
    this.verify();
    const isNew = outcome.proposedIsr !== null && (open === undefined || event.event === 'answer');
    // A repeated proposal is refused again, and would be repeated for ever.
    if (isNew)
      await this.#propose(
        broker,
        leadership,
        event.event === 'answer' ? { ...reliable, request: 'dropped' } : fates,
      );
    return outcome;
  }

  /** Appends a record at this broker, if it believes that it leads. */
  async append(leader: Broker | undefined, acks: 1 | -1 = 1): Promise<void> {
    if (leader?.leadership) await this.lead(leader, { event: 'append', acks }, reliable);
  }

  /** Sends the leader's open proposal to the controller. */
  async #propose(broker: Broker, leadership: Leadership, fates: Fates): Promise<void> {
    const input: Proposal = {
      brokerId: broker.id,
      brokerEpoch: broker.epoch,
      leaderEpoch: leadership.config.leaderEpoch,
      partitionEpoch: leadership.partitionEpoch,
      leaderRecoveryState: 0,
      newIsr: leadership.proposal!.map((id) => ({
        brokerId: id,
        brokerEpoch: leadership.followers.get(id)?.brokerEpoch ?? broker.epoch,
      })),
    };
    await this.#send(broker, leadership, input, fates);
  }

  /** Sends one copy of a proposal, and gives the response to the leader unless the request has timed out. */
  async #send(broker: Broker, leadership: Leadership, input: Proposal, fates: Fates): Promise<void> {
    let isRefused = false;
    let isAnswered = false;
    let isAbandoned = false;
    leadership.timeOut = async () => {
      isAbandoned = true;
      await leadership.apply({ event: 'answer', errorCode: REQUEST_TIMED_OUT });
      await this.#send(broker, leadership, input, { ...reliable, request: 'delayed' });
    };

    await this.network.send(fates.request, async () => {
      // A leader sends a request again only while it has no answer.
      if (isRefused || isAbandoned) return;
      const { errorCode, accepted } = await this.controller.alter(input);
      isRefused = errorCode !== 0;
      await this.network.send(fates.response, async () => {
        if (isAnswered || isAbandoned || broker.leadership !== leadership) return;
        isAnswered = true;
        leadership.timeOut = undefined;
        if (accepted) leadership.partitionEpoch = accepted.partitionEpoch;
        await this.lead(broker, { event: 'answer', errorCode }, reliable);
      });
    });
  }

  /** Lets a follower fetch up to this many records from its leader, over the unreliable network. */
  async fetch(follower: Broker, records: number, fates: Fates, alterPartitionFates: Fates): Promise<void> {
    const { id, epoch: replicaEpoch, known, epochs } = follower;
    const leader = this.brokers[known.leader - 1];
    if (leader === undefined || leader.id === id || !known.replicas.includes(id)) return;
    const offset = epochs.length;
    const position = {
      currentLeaderEpoch: known.leaderEpoch,
      fetchOffset: String(offset),
      lastFetchedEpoch: epochs.at(-1) ?? -1,
    };
    const request = { event: 'fetch', replicaId: id, replicaEpoch, ...position } as const;
    follower.openFetch = request;
    await this.network.send(fates.request, async () => {
      if (!leader.leadership?.followers.has(id)) return;
      const [fetched, logEndOffset] = [
        leader.epochs.slice(offset, offset + records),
        String(leader.epochs.length),
      ];
      const { errorCode, divergingEpoch, highWatermark } = await this.lead(
        leader,
        request,
        alterPartitionFates,
      );
      await this.network.send(fates.response, async () => {
        if (follower.openFetch !== request || errorCode !== 0) return;
        follower.openFetch = undefined;
        if (divergingEpoch === null) follower.epochs.push(...fetched);
        const response = { errorCode, highWatermark, logStartOffset: '0', logEndOffset, divergingEpoch };
        await applyFetch(this.context, follower, { brokerId: id, leaderEpoch: known.leaderEpoch }, response);
      });
    });
  }

  /** Lets the followers fetch all records, one after the other. */
  async catchUp(followers: readonly Broker[], alterPartitionFates = reliable): Promise<void> {
    for (const follower of followers) await this.fetch(follower, 99, reliable, alterPartitionFates);
  }

  /** Registers a new process of a broker, which replaces the old one if the controller accepts it. */
  async restart(broker: Broker, how: 'clean' | 'kill' | 'wipe', fate: Fate): Promise<void> {
    const { controller } = this;
    const incarnationId = uuidOf('process', ++this.#processes);
    const previousEpoch = how === 'clean' ? broker.epoch : '-1';
    let isRegistered = false;
    await this.network.send(fate, async () => {
      const epoch = await controller.register(broker.id, incarnationId, previousEpoch);
      if (epoch === undefined) return;
      broker.zombie = processOf(broker);
      // The last replica that is known to have all records keeps them.
      const hasOthers = [...controller.partition.isr, ...controller.eligible].some((id) => id !== broker.id);
      if (how === 'wipe' && hasOthers && !isRegistered)
        Object.assign(broker, { epochs: [], highWatermark: 0 });
      isRegistered = true;
      Object.assign(broker, { epoch, leadership: undefined, openFetch: undefined });
      this.learn(broker);
    });
  }

  /** Checks the invariants of the whole cluster, such as that the leader has every committed record. */
  verify(): void {
    const { context, controller, brokers } = this;
    if (controller.uncleanEpoch > this.#uncleanEpoch) this.#forgetCommitted();
    for (const { id, epochs, highWatermark } of brokers.filter((each) => each.highWatermark > 0)) {
      const length = Math.min(highWatermark, this.#committed.length);
      context.check(
        'GUA-019',
        `the epochs of the records below the high watermark of broker ${id}`,
        epochs.slice(0, length),
        this.#committed.slice(0, length),
        'records',
      );
      if (highWatermark > length) this.#committed = epochs.slice(0, highWatermark);
    }
    const leader = brokers[controller.partition.leader - 1];
    if (leader)
      expectCommitted(context, 'ELE-033', `the leader ${leader.id}`, leader.epochs, this.#committed);
  }

  /**
   * Forgets the committed records after an unclean election, which may lose any of them. All brokers learn of
   * it at once, so that no earlier leader commits another one.
   */
  #forgetCommitted(): void {
    this.#uncleanEpoch = this.controller.uncleanEpoch;
    this.#committed = [];
    for (const broker of this.brokers)
      Object.assign(broker, { highWatermark: 0, leadership: undefined, openFetch: undefined });
    this.learnAll();
  }
}
