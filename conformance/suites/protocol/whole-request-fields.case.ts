/**
 * Varies the fields that apply to a whole request, such as `validateOnly`. Each must have the same effect on
 * several topics or partitions as on each alone.
 */
import { defineCase } from '../../case.ts';
import { fieldStates } from '../../testkit/requests/field-states.ts';
import { compareFields } from './compare-fields.ts';

export default defineCase({
  id: 'protocol/whole-request-fields',
  why: 'A broker or proxy that divides a request by its entries has to pass the other fields on to each part.',
  checks: ['RSP-022'],
  axes: { request: Object.keys(fieldStates) },
  minEvidence: { comparedFields: 1 },

  run: async (context) => await compareFields(context, fieldStates[String(context.axis.request)]!),
});
