/**
 * FetchSnapshot: serves the leader's snapshots to nodes whose log ends below the leader's log start offset.
 *
 * Shape   one handler. Each response holds a chunk of the file, cut at any byte; the host sends it from the
 *         file.
 * Units   positions and sizes are bytes.
 * Errors  INCONSISTENT_CLUSTER_ID for another cluster, INVALID_REQUEST without a partition,
 *         UNKNOWN_TOPIC_OR_PARTITION for anything but the metadata log; FENCED_LEADER_EPOCH,
 *         UNKNOWN_LEADER_EPOCH and NOT_LEADER_OR_FOLLOWER as for Fetch; SNAPSHOT_NOT_FOUND for a snapshot
 *         that is not there, POSITION_OUT_OF_RANGE for a position outside of it.
 * Source  KIP-630;
 *         kafka@4.3.1:raft/src/main/java/org/apache/kafka/raft/KafkaRaftClient.java#handleFetchSnapshotRequest
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Now } from '../../core/base/actor.ts';
import { offset } from '../../core/base/ids.ts';
import type { NodeAddress } from '../../core/ports/network.ts';
import type { Draft, Messages } from '../../core/protocol/codec.ts';
import type { ApiHandler } from '../../network/requests/define-api.ts';
import { CLUSTER_METADATA_TOPIC } from '../metadata/topic-name.ts';
import type { Snapshots } from './snapshots.ts';

export interface SnapshotRequestsOptions {
  readonly clusterId: string;
  readonly snapshots: Pick<Snapshots, 'read'>;
  /** The quorum as this node sees it now. */
  readonly quorum: () => {
    readonly epoch: number;
    readonly leader: { readonly id: number; readonly address?: NodeAddress | undefined } | undefined;
    /** This node is the leader. */
    readonly isLeader: boolean;
  };
  /** A replica that loads a snapshot follows this leader. */
  readonly alive?: (replica: { readonly id: number; readonly directoryId: string }, now: Now) => void;
}

type Request = Messages['FetchSnapshotRequest'];
type PartitionRequest = Request['topics'][number]['partitions'][number];
type Answer = Draft<Messages['FetchSnapshotResponse']>;
type PartitionAnswer = NonNullable<NonNullable<Answer['topics']>[number]['partitions']>[number];

/**
 * Creates the handler of FetchSnapshot, which serves one piece of a snapshot file and counts its sender as
 * alive.
 */
export const fetchSnapshotHandler =
  (options: SnapshotRequestsOptions): ApiHandler<'FetchSnapshot'> =>
  ({ body, apiVersion }, respond, now) => {
    const [topic] = body.topics;
    const [partition] = topic?.partitions ?? [];
    const isForeign = body.clusterId !== null && body.clusterId !== options.clusterId;
    if (isForeign) respond.answer({ errorCode: errorCodes.INCONSISTENT_CLUSTER_ID });
    else if (topic === undefined || partition === undefined)
      respond.answer({ errorCode: errorCodes.INVALID_REQUEST });
    else {
      const answer =
        topic.name === CLUSTER_METADATA_TOPIC && partition.partition === 0
          ? pieceOf(options, partition, body.maxBytes)
          : { errorCode: errorCodes.UNKNOWN_TOPIC_OR_PARTITION };
      const replica = { id: body.replicaId, directoryId: partition.replicaDirectoryId };
      if (answer.errorCode === errorCodes.NONE) options.alive?.(replica, now);
      respond.answer(
        responseWithLeader(options, apiVersion, topic.name, { index: partition.partition, ...answer }),
      );
    }
  };

/**
 * Returns up to `maxBytes` of the requested snapshot from the requested position, or the error for the
 * partition.
 */
function pieceOf(
  { snapshots, quorum }: SnapshotRequestsOptions,
  { currentLeaderEpoch, snapshotId, position }: PartitionRequest,
  maxBytes: number,
): PartitionAnswer {
  const errorCode = checkLeadership(quorum(), currentLeaderEpoch);
  if (errorCode !== errorCodes.NONE) return { errorCode };

  const id = { endOffset: offset(Number(snapshotId.endOffset)), epoch: snapshotId.epoch };
  const file = snapshots.read(id);
  if (file === undefined) return { errorCode: errorCodes.SNAPSHOT_NOT_FOUND };
  const from = Number(position);
  if (from < 0 || from >= file.sizeBytes) return { errorCode: errorCodes.POSITION_OUT_OF_RANGE }; // QUO-059
  const unalignedRecords = file.region(from, Math.max(0, maxBytes));
  return { errorCode, snapshotId: id, size: file.sizeBytes, position: from, unalignedRecords };
}

/** The error code if the request has another epoch or this node does not lead, and otherwise NONE. */
function checkLeadership(
  { epoch, isLeader }: ReturnType<SnapshotRequestsOptions['quorum']>,
  asked: number,
): number {
  if (asked < epoch) return errorCodes.FENCED_LEADER_EPOCH; // QUO-066
  if (asked > epoch) return errorCodes.UNKNOWN_LEADER_EPOCH;
  return isLeader ? errorCodes.NONE : errorCodes.NOT_LEADER_OR_FOLLOWER;
}

/** Builds the whole response around the result for the partition, with the current leader. */
function responseWithLeader(
  { quorum }: SnapshotRequestsOptions,
  apiVersion: number,
  name: string,
  partition: PartitionAnswer,
): Answer {
  const { epoch, leader } = quorum();
  const currentLeader = { leaderId: leader?.id ?? -1, leaderEpoch: epoch };
  const nodeEndpoints =
    apiVersion === 0 || leader?.address === undefined ? [] : [{ nodeId: leader.id, ...leader.address }];
  return {
    errorCode: errorCodes.NONE,
    topics: [{ name, partitions: [{ currentLeader, unalignedRecords: new Uint8Array(0), ...partition }] }],
    nodeEndpoints,
  };
}
