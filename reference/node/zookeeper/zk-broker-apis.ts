/**
 * The APIs that a broker serves only in ZooKeeper mode, and those of its controller.
 *
 * Shape   LeaderAndIsr and UpdateMetadata wait until the settings of new topics are read: no notification
 *         tells them.
 */

import { MetadataDelta } from '../../cluster/metadata/delta.ts';
import type { ZkAdministrator } from '../../cluster/zk-controller/zk-administrator.ts';
import type { ZkController } from '../../cluster/zk-controller/zk-controller.ts';
import { zkControllerApis } from '../../cluster/zk-controller/zk-controller-apis.ts';
import { ZERO_UUID } from '../../core/base/ids.ts';
import type { ApiDefinition } from '../../network/requests/define-api.ts';
import type { Handler, Request } from '../../network/requests/handler.ts';
import { controlApis } from '../../partitions/leader-and-isr/control-apis.ts';
import type { ControlContext } from '../../partitions/leader-and-isr/control-context.ts';
import { Partition } from '../../partitions/replication/partition.ts';
import type { TokenChanges } from '../../security/authentication/stored/token-changes.ts';
import type { AclStore } from '../../security/authorization/acl-store.ts';
import { administrativeApis } from '../apis/administrative-apis.ts';
import type { BrokerContext } from '../apis/broker-context.ts';
import { SECURITY_APIS } from '../apis/security-apis.ts';
import type { StoredSettings } from './stored-settings.ts';

export interface ZkBrokerApiContext extends Pick<BrokerContext, 'image' | 'config' | 'ports' | 'security'> {
  readonly control: ControlContext;
  readonly settings: StoredSettings;
  readonly controller: ZkController;
  readonly administrator: ZkAdministrator;
  /** Absent without an authorizer. */
  readonly aclStore: AclStore | undefined;
  /** Absent without `delegation.token.secret.key`. */
  readonly tokenStore: TokenChanges | undefined;
}

export const zkBrokerApis = (context: ZkBrokerApiContext): readonly ApiDefinition[] => [
  ...controlApis(context.control).map((api) => ({ ...api, handler: withSettings(context, api) })),
  ...zkControllerApis(context.controller),
  ...administrativeApis({ ...context, controller: context.administrator, isZooKeeperMode: true }),
  ...SECURITY_APIS.flatMap((group) => group.withZooKeeper(context)),
];

/** What LeaderAndIsr and UpdateMetadata have in common. */
interface NamedPartitions {
  readonly topicStates: readonly {
    readonly topicName: string;
    readonly topicId: string;
    readonly partitionStates: readonly { readonly partitionIndex: number }[];
  }[];
  readonly ungroupedPartitionStates: readonly {
    readonly topicName: string;
    readonly partitionIndex: number;
  }[];
}

type IsNew = (control: ControlContext, topic: string, topicId: string, partition: number) => boolean;

/** Settings that are known under the name of such a topic may be those of a deleted one. */
const IS_NEW: Readonly<Record<string, IsNew>> = {
  LeaderAndIsr: ({ replicas }, topic, topicId, partition) =>
    !(replicas.find(topic, partition) instanceof Partition) || replicas.topicId(topic) !== topicId,
  UpdateMetadata: ({ cache }, topic, topicId) => cache.image.topics.get(topic)?.id !== topicId,
};

function newTopics(body: NamedPartitions, control: ControlContext, isNew: IsNew): string[] {
  const topics = new Set<string>();
  for (const { topicName, partitionIndex } of body.ungroupedPartitionStates)
    if (isNew(control, topicName, ZERO_UUID, partitionIndex)) topics.add(topicName);
  for (const { topicName, topicId, partitionStates } of body.topicStates)
    if (partitionStates.some(({ partitionIndex }) => isNew(control, topicName, topicId, partitionIndex)))
      topics.add(topicName);
  return [...topics];
}

/** @requirement STM-016 */
function withSettings({ settings, control }: ZkBrokerApiContext, { name, handler }: ApiDefinition): Handler {
  const isNew = IS_NEW[name];
  if (isNew === undefined) return handler;
  return (request: Request<never>, respond, now) => {
    const topics = newTopics(request.body, control, isNew);
    settings.read(topics, now, (then) => {
      handler(request, respond, then);
      // A log that was opened at the start has the settings of that time.
      const delta = new MetadataDelta();
      for (const topic of topics) delta.changedTopicConfigs.add(topic);
      control.queue.run((after) => void control.replicas.publish(delta, control.cache.image, after), then);
    });
  };
}
