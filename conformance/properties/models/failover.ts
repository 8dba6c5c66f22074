/**
 * Changes the leader of a partition for the models on three brokers: by an election while the broker runs, or
 * by killing or pausing it. One broker at most is lost at a time, and all replicas are in sync before.
 */
import { electPreferred, moveMs, reassign } from '../../faults/injection/moves.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { isInSync, readTopicView, untilTopicInSync } from '../../testkit/cluster/durable-topics.ts';
import type { Partition } from '../../testkit/cluster/partition-requests.ts';
import { oneOf } from '../scenarios/fields.ts';
import type { ScenarioContext } from '../scenarios/model.ts';
import { notePausesAsKills } from '../scenarios/served-steps.ts';

export const lossField = oneOf('kill', 'pause');

export class Failover {
  readonly brokers: Brokers;
  /** Whether a broker has been lost in this scenario. */
  hasLost = false;
  readonly #context: ScenarioContext;
  readonly #topics: readonly string[];
  #movesLeaders: boolean;

  constructor(context: ScenarioContext, topics: readonly string[]) {
    this.#context = context;
    this.#topics = topics;
    this.brokers = new Brokers(context);
    this.#movesLeaders = ['AlterPartitionReassignments', 'ElectLeaders'].every((api) =>
      context.client.versions(api),
    );
  }

  /** Kills or pauses a broker. A subject that cannot be paused is killed. */
  async lose(node: number, wanted: 'kill' | 'pause'): Promise<void> {
    const how = this.#context.offers('pause') ? wanted : 'kill';
    if (how !== wanted) notePausesAsKills(this.#context);
    this.hasLost = true;
    await this.brokers[how](node);
  }

  /** Brings the lost broker back, and waits until all replicas are in sync. */
  async regain(): Promise<void> {
    const { brokers } = this;
    if (brokers.away.nodes.length === 0) return;
    await brokers.bringBack();

    for (const topic of this.#topics) {
      if (brokers.hasIncompleteIsr) return;
      const view = await brokers.eventually(async () => await readTopicView(brokers, topic), isInSync);
      if (brokers.lastReturn === 'start')
        this.#context.check(
          'GUA-009',
          'whether all replicas come to be in sync',
          view !== undefined && isInSync(view),
          true,
          'cluster-state',
        );
      await untilTopicInSync(brokers, topic);
    }
  }

  /**
   * Moves the leadership to the replica that `replica` chooses: makes it the preferred one, calls
   * `meanwhile`, and asks for its election. Does nothing while a broker is lost.
   */
  async move(
    partition: Partition,
    replica: (leader: number, replicas: readonly number[]) => number | undefined,
    meanwhile?: (leader: number) => Promise<void>,
  ): Promise<void> {
    const { brokers } = this;
    if (!this.#movesLeaders || !brokers.isWhole) return;

    const { leader, replicas } = await partition.untilLed();
    const next = replica(leader, replicas);
    if (next === undefined || next === leader) return;
    await reassign(brokers, new Map([[{ partition }, [next, ...replicas.filter((node) => node !== next)]]]));
    await meanwhile?.(leader);
    const moved = await brokers.within(moveMs, async () => {
      await electPreferred(brokers, [{ partition }]);
      return (await partition.led(next))?.leader === next || undefined;
    });
    this.#movesLeaders = moved ?? false;
  }
}

/** Chooses the first or the second follower, by their ids. */
export const follower =
  (which: number) =>
  (leader: number, replicas: readonly number[]): number | undefined =>
    replicas.filter((node) => node !== leader).sort((a, b) => a - b)[which];
