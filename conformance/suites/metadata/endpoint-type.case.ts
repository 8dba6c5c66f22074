import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';

export default defineCase({
  id: 'metadata/endpoint-type',
  why: 'A tool that expects a controller but connects to a broker needs an error that identifies the mistake.',
  checks: ['META-021'],
  axes: { version: { api: 'DescribeCluster', from: 1 } },

  async run({ client, expect, axis, eachExample }) {
    const refusals = [
      [2, 'the endpoint type of controllers', 'MISMATCHED_ENDPOINT_TYPE'],
      [99, 'type 99', 'UNSUPPORTED_ENDPOINT_TYPE'],
    ] as const;
    await eachExample(refusals, async ([endpointType, what, error]) => {
      const response = client.call('DescribeCluster', Number(axis.version), { endpointType });
      const { errorCode } = await invalidRequest('META-021', 'DescribeCluster', response);
      expect('META-021', errorCode, `error code for ${what}`).isError(error);
    });
    await client.expectAlive();
  },
});
