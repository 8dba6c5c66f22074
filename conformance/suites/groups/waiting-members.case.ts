import { defineCase } from '../../case.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { decodeText } from '../../testkit/groups/classic-member.ts';
import { encodeText } from '../../testkit/groups/classic-requests.ts';
import { beyondSessionMs, heartbeatFor, shortSessionMs } from '../../testkit/groups/heartbeats.ts';

export default defineCase({
  id: 'groups/waiting-members',
  why: 'A consumer sends no heartbeats while it waits for a slower one, which can take minutes.',
  checks: ['GRP-028', 'GRP-007'],
  apis: { ...groupApis, JoinGroup: 1 },

  async run(context) {
    // Members wait in JoinGroup, and then in SyncGroup, for longer than their session timeout. They must not
    // expire meanwhile, but only when they stay silent afterwards.
    const { expect } = context;
    const group = await findGroup(context);
    const [slow, quick] = await group.stable({}, { sessionTimeoutMs: shortSessionMs });
    const newcomer = await group.member({ sessionTimeoutMs: shortSessionMs });
    await newcomer.sendJoin();
    await quick!.heartbeatUntilError();
    await quick!.sendJoin();
    await heartbeatFor(context, beyondSessionMs, [slow!]);
    await slow!.sendJoin();
    const members = [slow!, quick!, newcomer];
    for (const member of members) {
      const { errorCode } = await member.receiveJoin();
      expect('GRP-028', errorCode, 'error code of a JoinGroup that waited beyond the session timeout')
        .isError('NONE')
        .orStop();
    }

    const leader = members.find(({ id, joined }) => joined.leader === id) ?? slow!;
    const followers = members.filter((member) => member !== leader);
    for (const follower of followers) await follower.sendSync();
    await group.requireWaitingSync(followers[0]!);
    await heartbeatFor(context, beyondSessionMs, [leader]);
    const assignments = Object.fromEntries(members.map(({ id }) => [id, encodeText('late')]));
    await leader.sync(assignments); // If a follower has expired, its own response shows that.
    for (const follower of followers) {
      const { errorCode, assignment } = await follower.receiveSync();
      expect(
        'GRP-028',
        [errorCode, decodeText(assignment)],
        'a SyncGroup that waited beyond the session timeout',
        ['error'],
      )
        .equals([0, 'late'])
        .orStop();
    }

    const [codes] = await heartbeatFor(context, beyondSessionMs, [slow!]);
    expect(
      'GRP-007.1',
      codes,
      'error codes of Heartbeat while the others stay silent after their wait',
      'error',
    ).holds((found: readonly unknown[]) => found.includes(27), 'REBALANCE_IN_PROGRESS among them');
  },
});
