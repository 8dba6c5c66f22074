import { type CaseContext, defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { expectRefusals, type Refusal } from '../../testkit/cluster/no-effect.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { offsetApis, storeOffsets } from '../../testkit/groups/committed-offsets.ts';
import type { Tree } from '../../wire/tree.ts';

/** Prepares two groups with offsets for two topics. The first has a member that is no consumer. */
async function groupsWithOffsets(context: CaseContext) {
  const { client, topicName } = context;
  const [topic, other] = [topicName('a'), topicName('b')];
  for (const name of [topic, other]) await client.createTopic(name, { partitions: 2 });
  const [group, beside] = [await findGroup(context), await findGroup(context, 'beside')];
  const offsets = [topic, other].flatMap((name) =>
    [0, 1].map((partition) => ({ topic: name, partition, offset: 4n })),
  );
  for (const { id } of [group, beside]) await storeOffsets(client, id, offsets);
  const stored = async (groupId = group.id): Promise<string[]> => {
    const { topics } = await client.call('OffsetFetch', client.version('OffsetFetch', 7), {
      groupId,
      topics: null,
    });
    return asList(topics)
      .flatMap(({ name, partitions }) =>
        asList(partitions).map(({ partitionIndex }) => `${name}-${partitionIndex}`),
      )
      .sort();
  };
  const remove = async (...numbers: readonly number[]): Promise<Tree> => {
    const topics = [{ name: topic, partitions: numbers.map((partitionIndex) => ({ partitionIndex })) }];
    return await client.call('OffsetDelete', 0, { groupId: group.id, topics });
  };

  const [member] = await group.stable({ protocolType: 'connect' });
  const refusals: Refusal[] = [
    {
      id: 'GOF-017',
      what: 'OffsetDelete while a member is not a consumer',
      error: 'NON_EMPTY_GROUP',
      send: async () => (await remove(0)).errorCode,
    },
  ];
  return { topic, other, beside, member, offsets, stored, remove, refusals, read: stored };
}

export default defineCase({
  id: 'committed-offsets/partly-deleted',
  why: 'An operator deletes one offset, and the group must keep all others.',
  checks: ['GOF-017', 'GOF-009'],
  apis: { ...groupApis, ...offsetApis, OffsetFetch: 2, OffsetDelete: 0, DeleteTopics: 0 },

  async run(context) {
    // OffsetDelete is refused while the group has a member that is no consumer. After it has left, delete
    // partition 1 and the unknown partition 7 (error 3). All other offsets stay, until their topic is
    // deleted.
    const { client, expect } = context;
    const { topic, other, beside, member, offsets, stored, remove } = await expectRefusals(
      context,
      groupsWithOffsets,
    );
    await member!.mustLeave();

    const rows = asList(asList((await remove(1, 7)).topics)[0]?.partitions);
    const codes = Object.fromEntries(
      rows.map(({ partitionIndex, errorCode }) => [partitionIndex, errorCode]),
    );
    expect('GOF-017.1', codes, 'error codes by partition', 'error').equals({ 1: 0, 7: 3 });
    expect('GOF-017.2', await stored(), 'partitions with an offset').equals(
      [`${topic}-0`, `${other}-0`, `${other}-1`].sort(),
    );
    expect('GOF-017.2', (await stored(beside.id)).length, 'offsets of another group').equals(offsets.length);

    await client.deleteTopic(other);
    const left = await client.eventually(stored, ({ length }) => length < 2);
    expect('GOF-009.2', left, 'partitions with an offset after the other topic was deleted').equals([
      `${topic}-0`,
    ]);
  },
});
