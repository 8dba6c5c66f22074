/**
 * ControlledShutdown: a broker wants to stop, and hands over its partitions.
 *
 * Shape   steps. The broker counts as stopping until its znode is gone.
 * Errors  STALE_BROKER_EPOCH for an earlier registration, BROKER_NOT_AVAILABLE for a broker without one.
 * Source  kafka@3.9:core/src/main/scala/kafka/controller/KafkaController.scala#doControlledShutdown; KIP-380
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Draft, Messages } from '../../core/protocol/codec.ts';
import { ControlBatch } from '../control-requests/control-batch.ts';
import type { Partition } from '../state-machines/cluster-state.ts';
import { bringOnline } from './change-partitions.ts';
import { changeReplicas } from './change-replicas.ts';
import type { Control } from './control.ts';
import type { Steps } from './steps.ts';

export type ControlledShutdownAnswer = Draft<Messages['ControlledShutdownResponse']>;

/** The brokers take over these partitions while the controller elects the next ones. */
const ELECTIONS_AT_A_TIME = 500;

/**
 * Marks a broker as stopping, moves its leaderships to other replicas, and takes its followers offline. The
 * response lists the replicated partitions that it still leads.
 * @requirement SHD-002
 */
export function* handOver(
  control: Control,
  { brokerId, brokerEpoch }: Messages['ControlledShutdownRequest'],
): Steps<ControlledShutdownAnswer> {
  const { cluster } = control;
  const broker = cluster.brokers.get(brokerId);
  if (broker === undefined) return { errorCode: errorCodes.BROKER_NOT_AVAILABLE }; // SHD-003
  const isStaleEpoch = Number(brokerEpoch) !== -1 && Number(brokerEpoch) < broker.epoch;
  if (isStaleEpoch) return { errorCode: errorCodes.STALE_BROKER_EPOCH };

  cluster.stoppingBrokers.add(brokerId);
  const isMovable = ({ assignment, topic, leaderAndIsr }: Partition): boolean =>
    assignment.replicas.length > 1 && leaderAndIsr !== undefined && !cluster.deletedTopics.has(topic.name);
  const partitions = [...cluster.partitionsOn(brokerId)].filter(isMovable);
  const isLed = ({ leaderAndIsr }: Partition): boolean => leaderAndIsr?.leader === brokerId;
  const followed = partitions.filter((partition) => !isLed(partition));
  const led = partitions.filter(isLed);

  for (let from = 0; from < led.length; from += ELECTIONS_AT_A_TIME)
    yield* bringOnline(control, led.slice(from, from + ELECTIONS_AT_A_TIME), 'controlled-shutdown');

  const batch = new ControlBatch(control);
  for (const partition of followed) batch.stopReplica(brokerId, partition, false);
  batch.send();
  yield* changeReplicas(
    control,
    followed.map((partition) => ({ partition, brokerId })),
    'OfflineReplica',
  );

  const remainingPartitions = [...cluster.partitionsLedBy(brokerId)]
    .filter(isMovable)
    .map(({ topic, number }) => ({ topicName: topic.name, partitionIndex: number }));
  return { errorCode: errorCodes.NONE, remainingPartitions };
}
