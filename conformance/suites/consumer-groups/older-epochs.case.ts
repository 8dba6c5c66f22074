import { defineCase } from '../../case.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { commitOffsets, fetchOffset } from '../../testkit/groups/committed-offsets.ts';
import {
  type Consumer,
  consumerApis,
  openConsumers,
  untilOwned,
} from '../../testkit/groups/consumer-member.ts';

const unsupportedVersion = 35;
/** STALE_MEMBER_EPOCH. */
const stale = 113;

export default defineCase({
  id: 'consumer-groups/older-epochs',
  why: 'A consumer commits while the response with its next epoch is in flight.',
  checks: ['CGP-041', 'CGP-042', 'CGP-010'],
  apis: { ...consumerApis, OffsetCommit: 9 },
  since: '4.3',

  async run(context) {
    // A member gets one topic in an older epoch, and another in a newer one. A commit with the older epoch is
    // accepted only for the first topic, and only until the member confirms that it has given it up.
    const { client, expect, topicName } = context;
    const [first, later] = [topicName('first'), topicName('later')];
    const named = [first, later];
    for (const topic of named) await client.createTopic(topic);
    const [member] = (await openConsumers(context, 1, { named })) as [Consumer];
    const subscribe = async (...topics: readonly string[]): Promise<number> => {
      member.options = { topics };
      await untilOwned(
        context,
        member,
        topics.map((topic) => `${topic}-0`),
      );
      return member.epoch;
    };
    const commitIn = async (
      epoch: number,
      topics: readonly string[],
      offset: bigint,
      version = 9,
    ): Promise<unknown[]> => {
      const own = { memberId: member.id, generationIdOrMemberEpoch: epoch };
      return await commitOffsets(
        client,
        member.groupId,
        topics.map((topic) => ({ topic, offset })),
        version,
        own,
      );
    };
    const older = await subscribe(first);
    const newer = await subscribe(first, later);

    expect('CGP-041', await commitIn(older, [first], 1n), 'commit with the epoch of the assignment').equals([
      0,
    ]);
    await independently(
      context,
      async () => {
        expect(
          'CGP-010.1',
          await commitIn(older - 1, [first], 2n),
          'commit with the epoch before it',
          'error',
        ).equals([stale]);
      },
      async () => {
        expect(
          'CGP-041',
          await commitIn(older, named, 3n),
          'commit that also has a newer partition',
          'error',
        ).equals([stale, stale]);
      },
      async () => {
        expect('CGP-042', await commitIn(newer, [first], 4n, 8), 'commit with version 8', 'error').equals([
          unsupportedVersion,
        ]);
      },
    );
    const { committedOffset } = await fetchOffset(client, member.groupId, first);
    expect('CGP-041', committedOffset, 'offset after the refused commits').equals(1n);

    await subscribe(later);
    expect(
      'CGP-041',
      await commitIn(older, [first], 5n),
      'commit while the member gives up the partition',
    ).equals([0]);
    await member.beat();
    expect('CGP-041', await commitIn(older, [first], 6n), 'commit after the confirmation', 'error').equals([
      stale,
    ]);
  },
});
