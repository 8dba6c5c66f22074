/**
 * A segment in the remote tier: its metadata, its states, and the names of its objects.
 *
 * Shape   values and pure functions.
 * Units   `endOffset` is exclusive; the record in `__remote_log_metadata` has it inclusive. Ids are 32 hex
 *         digits.
 * Source  KIP-405;
 *         kafka@3.9:storage/api/src/main/java/org/apache/kafka/server/log/remote/storage/RemoteLogSegmentState.java.
 *         The names are those of Kafka's `LocalTieredStorage`, so that both brokers can open one directory.
 */
import type { Offset } from '../../core/base/ids.ts';
import { uuidToBase64 } from '../../core/protocol/uuid.ts';
import type { EpochEntry } from '../log/leader-epoch-cache.ts';

/** The position of a state is its number in the records. */
export const SEGMENT_STATES = ['copy-started', 'copy-finished', 'delete-started', 'delete-finished'] as const;
export type SegmentState = (typeof SEGMENT_STATES)[number];

/** The states that may follow a state. */
export const NEXT_STATES: Readonly<Record<SegmentState, readonly SegmentState[]>> = {
  'copy-started': ['copy-finished', 'delete-started'],
  'copy-finished': ['delete-started'],
  'delete-started': ['delete-finished'],
  'delete-finished': [],
};

/** The id tells a topic from an earlier one of the same name. */
export interface RemotePartition {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
}

export interface RemoteSegmentId extends RemotePartition {
  /** Every attempt to copy a segment has a new one. */
  readonly id: string;
}

export interface RemoteSegment extends RemoteSegmentId {
  readonly state: SegmentState;
  /** The broker that began the copy. */
  readonly brokerId: number;
  readonly startOffset: Offset;
  readonly endOffset: Offset;
  readonly maxTimestampMs: number;
  /** The size of the object `log`. */
  readonly sizeBytes: number;
  /**
   * The epochs of its records in ascending order; the first one begins at `startOffset`, or at the log start
   * if that was higher.
   */
  readonly leaderEpochs: readonly EpochEntry[];
  /**
   * False if there is no object `txnindex`. A segment of Apache Kafka before 4.0 says true, also if there is
   * none.
   */
  readonly hasTransactionIndex: boolean;
  /** What the broker that copied the segment has noted about it. */
  readonly customMetadata?: Uint8Array | undefined;
}

/** One record of `__remote_log_metadata`: a new segment, or a later state of a segment. */
export type SegmentEvent = (RemoteSegment & { readonly state: 'copy-started' }) | SegmentUpdate;

export interface SegmentUpdate extends RemoteSegmentId, Pick<RemoteSegment, 'customMetadata'> {
  readonly state: Exclude<SegmentState, 'copy-started'>;
}

export const OBJECT_KINDS = [
  'log',
  'index',
  'timeindex',
  'txnindex',
  'snapshot',
  'leader_epoch_checkpoint',
] as const;
export type ObjectKind = (typeof OBJECT_KINDS)[number];

/** The key of one object of a segment in the remote tier. */
export function objectKey(
  { topic, partition, topicId, startOffset, id }: RemoteSegmentId & Pick<RemoteSegment, 'startOffset'>,
  kind: ObjectKind,
): string {
  const folder = `${topic}-${partition}-${uuidToBase64(topicId)}`;
  return `${folder}/${String(startOffset).padStart(20, '0')}-${uuidToBase64(id)}.${kind}`;
}
