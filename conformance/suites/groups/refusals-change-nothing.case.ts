import { type CaseContext, defineCase } from '../../case.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { expectRefusals, type Refusal } from '../../testkit/cluster/no-effect.ts';
import { findGroup, type Group, groupApis } from '../../testkit/groups/classic-group.ts';
import { encodeText, type MemberOptions } from '../../testkit/groups/classic-requests.ts';
import { describeGroup } from '../../testkit/groups/describe-groups.ts';

const nobody = 'ktck-nobody';

/** Sends JoinGroup with this member id, and returns its error code. */
async function join(group: Group, memberId: string, options: MemberOptions): Promise<unknown> {
  const member = await group.member(options);
  member.id = memberId;
  return (await member.join()).errorCode;
}

const withId = (refusal: Omit<Refusal, 'id'>): Refusal => ({ id: 'GRP-030', ...refusal });

/** Prepares a stable group of two members, and the requests that it must refuse. */
async function stableGroup(context: CaseContext) {
  const group = await findGroup(context);
  const members = await group.stable({}, {});
  const leader = members.find(({ id, joined }) => joined.leader === id) ?? members[0]!;
  const other = { [leader.id]: encodeText('other') };
  const protocols = [{ name: 'other', metadata: encodeText('') }];
  const refusals: Omit<Refusal, 'id'>[] = [
    {
      what: 'JoinGroup with an unknown member id',
      error: 'UNKNOWN_MEMBER_ID',
      send: async () => await join(group, nobody, {}),
    },
    {
      what: 'JoinGroup with another protocol',
      error: 'INCONSISTENT_GROUP_PROTOCOL',
      send: async () => await join(group, '', { protocols }),
    },
    {
      what: 'JoinGroup of the leader with another protocol',
      error: 'INCONSISTENT_GROUP_PROTOCOL',
      send: async () => await join(group, leader.id, { protocols }),
    },
    {
      what: 'JoinGroup of the leader with a session timeout of 1 ms',
      error: 'INVALID_SESSION_TIMEOUT',
      send: async () => await join(group, leader.id, { sessionTimeoutMs: 1 }),
    },
    {
      what: 'SyncGroup of the leader for the next generation',
      error: 'ILLEGAL_GENERATION',
      send: async () => (await leader.sync(other, { generationId: leader.generation + 1 })).errorCode,
    },
    {
      what: 'SyncGroup with an unknown member id',
      error: 'UNKNOWN_MEMBER_ID',
      send: async () => (await leader.sync(other, { memberId: nobody })).errorCode,
    },
    {
      what: 'Heartbeat for the next generation',
      error: 'ILLEGAL_GENERATION',
      send: async () => await leader.heartbeat({ generationId: leader.generation + 1 }),
    },
  ];
  return { leader, refusals: refusals.map(withId), read: async () => await describeGroup(group) };
}

/** Prepares the requests that must not create a group. */
async function unknownGroup(context: CaseContext) {
  const group = await findGroup(context, 'unknown');
  const unknownMember = await group.member();
  Object.assign(unknownMember, {
    id: nobody,
    generation: 1,
    joined: { protocolType: 'consumer', protocolName: 'range' },
  });
  const error = 'UNKNOWN_MEMBER_ID';
  const refusals: Omit<Refusal, 'id'>[] = [
    {
      what: 'JoinGroup with a member id for an unknown group',
      error,
      send: async () => await join(group, nobody, {}),
    },
    {
      what: 'JoinGroup with a session timeout of 1 ms for an unknown group',
      error: 'INVALID_SESSION_TIMEOUT',
      send: async () => await join(group, '', { sessionTimeoutMs: 1 }),
    },
    {
      what: 'SyncGroup for an unknown group',
      error,
      send: async () => (await unknownMember.sync()).errorCode,
    },
    { what: 'Heartbeat for an unknown group', error, send: async () => await unknownMember.heartbeat() },
    { what: 'LeaveGroup for an unknown group', error, send: async () => await unknownMember.leave() },
  ];
  return { refusals: refusals.map(withId), read: async () => (await group.describe()).groupState };
}

export default defineCase({
  id: 'groups/refusals-change-nothing',
  why: 'A misconfigured or former consumer must not start a rebalance of a group that works.',
  checks: ['GRP-030'],
  apis: { ...groupApis, DescribeGroups: 0 },

  async run(context) {
    const { expect } = context;
    const refuseInStableGroup = async (): Promise<void> => {
      const { leader } = await expectRefusals(context, stableGroup);
      expect('GRP-030.2', await leader.heartbeat(), 'error code of the final Heartbeat').isError('NONE');
    };
    await independently(context, () => expectRefusals(context, unknownGroup), refuseInStableGroup);
  },
});
