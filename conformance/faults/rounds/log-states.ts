/**
 * The partitions with special settings that take part in the fault rounds: compacted, indexed, transactional,
 * and with each minimum of in-sync replicas. Each such kind of partition is a *state* (`state-table.ts`).
 *
 * An *audit* reads a whole partition, and checks lookups by offset and by time against it. It needs a stable
 * leader. So during the rounds the clients only write to these partitions, and the runner checks the
 * acknowledged records. They are audited on a repaired cluster, on which a situation can also run. A
 * requirement that is violated before the first fault is reported once, and is not checked after it.
 */

import { isDeepStrictEqual } from 'node:util';
import { splitClause } from '../../../spec/requirements/clauses.ts';
import { moveLeaders } from '../injection/moves.ts';
import { auditLogs } from '../questions/ask.ts';
import { singleBatches, timestampLookups } from '../questions/reads.ts';
import { type Questions, runSituation, throwFirstEnding } from '../run-situation.ts';
import { Situation, type SituationDefinition } from '../situation.ts';
import { onOneBroker, states } from '../state-table.ts';
import type { Check } from '../workload/context.ts';
import type { Logs } from '../workload/requests.ts';
import { afterLoss } from '../workload/rules.ts';
import { isDurable, type State } from '../workload/state.ts';
import { Workload } from '../workload/workload.ts';
import type { RoundSession } from './session.ts';

/** The checks that fetch records by their own offsets and times. */
const lookups = [singleBatches, timestampLookups];
const questions: Questions = { lookups: { checks: [], open: () => ({ atLeader: lookups }) } };
const firstRecords = 8;

const hasSmallSegments = ({ configs = {} }: State): boolean => 'segment.bytes' in configs;

export class LogStates {
  readonly #session: RoundSession;
  readonly #workload: Workload;
  readonly #wrongWithoutFault = new Set<string>();
  #checksCount = false;

  constructor(session: RoundSession) {
    this.#session = session;
    this.#workload = new Workload({ ...session.context, check: this.#check, advise: this.#check });
  }

  /** The partitions that take part. */
  get logs(): Logs {
    return this.#workload.intact;
  }

  /** Creates, fills and audits a partition for each state. If that fails, the rounds do without them. */
  async begin(hasFailover: boolean): Promise<void> {
    const workload = this.#workload;
    const { context, durableTopics, replicationFactor } = this.#session;

    await workload.attempt('first records', async () => {
      const shape = { partitions: 1, replicationFactor };
      const topics = await workload.topics.create(this.#wantedStates(hasFailover), () => shape);
      for (const topic of topics) workload.add(topic, topic.partitions[0]!);
      await workload.plain.writeAll(workload.logs, firstRecords);
      await this.audit();
    });

    durableTopics.push(...workload.logs.map(({ partition }) => partition.topic));
    workload.rules = afterLoss();
    if (workload.endings.size === 0) return;

    for (const { ending } of workload.endings.values())
      if (ending.kind === 'unexpected') this.#session.reportEnding(ending);
    workload.logs.length = 0;
    context.noteGap(
      'not-offered',
      'topics with other settings, which the subject did not serve before the first fault',
      [],
    );
  }

  /** Takes the partitions with transactions out of the rounds. Only the final read still has them. */
  retireTransactional(): void {
    for (const log of this.logs) log.isRetired = log.state.producers === 'transactional';
  }

  /**
   * Reads each partition from its leader, and looks up some of its records by offset and by time. No
   * transaction may be open.
   */
  async audit(): Promise<void> {
    const workload = this.#workload;
    for (const log of workload.logs) log.wasAsked = false;
    const situation = new Situation(workload, { victim: workload.brokers.running[0]! });
    await this.#withChecks(() => auditLogs(situation, workload.intact, lookups));
  }

  /**
   * Runs a situation on the repaired cluster, after an audit. Its fault hits the leader of the first
   * partition, which is made the leader of the others beforehand. Returns the nodes that it has killed.
   */
  async runSituation(definition: SituationDefinition, onVictim: (node: number) => void): Promise<number[]> {
    const workload = this.#workload;
    await this.audit();
    if (this.logs.length === 0) return [];

    const { leader: victim } = await this.logs[0]!.partition.untilLed();
    onVictim(victim);
    await moveLeaders(workload, () => victim);
    const situation = new Situation(workload, { victim });
    await this.#withChecks(() => runSituation(situation, questions, definition));
    throwFirstEnding(workload);
    return [...situation.killed];
  }

  /** Selects the states for this subject. The first one shows when the cluster has failed over. */
  #wantedStates(hasFailover: boolean): State[] {
    const { offers, cluster } = this.#session.context;
    const ofRounds = states.filter(({ isInRounds }) => isInRounds);
    const [durable, others] = [ofRounds.filter(isDurable), ofRounds.filter((state) => !isDurable(state))];
    if (!hasFailover) return durable.map((state) => onOneBroker(state, {}));

    // FAULT-25: Apache Kafka loses records if the power fails just after a segment has rolled.
    const mayLoseSegment =
      offers('powerLoss') && cluster.avoidsKnownBug('FAULT-25', 'topics with small segments');
    return [...durable, ...others].filter((state) => !(mayLoseSegment && hasSmallSegments(state)));
  }

  /**
   * Runs work whose failed checks are reported. After the first fault, those of all other work are ignored.
   */
  async #withChecks(work: () => Promise<void>): Promise<void> {
    this.#checksCount = true;
    await work().finally(() => {
      this.#checksCount = false;
    });
  }

  /**
   * Reports a difference after a fault, unless wrong acknowledged data or an earlier difference explains it.
   */
  readonly #check: Check = (named, what, actual, expected, meaning) => {
    const { context, phase, hasWrongData } = this.#session;
    const { requirement } = splitClause(named);
    if (isDeepStrictEqual(actual, expected) || this.#wrongWithoutFault.has(requirement)) return;

    if (phase === 0) {
      this.#wrongWithoutFault.add(requirement);
      this.#session.reportBeforeFaults(named, what, actual, expected, meaning);
    } else if (this.#checksCount && !hasWrongData) context.advise(named, what, actual, expected, meaning);
  };
}
