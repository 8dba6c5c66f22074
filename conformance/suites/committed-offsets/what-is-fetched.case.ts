import { defineCase } from '../../case.ts';
import { findGroup } from '../../testkit/groups/classic-group.ts';
import { offsetApis, storeOffsets } from '../../testkit/groups/committed-offsets.ts';
import type { Tree } from '../../wire/tree.ts';

/**
 * Topic → [partition, offset, error code, metadata if there is no offset], in the order of the partitions.
 */
const shown = (topics: Tree[string] | undefined): Readonly<Record<string, unknown>> =>
  Object.fromEntries(
    (topics as readonly Tree[]).map(({ name, topicId, partitions }) => [
      name ?? topicId,
      (partitions as readonly Tree[])
        .toSorted((a, b) => Number(a.partitionIndex) - Number(b.partitionIndex))
        .map((one) => [
          one.partitionIndex,
          one.committedOffset,
          one.errorCode,
          one.committedOffset === -1n ? one.metadata : '',
        ]),
    ]),
  );

export default defineCase({
  id: 'committed-offsets/what-is-fetched',
  why: 'Without a committed offset a consumer starts at the configured position, not at offset 0.',
  checks: ['GOF-002'],
  apis: offsetApis,
  axes: { version: { api: 'OffsetFetch', from: 1 } },
  minEvidence: { answers: 2 },

  async run(context) {
    // Commit an offset for one of three partitions, and fetch them in each version. A partition without a
    // commit has the offset −1 and no error. From version 8 on each request also names a second group.
    const { client, expect, evidence, axis, topicName } = context;
    const version = Number(axis.version);
    const [topic, other] = [topicName('a'), topicName('b')];
    await client.createTopic(topic, { partitions: 2, mayHaveMore: true });
    await client.createTopic(other);
    const { id } = await findGroup(context);
    const unused = await findGroup(context, 'unused');
    await storeOffsets(client, id, [{ topic, partition: 1, offset: 8n }]);
    const besideId = topicName('beside');
    if (version >= 8) await storeOffsets(client, besideId, [{ topic: other, offset: 3n }]);
    const name = async (each: string) =>
      version >= 10 ? { topicId: await client.topicId(each) } : { name: each };
    const keys = version >= 10 ? [await client.topicId(topic), await client.topicId(other)] : [topic, other];
    const some = [
      { ...(await name(topic)), partitionIndexes: [0, 1] },
      { ...(await name(other)), partitionIndexes: [0] },
    ];
    const fetch = async (groupId: string, topics: readonly Tree[] | null): Promise<unknown> => {
      evidence('answers');
      const groups = [
        { groupId, topics },
        { groupId: besideId, topics: null },
      ];
      const answer = await client.call('OffsetFetch', version, version < 8 ? groups[0]! : { groups });
      const [own, beside] = groups.map((asked) =>
        answer.groups?.find((one) => one.groupId === asked.groupId),
      );
      if (version >= 2)
        expect('GOF-002', (version < 8 ? answer : own)?.errorCode, 'error code of the group')
          .isError('NONE')
          .orStop();
      if (version < 8) return shown(answer.topics);
      expect(
        'GOF-002.3',
        beside && [beside.errorCode, shown(beside.topics)],
        'response for another group',
      ).equals([0, { [keys[1]!]: [[0, 3n, 0, '']] }]);
      return shown(own?.topics);
    };
    const none = [-1n, 0, ''] as const;
    const wanted = {
      [keys[0]!]: [
        [0, ...none],
        [1, 8n, 0, ''],
      ],
      [keys[1]!]: [[0, ...none]],
    };
    expect('GOF-002.1', await fetch(id, some), 'offsets of three partitions').equals(wanted);
    const nothing = {
      [keys[0]!]: [
        [0, ...none],
        [1, ...none],
      ],
      [keys[1]!]: [[0, ...none]],
    };
    expect('GOF-002.1', await fetch(unused.id, some), 'offsets of an unknown group').equals(nothing);
    if (version < 2) return;
    expect('GOF-002.2', await fetch(unused.id, null), 'all offsets of an unknown group').equals({});
    expect('GOF-002.2', await fetch(id, null), 'all offsets').equals({ [keys[0]!]: [[1, 8n, 0, '']] });
  },
});
