import { defineCase } from '../../case.ts';
import { onlyRow, rowsOf } from '../../testkit/cluster/brokers.ts';
import {
  findGroup,
  type Group,
  groupApis,
  type Member,
  subscription,
} from '../../testkit/groups/classic-member.ts';
import { fetchOffset, offsetApis, storeOffsets } from '../../testkit/groups/committed-offsets.ts';
import { describeSorted } from '../../testkit/groups/describe-groups.ts';

/** Long enough for the steps before the kill. A coordinator that has loaded a group begins its sessions anew. */
const silentMs = 15_000;
/** Only the rebalance timeout can remove such a member while the case runs. */
const slow = { sessionTimeoutMs: 300_000, rebalanceTimeoutMs: 6_000 };

export default defineCase({
  id: 'groups/state-after-a-kill',
  why: 'All that a coordinator stores about a group is needed by some request after its restart.',
  checks: ['GRP-034', 'GRP-010', 'GOF-001'],
  apis: {
    ...groupApis,
    ...offsetApis,
    JoinGroup: 5,
    SyncGroup: 3,
    Heartbeat: 3,
    DescribeGroups: 4,
    OffsetCommit: 6,
    OffsetFetch: 5,
    OffsetDelete: 0,
  },
  needs: ['lifecycle', 'crash'],
  destructive: true,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const names = ['static', 'empty', 'silent', 'slow'] as const;
    const findAll = async (): Promise<[Group, Group, Group, Group]> => [
      await findGroup(context, names[0]),
      await findGroup(context, names[1]),
      await findGroup(context, names[2]),
      await findGroup(context, names[3]),
    ];
    const before = await findAll();
    const protocols = [{ name: 'sticky', metadata: subscription(topic) }];
    const [first] = await before[0].stable(
      { instanceId: 'first', protocols },
      { instanceId: 'second', protocols },
    );
    const replacement = await before[0].member(first!.options);
    await replacement.join();
    await replacement.sync();
    await storeOffsets(client, before[1].id, [{ topic, offset: 5n, metadata: 'five', leaderEpoch: 3 }]);
    const [visitor] = await before[1].stable({ protocolType: 'connect' });
    await visitor!.leave();
    await replacement.storeOffset(topic, 1n);
    await before[3].stable(slow);
    await before[2].stable({ sessionTimeoutMs: silentMs });
    const describe = async (groups: readonly Group[]): Promise<unknown> => [
      await describeSorted(groups[0]!),
      await describeSorted(groups[1]!),
    ];
    const described = await describe(before);

    const coordinators = new Set<number>();
    for (const { id } of before) coordinators.add(await client.coordinatorOf('group', id));
    for (const node of coordinators) await cluster.restart(node, 'kill');
    const after = await findAll();
    const again = async (group: Group, { id, generation, joined, options }: Member): Promise<Member> =>
      Object.assign(await group.member(options), { id, generation, joined });

    expect('GRP-034', await describe(after), 'DescribeGroups after the kill').equals(described);
    const { committedOffset, metadata, committedLeaderEpoch } = await fetchOffset(client, after[1].id, topic);
    expect(
      'GOF-001',
      [committedOffset, metadata, committedLeaderEpoch],
      'offset, metadata and leader epoch',
    ).equals([5n, 'five', 3]);
    const leader = await again(after[0], replacement);
    expect('GRP-034', await leader.heartbeat(), 'Heartbeat of a static member')
      .equals(0)
      .orStop();
    expect(
      'GRP-034',
      await (await again(after[0], first!)).heartbeat(),
      'Heartbeat of the member that it has replaced',
    ).isError('FENCED_INSTANCE_ID');
    const topics = [{ name: topic, partitions: [{ partitionIndex: 0 }] }];
    const deleted = await client.call('OffsetDelete', 0, { groupId: after[0].id, topics });
    expect(
      'GRP-034',
      onlyRow(deleted.topics)?.errorCode,
      'OffsetDelete for the topic of the members',
    ).isError('GROUP_SUBSCRIBED_TO_TOPIC');
    const second = await after[0].member({ instanceId: 'second', protocols });
    const joined = await second.join();
    expect(
      'GRP-034',
      [joined.generationId, joined.leader],
      'generation and leader for a static member that restarts',
    ).equals([leader.generation, leader.id]);
    const next = await after[1].member();
    await next.join();
    expect('GRP-034', next.generation, 'next generation of the group that was empty').atLeast(
      visitor!.generation + 1,
    );

    const newcomer = await after[3].member(slow);
    await newcomer.sendJoin();
    const alone = await newcomer.poll(40_000);
    await client.expectAlive();
    expect(
      'GRP-010',
      [alone?.errorCode, rowsOf(alone?.members).length],
      'error code and number of members when a stored member does not join again',
    ).equals([0, 1]);

    // The group can move back to the broker that was killed.
    const { groupState: state } = await client.eventually(
      async () => await (await findGroup(context, names[2])).describe(),
      ({ errorCode, groupState }) => errorCode === 0 && groupState !== 'Stable',
    );
    expect('GRP-034', state, 'state of a group whose only member stays silent').oneOf(['Empty', 'Dead']);
  },
});
