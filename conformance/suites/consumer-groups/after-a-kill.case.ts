import { defineCase } from '../../case.ts';
import { fetchStableOffset, storeOffsets } from '../../testkit/groups/committed-offsets.ts';
import {
  type Consumer,
  consumerApis,
  consumerProtocolRelease,
  heartbeatUntilStable,
  openConsumers,
  openConsumersOnTopic,
  untilAssigned,
} from '../../testkit/groups/consumer-member.ts';
import { deleteGroup } from './delete-group.ts';
import { describeConsumers } from './described.ts';
import { untilToldToRevoke } from './revoking.ts';

export default defineCase({
  id: 'consumer-groups/after-a-kill',
  why: 'The restart of one broker must not force all consumers to rejoin.',
  checks: ['CGP-014', 'CGP-017', 'CGP-039', 'CGP-007'],
  apis: { ...consumerApis, OffsetCommit: 2, DeleteGroups: 0, ConsumerGroupDescribe: 0 },
  since: consumerProtocolRelease,
  needs: ['restart', 'kill'],
  destructive: true,

  async run(context) {
    // Prepare a stable group, a deleted one, and one whose member has been told to give up partitions. After
    // a kill of the coordinator, the stable group has its epochs, partitions and offset, the deleted one
    // stays deleted, and the member that never confirms is removed.
    const { client, cluster, expect } = context;
    const [topic, ...members] = await openConsumersOnTopic(context, 2, 3);
    const { groupId } = members[0]!;
    await storeOffsets(client, groupId, [{ topic, offset: 7n }]);
    await untilAssigned(context, members, 3);
    const before = members.map((member) => [member.epoch, member.has()]);
    const [deleted] = (await openConsumers(context, 1, { topics: [topic], group: 'deleted' })) as [Consumer];
    await deleted.beat();
    await deleted.mustLeave();
    // The coordinator may have removed the unused group by itself.
    expect('CGP-039', await deleteGroup(client, deleted.groupId), 'error code of DeleteGroups').isOneOfErrors(
      ['NONE', 'GROUP_ID_NOT_FOUND'],
    );
    const options = { topics: [topic], group: 'revoking', rebalanceTimeoutMs: 3_000 };
    const [slow, waiting] = (await openConsumers(context, 2, options)) as [Consumer, Consumer];
    await untilToldToRevoke(context, [slow, waiting], 3);

    await cluster.restart(await client.coordinatorOf('group', groupId), 'kill');
    for (const member of [...members, slow]) member.followCoordinator();
    const codes: unknown[] = [];
    for (const member of members) codes.push((await member.beat()).errorCode);
    expect('CGP-014', codes, 'error codes of the first heartbeats', 'error').equals([0, 0]);
    await heartbeatUntilStable(context, members, 3);
    const after = members.map((member) => [member.epoch, member.has()]);
    expect('CGP-014', after, 'epochs and partitions after the restart', 'cluster-state').equals(before);
    expect(
      'CGP-017',
      (await fetchStableOffset(client, groupId, topic)).committedOffset,
      'offset from before the first member',
    ).equals(7n);

    expect(
      'CGP-039',
      (await describeConsumers(client, deleted.groupId)).errorCode,
      'ConsumerGroupDescribe for the deleted group',
    ).isError('GROUP_ID_NOT_FOUND');
    const unconfirmed = async (): Promise<unknown> => (await slow.beat({ topicPartitions: null })).errorCode;
    expect(
      'CGP-007',
      await client.eventually(unconfirmed, (code) => code !== 0),
      'heartbeat of a member that has kept its partitions since before the restart',
    ).isError('UNKNOWN_MEMBER_ID');
  },
});
