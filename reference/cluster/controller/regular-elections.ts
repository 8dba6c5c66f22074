/**
 * Periodic elections: preferred replicas become leaders again, and leaderless partitions get a leader if
 * unclean elections are enabled.
 *
 * Shape   an actor beside the controller. One pass changes a limited number of partitions; the next follows
 *         at once if it was full.
 * Units   monotonic milliseconds.
 * Errors  none: a partition without a candidate stays as it is.
 * Source  kafka 4.3.1:
 *         metadata/src/main/java/org/apache/kafka/controller/QuorumController.java#registerElectPreferred,
 *         #registerElectUnclean, ReplicationControlManager.java#maybeBalancePartitionLeaders,
 *         #maybeElectUncleanLeaders
 */
import type { Actor, Now } from '../../core/base/actor.ts';
import { later, type MonotonicMs } from '../../core/base/ids.ts';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import type { MetadataRecord } from '../metadata/records.ts';
import type { ClusterView } from './cluster-view.ts';
import type { Controller } from './controller.ts';
import { partitionChange } from './partition-changes.ts';

const MAX_ELECTIONS = 1_000;

type Kind = 'preferred' | 'unclean';

export interface RegularElectionsOptions {
  readonly controller: Pick<Controller, 'submit'>;
  readonly config: () => BrokerConfig;
}

export class RegularElections implements Actor {
  readonly name = 'regular-elections';
  readonly #options: RegularElectionsOptions;
  /** Empty while another node is the controller. */
  readonly #nextAt = new Map<Kind, MonotonicMs>();

  constructor(options: RegularElectionsOptions) {
    this.#options = options;
  }

  /** Schedules the periodic elections when the controller becomes active. */
  start(now: Now): void {
    const config = this.#options.config();
    if (config.boolean('auto.leader.rebalance.enable')) this.#plan('preferred', now); // ELE-022
    this.#plan('unclean', now);
  }

  /** Cancels the periodic elections when this node stops being the active controller. */
  stop(): void {
    this.#nextAt.clear();
  }

  hasMail(): boolean {
    return false;
  }

  nextDeadline(): MonotonicMs | undefined {
    let next: MonotonicMs | undefined;
    for (const at of this.#nextAt.values()) if (next === undefined || at < next) next = at;
    return next;
  }

  /** Submits the elections that are due, and schedules the next ones. */
  turn(now: Now): void {
    for (const [kind, at] of this.#nextAt) {
      if (at > now.monotonicMs) continue;
      this.#plan(kind, now);
      this.#options.controller.submit(
        (view, then) => {
          const records = electionRecords(kind, view);
          if (records.length === MAX_ELECTIONS) this.#nextAt.set(kind, then.monotonicMs);
          return { result: undefined, records };
        },
        () => undefined,
      );
    }
  }

  /** Schedules the next elections of this kind after their configured interval. */
  #plan(kind: Kind, now: Now): void {
    const config = this.#options.config();
    const periodMs =
      kind === 'preferred'
        ? config.number('leader.imbalance.check.interval.seconds') * 1_000
        : config.number('unclean.leader.election.interval.ms');
    this.#nextAt.set(kind, later(now.monotonicMs, periodMs));
  }
}

/**
 * Returns the records of at most `MAX_ELECTIONS` elections: preferred ones where the first replica does not
 * lead, or unclean ones for leaderless partitions whose topic allows them.
 * @requirement ELE-023
 */
export function electionRecords(kind: Kind, view: ClusterView): MetadataRecord[] {
  const records: MetadataRecord[] = [];
  for (const topic of view.image.topics.values()) {
    if (kind === 'unclean' && !view.allowsUncleanElection(topic.name)) continue; // ELE-002
    for (const partition of topic.partitions.values()) {
      const { leader, replicas } = partition;
      if (kind === 'preferred' ? leader === replicas[0] : leader >= 0) continue;
      records.push(...partitionChange(view, { topic, partition }, {}, { kind }));
      if (records.length === MAX_ELECTIONS) return records;
    }
  }
  return records;
}
