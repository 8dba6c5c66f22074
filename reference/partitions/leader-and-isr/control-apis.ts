/** The APIs by which the controller of ZooKeeper mode directs a broker. */

import { type ApiDefinition, defineApi } from '../../network/requests/define-api.ts';
import { BETWEEN_NODES } from '../../security/authorization/access-rule.ts';
import type { ControlContext } from './control-context.ts';
import { leaderAndIsrHandler } from './leader-and-isr.ts';
import { stopReplicaHandler } from './stop-replica.ts';
import { updateMetadataHandler } from './update-metadata.ts';

export const controlApis = (context: ControlContext): readonly ApiDefinition[] => [
  defineApi('LeaderAndIsr', BETWEEN_NODES, leaderAndIsrHandler(context)),
  defineApi('StopReplica', BETWEEN_NODES, stopReplicaHandler(context)),
  defineApi('UpdateMetadata', BETWEEN_NODES, updateMetadataHandler(context)),
];
