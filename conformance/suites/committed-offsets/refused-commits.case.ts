import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { brokerSetting } from '../../testkit/admin/broker-settings.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import {
  commitOffsets,
  commitOrJoin,
  fetchOffset,
  offsetApis,
  storeOffsets,
} from '../../testkit/groups/committed-offsets.ts';

export default defineCase({
  id: 'committed-offsets/refused-commits',
  why: 'A consumer that has lost its partitions must not overwrite the offsets of their new owner.',
  checks: ['GOF-005', 'GOF-006', 'GOF-007', 'GOF-008', 'GOF-021', 'GOF-022'],
  apis: { ...groupApis, ...offsetApis },
  minEvidence: { refused: 6 },

  async run(context) {
    // Send commits that the coordinator must refuse, and check that the stored offset stays. The codes 3 and
    // 12 are UNKNOWN_TOPIC_OR_PARTITION and OFFSET_METADATA_TOO_LARGE.
    const { client, expect, evidence, topicName } = context;
    const [topic, other] = [topicName('a'), topicName('b')];
    for (const name of [topic, other]) await client.createTopic(name);
    const group = await findGroup(context);
    const version = client.version('OffsetCommit', 9);
    const kept = async (id: 'GOF-005' | 'GOF-007' | 'GOF-008' | 'GOF-021', offset: bigint): Promise<void> => {
      const { committedOffset } = await fetchOffset(client, group.id, topic);
      expect(id, committedOffset, 'stored offset').equals(offset);
      evidence('refused');
    };

    const unknown = ['ILLEGAL_GENERATION', ...(version >= 9 ? ['GROUP_ID_NOT_FOUND'] : [])];
    const stray = { generationIdOrMemberEpoch: 1, memberId: 'ktck-nobody' };
    await independently(context, async () => {
      const [noGroup] = await commitOffsets(client, group.id, [{ topic, offset: 9n }], version, stray);
      expect('GOF-006.2', noGroup, 'OffsetCommit of a member of an unknown group').isOneOfErrors(
        unknown,
        'AMB-GOF-1',
      );
    });
    if (version >= 9 && client.versions('OffsetCommit')!.min <= 8) {
      await independently(context, async () => {
        const [older] = await commitOffsets(client, group.id, [{ topic, offset: 9n }], 8, stray);
        expect('GOF-006', older, 'error code of OffsetCommit v8 for an unknown group').isError(
          'ILLEGAL_GENERATION',
        );
      });
    }
    await independently(context, async () => {
      const simple = await commitOffsets(client, group.id, [{ topic, offset: 1n }]);
      expect('GOF-006.1', simple, 'OffsetCommit without a membership', 'error').equals([0]);
      const { committedOffset } = await fetchOffset(client, group.id, topic);
      expect('GOF-006.1', committedOffset, 'offset of the new group').equals(1n);
    });

    const missing = [
      { topic: `${topic}-missing`, offset: 2n },
      { topic, partition: 7, offset: 2n },
      { topic, offset: 2n },
    ];
    await independently(context, async () => {
      expect(
        'GOF-007',
        await commitOrJoin(client, group.id, missing),
        'error codes of a commit that includes unknown partitions',
        'error',
      ).equals([3, 3, 0]);
      await kept('GOF-007', 2n);
    });
    const limit = Number(await brokerSetting(context, 'offset.metadata.max.bytes'));
    const long = [
      { topic, offset: 3n, metadata: 'x'.repeat(limit > 0 && limit < 32_000 ? limit + 1 : 32_000) },
      { topic: other, offset: 3n },
    ];
    await independently(
      context,
      async () => {
        await storeOffsets(client, group.id, [{ topic, offset: 2n }]);
        expect(
          'GOF-008',
          await invalidRequest('GOF-008', 'OffsetCommit', commitOrJoin(client, group.id, long)),
          'error codes of a commit that includes too long metadata',
          'error',
        ).equals([12, 0]);
        await kept('GOF-008', 2n);
        const beside = await fetchOffset(client, group.id, other);
        expect('GOF-008', beside.committedOffset, 'offset of the other topic').equals(3n);
      },
      async () => {
        await storeOffsets(client, group.id, [{ topic, offset: 2n }]);
        expect(
          'GOF-008',
          await invalidRequest('GOF-008', 'OffsetCommit', commitOrJoin(client, group.id, long.slice(0, 1))),
          'error code of a single offset with too long metadata',
          'error',
        ).equals([12]);
        await kept('GOF-008', 2n);
      },
      async () => {
        expect(
          'GOF-007',
          await commitOrJoin(client, group.id, missing.slice(0, 2)),
          'error codes of a commit of only unknown partitions',
          'error',
        ).equals([3, 3]);
      },
    );

    await storeOffsets(client, group.id, [{ topic, offset: 2n }]);
    // Once the group has a member, only that member may commit, and only with the current generation.
    const [a] = await group.stable({});
    const { generation: now, id: memberId } = a!;
    const refused = [
      ['without a membership', { memberId: '', generationId: -1 }, 'UNKNOWN_MEMBER_ID'],
      ['of an unknown member', { memberId: 'ktck-nobody', generationId: now }, 'UNKNOWN_MEMBER_ID'],
      ['of the generation before', { memberId, generationId: now - 1 }, 'ILLEGAL_GENERATION'],
      ['of the next generation', { memberId, generationId: now + 1 }, 'ILLEGAL_GENERATION'],
    ] as const;
    await context.eachExample(refused, async ([whose, { generationId, ...name }, error]) => {
      const code = await a!.commit(topic, 99n, { ...name, generationIdOrMemberEpoch: generationId });
      expect('GOF-005', code, `OffsetCommit ${whose}`).isError(error);
      await kept('GOF-005', 2n);
      if (code === 0) await a!.commit(topic, 2n);
    });
    // In a rebalance a member may commit until it has joined again, but not between JoinGroup and SyncGroup.
    const c = await group.member();
    await c.sendJoin();
    await a!.heartbeatUntilError();
    expect('GOF-022', await a!.commit(other, 5n), 'OffsetCommit while another member joins').isError('NONE');
    expect('GOF-022', (await fetchOffset(client, group.id, other)).committedOffset, 'its offset').equals(5n);
    await a!.sendJoin();
    for (const member of [a!, c]) await member.receiveJoin();
    expect('GOF-005', await a!.commit(topic, 99n), 'OffsetCommit before SyncGroup').isError(
      'REBALANCE_IN_PROGRESS',
    );
    await kept('GOF-005', 2n);

    // The broker may have accepted the last commit.
    const { committedOffset: last = 2n } = await fetchOffset(client, group.id, topic);
    for (const member of [a!, c]) await member.mustLeave();
    expect('GOF-021', await a!.commit(topic, 98n), 'OffsetCommit after all members have left').isOneOfErrors([
      'UNKNOWN_MEMBER_ID',
      'ILLEGAL_GENERATION',
    ]);
    await kept('GOF-021', last);
    expect(
      'GOF-006.1',
      await commitOffsets(client, group.id, [{ topic, offset: 6n }]),
      'OffsetCommit without a membership after it',
      'error',
    ).equals([0]);
  },
});
