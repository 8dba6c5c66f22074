import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'protocol/fields-coordinator',
  why: 'Up to version 3 FindCoordinator has different address fields than later versions, and many clients still use them.',
  checks: ['TOP-026'],
  axes: { version: { api: 'FindCoordinator', to: 3 } },

  async run({ client, expect, axis, topicName }) {
    const found = await client.eventually(
      async () => await client.call('FindCoordinator', Number(axis.version), { key: topicName('group') }),
      ({ errorCode }) => errorCode === NONE,
    );
    if (found.errorCode !== NONE) {
      expect('TOP-026', found.errorCode, 'error code').isError('COORDINATOR_NOT_AVAILABLE');
      return;
    }
    const { brokers } = await client.call('Metadata', client.version('Metadata', 12), { topics: [] });
    const addressOf = ({ nodeId, host, port }: Tree): string => `${nodeId} at ${host}:${port}`;
    expect('TOP-026.1', addressOf(found), 'the coordinator', 'cluster-state').oneOf(brokers.map(addressOf));
  },
});
