import { defineCase } from '../../case.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';

export default defineCase({
  id: 'groups/leaving',
  why: 'A consumer that shuts down cleanly releases its partitions at once.',
  checks: ['GRP-016'],
  apis: groupApis,
  axes: { version: { api: 'LeaveGroup' } },
  minEvidence: { left: 1 },

  async run(context) {
    // LeaveGroup of an unknown member returns UNKNOWN_MEMBER_ID (25) and changes nothing. That of a member
    // removes it, and starts a rebalance.
    const { expect, evidence, axis } = context;
    const version = Number(axis.version);
    // The first checks need no second member.
    let group = await findGroup(context, 'alone');
    const [alone] = await group.stable({});
    const leave = async (...ids: readonly string[]): Promise<readonly unknown[]> => {
      const members = ids.map((memberId) => ({ memberId }));
      const body = version >= 3 ? { members } : { memberId: ids[0]! };
      const answer = await context.client.call('LeaveGroup', version, { groupId: group.id, ...body });
      if (version < 3) return [answer.errorCode];
      return ids.map((id) => answer.members!.find(({ memberId }) => memberId === id)?.errorCode);
    };
    await independently(context, async () => {
      expect('GRP-016.2', await leave('ktck-nobody'), 'LeaveGroup of an unknown member', 'error').equals([
        25,
      ]);
      expect('GRP-016.1', await alone!.heartbeat(), 'Heartbeat after it').isError('NONE');
    });

    group = await findGroup(context);
    const [a, b, c] = await group.stable({}, {}, {});
    if (version >= 3)
      expect(
        'GRP-016.2',
        await leave('ktck-nobody', b!.id, c!.id),
        'LeaveGroup of three members',
        'error',
      ).equals([25, 0, 0]);
    else expect('GRP-016.1', await leave(b!.id), 'LeaveGroup of a member', 'error').equals([0]);
    await independently(
      context,
      async () => {
        expect('GRP-016.1', await a!.heartbeat(), 'Heartbeat of another member').isError(
          'REBALANCE_IN_PROGRESS',
        );
      },
      async () => {
        expect('GRP-016', await b!.heartbeat(), 'Heartbeat of the one that left').isError(
          'UNKNOWN_MEMBER_ID',
        );
      },
    );
    evidence('left');
  },
});
