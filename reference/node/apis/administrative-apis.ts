/**
 * The administrative APIs that the controller decides alone. It serves them itself; brokers on other nodes
 * forward them.
 */

import { type ApiDefinition, defineApi } from '../../network/requests/define-api.ts';
import { onCluster, onEach } from '../../security/authorization/access-rule.ts';
import { MutationQuotas } from '../../security/quotas/mutation-quotas.ts';
import type { AdministrativeContext } from './broker-context.ts';
import { createPartitionsHandler } from './create-partitions.ts';
import { createTopicsHandler } from './create-topics.ts';
import { deleteTopicsHandler } from './delete-topics.ts';
import { electLeadersHandler } from './elect-leaders.ts';
import { alterReassignmentsHandler, listReassignmentsHandler } from './reassignments.ts';

export function administrativeApis(context: AdministrativeContext): readonly ApiDefinition[] {
  const quotas = new MutationQuotas(() => context.image().quotas, context.config());
  return [
    defineApi('CreateTopics', onEach('Create', 'Topic'), createTopicsHandler(context, quotas)),
    defineApi('DeleteTopics', onEach('Delete', 'Topic'), deleteTopicsHandler(context, quotas)),
    defineApi('CreatePartitions', onEach('Alter', 'Topic'), createPartitionsHandler(context, quotas)),
    defineApi('ElectLeaders', onCluster('Alter'), electLeadersHandler(context)),
    defineApi('AlterPartitionReassignments', onCluster('Alter'), alterReassignmentsHandler(context)),
    defineApi('ListPartitionReassignments', onCluster('Describe'), listReassignmentsHandler(context)),
  ];
}
