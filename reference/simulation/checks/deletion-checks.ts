/**
 * Nothing is deleted without a reason, and a deletion is not forgotten. Retention deletes nothing in a
 * simulation, so the reasons are DeleteRecords and DeleteTopics, as the clients have sent them.
 *
 * Shape   `removing` is called for each removal that a broker sends to the remote tier. It reads the objects,
 *         and shares no logic with `deletionReason`.
 * Units   offsets count records; ends are exclusive.
 * Errors  `Violation`.
 */
import type { MetadataImage } from '../../cluster/metadata/image.ts';
import { batchesIn } from '../../core/records/batch-cursor.ts';
import type { SimRemoteStore } from '../../hosts/sim/sim-remote-store.ts';
import { Partition } from '../../partitions/replication/partition.ts';
import { epochAt } from '../../storage/tiered/lineage.ts';
import { objectKey, type RemotePartition } from '../../storage/tiered/remote-segment.ts';
import { Violation } from '../violation.ts';
import type { Histories } from './histories.ts';
import { type Batch, batchAt } from './partition-history.ts';
import type { TieredBroker } from './tier-checks.ts';

export interface DeletionContext {
  readonly store: SimRemoteStore;
  readonly histories: Histories;
  readonly image: () => MetadataImage;
  readonly brokers: () => readonly TieredBroker[];
  /** Whether the broker has ever lost its checkpoint of log starts. */
  readonly hasLostLogStarts: (node: number) => boolean;
}

const folderOf = (key: string): string => key.slice(0, key.indexOf('/') + 1);

export class DeletionChecks {
  readonly #context: DeletionContext;
  /** Broker → topic id and partition → the log at the last check. */
  readonly #seen = new Map<number, Map<string, { readonly start: number; readonly end: number }>>();

  constructor(context: DeletionContext) {
    this.#context = context;
  }

  /** @requirement TIR-058 TIR-059 */
  checkLogStarts({ node, replicas, metadata }: TieredBroker): void {
    const { histories, image, hasLostLogStarts } = this.#context;
    if (!this.#seen.has(node)) this.#seen.set(node, new Map());
    const seen = this.#seen.get(node)!;
    for (const { log, topicId, topic, partition, isLeader } of replicas.partitions()) {
      if (log.offline || !image().topicsById.has(topicId)) continue;
      const { name, deletableEnd } = histories.of(topicId, partition, topic);
      const [key, start] = [`${topicId}-${partition}`, log.logStartOffset];
      if (start > deletableEnd)
        throw new Violation(
          `${name} starts after records that were never deleted (at ${start} on broker ${node})`,
        );
      const { start: before, end } = seen.get(key) ?? { start, end: 0 };
      seen.set(key, { start, end: log.logEndOffset });
      // A replica that begins anew takes the start of its leader, which may never have heard of an unanswered
      // DeleteRecords.
      if (log.logEndOffset === 0 || log.localLogStartOffset > end) continue;
      if (start < before && !hasLostLogStarts(node))
        throw new Violation(
          `${name} has deleted records again (from ${start} to ${before} on broker ${node})`,
        );
      // A lost log start is 0, until the leader has found the first remote segment.
      const hasMoved = isLeader && start > 0 && start !== before;
      const segments =
        hasMoved && start < log.localLogStartOffset
          ? metadata.segmentsOf({ topic, topicId, partition })
          : undefined;
      const around = [...(segments?.finished(start) ?? [])].filter(({ startOffset }) => startOffset <= start);
      if (around.length > 0 && around.every((segment) => epochAt(segment, start) === undefined))
        throw new Violation(
          `${name} begins at an offset without a leader epoch (${start} on broker ${node})`,
        );
    }
  }

  /** The metadata must say that the segment is being deleted, and no replica may need its records. */
  removing(node: number, key: string): void {
    const { store, brokers, histories, image } = this.#context;
    const bytes = key.endsWith('.log') ? store.object(key) : undefined;
    if (bytes === undefined) return;
    const broker = brokers().find((one) => one.node === node)!;
    const segments = [...broker.metadata.partitions()].find((one) =>
      key.startsWith(folderOf(objectKey([...one.all()][0]!, 'log'))),
    );
    const segment = [...(segments?.all() ?? [])].find((one) => objectKey(one, 'log') === key);
    if (segment !== undefined && segment.state !== 'delete-started')
      throw new Violation(`broker ${node} removes a remote segment in the state ${segment.state} (${key})`);
    if (segments === undefined || !image().topicsById.has(segments.partition.topicId)) return;
    const { topicId, topic, partition } = segments.partition;
    const { name, deletableEnd } = histories.of(topicId, partition, topic);
    const lost = batchesOf(bytes).find(
      (batch) =>
        batch.endOffset > deletableEnd &&
        this.#hasLeftADisk(segments.partition, batch) &&
        !this.#hasCopy(key, batch),
    );
    if (lost !== undefined)
      throw new Violation(
        `broker ${node} removes the only copy of a record of ${name} (offset ${lost.baseOffset})`,
      );
  }

  /** Not counting replicas that have other records at these offsets. */
  #hasLeftADisk({ topicId, topic, partition }: RemotePartition, { endOffset, epoch }: Batch): boolean {
    return this.#context.brokers().some(({ replicas }) => {
      const found = replicas.find(topic, partition);
      if (!(found instanceof Partition) || found.topicId !== topicId) return false;
      return (
        endOffset <= found.log.localLogStartOffset && (found.log.epochAt(endOffset - 1) ?? epoch) === epoch
      );
    });
  }

  #hasCopy(key: string, { baseOffset, crc }: Batch): boolean {
    const { store } = this.#context;
    const others = store
      .keys()
      .filter((one) => one !== key && one.startsWith(folderOf(key)) && one.endsWith('.log'));
    return others.some((other) =>
      batchesOf(store.object(other)!).some((batch) => batch.baseOffset === baseOffset && batch.crc === crc),
    );
  }
}

const batchesOf = (bytes: Uint8Array): Batch[] => batchesIn(bytes).positions.map((at) => batchAt(bytes, at));
