/**
 * The remote segments that one partition of `__remote_log_metadata` describes.
 *
 * Shape   a visitor of that log. All records about a tiered partition are in one partition of the topic.
 * Units   offsets are bigint, ends exclusive; the records have an inclusive end.
 * Source  KIP-405; chapter 45 of the specification.
 */
import { decodeStored } from '../wire/stored.ts';
import type { Tree } from '../wire/tree.ts';
import { WireError } from '../wire/wire-error.ts';
import type { LogVisitor } from './log-visitor.ts';
import type { ScannedBatch } from './segment-scan.ts';

/** By their numbers in the records. */
export const segmentStates = [
  'COPY_SEGMENT_STARTED',
  'COPY_SEGMENT_FINISHED',
  'DELETE_SEGMENT_STARTED',
  'DELETE_SEGMENT_FINISHED',
] as const;

export interface EpochStart {
  readonly epoch: number;
  readonly startOffset: bigint;
}

/** A partition of one topic; a topic of the same name has another id. */
export interface TieredName {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
}

export const tieredKey = ({ topicId, partition }: TieredName): string => `${topicId} ${partition}`;

export interface RecordedSegment {
  readonly id: string;
  readonly base: bigint;
  readonly end: bigint;
  readonly sizeBytes: number;
  readonly epochs: readonly EpochStart[];
  state: (typeof segmentStates)[number] | undefined;
}

export interface RecordedPartition extends TieredName {
  /** By their ids. */
  readonly segments: Map<string, RecordedSegment>;
}

export class RemoteMetadata implements LogVisitor {
  /** By `tieredKey`. */
  readonly partitions = new Map<string, RecordedPartition>();

  batch({ batch }: ScannedBatch): void {
    if (batch.control) return;
    for (const { value } of batch.records) {
      try {
        if (value !== null) this.#apply(decodeStored('remote-log', value).value);
      } catch (error) {
        if (!(error instanceof WireError)) throw error; // Reported by the check of the record itself.
      }
    }
  }

  #apply(record: Tree): void {
    const segmentId = record.remoteLogSegmentId as Tree | undefined;
    if (segmentId === undefined) return; // Apache Kafka writes no records about whole partitions.
    const { segments } = this.#partitionOf(segmentId.topicIdPartition as Tree);
    const id = String(segmentId.id);
    const state = segmentStates[Number(record.remoteLogSegmentState)];
    const known = segments.get(id);
    if (record.startOffset === undefined) {
      if (known) known.state = state;
    } else if (known === undefined) segments.set(id, segmentOf(id, record, state));
  }

  #partitionOf({ name, id, partition }: Tree): RecordedPartition {
    const named = { topic: String(name), topicId: String(id), partition: Number(partition) };
    const known = this.partitions.get(tieredKey(named)) ?? { ...named, segments: new Map() };
    this.partitions.set(tieredKey(named), known);
    return known;
  }
}

const segmentOf = (id: string, record: Tree, state: RecordedSegment['state']): RecordedSegment => ({
  id,
  state,
  base: record.startOffset as bigint,
  end: (record.endOffset as bigint) + 1n,
  sizeBytes: Number(record.segmentSizeInBytes),
  epochs: (record.segmentLeaderEpochs as readonly Tree[]).map(({ leaderEpoch, offset }) => ({
    epoch: Number(leaderEpoch),
    startOffset: offset as bigint,
  })),
});
