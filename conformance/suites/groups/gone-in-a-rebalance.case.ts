import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { findGroup, type Group, groupApis } from '../../testkit/groups/classic-group.ts';
import type { Member } from '../../testkit/groups/classic-member.ts';
import { encodeSubscription, type MemberOptions } from '../../testkit/groups/classic-requests.ts';
import { shortSessionMs } from '../../testkit/groups/heartbeats.ts';

const long = { sessionTimeoutMs: 300_000, rebalanceTimeoutMs: 300_000 };
const short = { ...long, sessionTimeoutMs: shortSessionMs };
/** Far more than the short session, and far less than the rebalance timeout. */
const patienceMs = 40_000;
const changedProtocols = [{ name: 'range', metadata: encodeSubscription('changed') }];

export default defineCase({
  id: 'groups/gone-in-a-rebalance',
  why: 'Consumers often stop or crash while a group rebalances, because all of them are being restarted.',
  checks: ['GRP-038', 'GRP-040'],
  apis: { ...groupApis, JoinGroup: 1, DescribeGroups: 0 },

  async run(context) {
    // A rebalance must stop waiting for a member that leaves, or whose session expires. A member that is
    // silent between JoinGroup and SyncGroup must be removed too.
    const { client, expect } = context;
    const memberIds = async (group: Group): Promise<unknown[]> =>
      asList((await group.describe()).members).map(({ memberId }) => memberId);
    /** A group in which the first member has joined again, and waits for the other member. */
    const waitingFor = async (name: string, options: MemberOptions): Promise<[Member, Member]> => {
      const members = await (await findGroup(context, name)).stable(long, options);
      const [staying, other] = members as [Member, Member];
      // An unchanged JoinGroup starts a rebalance only if the leader sends it.
      if (staying.joined.leader !== staying.id) staying.options = { ...long, protocols: changedProtocols };
      await staying.sendJoin();
      if ((await other.heartbeatUntilError()) === NONE)
        context.untestable('the JoinGroup of a member does not start a rebalance (GRP-005)');
      return [staying, other];
    };
    const expectAlone = async (leader: Member, what: string): Promise<void> => {
      const joined = await leader.poll(patienceMs);
      await client.expectAlive();
      const ids = asList(joined?.members).map(({ memberId }) => memberId);
      expect('GRP-038', [joined?.errorCode, ids], `error code and members of JoinGroup after ${what}`, {
        compares: ['error', 'cluster-state'],
        api: 'JoinGroup',
      })
        .equals([0, [leader.id]])
        .orStop();
    };

    const [staying, leaving] = await waitingFor('leaves', long);
    await leaving.mustLeave();
    await expectAlone(staying, 'the other member has left');

    const kinds: [string, MemberOptions][] = [['dynamic', short]];
    if (client.version('JoinGroup') >= 5) kinds.push(['static', { ...short, instanceId: 'silent' }]);
    const histories = [];
    for (const [kind, options] of kinds) {
      const [waiting, silent] = await waitingFor(`${kind}-joining`, options);
      const group = await findGroup(context, `${kind}-joined`);
      const unsynced = await group.member(options);
      await group.gather([await group.member(long), unsynced]);
      histories.push({ kind, waiting, silent, group, unsynced });
    }
    await context.eachRequiredExample(histories, async ({ kind, waiting, silent, group, unsynced }) => {
      const isMember = await client.eventually(
        async () => (await memberIds(group)).includes(unsynced.id),
        (found) => !found,
      );
      expect('GRP-040', isMember, `a ${kind} member that is silent after JoinGroup stays`).equals(false);
      await expectAlone(waiting, `the session of a ${kind} member has ended`);
      expect(
        'GRP-040',
        await silent.heartbeat(),
        `Heartbeat of the ${kind} member that did not join`,
      ).isError('UNKNOWN_MEMBER_ID');
    });
  },
});
