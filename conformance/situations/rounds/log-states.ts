/**
 * The partitions of `states.ts` in the rounds: compacted, indexed, and with each minimum of in-sync replicas.
 *
 * Shape   during a fault they only get writes. They are audited on a repaired cluster, on which a situation
 *         can also be played. An answer that is wrong before the first fault is left to other cases.
 */
import { isDeepStrictEqual } from 'node:util';
import { splitClause } from '../../../spec/requirements/clauses.ts';
import { thresholds } from '../../driver/thresholds.ts';
import type { Tree } from '../../wire/tree.ts';
import { play, type Questions, throwFirstEnding } from '../play.ts';
import { singleBatches, timestampLookups } from '../questions/reads.ts';
import { Scene, type Situation } from '../scene.ts';
import { states } from '../states.ts';
import { moveLeaders } from '../steps/moves.ts';
import type { Check } from '../workload/judge.ts';
import { type Logs, logsWhere, produceAllRequest } from '../workload/requests.ts';
import { afterLoss } from '../workload/rules.ts';
import { isDurable, type State } from '../workload/state.ts';
import { Workload } from '../workload/workload.ts';
import { type BatchOptions, noteProduced } from '../workload/writers.ts';
import type { RoundSession } from './session.ts';

/** They fetch records at their own offsets and times. */
const lookups = [singleBatches, timestampLookups];
const questions: Questions = { lookups: { checks: [], open: () => ({ atLeader: lookups }) } };
/** Together they fill a small segment. */
const [batchesPerWrite, recordsPerBatch] = [3, 8];

const hasSmallSegments = ({ configs = {} }: State): boolean => 'segment.bytes' in configs;

export class LogStates {
  readonly #session: RoundSession;
  readonly #workload: Workload;
  readonly #hasWrongData: () => boolean;
  readonly #wrongWithoutFault = new Set<string>();

  constructor(session: RoundSession, hasWrongData: () => boolean) {
    this.#session = session;
    this.#hasWrongData = hasWrongData;
    this.#workload = new Workload({ ...session.judge, check: this.#check, advise: this.#check });
  }

  /** Whether any partition takes part. */
  get isActive(): boolean {
    return this.#workload.intact.length > 0;
  }

  /** Creates, fills and audits a partition for each state. If that fails, the rounds do without them. */
  async begin(): Promise<void> {
    const workload = this.#workload;
    const { judge, durableTopics } = this.#session;
    const mayLoseSegment = judge.offers('powerLoss') && judge.cluster.hasKnownBug('FAULT-25');
    const wanted = states.filter((state) => state.isInRounds && !(mayLoseSegment && hasSmallSegments(state)));
    // The first partition shows when the cluster has failed over.
    wanted.sort((a, b) => Number(isDurable(b)) - Number(isDurable(a)));

    await workload.attempt('first records', async () => {
      const topics = await workload.topics.create(wanted, () => ({ partitions: 1, replicationFactor: 3 }));
      for (const topic of topics) workload.add(topic, topic.partitions[0]!);
      await workload.plain.writeAll(workload.logs, recordsPerBatch);
      await this.audit();
    });

    durableTopics.push(...workload.logs.map(({ partition }) => partition.topic));
    workload.rules = afterLoss();
    if (workload.endings.size === 0) return;
    workload.logs.length = 0;
    judge.leaveOut('topics with other settings, which the subject did not serve before the first fault');
  }

  /** Gives a node that is left out records that it cannot replicate. It does not wait for them. */
  writeUnreplicated(node: number): void {
    const { intact } = this.#workload;
    const weak = intact.filter(({ state }) => !state.hasOnlyFullAcks);
    this.#session.spawn(async () => {
      await this.#write(node, weak, { acks: 1, isLate: true });
      await this.#write(node, intact);
    });
  }

  /** Writes to each partition at whichever of the nodes accepts it. It does not wait for that. */
  write(nodes: readonly number[]): void {
    for (const node of nodes) this.#session.spawn(() => this.#write(node, this.#workload.intact));
  }

  /** Reads each partition from its leader, and looks up some of its records by offset and by time. */
  async audit(): Promise<void> {
    const workload = this.#workload;
    for (const log of workload.logs) log.wasAsked = false;
    await new Scene(workload, { victim: workload.brokers.running[0]! }).audit(workload.intact, lookups);
  }

  /**
   * Plays a situation on the repaired cluster. Its victim is the leader of the first partition, which first
   * gets the others too. Returns the nodes that it has killed.
   */
  async play(situation: Situation, onVictim: (node: number) => void): Promise<number[]> {
    const workload = this.#workload;
    const { leader: victim } = await workload.intact[0]!.partition.untilLed();
    await this.audit();
    if (!this.isActive) return [];

    onVictim(victim);
    await moveLeaders(workload, () => victim);
    const scene = new Scene(workload, { victim });
    await play(scene, questions, situation);
    throwFirstEnding(workload);
    return [...scene.killed];
  }

  /** Sends a few batches to the node, each to the partitions that have accepted the one before. */
  async #write(node: number, all: Logs, options: BatchOptions = {}): Promise<void> {
    let logs = all;
    for (let count = 0; count < batchesPerWrite && logs.length > 0; count++) {
      const batches = await this.#workload.plain.nextAll(logs, recordsPerBatch, options);
      const response = await this.#session.ask(node, produceAllRequest(batches, thresholds.stallMs));
      logs = logsWhere(noteProduced(batches, response as Tree | undefined), (errorCode) => !errorCode);
    }
  }

  /**
   * Reports a difference after a fault, unless wrong acknowledged data or an earlier difference explains it.
   */
  readonly #check: Check = (named, what, actual, expected, meaning) => {
    const { judge, phase } = this.#session;
    const { requirement } = splitClause(named);
    if (isDeepStrictEqual(actual, expected) || this.#wrongWithoutFault.has(requirement)) return;

    if (phase === 0) {
      this.#wrongWithoutFault.add(requirement);
      judge.leaveOut(`${what}, which was not right before the first fault`);
    } else if (!this.#hasWrongData()) judge.advise(named, what, actual, expected, meaning);
  };
}
