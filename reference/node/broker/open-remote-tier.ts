/**
 * Creates the actors of tiered storage and connects them: the metadata of remote segments, copying and
 * deleting, and remote reads.
 *
 * Shape   a broker without `remote.log.storage.system.enable` has none of them.
 * Source  kafka@3.9:core/src/main/scala/kafka/server/BrokerServer.scala#createRemoteLogManager
 */
import type { BrokerToController } from '../../cluster/metadata/admin.ts';
import type { Actor, Now } from '../../core/base/actor.ts';
import { hasRemoteTier } from '../../core/config/remote-settings.ts';
import type { Sender } from '../../network/channels/channel.ts';
import { REMOTE_METADATA_TOPIC } from '../../partitions/remote-metadata/metadata-topic.ts';
import { TopicBasedMetadata } from '../../partitions/remote-metadata/topic-based-metadata.ts';
import type { ReplicaManager } from '../../partitions/replication/replica-manager.ts';
import { RemoteLogManager } from '../../partitions/tiered/remote-log-manager.ts';
import { RemoteReader } from '../../partitions/tiered/remote-reader.ts';
import { REMOTE_INDEX_CACHE } from '../../storage/log/names.ts';
import { BrokerLinks } from './broker-links.ts';
import type { NodeOptions } from './node.ts';
import { clientChannelTo, type PeerContext } from './peer-channels.ts';

export interface TierParts {
  readonly options: NodeOptions;
  readonly peers: PeerContext;
  readonly replicas: ReplicaManager;
  readonly controller: BrokerToController;
  /** To the handlers of this broker. */
  readonly toItself: Sender;
  readonly isZooKeeperMode: boolean;
}

export interface RemoteTier {
  readonly metadata: TopicBasedMetadata;
  readonly reader: RemoteReader;
  readonly actors: readonly Actor[];
  /** Gives up the calls to the remote tier, which hold files of the logs open. */
  close(): void;
}

export function openRemoteTier(parts: TierParts, now: Now): RemoteTier | undefined {
  const { options, peers, replicas, controller, toItself, isZooKeeperMode } = parts;
  const { nodeId, ports, directories } = options;
  const { image, config } = peers;
  const { remoteStore: store } = ports;
  if (store === undefined || !hasRemoteTier(config())) return undefined;
  const clientId = `${REMOTE_METADATA_TOPIC}_client_${nodeId}`;
  const link = new BrokerLinks((id) => (id === nodeId ? toItself : clientChannelTo(peers, id, clientId)));
  const metadata = new TopicBasedMetadata({ nodeId, link, ports, controller, image, config });
  const reader = new RemoteReader({
    store,
    segmentsOf: (partition) => metadata.segmentsOf(partition),
    config,
    ports,
    cacheDirectory: `${directories[0]}/${REMOTE_INDEX_CACHE}`,
  });
  const manager = new RemoteLogManager(
    { nodeId, replicas, store, metadata, reader, config, ports, isZooKeeperMode },
    now,
  );
  return {
    metadata,
    reader,
    actors: [metadata, manager, reader],
    close() {
      manager.close();
      reader.close();
    },
  };
}
