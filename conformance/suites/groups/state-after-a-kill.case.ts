import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { onlyPartition } from '../../testkit/cluster/brokers.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { encodeSubscription } from '../../testkit/groups/classic-requests.ts';
import { fetchStableOffset, offsetApis, storeOffsets } from '../../testkit/groups/committed-offsets.ts';
import { describeGroup } from '../../testkit/groups/describe-groups.ts';

/**
 * Long enough for the steps before the kill. A coordinator that has loaded a group begins its sessions anew.
 */
const silentMs = 15_000;
/** Only the rebalance timeout can remove such a member while the case runs. */
const slow = { sessionTimeoutMs: 300_000, rebalanceTimeoutMs: 6_000 };

export default defineCase({
  id: 'groups/state-after-a-kill',
  why: 'Everything a coordinator stores about a group is needed by some request after a restart.',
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
  needs: ['restart', 'kill'],
  destructive: true,

  async run(context) {
    // Kill the coordinators of four groups: one with static members, an empty one with offsets, one whose
    // member stays silent, and one whose member does not join again. Each must continue with its stored
    // members, generation, offsets and timeouts.
    const { client, cluster, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const groups = {
      static: await findGroup(context, 'static'),
      empty: await findGroup(context, 'empty'),
      silent: await findGroup(context, 'silent'),
      slow: await findGroup(context, 'slow'),
    };
    const protocols = [{ name: 'sticky', metadata: encodeSubscription(topic) }];
    const [first] = await groups.static.stable(
      { instanceId: 'first', protocols },
      { instanceId: 'second', protocols },
    );
    const replacement = await groups.static.member(first!.options);
    await replacement.mustJoin();
    await replacement.mustSync();
    await storeOffsets(client, groups.empty.id, [{ topic, offset: 5n, metadata: 'five', leaderEpoch: 3 }]);
    const [visitor] = await groups.empty.stable({ protocolType: 'connect' });
    await visitor!.mustLeave();
    await replacement.storeOffset(topic, 1n);
    await groups.slow.stable(slow);
    await groups.silent.stable({ sessionTimeoutMs: silentMs });
    const describe = async (): Promise<unknown> => [
      await describeGroup(groups.static),
      await describeGroup(groups.empty),
    ];
    const described = await describe();
    const fetched = async (): Promise<unknown> => {
      const row = await fetchStableOffset(client, groups.empty.id, topic);
      return [row.committedOffset, row.metadata, row.committedLeaderEpoch];
    };
    const stored = await fetched();
    // The kill is blamed only for what was right before it. `undeclared` reports under a requirement outside
    // `checks`.
    expect.undeclared('GOF-004', stored, 'offset, metadata and leader epoch').equals([5n, 'five', 3]);
    const { groupState: ofEmpty } = await groups.empty.describe();
    const showsStates = expect
      .undeclared('GRP-022', ofEmpty, 'state of a group without members', 'cluster-state')
      .equals('Empty').passed;

    const coordinators = new Set<number>();
    for (const { id } of Object.values(groups)) coordinators.add(await client.coordinatorOf('group', id));
    for (const node of coordinators) await cluster.restart(node, 'kill');

    expect('GOF-001', await fetched(), 'offset, metadata and leader epoch').equals(stored);
    expect('GRP-034.1', await describe(), 'DescribeGroups after the kill').equals(described);
    const leader = replacement.followCoordinator();
    expect('GRP-034.1', await leader.heartbeat(), 'Heartbeat of a static member')
      .isError('NONE')
      .orStop();
    // A coordinator that is loading may answer Heartbeat without an error.
    expect(
      'GRP-034.2',
      await first!.followCoordinator().heartbeatUntilError(),
      'Heartbeat of the member that it has replaced',
    ).isError('FENCED_INSTANCE_ID');
    const topics = [{ name: topic, partitions: [{ partitionIndex: 0 }] }];
    const deleted = await client.call('OffsetDelete', 0, { groupId: groups.static.id, topics });
    expect(
      'GRP-034.1',
      onlyPartition(deleted.topics)?.errorCode,
      'OffsetDelete for the topic of the members',
    ).isError('GROUP_SUBSCRIBED_TO_TOPIC');
    const second = await groups.static.member({ instanceId: 'second', protocols });
    const joined = await second.followCoordinator().join();
    expect(
      'GRP-034.1',
      [joined.generationId, joined.leader],
      'generation and leader for a static member that restarts',
      'cluster-state',
    ).equals([leader.generation, leader.id]);
    // New members are static, because a coordinator that moves forgets an id from MEMBER_ID_REQUIRED.
    const next = await groups.empty.member({ instanceId: 'next' });
    await next.followCoordinator().join();
    expect(
      'GRP-034.1',
      next.generation,
      'next generation of the group that was empty',
      'cluster-state',
    ).atLeast(visitor!.generation + 1);

    const newcomer = await groups.slow.member({ ...slow, instanceId: 'newcomer' });
    await newcomer.followCoordinator().sendJoin();
    const alone = await newcomer.poll(40_000);
    await client.expectAlive();
    expect(
      'GRP-010.1',
      [alone?.errorCode, asList(alone?.members).length],
      'error code and number of members when a stored member does not join again',
      ['error', 'cluster-state'],
    ).equals([0, 1]);

    if (!showsStates) return;
    const { groupState: state } = await client.eventually(
      async () => await groups.silent.describe(),
      ({ errorCode, groupState }) => errorCode === 0 && groupState !== 'Stable',
    );
    expect('GRP-034.2', state, 'state of a group whose only member stays silent', 'cluster-state').oneOf([
      'Empty',
      'Dead',
    ]);
  },
});
