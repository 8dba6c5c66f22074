import { defineCase } from '../../case.ts';
import { inEachVersion } from './response-fields.ts';

export default defineCase({
  id: 'protocol/fields-repeated-options',
  why: 'A client compares these fields with its request to check that the broker interpreted it correctly.',
  checks: ['RSP-020'],
  apis: { DescribeCluster: 1 },

  async run(context) {
    // These responses repeat an option of the request: the endpoint type (1 for brokers), and whether the
    // replication factor may change.
    await inEachVersion(context, 'RSP-020', 'DescribeCluster', { body: {}, expected: { endpointType: [1] } });
    if (!context.client.versions('AlterPartitionReassignments')) return;
    // Apache Kafka answers a request without topics with the default.
    const topics = [
      { name: context.topicName('missing'), partitions: [{ partitionIndex: 0, replicas: null }] },
    ];
    await context.eachExample([true, false], async (allowReplicationFactorChange) => {
      await inEachVersion(context, 'RSP-020', 'AlterPartitionReassignments', {
        body: { timeoutMs: 30_000, allowReplicationFactorChange, topics },
        expected: { allowReplicationFactorChange: [allowReplicationFactorChange] },
      });
    });
  },
});
