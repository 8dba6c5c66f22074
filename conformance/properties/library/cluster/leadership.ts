/**
 * One broker of the fake cluster as the leader in one epoch. The library under test makes its decisions, and
 * this file checks them. The operation `leader.replicate` keeps no state, so each event is sent with all
 * earlier ones.
 *
 * The model notes what the leader has been told, which limits its answers. A library without the operation
 * answers at these limits. Times are in milliseconds since the epoch began.
 */
import { isDeepStrictEqual } from 'node:util';
import * as code from '../../../../spec/protocol/generated/error-codes.ts';
import type { LibraryArgs, LibraryOk } from '../../../driver/library/operations.ts';
import { expectRefusal, firstError, type LibraryScenarioContext, type Refusal } from '../library-model.ts';
import { ascending, without } from '../lists.ts';
import type { Metadata } from './elections.ts';
import { divergenceOf, epochsOf, type ReplicaLog } from './replica-log.ts';

type Args = LibraryArgs<'leader.replicate'>;
export type LeaderEvent = Args['input'][number];
type Fetch = Extract<LeaderEvent, { event: 'fetch' }>;
export type Outcome = LibraryOk<'leader.replicate'>['response'][number];

export const lagMs = 10_000;

interface Follower {
  /** Its fetch offset; −1 before its first Fetch. */
  offset: number;
  brokerEpoch: string;
  /**
   * The last time at which the leader knows it to have been caught up, and the last at which it may have
   * been.
   */
  surelyMs: number;
  possiblyMs: number;
  lastFetch?: { readonly atMs: number; readonly endOffset: number };
}

/** What an event demands of the leader. */
interface Demands {
  readonly refusals?: readonly Refusal[];
  readonly divergingEpoch?: Outcome['divergingEpoch'];
  /** The follower whose position the leader has to note. */
  readonly fetcher?: number;
  /** That follower is in the ISR, and has more records than before. */
  readonly hasMoved?: boolean;
}

export class Leadership {
  readonly config: Args['config'];
  readonly followers: ReadonlyMap<number, Follower>;
  isr: readonly number[];
  partitionEpoch: number;
  /** The ISR that waits for an answer. */
  proposal: readonly number[] | undefined;
  /**
   * The proposed replicas that the controller has not refused. They stay after an error that leaves this
   * open.
   */
  #joining: readonly number[] = [];
  /** An error of AlterPartition has shown that the leader's metadata is out of date. */
  #hasLostTrack = false;
  /** Lets the open AlterPartition time out, and sends it again. It is set while a response is awaited. */
  timeOut: (() => Promise<void>) | undefined;
  readonly #context: LibraryScenarioContext;
  readonly #log: ReplicaLog;
  readonly #start: Args['state'];
  readonly #startOffset: number;
  readonly #events: LeaderEvent[] = [];
  #nowMs = 0;

  constructor(
    context: LibraryScenarioContext,
    log: ReplicaLog,
    { brokers, partition }: Metadata,
    minInsyncReplicas: number,
  ) {
    const { leader: brokerId, leaderEpoch, replicas, isr } = partition;
    this.#context = context;
    this.#log = log;
    this.config = {
      brokerId,
      leaderEpoch,
      epochs: epochsOf(log),
      replicas,
      minInsyncReplicas,
      replicaLagTimeMaxMs: lagMs,
      brokers,
    };
    this.#start = { isr, logEndOffset: String(log.epochs.length), highWatermark: String(log.highWatermark) };
    this.#startOffset = log.epochs.length;
    this.isr = isr;
    this.partitionEpoch = partition.partitionEpoch;
    const unknown = (id: number): Follower => ({
      offset: -1,
      brokerEpoch: '-1',
      surelyMs: isr.includes(id) ? 0 : -Infinity,
      possiblyMs: 0,
    });
    this.followers = new Map(without(replicas, [brokerId]).map((id) => [id, unknown(id)]));
  }

  /** Whether the metadata has nothing new for this leader. */
  knows({ brokers, partition }: Metadata): boolean {
    const known = [this.config.brokers, this.config.replicas, this.config.leaderEpoch, this.partitionEpoch];
    const current = [brokers, partition.replicas, partition.leaderEpoch, partition.partitionEpoch];
    return !this.#hasLostTrack && isDeepStrictEqual(known, current);
  }

  /** Gives the leader one more event, checks its decision, and returns the outcome. */
  async apply(event: LeaderEvent): Promise<Outcome> {
    const { ask, check } = this.#context;
    this.#events.push(event);
    const demands = this.#note(event);
    const answer = await ask('leader.replicate', {
      config: this.config,
      state: this.#start,
      input: [...this.#events],
    });
    if (answer) check('REP-009', 'the number of outcomes', answer.response.length, this.#events.length);
    const outcome = answer?.response.at(-1) ?? this.#byRule(event, demands);
    if (answer) this.#expectResponse(event, demands, outcome);
    if (answer) this.#expectProposal(event, demands, outcome);
    if (answer) this.#noteConditions(event, demands, outcome);
    if (outcome.proposedIsr) {
      this.proposal = ascending(outcome.proposedIsr);
      this.#joining = [...this.#joining, ...outcome.proposedIsr];
    }
    if (answer) {
      this.#expectHighWatermark(event, demands, Number(outcome.highWatermark));
      check('ISR-006', 'the ISR of the leader', answer.state.isr, this.isr);
      check('REP-009', 'the high watermark in the state', answer.state.highWatermark, outcome.highWatermark);
      check('ISR-021', 'the log end offset of the leader', answer.state.logEndOffset, String(this.#end));
    }
    this.#log.highWatermark = Number(outcome.highWatermark);
    return outcome;
  }

  /** The leader's log end offset. */
  get #end(): number {
    return this.#log.epochs.length;
  }

  /** Whether the ISR is smaller than `min.insync.replicas`. */
  get #isBelowMinimum(): boolean {
    return this.isr.length < this.config.minInsyncReplicas;
  }

  /** Applies an event to the model, and returns what the rules demand of the leader's response. */
  #note(event: LeaderEvent): Demands {
    if (event.event === 'wait') this.#nowMs += event.ms;
    for (const follower of this.followers.values())
      if ((follower.offset < 0 ? this.#startOffset : follower.offset) === this.#end)
        follower.possiblyMs = this.#nowMs;
    if (event.event === 'fetch') return this.#noteFetch(event);
    if (event.event === 'answer') this.#noteAnswer(event.errorCode);
    if (event.event !== 'append') return {};
    const isRefused = event.acks === -1 && this.#isBelowMinimum;
    if (!isRefused) this.#log.epochs.push(this.config.leaderEpoch);
    return { refusals: [['ISR-021', code.NOT_ENOUGH_REPLICAS, isRefused]] };
  }

  /** Ends the open proposal only if the answer says whether the controller has applied it. */
  #noteAnswer(errorCode: number): void {
    if (errorCode === code.NONE) this.isr = this.proposal!;
    if (errorCode === code.NONE || errorCode === code.INELIGIBLE_REPLICA) {
      this.#joining = [];
      this.proposal = undefined;
    } else if (errorCode !== code.REQUEST_TIMED_OUT) this.#hasLostTrack = true;
  }

  /** Applies a follower's Fetch to the model, and returns what the rules demand of the response. */
  #noteFetch({ replicaId, replicaEpoch, currentLeaderEpoch, fetchOffset, lastFetchedEpoch }: Fetch): Demands {
    const { leaderEpoch, brokers } = this.config;
    const offset = Number(fetchOffset);
    const refusals: Refusal[] = [
      ['FET-010', code.FENCED_LEADER_EPOCH, currentLeaderEpoch < leaderEpoch],
      ['FET-010', code.UNKNOWN_LEADER_EPOCH, currentLeaderEpoch > leaderEpoch],
      [
        'FEN-001',
        code.NOT_LEADER_OR_FOLLOWER,
        Number(replicaEpoch) < Number(brokers.find(({ id }) => id === replicaId)?.epoch),
      ],
    ];
    const divergingEpoch =
      currentLeaderEpoch === leaderEpoch ? divergenceOf(this.#log, lastFetchedEpoch, offset) : null;
    if (divergingEpoch || firstError(refusals) !== 0) return { refusals, divergingEpoch };
    const follower = this.followers.get(replicaId)!;
    const { lastFetch } = follower;
    const hasMoved = offset > follower.offset && this.isr.includes(replicaId);
    const caughtUpMs =
      offset >= this.#end
        ? this.#nowMs
        : lastFetch && offset >= lastFetch.endOffset
          ? lastFetch.atMs
          : -Infinity;
    Object.assign(follower, {
      offset,
      brokerEpoch: replicaEpoch,
      surelyMs: Math.max(follower.surelyMs, caughtUpMs),
      possiblyMs: Math.max(follower.possiblyMs, caughtUpMs),
      lastFetch: { atMs: this.#nowMs, endOffset: this.#end },
    });
    return { fetcher: replicaId, hasMoved };
  }

  /** Whether a follower may join the ISR: it is unfenced, and has fetched with its current broker epoch. */
  #isEligible(id: number): boolean {
    const broker = this.config.brokers.find((each) => each.id === id);
    return broker?.state === 'UNFENCED' && broker.epoch === this.followers.get(id)?.brokerEpoch;
  }

  /** Whether a follower has reached the high watermark and the start of the leader epoch. */
  #hasCaughtUp(id: number, highWatermark: number): boolean {
    return (this.followers.get(id)?.offset ?? -1) >= Math.max(highWatermark, this.#startOffset);
  }

  /** Whether a follower has lagged long enough to be removed from the ISR. */
  #mayLeave(id: number): boolean {
    const follower = this.followers.get(id);
    return follower !== undefined && follower.offset < this.#end && this.#nowMs - follower.surelyMs > lagMs;
  }

  /** Whether no proposal is open. */
  get #mayPropose(): boolean {
    return this.proposal === undefined;
  }

  /** The follower that this event obliges the leader to propose. */
  #mustJoin({ fetcher }: Demands, highWatermark: number): number[] {
    const isReady = (id: number): boolean =>
      !this.isr.includes(id) && this.#isEligible(id) && this.#hasCaughtUp(id, highWatermark);
    return fetcher !== undefined && this.#mayPropose && isReady(fetcher) ? [fetcher] : [];
  }

  /** The lowest log end offset of these replicas, or −1 while the ISR is below its minimum. */
  #lowestEnd(ids: readonly number[]): number {
    if (this.#isBelowMinimum) return -1;
    return Math.min(...ids.map((id) => this.followers.get(id)?.offset ?? this.#end));
  }

  /** Computes the outcome of an event by the rules, without the library. */
  #byRule(event: LeaderEvent, demands: Demands): Outcome {
    const { highWatermark } = this.#log;
    const errorCode = firstError(demands.refusals ?? []);
    const staying = this.isr.filter(
      (id) => event.event !== 'wait' || !this.#mayPropose || !this.#mayLeave(id),
    );
    const isr = [...staying, ...this.#mustJoin(demands, highWatermark)];
    return {
      errorCode,
      divergingEpoch: errorCode === 0 ? (demands.divergingEpoch ?? null) : null,
      proposedIsr: isr.length === this.isr.length ? null : isr,
      highWatermark: String(
        Math.max(highWatermark, this.#lowestEnd([...this.isr, ...this.#joining, ...isr])),
      ),
    };
  }

  /** Records which conditions of the requirements this event has exercised. */
  #noteConditions(event: LeaderEvent, { fetcher }: Demands, outcome: Outcome): void {
    const before = this.#log.highWatermark;
    const hasAdvanced = Number(outcome.highWatermark) > before;
    const proposed = outcome.proposedIsr ?? this.isr;
    const isReady =
      fetcher !== undefined && !this.isr.includes(fetcher) && this.#hasCaughtUp(fetcher, before);
    this.#context.occurred({
      'FET-009': hasAdvanced,
      'ISR-001': proposed.length < this.isr.length,
      'ISR-003': proposed.length > this.isr.length,
      'ISR-004': hasAdvanced,
      'ISR-005': this.#isBelowMinimum && this.#end > before,
      'ISR-006': this.proposal !== undefined,
      'ISR-007': isReady && !this.#isEligible(fetcher),
      'ISR-021': outcome.errorCode === code.NOT_ENOUGH_REPLICAS,
      'ISR-027': event.event === 'answer' && hasAdvanced,
      'REP-009': fetcher !== undefined && hasAdvanced,
      'REP-010': outcome.divergingEpoch !== null,
    });
  }

  /** Checks the error code of a Fetch or an append, and the diverging epoch. */
  #expectResponse(
    event: LeaderEvent,
    { refusals = [], divergingEpoch = null }: Demands,
    outcome: Outcome,
  ): void {
    if (event.event !== 'fetch' && event.event !== 'append') return;
    const { check } = this.#context;
    const what = event.event === 'fetch' ? `a Fetch of broker ${event.replicaId}` : 'an append';
    // A diverging Fetch is not noted, so its broker epoch need not be checked.
    const isDiverging = divergingEpoch !== null && outcome.errorCode === 0;
    if (!isDiverging && expectRefusal(this.#context, what, outcome.errorCode, refusals)) return;
    check.errorCode(event.event === 'fetch' ? 'REP-009' : 'ISR-021', what, outcome.errorCode);
    if (event.event === 'fetch')
      check('REP-010', `the diverging epoch for ${what}`, outcome.divergingEpoch, divergingEpoch);
  }

  /** Checks the ISR that the leader proposes after an event. */
  #expectProposal(event: LeaderEvent, demands: Demands, { proposedIsr, highWatermark }: Outcome): void {
    const { check } = this.#context;
    if (proposedIsr && this.proposal)
      check('ISR-006', 'the proposed ISR, while another proposal is open,', proposedIsr, this.proposal);
    // A proposal whose fate is unknown may be sent again.
    if (proposedIsr && (this.proposal || event.event === 'answer')) return;
    const isr = proposedIsr ?? this.isr;
    const added = without(isr, this.isr);
    const ineligible = added.filter((id) => !this.#isEligible(id));
    check('ISR-007', 'the proposed replicas on fenced, stopping or restarted brokers', ineligible, []);
    const behind = added.filter((id) => !this.#hasCaughtUp(id, this.#log.highWatermark));
    check('ISR-003', 'the proposed replicas that are behind', behind, []);
    const omitted = without(this.#mustJoin(demands, Number(highWatermark)), added);
    check('ISR-003', 'the replicas that have caught up and are not proposed', omitted, []);
    const inSync = without(this.isr, isr).filter((id) => !this.#mayLeave(id));
    check('ISR-001', 'the removed replicas that do not lag', inSync, []);
    // The first proposal during a wait stays open, and holds back the removal of others.
    if (event.event !== 'wait' || !this.#mayPropose || proposedIsr) return;
    const isOverdue = (id: number): boolean =>
      this.#nowMs - (this.followers.get(id)?.possiblyMs ?? this.#nowMs) > 1.5 * lagMs;
    check('ISR-001', 'the lagging replicas that are not removed', isr.filter(isOverdue), []);
  }

  /** Checks the high watermark after an event against its lower and upper bounds. */
  #expectHighWatermark(event: LeaderEvent, { hasMoved }: Demands, highWatermark: number): void {
    const { check } = this.#context;
    const before = this.#log.highWatermark;
    const what = `the high watermark of broker ${this.config.brokerId}`;
    const counted = [...this.isr, ...this.#joining];
    check.atLeast('FET-009', what, highWatermark, before);
    const most = Math.max(before, this.#lowestEnd(counted));
    check.atMost(this.#isBelowMinimum ? 'ISR-005' : 'ISR-004', what, highWatermark, most);
    const isAccepted = event.event === 'answer' && event.errorCode === 0;
    const isAlone = event.event === 'append' && counted.length === 1;
    if (!isAccepted && !hasMoved && !isAlone) return;
    // A leader may also wait for a follower outside the ISR that does not lag.
    const near = [...this.followers]
      .filter(([, { offset, possiblyMs }]) => offset >= 0 && this.#nowMs - possiblyMs <= lagMs)
      .map(([id]) => id);
    this.#context.advise.atLeast(
      isAccepted ? 'ISR-027' : 'REP-009',
      what,
      highWatermark,
      this.#lowestEnd([...counted, ...near]),
    );
  }
}
