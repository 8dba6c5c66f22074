import { type CaseContext, defineCase } from '../../case.ts';
import { expectRefusals, firstErrorIn, type Refusal } from '../../testkit/cluster/no-effect.ts';
import { commitOffsets, fetchOffset } from '../../testkit/groups/committed-offsets.ts';
import {
  consumerApis,
  consumerProtocolRelease,
  openConsumersOnTopic,
  untilAssigned,
} from '../../testkit/groups/consumer-member.ts';
import type { Tree } from '../../wire/tree.ts';

/** Prepares a group whose member has offsets for its topic and for another, and the requests of others. */
async function groupWithOffsets(context: CaseContext) {
  const { client, topicName } = context;
  const [topic, member] = await openConsumersOnTopic(context, 1, 1);
  const unread = topicName('unread');
  await client.createTopic(unread);
  await untilAssigned(context, [member!], 1);
  const { groupId, id: memberId, epoch } = member!;
  const own = { memberId, generationIdOrMemberEpoch: epoch };
  const commitAs = async (who: Tree, offset: bigint, name = topic): Promise<unknown> =>
    (await commitOffsets(client, groupId, [{ topic: name, offset }], 9, who))[0];
  const fetchAs = async (who: Tree): Promise<number> => {
    const groups = [{ groupId, topics: [{ name: topic, partitionIndexes: [0] }], ...who }];
    return firstErrorIn(await client.call('OffsetFetch', 9, { groups }));
  };
  const remove = async (name: string): Promise<number> => {
    const topics = [{ name, partitions: [{ partitionIndex: 0 }] }];
    return firstErrorIn(await client.call('OffsetDelete', 0, { groupId, topics }));
  };
  const offsetOf = async (name = topic): Promise<unknown> =>
    (await fetchOffset(client, groupId, name)).committedOffset;
  for (const name of [topic, unread])
    if ((await commitAs(own, 5n, name)) !== 0)
      context.untestable('the offsets that the case needs are refused');

  const unknown = 'UNKNOWN_MEMBER_ID';
  const refusals: Refusal[] = [
    { id: 'CGP-031', what: 'OffsetCommit without a member', error: unknown, send: () => commitAs({}, 6n) },
    {
      id: 'CGP-031',
      what: 'OffsetFetch of an unknown member',
      error: unknown,
      send: () => fetchAs({ memberId: 'unknown', memberEpoch: epoch }),
    },
    {
      id: 'GOF-012',
      what: 'OffsetDelete for a topic of the member',
      error: 'GROUP_SUBSCRIBED_TO_TOPIC',
      send: () => remove(topic),
    },
  ];
  return { member, unread, commitAs, fetchAs, remove, offsetOf, refusals, read: offsetOf };
}

export default defineCase({
  id: 'consumer-groups/offsets-of-others',
  why: 'Tools read and reset offsets without being members, and must not reset them while consumers run.',
  checks: ['CGP-031', 'GOF-012'],
  since: consumerProtocolRelease,
  apis: { ...consumerApis, OffsetCommit: 9, OffsetFetch: 9, OffsetDelete: 0 },

  async run(context) {
    const { expect } = context;
    const { member, unread, commitAs, fetchAs, remove, offsetOf } = await expectRefusals(
      context,
      groupWithOffsets,
    );

    expect('CGP-031.1', await offsetOf(), 'offset for a client outside of the group').equals(5n);
    const withoutMember = await fetchAs({ memberId: null, memberEpoch: -1 });
    expect('CGP-031.1', withoutMember, 'error code of OffsetFetch v9 without a member').isError('NONE');
    expect('GOF-012.2', await remove(unread), 'error code of OffsetDelete for another topic').isError('NONE');
    expect('GOF-012.2', await offsetOf(unread), 'its offset').equals(-1n);

    await member!.mustLeave();
    expect('CGP-031.2', await commitAs({}, 7n), 'error code of OffsetCommit in the empty group').isError(
      'NONE',
    );
    expect('CGP-031.2', await offsetOf(), 'offset after it').equals(7n);
  },
});
