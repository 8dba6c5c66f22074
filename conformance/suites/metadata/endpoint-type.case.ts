import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';

export default defineCase({
  id: 'metadata/endpoint-type',
  why: 'A tool that expects a controller but connects to a broker needs an error that identifies the mistake.',
  checks: ['META-021'],
  axes: { version: { api: 'DescribeCluster', from: 1 } },

  async run({ client, expect, axis }) {
    const errorFor = async (endpointType: number) =>
      (await client.call('DescribeCluster', Number(axis.version), { endpointType })).errorCode;
    expect(
      'META-021',
      await invalidRequest('META-021', 'DescribeCluster', errorFor(2)),
      'error code for the endpoint type of controllers',
    ).isError('MISMATCHED_ENDPOINT_TYPE');
    expect(
      'META-021',
      await invalidRequest('META-021', 'DescribeCluster', errorFor(99)),
      'error code for type 99',
    ).isError('UNSUPPORTED_ENDPOINT_TYPE');
    await client.expectAlive();
  },
});
