import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { firstErrorIn } from '../../testkit/cluster/no-effect.ts';

const shareKeyType = 2;

export default defineCase({
  id: 'groups/share-key',
  why: 'A client retries forever if a coordinator that cannot exist is reported as not available.',
  checks: ['TOP-027'],
  axes: { version: { api: 'FindCoordinator', from: 1, to: 5 } },

  async run({ client, expect, axis, topicName }) {
    const version = Number(axis.version);
    // The key of a share coordinator is a group, a topic id and a partition. Its key type needs version 6.
    const key = `${topicName('group')}:AAAAAAAAAAAAAAAAAAAAAg:0`;
    const asked = version >= 4 ? { coordinatorKeys: [key] } : { key };
    const answer = await invalidRequest(
      'TOP-027',
      'FindCoordinator',
      client.call('FindCoordinator', version, { ...asked, keyType: shareKeyType }),
    );
    expect('TOP-027', firstErrorIn(answer), 'error code of key type 2 before version 6').isError(
      'INVALID_REQUEST',
    );
    await client.expectAlive();
  },
});
