/** The administrative APIs that the controller decides alone. It serves them itself; brokers on other nodes forward them. */

import { type ApiDefinition, defineApi } from '../../network/requests/define-api.ts';
import { onCluster, onEach } from '../../security/authorization/access-rule.ts';
import type { AdministrativeContext } from './broker-context.ts';
import { createPartitionsHandler } from './create-partitions.ts';
import { createTopicsHandler } from './create-topics.ts';
import { deleteTopicsHandler } from './delete-topics.ts';
import { electLeadersHandler } from './elect-leaders.ts';
import { alterReassignmentsHandler, listReassignmentsHandler } from './reassignments.ts';

export const administrativeApis = (context: AdministrativeContext): readonly ApiDefinition[] => [
  defineApi('CreateTopics', onEach('Create', 'Topic'), createTopicsHandler(context)),
  defineApi('DeleteTopics', onEach('Delete', 'Topic'), deleteTopicsHandler(context)),
  defineApi('CreatePartitions', onEach('Alter', 'Topic'), createPartitionsHandler(context)),
  defineApi('ElectLeaders', onCluster('Alter'), electLeadersHandler(context)),
  defineApi('AlterPartitionReassignments', onCluster('Alter'), alterReassignmentsHandler(context)),
  defineApi('ListPartitionReassignments', onCluster('Describe'), listReassignmentsHandler(context)),
];
