/** Makes each replica of the mixed workload the leader in turn, and changes the replicas, where the subject allows it. */
import { errorCodes } from '../../../../spec/protocol/errors.ts';
import { askController, type PartitionView } from '../../../testkit/cluster/durable-topics.ts';
import type { KnownLog } from './known-log.ts';
import { afterMove, undisturbed } from './rules.ts';
import type { Workload } from './workload.ts';
import { noteProduced, produceRequest } from './writers.ts';

/** A cluster may elect whom it likes, so a move is given up after this time. */
const moveMs = 5_000;
const timeoutMs = 5_000;

type Assignments = ReadonlyMap<KnownLog, readonly number[]>;

export class Replicas {
  /** False once the subject has not moved any leader on request. */
  movesLeaders: boolean;
  readonly #workload: Workload;

  constructor(workload: Workload) {
    this.#workload = workload;
    this.movesLeaders = workload.offers('AlterPartitionReassignments', 'ElectLeaders');
  }

  /** Audits the groups, and each partition with each of its replicas as the leader. All brokers must run. */
  async audit(): Promise<void> {
    const workload = this.#workload;
    await workload.untilInSync();
    await workload.auditLogs();
    await workload.auditGroups();
    for (let round = 1; round < workload.parts.replicationFactor && this.movesLeaders; round++) {
      await this.moveLeaders();
      await workload.auditLogs();
    }
  }

  /** Each partition goes to the replica with the next id, or every second one to that with the previous id. */
  async moveLeaders(): Promise<void> {
    const { brokers, logs, topics } = this.#workload;
    const wanted = new Map<KnownLog, readonly number[]>();
    const before = new Map<KnownLog, PartitionView>();
    for (const [at, log] of logs.entries()) {
      const view = await log.partition.untilLed();
      const { leader, replicas } = view;
      before.set(log, view);
      const order = replicas.toSorted((one, other) => (at % 2 === 0 ? one - other : other - one));
      const next = order.indexOf(leader) + 1;
      if (order.length > 1) wanted.set(log, [...order.slice(next), ...order.slice(0, next)]);
    }
    this.movesLeaders &&= wanted.size > 0 && (await this.reassign(wanted));
    if (!this.movesLeaders) return;
    if (this.#workload.rules === undisturbed) this.#workload.rules = afterMove;
    const topicPartitions = topics.map((topic) => ({
      topic,
      partitions: logs
        .filter(({ partition }) => partition.topic === topic)
        .map(({ partition }) => partition.index),
    }));
    await brokers.within(moveMs, async () => {
      await askController(brokers, 'ElectLeaders', brokers.client.version('ElectLeaders', 2), {
        topicPartitions,
        timeoutMs,
      });
      for (const [log, [node]] of wanted)
        if ((await log.partition.led(node))?.leader === node) wanted.delete(log);
      return wanted.size === 0 || undefined;
    });
    this.movesLeaders = wanted.size < logs.length;
    for (const [log, view] of before) if (!wanted.has(log)) await this.#checkFormerLeader(log, view);
  }

  /** A client with outdated metadata still writes to it. */
  async #checkFormerLeader(log: KnownLog, { leader, leaderEpoch }: PartitionView): Promise<void> {
    const { brokers, plain, parts } = this.#workload;
    const sent = await plain.next(log, 1);
    const response = await brokers.ask(leader, ...produceRequest(log, sent, 200));
    if (noteProduced(log, sent, response, 'GUA-004') === errorCodes.NONE || leaderEpoch < 0) return;
    const now = await log.partition.led(leader);
    if (now && now.leader !== leader)
      parts.advise(
        'GUA-023.2',
        `whether the leader epoch of ${log.name} has risen`,
        now.leaderEpoch > leaderEpoch,
        true,
      );
  }

  /** Returns whether the subject accepts it. */
  async reassign(assignments: Assignments): Promise<boolean> {
    const { brokers } = this.#workload;
    if (!this.#workload.offers('AlterPartitionReassignments')) return false;
    const topics = this.#workload.topics.map((name) => ({
      name,
      partitions: [...assignments]
        .filter(([log]) => log.partition.topic === name)
        .map(([log, replicas]) => ({ partitionIndex: log.partition.index, replicas: [...replicas] })),
    }));
    const isAccepted = await brokers.within(moveMs, async () => {
      const response = await askController(brokers, 'AlterPartitionReassignments', 0, { timeoutMs, topics });
      if (response?.errorCode !== errorCodes.NONE) return undefined;
      return response.responses.every(({ partitions }) =>
        partitions.every(({ errorCode }) => errorCode === errorCodes.NONE),
      );
    });
    return isAccepted ?? false;
  }
}
