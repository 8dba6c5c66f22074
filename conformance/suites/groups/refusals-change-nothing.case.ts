import { defineCase } from '../../case.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { expectNoEffect, type Refusal } from '../../testkit/cluster/no-effect.ts';
import { bytes, findGroup, groupApis, type MemberOptions } from '../../testkit/groups/classic-member.ts';
import { describeSorted } from '../../testkit/groups/describe-groups.ts';

const nobody = 'ktck-nobody';

export default defineCase({
  id: 'groups/refusals-change-nothing',
  why: 'A misconfigured or former consumer must not start a rebalance of a group that works.',
  checks: ['GRP-030'],
  apis: { ...groupApis, DescribeGroups: 0 },

  async run(context) {
    const { expect } = context;
    const group = await findGroup(context);
    const members = await group.stable({}, {});
    const leader = members.find(({ id, joined }) => joined.leader === id) ?? members[0]!;
    const joinAs = async (memberId: string, options: MemberOptions, into = group): Promise<unknown> => {
      const member = await into.member(options);
      member.id = memberId;
      return (await member.join()).errorCode;
    };
    const other = { [leader.id]: bytes('other') };
    const protocols = [{ name: 'other', metadata: bytes('') }];
    const refusals: Omit<Refusal, 'id'>[] = [
      {
        what: 'JoinGroup with an unknown member id',
        error: 'UNKNOWN_MEMBER_ID',
        send: async () => await joinAs(nobody, {}),
      },
      {
        what: 'JoinGroup with another protocol',
        error: 'INCONSISTENT_GROUP_PROTOCOL',
        send: async () => await joinAs('', { protocols }),
      },
      {
        what: 'JoinGroup of the leader with another protocol',
        error: 'INCONSISTENT_GROUP_PROTOCOL',
        send: async () => await joinAs(leader.id, { protocols }),
      },
      {
        what: 'JoinGroup of the leader with a session timeout of 1 ms',
        error: 'INVALID_SESSION_TIMEOUT',
        send: async () => await joinAs(leader.id, { sessionTimeoutMs: 1 }),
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
    const withId = (refusal: Omit<Refusal, 'id'>): Refusal => ({ id: 'GRP-030', ...refusal });
    const refuseInStableGroup = (): Promise<void> =>
      expectNoEffect(context, async () => await describeSorted(group), refusals.map(withId));

    const unknown = await findGroup(context, 'unknown');
    const unknownMember = await unknown.member();
    Object.assign(unknownMember, { id: nobody, generation: 1, joined: leader.joined });
    const error = 'UNKNOWN_MEMBER_ID';
    const ofUnknown: Omit<Refusal, 'id'>[] = [
      {
        what: 'JoinGroup with a member id for an unknown group',
        error,
        send: async () => await joinAs(nobody, {}, unknown),
      },
      {
        what: 'JoinGroup with a session timeout of 1 ms for an unknown group',
        error: 'INVALID_SESSION_TIMEOUT',
        send: async () => await joinAs('', { sessionTimeoutMs: 1 }, unknown),
      },
      {
        what: 'SyncGroup for an unknown group',
        error,
        send: async () => (await unknownMember.sync()).errorCode,
      },
      { what: 'Heartbeat for an unknown group', error, send: async () => await unknownMember.heartbeat() },
      { what: 'LeaveGroup for an unknown group', error, send: async () => await unknownMember.leave() },
    ];
    const refuseInUnknownGroup = (): Promise<void> =>
      expectNoEffect(context, async () => (await unknown.describe()).groupState, ofUnknown.map(withId));

    await independently(context, refuseInStableGroup, refuseInUnknownGroup);
    expect('GRP-030.2', await leader.heartbeat(), 'error code of the final Heartbeat').isError('NONE');
  },
});
