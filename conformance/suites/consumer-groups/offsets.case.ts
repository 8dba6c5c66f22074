import { defineCase } from '../../case.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import {
  type Consumer,
  consumerApis,
  consumerProtocolRelease,
  openConsumersOnTopic,
  untilAssigned,
} from '../../testkit/groups/consumer-member.ts';
import type { Tree } from '../../wire/tree.ts';
import { untilToldToRevoke } from './revoking.ts';

export default defineCase({
  id: 'consumer-groups/offsets',
  why: 'A consumer that was slow must not move the offset of a partition that another one reads now.',
  checks: ['CGP-010', 'CGP-040'],
  apis: { ...consumerApis, OffsetCommit: 9, OffsetFetch: 9 },
  since: consumerProtocolRelease,

  async run(context) {
    // A member commits and fetches offsets with its epoch; a later epoch is refused. While it gives up a
    // partition, it may still commit for it. Once another member owns it, the old epoch is refused.
    const { expect, untestable } = context;
    const [topic, a, b] = await openConsumersOnTopic(context, 2, 2);
    await untilAssigned(context, [a!], 2);
    const commit = async (member: Consumer, partition: number, changes: Tree = {}): Promise<unknown> => {
      const partitions = [{ partitionIndex: partition, committedOffset: 7n, committedMetadata: '' }];
      const answer = await member.connection.call('OffsetCommit', 9, {
        groupId: member.groupId,
        memberId: member.id,
        generationIdOrMemberEpoch: member.epoch,
        topics: [{ name: topic, partitions }],
        ...changes,
      });
      const [row] = answer.topics[0]!.partitions;
      return row!.errorCode;
    };
    const fetch = async (member: Consumer, memberEpoch: number): Promise<unknown> => {
      const topics = [{ name: topic, partitionIndexes: [0] }];
      const groups = [{ groupId: member.groupId, memberId: member.id, memberEpoch, topics }];
      const answer = await member.connection.call('OffsetFetch', 9, { groups, requireStable: false });
      return answer.groups![0]!.errorCode;
    };

    await independently(
      context,
      async () => {
        expect('CGP-010.1', await commit(a!, 0), 'commit with the epoch of the member').isError('NONE');
      },
      async () => {
        const later = { generationIdOrMemberEpoch: a!.epoch + 1 };
        expect('CGP-010.1', await commit(a!, 0, later), 'commit with a later epoch').isError(
          'STALE_MEMBER_EPOCH',
        );
      },
      async () => {
        expect('CGP-010', await commit(a!, 0, { memberId: 'ktck' }), 'commit of an unknown member').isError(
          'UNKNOWN_MEMBER_ID',
        );
      },
      async () => {
        expect('CGP-010.2', await fetch(a!, a!.epoch), 'OffsetFetch with the epoch of the member').isError(
          'NONE',
        );
      },
      async () => {
        expect('CGP-010.2', await fetch(a!, a!.epoch + 1), 'OffsetFetch with another epoch').isError(
          'STALE_MEMBER_EPOCH',
        );
      },
    );

    const before = a!.epoch;
    await untilToldToRevoke(context, [a!, b!], 2);
    await context.eachRequiredExample([0, 1], async (number) => {
      expect(
        'CGP-040',
        await commit(a!, number),
        `commit for partition ${number} before the confirmation`,
      ).isError('NONE');
    });
    await untilAssigned(context, [a!, b!], 2);
    expect('CGP-010.2', await fetch(a!, before), 'OffsetFetch with an old epoch').isError(
      'STALE_MEMBER_EPOCH',
    );
    const [partition] = b!.has();
    if (partition === undefined) return untestable('the other member gets no partition');
    const lost = Number(partition.split('-').at(-1));
    const stale = await commit(a!, lost, { generationIdOrMemberEpoch: before });
    expect('CGP-010.1', stale, 'commit with an old epoch for a partition that another member has').isError(
      'STALE_MEMBER_EPOCH',
    );
  },
});
