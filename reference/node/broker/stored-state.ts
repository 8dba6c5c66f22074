/**
 * Stored state that this broker cannot honour: with it the node would open access to the cluster, or damage
 * its data.
 *
 * Shape   functions that only read. A node calls them before it changes any file.
 * Errors  a refusal to start is a value.
 * Source  OURS
 */

import type { MetadataImage } from '../../cluster/metadata/image.ts';
import { keptOfType } from '../../cluster/metadata/kept-records.ts';
import { BROKER_RESOURCE, TOPIC_RESOURCE } from '../../cluster/metadata/records.ts';
import { metadataLogIn, previewLog } from '../../cluster/quorum/preview-log.ts';
import { AUTHORIZER_CLASSES, authorizerSettings } from '../../core/config/authorizer-settings.ts';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import { securesListener } from '../../core/config/listener-settings.ts';
import { hasRemoteTier } from '../../core/config/remote-settings.ts';
import { storedValue } from '../../core/config/topic-config.ts';
import type { Disk } from '../../core/ports/disk.ts';
import { REMOTE_METADATA_TOPIC } from '../../partitions/remote-metadata/metadata-topic.ts';
import type { Refused } from '../../storage/directories/claimed-directories.ts';
import { readMetaProperties } from '../../storage/directories/meta-properties.ts';
import { supportedFeatures, supportedLevels } from '../apis/broker-context.ts';
import { peek } from './identity.ts';
import type { NodePorts } from './node.ts';

export interface StoredPlace {
  readonly ports: Pick<NodePorts, 'disk' | 'digest' | 'compression'>;
  readonly config: BrokerConfig;
  /** With it the stored settings of this broker are checked, too. */
  readonly nodeId?: number;
  /**
   * The node is a controller and a broker that registers, so its own log decides whether the broker is
   * accepted. With it the features of the cluster are checked, too.
   */
  readonly isCombined?: boolean;
  /** All of the node, that of the metadata log among them. */
  readonly directories: readonly string[];
}

/** A broker has one of them, or the cluster has the topic, as soon as it runs with tiered storage. */
const REMOTE_FOLDER = /^(remote-log-index-cache|__remote_log_metadata-\d+)$/;

/** Why a node in KRaft mode must not open these directories. */
export function checkStoredState(place: StoredPlace, metadataDirectory: string): Refused | undefined {
  const { ports, directories } = place;
  const { disk } = ports;
  if (peek(() => disk.exists(metadataLogIn(metadataDirectory))) !== false)
    return checkStoredMetadata(previewLog(ports, metadataDirectory).image, place);
  // A broker that migrates has a metadata log before it changes its mode.
  const ofZooKeeper = directories.find((path) => peek(() => readMetaProperties(disk, path))?.version === 0);
  if (ofZooKeeper === undefined) return undefined;
  return {
    refused: `${ofZooKeeper} belongs to a broker in ZooKeeper mode, and KRaft mode would know none of its topics. Start it with --mode zk, or migrate the cluster`,
  };
}

/** Why no node may serve a cluster with these metadata. */
export const checkStoredMetadata = (image: MetadataImage, place: StoredPlace): Refused | undefined =>
  checkAcls(image, place) ??
  checkListeners(image, place) ??
  checkTieredTopics(image, place) ??
  checkFeatures(image, place);

/** The controller would refuse the broker, but only after it has written to the metadata log. */
function checkFeatures(
  { features }: MetadataImage,
  { config, isCombined }: StoredPlace,
): Refused | undefined {
  if (!isCombined) return undefined;
  const supported = supportedLevels(supportedFeatures(config.layers.release));
  const lacking = [...features].filter(([name, level]) => {
    const range = supported.get(name);
    return range === undefined || level < range.min || level > range.max;
  });
  if (lacking.length === 0) return undefined;
  return {
    refused: `the cluster has ${lacking.map((pair) => pair.join('=')).join(' and ')}, which the reference does not support as a broker of a quorum. Lower or disable each with kafka-features.sh while Apache Kafka runs, or start a single node with --data and no properties file`,
  };
}

function checkAcls({ kept }: MetadataImage, { config }: StoredPlace): Refused | undefined {
  if (authorizerSettings(config) !== undefined) return undefined;
  const [acl] = keptOfType(kept, 'AccessControlEntryRecord');
  return acl && unenforcedAcls('the metadata log', AUTHORIZER_CLASSES.kraft);
}

/** Apache Kafka would start, and serve everybody. */
export const unenforcedAcls = (place: string, authorizer: string): Refused => ({
  refused: `the cluster has ACLs in ${place}, which this node would not enforce. Start it with authorizer.class.name=${authorizer} and the super.users of the cluster`,
});

/** Apache Kafka takes these settings before those of its file, for example to ask for certificates. */
function checkListeners(image: MetadataImage, { config, nodeId }: StoredPlace): Refused | undefined {
  const names = ['', String(nodeId)].flatMap((broker) => [...image.configOf(BROKER_RESOURCE, broker).keys()]);
  const name = names.find((one) => securesListener(one, config));
  if (name === undefined) return undefined;
  return {
    refused: `the cluster has stored the setting ${name}, which the reference reads only from its properties file. Delete it with Apache Kafka, and write it into the file`,
  };
}

/**
 * Without the remote tier a broker would take the local start of a log for its start, and remove the leader
 * epochs before it.
 */
function checkTieredTopics(
  image: MetadataImage,
  { ports, config, directories }: StoredPlace,
): Refused | undefined {
  if (hasRemoteTier(config)) return undefined;
  const prefix = `${TOPIC_RESOURCE}:`;
  const [resource] =
    [...image.configs].find(
      ([name, settings]) =>
        name.startsWith(prefix) && storedValue(settings, 'remote.storage.enable', config) === true,
    ) ?? [];
  if (resource === undefined) return undefined;
  // The setting alone may be from an earlier release of the reference, which copied nothing.
  const hasRemoteLog =
    image.topics.has(REMOTE_METADATA_TOPIC) || directories.some((path) => hasRemoteFolder(ports.disk, path));
  if (!hasRemoteLog) return undefined;
  return {
    refused: `the topic ${resource.slice(prefix.length)} uses tiered storage, and without its remote tier the remote segments would be lost. Name the tier with --remote, or with the settings remote.log.storage.system.enable and rsm.config.dir`,
  };
}

const hasRemoteFolder = (disk: Disk, directory: string): boolean =>
  peek(() => disk.list(directory))?.some(({ name }) => REMOTE_FOLDER.test(name)) === true;
