/**
 * Performs steps of the replication model with replicas of the reference broker, and reads their state back
 * as a state of the model.
 *
 *     const replicas = new ScriptedReplicas(smallBounds);
 *     for (const step of steps) replicas.perform(step);
 *     invariants.StrongIsr(replicas.state)
 *
 * Shape   the script decides when a broker hears of a leader epoch, and when a Fetch arrives. A leader of the
 *         reference commits and admits followers as soon as it can, so that it may be steps ahead of the
 *         model.
 * Errors  none: what a replica refuses has no effect.
 */

import { MetadataDelta } from '../../reference/cluster/metadata/delta.ts';
import type { Messages } from '../../reference/core/protocol/codec.ts';
import { partitionLeaderEpoch, sizeInBytes } from '../../reference/core/records/batch-header.ts';
import { readRecords } from '../../reference/core/records/read-batch.ts';
import { Fetchers } from '../../reference/partitions/followers/fetchers.ts';
import { Partition } from '../../reference/partitions/replication/partition.ts';
import { batchesIn } from '../../reference/simulation/checks/replica-checks.ts';
import { compression } from '../../reference/testing/disk-log.ts';
import { batchOf, ReplicaRig } from '../../reference/testing/replica-rig.ts';
import type { Step } from '../../spec/model-checker/explore.ts';
import {
  type Bounds,
  type Entry,
  initialState,
  members,
  none,
  type Replica,
  type State,
  setOf,
} from '../../spec/model-checker/replication/state.ts';

const TOPIC = { name: 'orders', id: '0000000000000000000000000000000a' };
const CONFIG = {
  'replica.fetch.wait.max.ms': '0',
  'replica.fetch.backoff.ms': '1',
  'min.insync.replicas': '1',
};
const LAG_TIME_MS = 30_001;
/** More Fetches than a truncation needs. */
const MOST_FETCHES = 10;

interface Question {
  readonly to: number;
  readonly version: number;
  readonly request: never;
  readonly answered: (answer: Messages['FetchResponse'] | undefined) => void;
}

/** One broker: its replica, and the Fetch that it waits for. */
class ScriptedReplica {
  readonly rig: ReplicaRig;
  readonly #fetchers: Fetchers;
  question: Question | undefined;

  constructor(id: number, all: readonly number[]) {
    this.rig = new ReplicaRig(CONFIG, { id });
    for (const broker of all) this.rig.broker(broker);
    this.#fetchers = new Fetchers({
      nodeId: id,
      replicas: this.rig.replicas,
      config: () => this.rig.config,
      brokerEpoch: () => id * 10,
      channelTo: (to) => ({
        ask: (api, version, request, answered) => {
          if (api !== 'Fetch') return; // Logs of the model begin at offset 0: none is lost altogether.
          this.question = {
            to,
            version,
            request: request as never,
            answered: (answer) => answered(answer as never, this.rig.now),
          };
        },
        close: () => undefined,
      }),
    });
  }

  get partition(): Partition | undefined {
    const found = this.rig.replicas.find(TOPIC.name, 0);
    return found instanceof Partition ? found : undefined;
  }

  learn(leader: number, isr: readonly number[], leaderEpoch: number, replicas: readonly number[]): void {
    this.rig.topic(TOPIC.name, TOPIC.id, { replicas, leader, isr, leaderEpoch });
    const delta = new MetadataDelta();
    delta.partitionChanged(TOPIC.id, 0);
    this.#fetchers.publish(delta, this.rig.image, this.rig.now);
    this.turn();
  }

  /** The next Fetch is ready. */
  turn(): void {
    this.rig.advance(2);
    this.#fetchers.turn(this.rig.now);
  }
}

export class ScriptedReplicas {
  readonly #replicas: readonly ScriptedReplica[];
  readonly #ids: readonly number[];
  #model: State;

  constructor(bounds: Bounds) {
    this.#model = initialState(bounds);
    this.#ids = this.#model.replicas.map((_, at) => at + 1);
    this.#replicas = this.#ids.map((id) => new ScriptedReplica(id, this.#ids));
  }

  /**
   * False if the leader does not want the follower in the ISR, so that the rest of the script cannot happen.
   */
  perform({ rule, by: [one, other], state }: Step<State>): boolean {
    this.#model = state;
    const { rig } = this.#replicas[one!]!;
    switch (rule) {
      case 'becomesLeader':
        this.#learn(one!);
        break;
      case 'becomesFollower':
        this.#learn(one!);
        this.#truncate(one!);
        break;
      case 'leaderAppends':
        this.#append(one!, state.written - 1);
        break;
      case 'followerFetches':
        this.#fetch(one!, 'copies');
        break;
      case 'leaderAdvancesHighWatermark':
        for (const follower of members(state.replicas[one!]!.isr)) this.#fetch(follower, 'reports');
        break;
      case 'leaderShrinksIsr':
        rig.advance(LAG_TIME_MS); // Until then a follower counts, in the ISR or not.
        this.#learn(one!);
        break;
      case 'leaderExpandsIsr':
        this.#fetch(other!, 'reports');
        if (!rig.proposals.some(({ isr }) => isr.some(({ brokerId }) => brokerId === other! + 1)))
          return false;
        this.#learn(one!);
    }
    return true;
  }

  /** What the replicas have, in the terms of the model. */
  get state(): State {
    const replicas = this.#replicas.map(({ partition }, at): Replica => {
      if (partition === undefined) return unknown;
      const { leader, leaderEpoch, highWatermark } = partition;
      const { isr } = this.#model.replicas[at]!;
      return { log: entriesOf(partition), highWatermark, leaderEpoch, leader: leader - 1, isr };
    });
    return { ...this.#model, replicas };
  }

  /** A broker hears of the leader epoch and the ISR that it has in the model now. */
  #learn(at: number): void {
    const { leader, leaderEpoch, isr } = this.#model.replicas[at]!;
    const ids = members(isr).map((member) => member + 1);
    this.#replicas[at]!.rig.proposals.length = 0;
    this.#replicas[at]!.learn(leader + 1, ids, leaderEpoch, this.#ids);
  }

  #append(at: number, id: number): void {
    const { rig } = this.#replicas[at]!;
    const topicData = [{ name: TOPIC.name, partitionData: [{ index: 0, records: batchOf([String(id)]) }] }];
    rig.ask('Produce', 9, { acks: 1, timeoutMs: 1_000, topicData });
  }

  /** A follower with records compares them before it copies any. */
  #truncate(at: number): void {
    const hasRecords = (): boolean => this.#replicas[at]!.partition!.log.logEndOffset > 0;
    for (let fetches = 0; fetches < MOST_FETCHES && hasRecords(); fetches++)
      if (!this.#fetch(at, 'truncates')) return;
  }

  /**
   * Delivers the Fetch of a follower, if it has one. Its answer is lost if the follower only `reports` its
   * position, or if it compares logs and they are equal. True if the logs differ.
   */
  #fetch(at: number, what: 'copies' | 'truncates' | 'reports'): boolean {
    const follower = this.#replicas[at]!;
    follower.turn();
    const { question } = follower;
    if (question === undefined) return false;
    follower.question = undefined;
    const asked = this.#replicas[question.to - 1]!.rig.ask('Fetch', question.version, question.request);
    const answer = asked.done && 'answer' in asked.done ? asked.done.answer : undefined;
    const isDiverging = (answer?.responses[0]?.partitions[0]?.divergingEpoch?.endOffset ?? -1) >= 0;
    const arrives = what === 'copies' || (what === 'truncates' && isDiverging);
    question.answered(arrives ? answer : undefined);
    return isDiverging;
  }
}

/** Before the broker hears of the partition. */
const unknown: Replica = { log: [], highWatermark: 0, leaderEpoch: none, leader: none, isr: setOf([]) };

/** Records of the model are batches with one record, whose value is their id. */
function entriesOf({ log }: Partition): Entry[] {
  return [...batchesIn(log, log.logStartOffset)].map(({ bytes, position }) => {
    const { records } = readRecords(bytes, position, sizeInBytes(bytes, position), compression);
    const id = Number(new TextDecoder().decode(records[0]!.value!));
    return { id, epoch: partitionLeaderEpoch(bytes, position) };
  });
}
