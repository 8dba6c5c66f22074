import { defineCase } from '../../case.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { findGroup, groupApis, watchCoordinator } from '../../testkit/groups/classic-group.ts';
import { decodeText, type Member } from '../../testkit/groups/classic-member.ts';
import { encodeSubscription } from '../../testkit/groups/classic-requests.ts';
import { fetchOffset, storeOffsets } from '../../testkit/groups/committed-offsets.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'groups/administration',
  why: 'Tools show which member reads which partition, and remove unused groups.',
  checks: ['GRP-021', 'GRP-022', 'GRP-023'],
  apis: { ...groupApis, OffsetCommit: 2, DescribeGroups: 0 },
  minEvidence: { states: 4 },

  async run(context) {
    // Lead a group through the states Stable, PreparingRebalance, CompletingRebalance, Empty and Dead, and
    // check DescribeGroups, ListGroups and DeleteGroups on the way.
    const { client, expect, evidence, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const group = await findGroup(context);
    const requireSameCoordinator = await watchCoordinator(client, group.id);
    const metadata = encodeSubscription(topic);
    const [a] = await group.stable({ protocols: [{ name: 'range', metadata }] });
    const canList = context.canCheck({ ListGroups: 0 }, 'GRP-023');
    const canDelete = context.canCheck({ DeleteGroups: 0 }, 'GRP-021');
    const listVersion = client.versions('ListGroups')?.max ?? 0;
    const list = async (body: Tree = {}): Promise<Tree | undefined> => {
      if (!canList) return undefined;
      const { groups } = await client.call('ListGroups', listVersion, body);
      return groups.find(({ groupId }) => groupId === group.id);
    };
    const coordinator = await client.connect(await client.coordinatorOf('group', group.id));
    const remove = async (...groupsNames: readonly string[]): Promise<unknown> => {
      if (!canDelete) return undefined;
      const version = client.version('DeleteGroups');
      // The client would retry after a timeout, and then find no group if the first request has deleted it.
      const requester = groupsNames.length === 1 ? coordinator : client;
      const { results } = await requester.call('DeleteGroups', version, { groupsNames });
      // A new coordinator may load members that have left.
      await requireSameCoordinator();
      return Object.fromEntries(results.map(({ groupId, errorCode }) => [groupId, errorCode]));
    };
    const state = async (wanted: string, ...members: readonly Member[]): Promise<Tree> => {
      const described = await group.describe();
      expect('GRP-022.1', described.groupState, 'state', 'cluster-state').equals(wanted);
      // A member has no id before its first response to JoinGroup v0 to v3.
      const ids = described.members.map(({ memberId }) => memberId);
      const missing = members.filter(({ id }) => id !== '' && !ids.includes(id)).length;
      expect(
        'GRP-022.1',
        [ids.length, missing],
        `member count and missing member count in state ${wanted}`,
        'cluster-state',
      ).equals([members.length, 0]);
      evidence('states');
      return described;
    };

    const stable = await state('Stable', a!);
    expect('GRP-022.2', [stable.protocolType, stable.protocolData], 'protocol').equals(['consumer', 'range']);
    const [member] = stable.members as readonly Tree[];
    expect('GRP-022.2', member?.memberMetadata, 'metadata of the member').equals(metadata);
    expect('GRP-022.2', decodeText(member?.memberAssignment), 'assignment of the member').equals('m0');
    expect('GRP-023.1', (await list())?.protocolType, 'protocol type in the list').equals('consumer');
    if (listVersion >= 4) {
      const stableOnly = await list({ statesFilter: ['Stable'] });
      expect(
        'GRP-023.2',
        stableOnly?.groupState,
        'state in the list of stable groups',
        'cluster-state',
      ).equals('Stable');
      expect(
        'GRP-023.2',
        await list({ statesFilter: ['Empty'] }),
        'the group in a list of empty ones',
        'cluster-state',
      ).isAbsent();
    }
    // 68 is NON_EMPTY_GROUP, and 69 is GROUP_ID_NOT_FOUND.
    const refused = await remove(group.id, `${group.id}-unknown`);
    expect('GRP-021.1', refused, 'DeleteGroups', 'error').equals({
      [group.id]: 68,
      [`${group.id}-unknown`]: 69,
    });

    const b = await group.member();
    await b.sendJoin();
    await a!.heartbeatUntilError();
    await state('PreparingRebalance', a!, b);
    expect('GRP-021.1', await remove(group.id), 'DeleteGroups while members join', 'error').equals({
      [group.id]: 68,
    });
    await a!.storeOffset(topic, 7n);
    await a!.mustLeave();
    await b.receiveJoin();
    await state('CompletingRebalance', b);
    expect('GRP-021.1', await remove(group.id), 'DeleteGroups before SyncGroup', 'error').equals({
      [group.id]: 68,
    });
    if (listVersion >= 4) {
      const listed = await list({ statesFilter: ['Empty', 'CompletingRebalance'] });
      expect('GRP-023.2', listed?.groupState, 'state in the list for two states').equals(
        'CompletingRebalance',
      );
    }
    await b.mustLeave();
    await state('Empty');
    expect('GRP-023.1', (await list())?.protocolType, 'protocol type of the empty group').equals('consumer');
    if (!canDelete) return;
    if (client.version('JoinGroup') >= 4) await (await group.member()).takeId(); // It never joins.

    expect('GRP-021.2', await remove(group.id), 'DeleteGroups without members', 'error').equals({
      [group.id]: 0,
    });
    await independently(context, async () => {
      const { groupState } = await group.describe();
      expect('GRP-021.2', groupState, 'state after DeleteGroups', 'cluster-state').equals('Dead').orStop();
    });
    await independently(context, () => state('Dead'));
    expect('GRP-023.1', await list(), 'the deleted group in the list').isAbsent();
    const version = client.version('OffsetFetch', 7);
    const asked = { groupId: group.id, topics: [{ name: topic, partitionIndexes: [0] }] };
    const [fetched] = (await client.call('OffsetFetch', version, asked)).topics!;
    const [partition] = fetched?.partitions ?? [];
    expect('GRP-021.2', partition?.committedOffset ?? -1n, 'offset of the deleted group').equals(-1n);

    await storeOffsets(client, group.id, [{ topic, offset: 8n }]);
    expect('GRP-023.1', (await list())?.groupId, 'a group that only has offsets in the list').equals(
      group.id,
    );
    await state('Empty');
    expect('GRP-021.2', await remove(group.id), 'DeleteGroups for it', 'error').equals({ [group.id]: 0 });
    expect(
      'GRP-021.2',
      (await fetchOffset(client, group.id, topic)).committedOffset ?? -1n,
      'its offset afterwards',
    ).equals(-1n);
  },
});
