/**
 * The actor that writes to the remote tier: it copies the segments of the partitions that this broker leads,
 * applies their total retention, and tells each replica how far local retention may go.
 *
 * Shape   every remote.log.manager.task.interval.ms a pass visits all tiered replicas. One whose leader or
 *         remote segments have changed is visited at once.
 * Units   monotonic milliseconds.
 * Errors  none: while the remote tier fails, segments stay local.
 * Source  kafka 3.9: core/src/main/java/kafka/log/remote/RemoteLogManager.java; KIP-405, KIP-950, KIP-956
 */
import type { Actor, Now } from '../../core/base/actor.ts';
import { earliest, later, type MonotonicMs } from '../../core/base/ids.ts';
import { ByteQuota } from '../../core/config/byte-quota.ts';
import type { PartitionLog } from '../../storage/log/partition-log.ts';
import { Partition } from '../replication/partition.ts';
import type { ReplicaManager } from '../replication/replica-manager.ts';
import { DeletedTopics } from './deleted-topics.ts';
import { JobPool, type Steps } from './job-pool.ts';
import type { RemoteReader } from './remote-reader.ts';
import { SegmentWriter, type WriterOptions } from './segment-writer.ts';
import { TieredReplica, type TierTools } from './tiered-replica.ts';

export interface RemoteLogManagerOptions extends WriterOptions {
  readonly replicas: ReplicaManager;
  readonly reader: RemoteReader;
  /** There a broker knows only the topics that the controller has named so far. */
  readonly isZooKeeperMode: boolean;
}

const usesRemoteTier = ({ config, topicId }: PartitionLog): boolean =>
  topicId !== undefined && (config.tiered || config.remoteDeleteOnDisable);

export class RemoteLogManager implements Actor {
  readonly name = 'remote-log-manager';
  readonly #options: RemoteLogManagerOptions;
  readonly #tools: TierTools;
  readonly #deleted: DeletedTopics;
  readonly #replicas = new WeakMap<Partition, TieredReplica>();
  readonly #due = new Set<Partition>();
  #passAt: MonotonicMs;

  /** Creates the writer and the job pools, and subscribes to changes of replicas and of remote metadata. */
  constructor(options: RemoteLogManagerOptions, now: Now) {
    const { nodeId, replicas, metadata, reader, config, isZooKeeperMode } = options;
    this.#options = options;
    this.#passAt = now.monotonicMs;

    const writer = new SegmentWriter(options);
    const pools = {
      copy: new JobPool(() => this.#poolSize('remote.log.manager.copier.thread.pool.size')),
      delete: new JobPool(() => this.#poolSize('remote.log.manager.expiration.thread.pool.size')),
    };
    const revisit = (partition: Partition): void => {
      if (usesRemoteTier(partition.log)) this.#due.add(partition);
    };
    const copyQuota = new ByteQuota('remote.log.manager.copy.max.bytes.per.second', config);
    const warn = (sentence: string): void => config().layers.warn?.(sentence);
    this.#tools = { replicas, metadata, writer, reader, pools, copyQuota, revisit, warn };

    const isUnknownTopic = (topicId: string): boolean => !isZooKeeperMode && replicas.lacksTopic(topicId);
    this.#deleted = new DeletedTopics({ nodeId, metadata, writer, pool: pools.delete, isUnknownTopic });

    replicas.watch({
      changed: revisit,
      topicDeleted: (log, wasLeader) => this.#topicDeleted(log, wasLeader),
    });
    metadata.onChange(({ partition: { topic, partition } }) => {
      const found = replicas.find(topic, partition);
      if (found instanceof Partition) revisit(found);
    });
  }

  hasMail(): boolean {
    const { pools } = this.#tools;
    return this.#due.size > 0 || pools.copy.hasMail() || pools.delete.hasMail();
  }

  nextDeadline(): MonotonicMs | undefined {
    const { pools } = this.#tools;
    return earliest(this.#passAt, earliest(pools.copy.nextDeadline(), pools.delete.nextDeadline()));
  }

  /** Makes the periodic pass if it is due, visits the replicas that need it, and runs the jobs. */
  turn(now: Now): void {
    if (this.#passAt <= now.monotonicMs) this.#pass(now);
    const due = [...this.#due];
    this.#due.clear();
    for (const partition of due) this.#replicaOf(partition).visit(now);
    this.#tools.pools.copy.turn(now);
    this.#tools.pools.delete.turn(now);
  }

  /** Gives up the calls that are under way. The next leader finds them in the metadata. */
  close(): void {
    this.#tools.pools.copy.close();
    this.#tools.pools.delete.close();
  }

  /**
   * Does the periodic work: resumes and revisits all tiered replicas, continues with deleted topics, and
   * removes the objects of abandoned copies again.
   */
  #pass(now: Now): void {
    const { replicas, config } = this.#options;
    const { writer, pools, revisit } = this.#tools;
    this.#passAt = later(now.monotonicMs, config().number('remote.log.manager.task.interval.ms'));
    for (const partition of replicas.partitions()) {
      this.#replicas.get(partition)?.resume();
      revisit(partition); // TIR-006
    }
    this.#deleted.pass(now);
    for (const segment of writer.takeAbandoned(now)) {
      pools.delete.add(function* (): Steps {
        yield* writer.removeObjects(segment);
      });
    }
  }

  #replicaOf(partition: Partition): TieredReplica {
    const replica = this.#replicas.get(partition) ?? new TieredReplica(partition, this.#tools);
    this.#replicas.set(partition, replica);
    return replica;
  }

  /** Registers a partition of a deleted topic for the deletion of its remote segments, if it may have any. */
  #topicDeleted({ topic, topicId, partition, config }: PartitionLog, wasLeader: boolean): void {
    if (topicId === undefined) return;
    const id = { topic, topicId, partition };
    if (config.tiered || this.#options.metadata.segmentsOf(id)?.count) this.#deleted.add(id, wasLeader);
  }

  /**
   * The size of a pool from this setting. Until release 4 a pool has the common size unless it has its own.
   */
  #poolSize(name: string): number {
    const config = this.#options.config();
    return config.number(name) > 0
      ? config.number(name)
      : config.number('remote.log.manager.thread.pool.size');
  }
}
