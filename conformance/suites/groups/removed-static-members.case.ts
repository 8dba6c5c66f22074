import { type CaseContext, defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { expectRefusals, type Refusal } from '../../testkit/cluster/no-effect.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { describeGroup } from '../../testkit/groups/describe-groups.ts';

/** Prepares a stable group of two static members, and the LeaveGroup requests that it must refuse. */
async function groupOfStaticMembers(context: CaseContext) {
  const { client } = context;
  const group = await findGroup(context);
  const [staying, removed] = await group.stable({ instanceId: 'staying' }, { instanceId: 'removed' });
  const leave = async (memberId: string, groupInstanceId: string): Promise<unknown> => {
    const body = { groupId: group.id, members: [{ memberId, groupInstanceId }] };
    return asList((await client.call('LeaveGroup', body)).members)[0]?.errorCode;
  };

  const refusals: Refusal[] = [
    {
      id: 'GRP-031',
      what: 'LeaveGroup of an unknown instance id',
      error: 'UNKNOWN_MEMBER_ID',
      send: async () => await leave('', 'unknown'),
    },
    {
      id: 'GRP-031',
      what: 'LeaveGroup of a member with an unknown instance id',
      error: 'UNKNOWN_MEMBER_ID',
      send: async () => await leave(staying!.id, 'unknown'),
    },
    {
      id: 'GRP-031',
      what: 'LeaveGroup with the instance id of another member',
      error: 'FENCED_INSTANCE_ID',
      send: async () => await leave(staying!.id, 'removed'),
    },
  ];
  return { staying, removed, leave, refusals, read: async () => await describeGroup(group) };
}

export default defineCase({
  id: 'groups/removed-static-members',
  why: 'A static member does not leave when it stops. An administrator removes it when it will not come back.',
  checks: ['GRP-031'],
  apis: { ...groupApis, JoinGroup: 5, LeaveGroup: 3, DescribeGroups: 4 },

  async run(context) {
    const { expect } = context;
    const { staying, removed, leave } = await expectRefusals(context, groupOfStaticMembers);

    expect('GRP-031.1', await leave('', 'removed'), 'error code of LeaveGroup with the instance id alone')
      .isError('NONE')
      .orStop();
    await independently(
      context,
      async () => {
        expect('GRP-031', await removed!.heartbeat(), 'Heartbeat of the removed member').isError(
          'UNKNOWN_MEMBER_ID',
        );
      },
      async () => {
        expect('GRP-031.1', await staying!.heartbeat(), 'Heartbeat of the other member').isError(
          'REBALANCE_IN_PROGRESS',
        );
      },
    );
    const instances = asList((await staying!.join()).members).map(({ groupInstanceId }) => groupInstanceId);
    expect('GRP-031.1', instances, 'instance ids in the next generation', 'cluster-state').equals([
      'staying',
    ]);
  },
});
