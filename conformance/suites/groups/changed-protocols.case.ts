import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { findGroup, groupApis, rejoinIfGroupDeleted } from '../../testkit/groups/classic-group.ts';
import type { Member } from '../../testkit/groups/classic-member.ts';
import { encodeSubscription, type MemberOptions } from '../../testkit/groups/classic-requests.ts';

/**
 * Returns the options of a member with these protocols. Each subscribes to a topic of its own name, so that
 * their metadata differs.
 */
const supporting = (...names: readonly string[]): MemberOptions => ({
  protocols: names.map((name) => ({ name, metadata: encodeSubscription(name) })),
});

/**
 * Each step has the protocols with which the second member joins again, whether the group is stable before
 * that, and the protocol that the coordinator must choose. The first member always lists "new" and "old".
 */
const steps: readonly (readonly [readonly string[], boolean, string])[] = [
  [['old', 'own'], true, 'old'],
  [['old', 'any'], false, 'old'],
  [['old'], true, 'old'],
  [['new', 'old'], false, 'new'],
  [['old'], true, 'old'],
];

export default defineCase({
  id: 'groups/changed-protocols',
  why: 'The protocol of a group follows its members while an application is upgraded or rolled back.',
  checks: ['GRP-042', 'GRP-043', 'GRP-004'],
  apis: groupApis,

  async run(context) {
    const { expect } = context;
    const group = await findGroup(context);
    const members = await group.stable(supporting('new', 'old'), supporting('old'));
    const [upgraded, changing] = members as [Member, Member];
    for (const [names, isStable, protocol] of steps) {
      if (isStable) {
        for (const member of members) await member.sendSync();
        for (const member of members) await member.receiveSync();
      }
      const what = `after a member has listed ${names.join(', ')}`;
      changing.options = supporting(...names);
      await changing.sendJoin();
      expect('GRP-042', await upgraded.heartbeatUntilError(), `Heartbeat ${what}`)
        .isError('REBALANCE_IN_PROGRESS')
        .orStop();
      const { protocolName } = await upgraded.join();
      await changing.receiveJoin();
      expect('GRP-043.1', protocolName, `protocol ${what}`).equals(protocol).orStop();
      const told = members.flatMap(({ joined }) => asList(joined.members)).map(({ metadata }) => metadata);
      expect('GRP-004.2', told, `metadata for the leader ${what}`).equals(
        members.map(() => encodeSubscription(protocol)),
      );
    }

    await changing.mustLeave();
    expect('GRP-043.1', (await upgraded.join()).protocolName, 'protocol after this member has left').equals(
      'new',
    );
    await upgraded.mustLeave();
    const next = await group.member({ ...supporting('other'), protocolType: 'connect' });
    await next.join(); // The last response is checked below.
    await rejoinIfGroupDeleted(context.client, next);
    expect(
      'GRP-043.2',
      [next.joined.errorCode, next.joined.protocolName],
      'JoinGroup with another protocol type after all have left',
      { compares: ['error'], api: 'JoinGroup' },
    ).equals([0, 'other']);
  },
});
