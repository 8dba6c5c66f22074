import { defineCase } from '../../case.ts';
import { firstErrorIn } from '../../testkit/cluster/no-effect.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'groups/empty-id',
  why: 'A client without group.id must get an error for the group id, not for an unknown member.',
  checks: ['GRP-047'],
  apis: { ...groupApis, OffsetDelete: 0 },

  async run(context) {
    const { client, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const { connection } = await (await findGroup(context)).member();
    const memberId = 'ktck-nobody';
    // Each API, the highest version that has this form, and the fields besides the group id.
    const requests: readonly (readonly [string, number, Tree])[] = [
      ['SyncGroup', 4, { memberId, generationId: 1, assignments: [] }],
      ['Heartbeat', 4, { memberId, generationId: 1 }],
      ['LeaveGroup', 2, { memberId }],
      ['OffsetDelete', 0, { topics: [{ name: topic, partitions: [{ partitionIndex: 0 }] }] }],
    ];
    await context.eachExample(requests, async ([api, atMost, body]) => {
      const answer = await connection.request(api, client.version(api, atMost), { groupId: '', ...body });
      expect('GRP-047', firstErrorIn(answer), `error code of ${api}`).isError('INVALID_GROUP_ID');
    });
    await client.expectAlive();
  },
});
