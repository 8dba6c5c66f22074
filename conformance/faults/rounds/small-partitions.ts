/**
 * Small partitions with one, two and three replicas, which get records during the fault rounds besides the
 * main partition. One fault leaves some of them with a single replica in sync or without a leader, and the
 * next fault meets them in this state.
 *
 * Each topic has as many partitions as the cluster has brokers. The runner checks their records.
 */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { thresholds } from '../../driver/thresholds.ts';
import { Partition } from '../../testkit/cluster/partition-requests.ts';
import { smallStates } from '../state-table.ts';
import type { KnownLog } from '../workload/known-log.ts';
import { type Logs, topicsOf } from '../workload/requests.ts';
import { Topics } from '../workload/topics.ts';
import { nameOf, Writer } from '../workload/writers.ts';
import type { RoundSession } from './session.ts';

/** A wait for a record in each partition. */
export interface Writing {
  readonly isDone: () => boolean;
  /** Names the first partition that has taken no record, with the errors of the nodes. */
  readonly seen: () => string | undefined;
}

export class SmallPartitions {
  readonly #session: RoundSession;
  readonly #writer: Writer;
  #logs: Logs = [];

  constructor(session: RoundSession) {
    this.#session = session;
    this.#writer = new Writer(session.brokers);
  }

  /** The topics whose partitions have two replicas. */
  get pairedTopics(): string[] {
    return topicsOf(this.#logs.filter(({ state }) => state.replicas === 2));
  }

  /** Creates the topics that the subject accepts, and keeps the partitions that take a first record. */
  async begin(): Promise<void> {
    const session = this.#session;
    const { context, partition } = session;
    const { brokers } = partition;
    const topics = await new Topics(context, brokers).create(smallStates, ({ replicas }) => ({
      partitions: context.cluster.nodes.length,
      replicationFactor: replicas,
    }));
    const logs = topics.flatMap(({ state, name, partitions }) =>
      partitions.map(({ partition: index }) => session.newLog(new Partition(brokers, name, index), state)),
    );

    const unwritten = new Set(logs);
    await brokers.within(thresholds.settleMs, async () => {
      await Promise.all(context.cluster.nodes.map((node) => this.#writeAt(node, unwritten)));
      return unwritten.size === 0 || undefined;
    });
    if (unwritten.size > 0)
      context.noteGap('not-offered', 'small partitions that took no record before the first fault', []);

    this.#logs = logs.filter((log) => !unwritten.has(log));
    session.durableTopics.push(...topicsOf(logs.filter(({ state }) => state.replicas === 3)));
  }

  /** Sends one record for each partition to each of the nodes. */
  async write(nodes: readonly number[]): Promise<void> {
    await Promise.all(nodes.map((node) => this.#writeAt(node, new Set(this.#logs))));
  }

  /** Writes to all nodes until each partition has acknowledged a record, or the phase ends. */
  writeToEach(): Writing {
    const unwritten = new Set(this.#logs);
    const errorsAt = new Map<number, ReadonlyMap<KnownLog, number>>();
    for (const node of this.#session.context.cluster.nodes)
      this.#session.repeat(async () => {
        errorsAt.set(node, await this.#writeAt(node, unwritten));
        return unwritten.size === 0;
      });

    const seen = (): string | undefined => {
      const [log] = unwritten;
      if (!log) return undefined;
      const errors = [...errorsAt].flatMap(([node, codes]) =>
        codes.has(log) ? `${nameOf(codes.get(log)!)} at node ${node}` : [],
      );
      return `Produce to ${log.partition.topic}-${log.partition.index}: ${errors.join(', ') || 'no response'}`;
    };
    return { isDone: () => unwritten.size === 0, seen };
  }

  /** Leaves out the partitions with fewer than three replicas, which need not survive a wipe. */
  keepOnlyDurable(): void {
    this.#logs = this.#logs.filter(({ state }) => state.replicas === 3);
  }

  /** Sends a record for each of the logs, removes those that acknowledge it, and returns the error codes. */
  async #writeAt(node: number, unwritten: Set<KnownLog>): Promise<ReadonlyMap<KnownLog, number>> {
    const batches = await this.#writer.nextAll([...unwritten], 1);
    const errors = await this.#writer.send(node, batches);
    for (const [log, errorCode] of errors) if (errorCode === NONE) unwritten.delete(log);
    return errors;
  }
}
