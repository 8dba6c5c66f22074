/**
 * StopReplica: stops fetching a partition, and deletes its log if the controller asks for that.
 *
 * Errors  STALE_BROKER_EPOCH and STALE_CONTROLLER_EPOCH for the whole request, without partitions. Per
 *         partition: KAFKA_STORAGE_ERROR for an offline directory, FENCED_LEADER_EPOCH for an older leader
 *         epoch. A partition that is not hosted counts as stopped, and a leftover log of it is deleted.
 * Source  kafka@3.9:core/src/main/scala/kafka/server/ReplicaManager.scala#stopReplicas, #stopPartitions;
 *         KIP-570
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { MetadataDelta } from '../../cluster/metadata/delta.ts';
import type { Now } from '../../core/base/actor.ts';
import { ZERO_UUID } from '../../core/base/ids.ts';
import { checkEpoch } from '../../core/fencing/epoch-rules.ts';
import type { Messages } from '../../core/protocol/codec.ts';
import type { ApiHandler } from '../../network/requests/define-api.ts';
import { Partition } from '../replication/partition.ts';
import type { ReplicaManager } from '../replication/replica-manager.ts';
import type { ControlContext } from './control-context.ts';
import { inSlices } from './control-queue.ts';

interface Stopped {
  readonly topic: string;
  readonly partition: number;
  readonly leaderEpoch: number;
  readonly isDeleted: boolean;
}

/** In place of a leader epoch: the controller names none, or the topic is being deleted. */
const NO_EPOCH = -1;
const EPOCH_DURING_DELETE = -2;

/** Creates the handler that queues each request, checks its epochs, and stops its partitions in slices. */
export function stopReplicaHandler(context: ControlContext): ApiHandler<'StopReplica'> {
  const { fence, replicas, changed, queue } = context;
  return ({ body }, respond, received) =>
    queue.run(function* (now) {
      const errorCode = fence.check(body);
      const partitionErrors: Messages['StopReplicaResponse']['partitionErrors'][number][] = [];
      if (errorCode === errorCodes.NONE)
        yield* inSlices(partitionsIn(body), now, (slice, then) => {
          const delta = new MetadataDelta();
          for (const one of slice) {
            const refused = checkStop(replicas, one);
            if (refused === errorCodes.NONE) {
              delta.partitionChanged(replicas.topicId(one.topic) ?? ZERO_UUID, one.partition);
              stop(context, one, then);
            }
            partitionErrors.push({ topicName: one.topic, partitionIndex: one.partition, errorCode: refused });
          }
          changed(delta, then);
        });

      respond.answer({ errorCode, partitionErrors });
    }, received);
}

/** The partitions of a request of any version. */
function partitionsIn(body: Messages['StopReplicaRequest']): Stopped[] {
  const older = { leaderEpoch: NO_EPOCH, isDeleted: body.deletePartitions };
  return [
    ...body.ungroupedPartitions.map(({ topicName, partitionIndex }) => ({
      topic: topicName,
      partition: partitionIndex,
      ...older,
    })),
    ...body.topics.flatMap(({ name, partitionIndexes }) =>
      partitionIndexes.map((partition) => ({ topic: name, partition, ...older })),
    ),
    ...body.topicStates.flatMap(({ topicName, partitionStates }) =>
      partitionStates.map(({ partitionIndex, leaderEpoch, deletePartition }) => ({
        topic: topicName,
        partition: partitionIndex,
        leaderEpoch,
        isDeleted: deletePartition,
      })),
    ),
  ];
}

/**
 * Returns NONE if the replica may be stopped, or the error for an offline directory or an older leader epoch.
 */
function checkStop(replicas: ReplicaManager, { topic, partition, leaderEpoch }: Stopped): number {
  const found = replicas.find(topic, partition);
  if (!(found instanceof Partition))
    return found === errorCodes.KAFKA_STORAGE_ERROR ? found : errorCodes.NONE; // CTL-022
  if (found.log.offline) return errorCodes.KAFKA_STORAGE_ERROR;
  const given = leaderEpoch === EPOCH_DURING_DELETE ? NO_EPOCH : leaderEpoch;
  return errorCodes[checkEpoch('StopReplica.leaderEpoch', given, found.leaderEpoch)]; // CTL-020
}

/**
 * Stops fetching the partition, deletes its log if the request says so, and wakes the waiting requests. If
 * the whole topic is being deleted, it also announces that, so that its remote segments are deleted.
 */
function stop({ replicas, fetchers }: ControlContext, stopped: Stopped, now: Now): void {
  const { topic, partition, isDeleted } = stopped;
  fetchers.stop(topic, partition);
  if (isDeleted && stopped.leaderEpoch === EPOCH_DURING_DELETE) replicas.announceDeletion(topic, partition);
  if (isDeleted)
    replicas.drop(topic, partition, now); // CTL-021
  else replicas.wake(`${topic}-${partition}`, now);
}
