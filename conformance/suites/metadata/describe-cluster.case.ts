import type { MetadataResponse } from '../../../spec/protocol/generated/message-types.ts';
import { defineCase } from '../../case.ts';
import { brokersOf } from '../../testkit/cluster/metadata.ts';

export default defineCase({
  id: 'metadata/describe-cluster',
  why: 'Admin clients find the brokers with DescribeCluster if a broker advertises it.',
  checks: ['META-020'],
  apis: { Metadata: 2 },
  axes: { version: { api: 'DescribeCluster' } },

  async run({ client, expect, axis }) {
    const metadata = await client.call('Metadata', client.version('Metadata', 12), { topics: [] });
    const described = await client.call('DescribeCluster', Number(axis.version), {});
    expect('META-020.1', described.errorCode, 'error code').isError('NONE').orStop();
    expect('META-020.1', described.clusterId, 'cluster id').equals(metadata.clusterId);
    const rows = described.brokers.map((one) => ({ ...one, nodeId: one.brokerId! }));
    const addresses = (body: Pick<MetadataResponse, 'brokers'>) =>
      brokersOf(body).map(({ nodeId, host, port, rack }) => [nodeId, host, port, rack]);
    expect('META-020.1', addresses({ brokers: rows }), 'brokers', 'cluster-state').equals(
      addresses(metadata),
    );
    const fenced = rows.filter(({ isFenced }) => isFenced).map(({ nodeId }) => nodeId);
    expect('META-020.1', fenced, 'fenced brokers', 'cluster-state').equals([]);
    expect('META-020.2', described.controllerId, 'controller id', 'cluster-state').oneOf([
      -1,
      ...rows.map(({ nodeId }) => nodeId),
    ]);
  },
});
