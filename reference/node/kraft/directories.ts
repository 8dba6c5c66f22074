/**
 * Opens the log directories and the directory of the metadata log, which may be a separate one.
 *
 * Shape   `openDirectories` reads the cluster id, locks all directories and returns the one of the metadata
 *         log.
 * Errors  a refusal to start is a sentence. Without the directory of the metadata log no node can start.
 * Source  kafka@4.3.1:core/src/main/scala/kafka/server/KafkaRaftServer.scala#initializeLogDirs
 */

import { metadataLogIn } from '../../cluster/quorum/preview-log.ts';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import { claimDirectories, type Refused } from '../../storage/directories/claimed-directories.ts';
import { LogManager } from '../../storage/directories/log-manager.ts';
import { clusterIdOf, peek } from '../broker/identity.ts';
import type { NodePorts } from '../broker/node.ts';
import { checkStoredState } from '../broker/stored-state.ts';

export interface DirectoryOptions {
  readonly ports: NodePorts;
  readonly config: BrokerConfig;
  readonly nodeId: number;
  /** log.dirs, as paths below the root of the disk. */
  readonly directories: readonly string[];
  readonly clusterId?: string | undefined;
  /** The network of the controller, if this node is also a controller of a quorum. */
  readonly controllerNetwork?: NodePorts['network'] | undefined;
}

export interface OpenDirectories {
  readonly clusterId: string;
  readonly logs: LogManager;
  /** Where `__cluster_metadata-0` lies. */
  readonly metadataDirectory: string;
}

export function openDirectories(options: DirectoryOptions): OpenDirectories | Refused {
  const { ports, config, nodeId, directories } = options;
  const metadataDirectory = config.text('metadata.log.dir') ?? directories[0]!; // DIR-010
  const all = directories.includes(metadataDirectory) ? directories : [...directories, metadataDirectory];
  const isCombined = options.controllerNetwork !== undefined;
  const refused =
    metadataElsewhere(ports, all, metadataDirectory) ??
    checkStoredState({ ports, config, directories: all, isCombined }, metadataDirectory);
  if (refused !== undefined) return refused;
  const clusterId = options.clusterId ?? clusterIdOf(ports.disk, all, ports.random);
  const owner = { ports, clusterId, nodeId };
  const apart = directories.includes(metadataDirectory)
    ? undefined
    : claimDirectories([metadataDirectory], owner);
  if (apart !== undefined && 'refused' in apart) return apart;
  const locks = (apart?.claimed ?? []).map(({ lock }) => lock);
  const logs = LogManager.open({ ...owner, brokerConfig: config, directories, locks });
  if ('refused' in logs) {
    for (const lock of locks) lock.release();
    return logs;
  }
  const lost = logs.failureOf(metadataDirectory);
  if (lost === undefined) return { clusterId, logs, metadataDirectory };
  logs.abandon();
  return { refused: lost.message, unavailable: true }; // DIR-004
}

/** Refuses if the metadata log is in another directory: a new, empty one would lose all topics. */
function metadataElsewhere({ disk }: NodePorts, all: readonly string[], own: string): Refused | undefined {
  const path = all.find((one) => one !== own && peek(() => disk.exists(metadataLogIn(one))));
  if (path === undefined) return undefined;
  return { refused: `the metadata log is in ${path}, but metadata.log.dir is ${own}` }; // DIR-010
}

/**
 * The one directory of a node that is only a controller. A metadata log that is in its first log directory
 * stays there.
 */
export function controllerDirectory({ ports, config, directories }: DirectoryOptions): string {
  const first = directories[0]!;
  return peek(() => ports.disk.exists(metadataLogIn(first)))
    ? first
    : (config.text('metadata.log.dir') ?? first);
}
