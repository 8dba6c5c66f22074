/** The administrative APIs that the controller decides alone. It serves them itself; brokers on other nodes forward them. */
import { type ApiDefinition, defineApi } from '../../network/requests/define-api.ts';
import type { AdministrativeContext } from './broker-context.ts';
import { createPartitionsHandler } from './create-partitions.ts';
import { createTopicsHandler } from './create-topics.ts';
import { deleteTopicsHandler } from './delete-topics.ts';
import { electLeadersHandler } from './elect-leaders.ts';
import { alterReassignmentsHandler, listReassignmentsHandler } from './reassignments.ts';

export const administrativeApis = (context: AdministrativeContext): readonly ApiDefinition[] => [
  defineApi('CreateTopics', createTopicsHandler(context)),
  defineApi('DeleteTopics', deleteTopicsHandler(context)),
  defineApi('CreatePartitions', createPartitionsHandler(context)),
  defineApi('ElectLeaders', electLeadersHandler(context)),
  defineApi('AlterPartitionReassignments', alterReassignmentsHandler(context)),
  defineApi('ListPartitionReassignments', listReassignmentsHandler(context)),
];
