/**
 * What must hold for the replicas once all faults are over: they are in sync, with equal logs that have every
 * promised record.
 *
 * Errors  `notInSync` says what is still to come; `checkLogs` throws a `Violation`.
 */
import type { MetadataImage, PartitionImage, TopicImage } from '../../cluster/metadata/image.ts';
import { isInternalTopic } from '../../cluster/metadata/topic-name.ts';
import { offset } from '../../core/base/ids.ts';
import type { SimCluster } from '../../hosts/sim/sim-cluster.ts';
import { Partition } from '../../partitions/replication/partition.ts';
import type { ReplicaManager } from '../../partitions/replication/replica-manager.ts';
import { Violation } from '../violation.ts';
import { fetchedBatches } from './fetched-batches.ts';
import type { Histories } from './histories.ts';
import { batchAt } from './partition-history.ts';
import { batchesIn } from './replica-checks.ts';

type Brokers = ReadonlyMap<number, ReplicaManager>;

export function notInSync(image: MetadataImage, brokers: Brokers): string | undefined {
  for (const [topic, state] of partitionsOf(image)) {
    const { partition, replicas, isr, leader, leaderEpoch, addingReplicas, removingReplicas } = state;
    const name = `${topic.name}-${partition}`;
    const logs = replicasOf(topic, state, brokers).map((replica) => replica?.log);
    const ends = new Set(logs.flatMap((log) => [log?.logEndOffset, log?.highWatermark]));
    if (leader < 0 || isr.length < replicas.length || ends.size !== 1 || ends.has(undefined)) {
      const shown = logs.map(
        (log, at) => `${replicas[at]}: ${log ? `${log.highWatermark}..${log.logEndOffset}` : 'no log'}`,
      );
      return `the replicas of ${name} are not in sync (led by ${leader} in epoch ${leaderEpoch}, in sync ${isr}, ${shown.join(', ')})`;
    }
    if (addingReplicas?.length || removingReplicas?.length)
      return `the reassignment of ${name} has not ended`;
  }
  return undefined;
}

/** Tiered logs are read as by a consumer.  */
export function checkLogs(
  cluster: SimCluster,
  image: MetadataImage,
  brokers: Brokers,
  histories: Histories,
): void {
  for (const [topic, state] of partitionsOf(image)) {
    if (isInternalTopic(topic.name)) continue;
    const history = histories.of(topic.id, state.partition, topic.name);
    const replicas = replicasOf(topic, state, brokers) as Partition[];
    const logs = replicas.map(({ log }) => log);
    // A log start that was in no checkpoint yet is lost with the process.
    const start = offset(Math.max(...logs.map(({ logStartOffset }) => logStartOffset)));
    const contents = logs.map((log, at) => {
      const batches = log.config.tiered
        ? [
            ...fetchedBatches(
              cluster,
              state.replicas[at]!,
              replicas[at]!,
              Math.max(start, history.deletableEnd),
            ),
          ]
        : [...batchesIn(log, start)].map(({ bytes, position }) => batchAt(bytes, position));
      return new Map(batches.map(({ baseOffset, crc }) => [baseOffset, crc]));
    });
    for (const content of contents) history.checkComplete(content, start);
    if (new Set(contents.map((content) => JSON.stringify([...content]))).size > 1)
      throw new Violation(`the replicas of ${history.name} have different records`);
  }
}

function* partitionsOf(image: MetadataImage): Iterable<readonly [TopicImage, PartitionImage]> {
  for (const topic of image.topics.values())
    for (const state of topic.partitions.values()) yield [topic, state];
}

function replicasOf(
  { id, name }: TopicImage,
  { partition, replicas }: PartitionImage,
  brokers: Brokers,
): (Partition | undefined)[] {
  return replicas.map((node) => {
    const found = brokers.get(node)?.find(name, partition);
    return found instanceof Partition && found.topicId === id ? found : undefined;
  });
}
