import { REBALANCE_IN_PROGRESS } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { sideIssue } from '../../driver/checks/meaning.ts';
import { timeToArriveMs } from '../../testkit/cluster/waiting-requests.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { decodeText } from '../../testkit/groups/classic-member.ts';
import { encodeSubscription, encodeText } from '../../testkit/groups/classic-requests.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'groups/generations',
  why: 'Consumers can only share partitions if all of them have the same view of the group.',
  checks: ['GRP-003', 'GRP-004', 'GRP-015'],
  apis: groupApis,
  axes: { version: { api: 'JoinGroup' } },
  minEvidence: { joined: 3 },

  async run(context) {
    // Three members join. All must get the same generation, protocol and leader, and only the leader gets the
    // member list. SyncGroup must then give each member the bytes that the leader has assigned to it.
    const { client, expect, evidence, axis } = context;
    const version = Number(axis.version);
    const group = await findGroup(context);
    const members = [];
    for (const name of ['a', 'b', 'c']) {
      const protocols = [{ name: 'range', metadata: encodeSubscription(name) }];
      // Clients of different ages share a group: the last one uses the newest version.
      const joinVersion = name === 'c' ? client.version('JoinGroup') : version;
      members.push(await group.member({ protocols, joinVersion, rebalanceTimeoutMs: 20_000 }));
    }
    const body = { groupId: group.id, sessionTimeoutMs: 10_000, protocolType: 'consumer' };
    const protocols = [{ name: 'range', metadata: encodeSubscription('none') }];
    if (version >= 4) {
      const asking = await group.member();
      const first = await asking.connection.call('JoinGroup', version, {
        ...body,
        protocols,
        rebalanceTimeoutMs: 10_000,
      });
      expect('GRP-003.1', first.errorCode, 'error code of a JoinGroup without member id').isError(
        'MEMBER_ID_REQUIRED',
      );
      expect('GRP-003.1', first.memberId, 'member id').notEquals('');
      if (context.canCheck({ DescribeGroups: 0 }))
        expect(
          'GRP-003.2',
          (await group.describe()).members,
          'members before the client joined with its id',
        ).equals([]);
      asking.id = first.memberId;
      await asking.leave(); // A broker need not remember an id that has not joined.
    } else expect('GRP-003.1', version, 'version without MEMBER_ID_REQUIRED').atMost(3);

    await group.gather(members);
    const answers = members.map(({ joined }) => joined);
    const [first] = answers as [Tree];
    for (const [index, answer] of answers.entries()) {
      const { errorCode, generationId, protocolName, leader, members: told } = answer;
      const sent = `JoinGroup v${members[index]!.options.joinVersion}`;
      expect('GRP-004.1', errorCode, `error code of ${sent}`).isError('NONE').orStop();
      expect('GRP-004.1', leader, 'the leader that JoinGroup names', 'cluster-state')
        .oneOf(members.map(({ id }) => id))
        .orStop();
      const common = [generationId, protocolName, leader];
      expect('GRP-004.1', common, `generation, protocol and leader of member ${index}`, [
        'cluster-state',
        'other',
        'cluster-state',
      ]).equals([first.generationId, 'range', first.leader]);
      // Byte 8 of a subscription is the name of its topic: a, b or c.
      const names = (told as readonly Tree[])
        .map(({ memberId, metadata }) => `${decodeText(metadata).slice(8, 9)} ${memberId}`)
        .sort();
      const wanted = answer.memberId === leader ? members.map(({ id }, at) => `${'abc'[at]} ${id}`) : [];
      expect('GRP-004.2', names, `member list returned to member ${index}`).equals(wanted);
      evidence('joined');
    }
    const leader = members.find(({ id }) => id === first.leader)!;
    const [follower, forgotten] = members.filter((member) => member !== leader);
    await follower!.sendSync();
    await forgotten!.sendSync();
    // Otherwise the request of the leader could overtake those of the followers.
    const early = await follower!.poll(await timeToArriveMs(client, () => leader.heartbeat()));
    const ofEarly = { ...sideIssue, ...(early && { after: context.recentExchanges() }) };
    const own = await leader.sync({
      [leader.id]: encodeText('for the leader'),
      [follower!.id]: encodeText('\0\xff'),
    });
    expect('GRP-015', decodeText(own.assignment), 'assignment of the leader').equals('for the leader');
    const other = early ?? (await follower!.receiveSync());
    // A follower that is told to try again has not got a wrong assignment.
    if (early?.errorCode !== REBALANCE_IN_PROGRESS)
      expect('GRP-015', decodeText(other.assignment), 'assignment of a follower', ofEarly).equals('\0\xff');
    const none = await forgotten!.receiveSync();
    expect(
      'GRP-015',
      decodeText(none.assignment),
      'assignment of a member that the leader left out',
      sideIssue,
    ).equals('');
    const later = [
      decodeText((await follower!.sync()).assignment),
      decodeText((await forgotten!.sync()).assignment),
    ];
    expect('GRP-015', later, 'assignments of both followers after the SyncGroup of the leader', {
      isSideIssue: later[0] === '\0\xff',
    }).equals(['\0\xff', '']);
  },
});
