/**
 * Varies the fields that apply to a whole request, for the APIs that need several replicas. Each field must
 * have the same effect on several partitions as on each alone.
 */
import { defineCase } from '../../case.ts';
import { replicaFieldStates } from '../../testkit/requests/replica-field-states.ts';
import { compareFields } from './compare-fields.ts';

export default defineCase({
  id: 'protocol/whole-request-fields-with-replicas',
  why: 'Tools elect leaders and move replicas for many partitions at once, and their options must hold for each.',
  checks: ['RSP-022'],
  nodes: 2,
  apis: { AlterPartitionReassignments: 0 },
  axes: { request: Object.keys(replicaFieldStates) },
  minEvidence: { comparedFields: 1 },

  run: async (context) => await compareFields(context, replicaFieldStates[String(context.axis.request)]!),
});
