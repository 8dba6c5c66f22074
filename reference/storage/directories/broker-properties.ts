/**
 * `meta.properties` in ZooKeeper mode: version 0, which names the cluster and the broker. During a migration
 * to KRaft it also names the directory, and version 1 is accepted: the broker may have run in KRaft mode
 * before.
 *
 * Errors  a directory of another cluster or broker, or of a node in KRaft mode, is a refusal to start.
 * Source  kafka@3.9:core/src/main/scala/kafka/server/KafkaServer.scala#startup,
 *         metadata/src/main/java/org/apache/kafka/metadata/properties/MetaPropertiesEnsemble.java#verify
 */
import type { Disk } from '../../core/ports/disk.ts';
import type { Random } from '../../core/ports/random.ts';
import { replaceFile } from '../log/text-file.ts';
import { META_PROPERTIES, randomId, readMetaProperties } from './meta-properties.ts';

interface BrokerOwner {
  readonly clusterId: string;
  readonly nodeId: number;
  readonly random: Random;
  readonly migrates?: boolean;
}

/** Gives the id of the directory, which is a new one for each process if the file has none. */
export function claimBrokerDirectory(
  disk: Disk,
  directory: string,
  { clusterId, nodeId, random, migrates = false }: BrokerOwner,
): { readonly directoryId: string } | { readonly refused: string } {
  const found = readMetaProperties(disk, directory);
  if (found !== undefined && found.version !== 0 && !migrates)
    return { refused: `${directory} was formatted for KRaft mode, and this broker runs in ZooKeeper mode` };
  if (found?.clusterId !== undefined && found.clusterId !== clusterId)
    return { refused: `${directory} belongs to the cluster ${found.clusterId}, not to ${clusterId}` };
  if (found?.nodeId !== undefined && found.nodeId !== nodeId)
    return { refused: `${directory} belongs to broker ${found.nodeId}, not to ${nodeId}` };
  const directoryId = found?.directoryId ?? (migrates ? randomId(random) : undefined);
  const isComplete = found?.clusterId !== undefined && found.nodeId !== undefined;
  if (!isComplete || found.directoryId !== directoryId) {
    const own = directoryId === undefined ? [] : [`directory.id=${directoryId}`];
    const lines = ['#', `broker.id=${nodeId}`, ...own, 'version=0', `cluster.id=${clusterId}`];
    replaceFile(disk, directory, META_PROPERTIES, `${lines.join('\n')}\n`);
  }
  return { directoryId: directoryId ?? randomId(random) };
}
