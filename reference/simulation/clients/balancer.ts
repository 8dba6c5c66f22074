/**
 * Gives partitions another leader and then the former one again, as operators do when they restart brokers
 * one after the other.
 *
 * Shape   both elections follow each other at once, so that the former leader leads again before all brokers
 *         have heard that it did not.
 * Errors  none: what a broker refuses is tried again later.
 */
import { Client, type KnownPartition, LASTING_TOPIC } from './client.ts';

const TIMEOUT_MS = 1_500;
/** Until the next partition. */
const MOST_REST_MS = 4_000;

export class Balancer extends Client {
  act(): void {
    const among = this.partitions.filter(({ topic, leader }) => topic === LASTING_TOPIC && leader > 0);
    const found = this.pick('partition', among);
    const rest = (): void => this.learn(1 + this.draw('rest', MOST_REST_MS));
    if (found === undefined || this.isFinishing) {
      rest();
      return;
    }
    const others = this.#brokers.filter((id) => id !== found.leader);
    this.#elect(found, this.pick('leader', others)!, () => this.#elect(found, found.leader, rest));
  }

  get #brokers(): readonly number[] {
    return Array.from({ length: this.context.brokers }, (_, at) => at + 1);
  }

  /** The first replica is the preferred leader. */
  #elect({ topic, partition }: KnownPartition, leader: number, done: () => void): void {
    const replicas = [leader, ...this.#brokers.filter((id) => id !== leader)].slice(0, 3);
    const reassigned = [{ name: topic, partitions: [{ partitionIndex: partition, replicas }] }];
    const body = { timeoutMs: TIMEOUT_MS, topics: reassigned };
    this.ask(this.anyAdministrator(), 'AlterPartitionReassignments', 0, body, () => {
      const topicPartitions = [{ topic, partitions: [partition] }];
      const election = { electionType: 0, topicPartitions, timeoutMs: TIMEOUT_MS };
      this.ask(this.anyAdministrator(), 'ElectLeaders', 2, election, done);
    });
  }
}
