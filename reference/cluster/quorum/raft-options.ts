/** What a node of the metadata quorum needs. */
import type { Disk } from '../../core/ports/disk.ts';
import type { NodeAddress } from '../../core/ports/network.ts';
import type { Random } from '../../core/ports/random.ts';
import type { Channels } from '../../network/channels/channels.ts';
import type { ControlRecord } from './control-batch.ts';
import type { QuorumTimeouts } from './election.ts';
import type { MetadataLog } from './metadata-log.ts';
import type { Snapshots } from './snapshots.ts';
import type { ReplicaKey, VoterEndpoint, VoterSet } from './voter-set.ts';

export interface RaftNodeOptions {
  readonly self: ReplicaKey;
  readonly clusterId: string;
  readonly log: MetadataLog;
  readonly disk: Disk;
  /** The directory of the metadata log. */
  readonly directory: string;
  /** `controller.quorum.voters`; empty if the voters are in the log. */
  readonly voters: VoterSet;
  /** The first voters, if no snapshot of a formatted directory has them. */
  readonly firstVoters?: readonly ControlRecord[];
  /** Where this node can be reached; none for a broker. */
  readonly endpoints: readonly VoterEndpoint[];
  /** `controller.quorum.bootstrap.servers`: where an observer asks for the leader. */
  readonly bootstrap?: readonly NodeAddress[];
  readonly channels: Channels;
  readonly random: Random;
  /** The node is the only voter there can be. */
  readonly isAlone?: boolean;
  readonly timeouts: QuorumTimeouts;
  /** Since 4.0 a node asks for pre-votes (KIP-996), and its Fetch names the high watermark it knows. */
  readonly isBefore4?: boolean;
  readonly snapshots?: Snapshots;
  /** `controller.quorum.fetch.snapshot.max.bytes` */
  readonly snapshotPieceBytes?: number;
  /** The epoch of a broker's registration. */
  readonly replicaEpoch?: () => number;
  /** A controller has refused a Fetch of this node because it belongs to another cluster. */
  readonly foreignCluster?: () => void;
}
