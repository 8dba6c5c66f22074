/**
 * Loads the logs of a node and creates its replica manager.
 *
 * Errors  a refusal to start is a value.
 * Source  kafka@1eb7644:core/src/main/scala/kafka/server/metadata/BrokerMetadataPublisher.scala#initializeManagers
 */

import type { MetadataImage } from '../../cluster/metadata/image.ts';
import type { Now } from '../../core/base/actor.ts';
import { nodeId } from '../../core/base/ids.ts';
import { Purgatory } from '../../core/purgatory/purgatory.ts';
import type { IsrPort } from '../../partitions/replication/isr-port.ts';
import { ReplicaManager } from '../../partitions/replication/replica-manager.ts';
import type { LogManager } from '../../storage/directories/log-manager.ts';
import type { CurrentConfig } from './current-config.ts';
import type { BrokerServerOptions, Refused } from './node.ts';

export interface ReplicaParts {
  readonly options: BrokerServerOptions;
  readonly logs: LogManager;
  readonly metadata: { readonly image: MetadataImage };
  readonly current: CurrentConfig;
}

/** The manager of replicas whose logs are still to be loaded. */
export function newReplicas(
  { options, logs, metadata, current }: ReplicaParts,
  now: Now,
  isr?: IsrPort,
): ReplicaManager {
  const { monotonicMs } = now;
  return new ReplicaManager({
    nodeId: nodeId(options.nodeId),
    logs,
    configOf: (topic) => current.logConfig(metadata.image, topic),
    produces: new Purgatory('produce-purgatory', monotonicMs),
    fetches: new Purgatory('fetch-purgatory', monotonicMs),
    lagTimeMaxMs: () => current.config.number('replica.lag.time.max.ms'),
    ...(isr === undefined ? {} : { isr }),
  });
}

/**
 * Loads all logs. Deletes those of deleted topics. Logs of partitions that this node should not have are kept
 * under another name.
 */
export function loadLogs(
  { options, logs, metadata, current }: ReplicaParts,
  deleted: ReadonlySet<string>,
  now: Now,
): Refused | undefined {
  logs.reconfigure(current.config);
  const refused = logs.load((topic) => current.logConfig(metadata.image, topic), now);
  if (refused !== undefined) return refused;
  for (const log of [...logs.logs()]) {
    const { topic, partition, topicId } = log;
    const image = metadata.image.topics.get(topic)?.partitions.get(partition);
    const isWanted = image?.replicas.includes(options.nodeId) === true;
    if (topicId !== undefined && deleted.has(topicId)) logs.deleteLog(topic, partition, now);
    else if (!isWanted) logs.deleteLog(topic, partition, now, true); // RCV-029
  }
  return undefined;
}
