/**
 * The state of the cluster at one offset of the metadata log, as records (KIP-630).
 *
 * Shape   `MetadataLoader.load` makes an image of it, `imageRecords` makes the records of an image.
 * Units   `endOffset` is exclusive: the offset of the first record that is not in the snapshot.
 * Errors  `replay` throws a `MetadataError` for a record that cannot be read.
 * Source  KIP-630
 */
import type { Offset } from '../../core/base/ids.ts';
import type { MetadataRecord } from './records.ts';

/** Names a snapshot: two nodes whose snapshots have the same id have the same image. */
export interface SnapshotId {
  readonly endOffset: Offset;
  /** The quorum epoch of the last batch before `endOffset`. */
  readonly epoch: number;
}

export interface MetadataSnapshot {
  readonly id: SnapshotId;
  /** Shows the records in an order in which they can be applied to an empty image. */
  replay(visit: (batch: { readonly records: readonly MetadataRecord[] }) => void): void;
}
