/**
 * Brokers, topics, partitions and settings as ZooKeeper has them, and the check that no former controller has
 * written them.
 *
 * Units   the partition epoch is the sum of the versions of both znodes of a partition: that of its topic has
 *         the replicas.
 * Errors  `Violation`.
 */
import { type BrokerImage, type MetadataImage, MutableImage } from '../../cluster/metadata/image.ts';
import { BROKER_RESOURCE, TOPIC_RESOURCE } from '../../cluster/metadata/records.ts';
import { leaderEpoch, partitionEpoch } from '../../core/base/ids.ts';
import type { ZkDatabase } from '../../zookeeper/tree/zk-database.ts';
import type { Znode } from '../../zookeeper/tree/znodes.ts';
import { decodeConfig } from '../../zookeeper/znodes/config.ts';
import { decodeControllerEpoch } from '../../zookeeper/znodes/controller.ts';
import {
  BROKER_IDS_PATH,
  brokerPath,
  CONTROLLER_EPOCH_PATH,
  configPath,
  DEFAULT_ENTITY,
  partitionStatePath,
  TOPICS_PATH,
  topicPath,
} from '../../zookeeper/znodes/paths.ts';
import {
  decodePartitionState,
  decodeTopic,
  type StoredPartitionState,
} from '../../zookeeper/znodes/topic.ts';
import { Violation } from '../violation.ts';

export class ZnodeImage {
  #zxid = 0;

  /** `undefined` if nothing has been written since the last call. */
  changed({ lastZxid, znodes }: ZkDatabase): MetadataImage | undefined {
    if (lastZxid === this.#zxid) return undefined;
    this.#zxid = lastZxid;
    const image = new MutableImage();
    for (const id of znodes.get(BROKER_IDS_PATH)?.children ?? [])
      image.brokers.set(Number(id), brokerOf(Number(id), znodes.get(brokerPath(Number(id)))!));
    const elected = znodes.get(CONTROLLER_EPOCH_PATH);
    for (const name of znodes.get(TOPICS_PATH)?.children ?? []) {
      const znode = znodes.get(topicPath(name))!;
      const { topicId: id, partitions } = decodeTopic(znode.data ?? new Uint8Array(0)) ?? {};
      if (id === undefined || partitions === undefined) continue;
      const topic = { name, id, partitions: new Map() };
      image.topics.set(name, topic);
      image.topicsById.set(id, topic);
      for (const [partition, assignment] of partitions) {
        const stored = znodes.get(partitionStatePath(name, partition));
        const state = stored && decodePartitionState(stored.data ?? new Uint8Array(0));
        if (stored === undefined || state === undefined) continue;
        checkWriter(`${name}-${partition}`, state, stored, elected!);
        topic.partitions.set(partition, {
          ...assignment,
          partition,
          isr: state.isr,
          leader: state.leader,
          directories: [],
          leaderEpoch: leaderEpoch(state.leaderEpoch),
          partitionEpoch: partitionEpoch(stored.version + znode.version),
        });
      }
    }
    readSettings(image, znodes);
    return image;
  }
}

function readSettings({ configs }: MutableImage, znodes: ZkDatabase['znodes']): void {
  for (const [type, resourceType] of [
    ['topics', TOPIC_RESOURCE],
    ['brokers', BROKER_RESOURCE],
  ] as const)
    for (const name of znodes.get(`/config/${type}`)?.children ?? []) {
      const settings = decodeConfig(znodes.get(configPath(type, name))!.data ?? new Uint8Array(0));
      if (settings !== undefined)
        configs.set(`${resourceType}:${name === DEFAULT_ENTITY ? '' : name}`, settings);
    }
}

const brokerOf = (id: number, { czxid: epoch }: Znode): BrokerImage => ({
  id,
  epoch,
  incarnationId: '',
  endPoints: [],
  rack: null,
  logDirs: [],
  fenced: false,
  inControlledShutdown: false,
});

/** Whatever is written after an election is written by the elected controller. */
function checkWriter(
  name: string,
  { controllerEpoch }: StoredPartitionState,
  stored: Znode,
  elected: Znode,
): void {
  const epoch = decodeControllerEpoch(elected.data ?? new Uint8Array(0));
  if (stored.mzxid > elected.mzxid && controllerEpoch !== epoch)
    throw new Violation(
      `the controller of epoch ${controllerEpoch} has written the state of ${name} after the election of epoch ${epoch}`,
    );
}
