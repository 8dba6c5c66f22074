import { type CaseContext, defineCase } from '../../case.ts';
import { expectRefusals, type Refusal } from '../../testkit/cluster/no-effect.ts';
import { mustSucceed } from '../../testkit/cluster/retries.ts';
import { untilCommitted } from '../../testkit/groups/classic-member.ts';
import { commitOffsets, fetchOffset } from '../../testkit/groups/committed-offsets.ts';
import {
  type Consumer,
  consumerApis,
  consumerProtocolRelease,
  openConsumersOnTopic,
  untilAssigned,
} from '../../testkit/groups/consumer-member.ts';
import { deleteGroup } from './delete-group.ts';
import { describeConsumers } from './described.ts';

/** Prepares a group with a member and an offset, and its deletion. */
async function groupInUse(context: CaseContext) {
  const { client } = context;
  const [topic, member] = (await openConsumersOnTopic(context, 1, 1)) as [string, Consumer];
  await untilAssigned(context, [member], 1);
  const { groupId } = member;
  const own = { memberId: member.id, generationIdOrMemberEpoch: member.epoch };
  await untilCommitted(
    client,
    async () => await commitOffsets(client, groupId, [{ topic, offset: 5n }], 9, own),
  );
  const offset = async (): Promise<unknown> => (await fetchOffset(client, groupId, topic)).committedOffset;
  const refusals: Refusal[] = [
    {
      id: 'CGP-039',
      what: 'DeleteGroups for a group with a member',
      error: 'NON_EMPTY_GROUP',
      send: async () => await deleteGroup(client, groupId),
    },
  ];
  const read = async (): Promise<unknown> => [await describeConsumers(client, groupId), await offset()];
  return { member, offset, refusals, read };
}

export default defineCase({
  id: 'consumer-groups/deleted-group',
  why: 'Only the offsets of an application that has stopped may be deleted.',
  checks: ['CGP-039', 'CGP-013'],
  apis: { ...consumerApis, OffsetCommit: 9, DeleteGroups: 0, ConsumerGroupDescribe: 0 },
  since: consumerProtocolRelease,

  async run(context) {
    const { client, expect } = context;
    const { member, offset } = await expectRefusals(context, groupInUse);
    const { groupId } = member;

    mustSucceed('ConsumerGroupHeartbeat', await member.leave());
    const { groupState, members } = await describeConsumers(client, groupId);
    expect(
      'CGP-013.1',
      [groupState, members],
      'state and members after the last one has left',
      'cluster-state',
    ).equals(['Empty', []]);
    expect(
      'CGP-039.2',
      await deleteGroup(member.connection, groupId),
      'error code of DeleteGroups afterwards',
    )
      .isError('NONE')
      .orStop();
    expect(
      'CGP-039',
      (await describeConsumers(client, groupId)).errorCode,
      'ConsumerGroupDescribe after it',
    ).isError('GROUP_ID_NOT_FOUND');
    expect('CGP-039.2', await offset(), 'committed offset after it').equals(-1n);
  },
});
