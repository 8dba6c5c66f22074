/**
 * A fake broker in ZooKeeper mode during a migration. It registers at the KRaft controller,
 * and keeps what that one tells it.
 *
 * Shape   requests arrive only while `serve` runs. Those of a controller in ZooKeeper mode are answered and
 *         forgotten.
 */

import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../case.ts';
import type { Listener, NodeRequest } from '../../driver/client/client.ts';
import { preparation } from '../../driver/waits.ts';
import { sortedIds } from '../../testkit/cluster/replicas.ts';
import { FakeBroker } from '../../testkit/peers/fake-broker.ts';
import type { ControlPartition } from '../../testkit/peers/fake-zk-broker.ts';
import { acceptingAnswer, liveBrokersOf, requestedPartitions } from '../../testkit/peers/fake-zk-broker.ts';
import type { Partition, Partitions } from './stored-cluster.ts';

/** The `type` of a LeaderAndIsr or UpdateMetadata that replaces all earlier state of the broker. */
export const fullRequestType = 2;
/** The leader of a deleted partition in UpdateMetadata. */
const deleted = -2;

type Described = Pick<Partition, 'topicId' | 'replicas' | 'leader' | 'leaderEpoch' | 'isr'>;

/** The fields that UpdateMetadata has. */
const described = ({ topicId, replicas, leader, leaderEpoch, isr }: Described): Described => ({
  topicId,
  replicas,
  leader,
  leaderEpoch,
  isr,
});

const partitionIn = (row: ControlPartition): Partition => ({
  topicId: row.topicId,
  replicas: row.replicas ?? [],
  adding: sortedIds(row.addingReplicas ?? []),
  removing: sortedIds(row.removingReplicas ?? []),
  leader: Number(row.leader),
  leaderEpoch: Number(row.leaderEpoch),
  isr: sortedIds(row.isr ?? []),
  isRecovering: row.leaderRecoveryState === 1,
});

interface Knowledge {
  /** From LeaderAndIsr and StopReplica. */
  readonly replicas: Partitions;
  /** From UpdateMetadata. */
  readonly metadata: Readonly<Record<string, Described>>;
  readonly liveBrokers: readonly number[];
}

export class FakeMigratingBroker {
  readonly broker: FakeBroker;
  readonly #listener: Listener;
  /** The requests of KRaft controllers, in order. */
  readonly requests: NodeRequest[] = [];
  readonly #replicas = new Map<string, ControlPartition>();
  readonly #metadata = new Map<string, ControlPartition>();
  #liveBrokers: readonly number[] = [];

  private constructor(broker: FakeBroker, listener: Listener) {
    this.broker = broker;
    this.#listener = listener;
  }

  /** A broker that is registered and unfenced. */
  static async join(context: CaseContext, id: number): Promise<FakeMigratingBroker> {
    const listener = await context.client.listen();
    const broker = await FakeBroker.open(context, id, { host: listener.host, port: listener.port });
    const fake = new FakeMigratingBroker(broker, listener);
    await context.client.waitFor(
      preparation(`the registration of broker ${id}`),
      async () => await fake.register(),
      (errorCode) => errorCode === NONE,
    );
    await broker.heartbeat();
    return fake;
  }

  /** Registers the same process each time, and returns the error code. */
  async register(): Promise<unknown> {
    // Level 21 is that of release 3.9, the last one that migrates.
    const features = [{ name: 'metadata.version', minSupportedVersion: 1, maxSupportedVersion: 21 }];
    return (await this.broker.register('first', { isMigratingZkBroker: true, features })).errorCode;
  }

  /** Receives and answers what has arrived. */
  async serve(): Promise<void> {
    for (const request of await this.#listener.take()) {
      if (request.body.isKRaftController === true) this.#carryOut(request);
      await this.#listener.answer(request, acceptingAnswer(request));
    }
  }

  /**
   * Returns what the broker was told. It lists only these live brokers, because Apache Kafka names fenced
   * ones too.
   */
  knowledge(brokers: readonly number[]): Knowledge {
    return {
      replicas: Object.fromEntries([...this.#replicas].map(([name, row]) => [name, partitionIn(row)])),
      metadata: Object.fromEntries(
        [...this.#metadata].map(([name, row]) => [name, described(partitionIn(row))]),
      ),
      liveBrokers: this.#liveBrokers.filter((id) => brokers.includes(id)),
    };
  }

  /** What it must know of a cluster with these partitions and brokers. */
  knowledgeOf(partitions: Partitions, liveBrokers: readonly number[]): Knowledge {
    const all = Object.entries(partitions);
    return {
      replicas: Object.fromEntries(all.filter(([, { replicas }]) => replicas.includes(this.broker.id))),
      metadata: Object.fromEntries(all.map(([name, partition]) => [name, described(partition)])),
      liveBrokers: sortedIds(liveBrokers),
    };
  }

  partitionEpochOf(name: string): unknown {
    return this.#replicas.get(name)?.partitionEpoch;
  }

  /**
   * As the leader of `topic/number`, asks for another ISR of a recovered partition. Returns the error code.
   */
  async changeIsr(name: string, isr: readonly FakeMigratingBroker[]): Promise<number> {
    const {
      topicId,
      partitionIndex = 0,
      leaderEpoch = 0,
      partitionEpoch = 0,
    } = this.#replicas.get(name) ?? {};
    const newIsrWithEpochs = isr.map(({ broker }) => ({ brokerId: broker.id, brokerEpoch: broker.epoch }));
    const partition = { partitionIndex, leaderEpoch, partitionEpoch, newIsrWithEpochs };
    return await this.broker.alterPartition(String(topicId), partition);
  }

  #carryOut(request: NodeRequest): void {
    const { api, body } = request;
    this.requests.push(request);
    const known = api === 'UpdateMetadata' ? this.#metadata : this.#replicas;
    if (body.type === fullRequestType) known.clear();
    if (api === 'UpdateMetadata') this.#liveBrokers = liveBrokersOf(request);
    for (const row of requestedPartitions(request)) {
      const name = `${row.topic}/${row.partitionIndex}`;
      if (row.deletePartition === true || row.leader === deleted) known.delete(name);
      else if (api !== 'StopReplica') known.set(name, row);
    }
  }
}
