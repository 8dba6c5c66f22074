import { defineCase } from '../../case.ts';
import { inEachVersion } from './response-fields.ts';

export default defineCase({
  id: 'protocol/fields-repeated-options',
  why: 'A client compares these fields with its request to see whether the broker has understood it.',
  checks: ['RSP-020'],
  apis: { DescribeCluster: 1 },

  async run(context) {
    await inEachVersion(context, 'RSP-020', 'DescribeCluster', { body: {}, expected: { endpointType: [1] } });
    if (context.client.versions('AlterPartitionReassignments'))
      await inEachVersion(context, 'RSP-020', 'AlterPartitionReassignments', {
        body: { timeoutMs: 30_000, topics: [] },
        expected: { allowReplicationFactorChange: [true] },
      });
  },
});
