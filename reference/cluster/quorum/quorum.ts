/**
 * The metadata quorum as the controller of a node and its snapshots see it.
 *
 *     quorum.start(listener, now);            // gives every committed batch to the listener from now on
 *     if (quorum.isLeaderAnnounced) { quorum.append(records, now); quorum.flush(now); }
 *
 * Shape   `raft-node.ts` implements `Quorum`, and the controller `QuorumListener`; `snapshots.ts` has the
 *         snapshots of a node. All calls are synchronous and come within turns.
 * Units   offsets count records, ends are exclusive.
 * Errors  `append` without leadership is a broken invariant: ask `isLeaderAnnounced` first. `DiskFault` and
 *         `MetadataError` end the node.
 * Source  KIP-595, KIP-630; kafka@4.3.1:raft/src/main/java/org/apache/kafka/raft/RaftClient.java
 */
import type { Now } from '../../core/base/actor.ts';
import type { QuorumEpoch } from '../../core/base/ids.ts';
import type { NodeAddress } from '../../core/ports/network.ts';
import type { MetadataRecord } from '../metadata/records.ts';
import type { LoggedBatch, MetadataLog } from './metadata-log.ts';
import type { StoredSnapshot } from './read-snapshot.ts';

export type { MetadataSnapshot, SnapshotId } from '../metadata/snapshot.ts';

export interface Quorum {
  readonly log: MetadataLog;
  readonly epoch: QuorumEpoch;
  /** The leader of this epoch, as far as it is known. */
  readonly leaderId: number | undefined;
  /** Where the leader serves other controllers and brokers. */
  readonly leaderAddress: NodeAddress | undefined;
  /** This node leads, and its listener has been told by `elected`. */
  readonly isLeaderAnnounced: boolean;
  /** 0: the voters are static. 1: they are in the log, and can be changed. */
  readonly kraftVersion: number;
  /** Gives what is committed to the listener. A quorum of one voter has elected it when this returns. */
  start(listener: QuorumListener, now: Now): void;
  /** Only as leader: appends in the current epoch. `committed` is called later. */
  append(records: readonly MetadataRecord[], now: Now): LoggedBatch;
  /** Makes the appended records durable. With one voter they are committed when this returns. */
  flush(now: Now): void;
  /** Only as leader: why `kraft.version` cannot become 1 now. */
  checkUpgrade(): string | undefined;
  /** Only as leader, and if nothing prevents it: appends the voters, so that they can be changed. */
  upgradeVersion(now: Now): void;
  /** The controller gives up its leadership, because an event failed. Nothing happens if it does not lead. */
  resign(now: Now): void;
}

export interface QuorumListener {
  /**
   * Each committed batch once, in the order of the log, on every voter and observer. Control batches have no
   * records.
   */
  committed(batch: LoggedBatch, now: Now): void;
  /** This node leads in `epoch`, and everything that was in the log before has been given to `committed`. */
  elected(epoch: QuorumEpoch, now: Now): void;
  /** This node has lost the leadership. The next leader may commit or remove its uncommitted records. */
  resigned(now: Now): void;
  /** The snapshot replaces everything that was given to `committed` before. */
  loaded(snapshot: StoredSnapshot, now: Now): void;
}
