import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { findGroup } from '../../testkit/groups/classic-group.ts';
import { offsetApis, storeOffsets } from '../../testkit/groups/committed-offsets.ts';

/** The first and the last character of each length in UTF-8, and those beside the surrogates. */
const borders = [0x7f, 0x80, 0x7ff, 0x800, 0xd7ff, 0xe000, 0xfffc, 0x1_0000, 0x10_fffd].map((code) =>
  String.fromCodePoint(code),
);

/** From 127 bytes on, the length of a compact string takes two bytes. */
const texts = [...borders, borders.join('a'), '€'.repeat(42), `a${'€'.repeat(42)}`, '𝄞'.repeat(32)];

export default defineCase({
  id: 'protocol/text-beyond-ascii',
  why: 'Group ids, client ids and the metadata of offsets are chosen by users in every language.',
  checks: ['WIRE-022'],
  apis: offsetApis,
  // The last version without compact strings, and a later one with them.
  axes: { version: [5, 7] },

  async run(context) {
    const { client, expect, axis, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const { id: groupId } = await findGroup(context);
    const version = client.version('OffsetFetch', Number(axis.version));
    const committing = client.version('OffsetCommit', version >= 6 ? 8 : 7);
    const topics = [{ name: topic, partitionIndexes: [0] }];
    await context.eachRequiredExample(texts.entries(), async ([at, metadata]) => {
      await storeOffsets(client, groupId, [{ topic, offset: BigInt(at), metadata }], committing);
      const [found] = asList((await client.call('OffsetFetch', version, { groupId, topics })).topics);
      const [partition] = asList(found?.partitions);
      const what = `metadata of ${Buffer.byteLength(metadata)} bytes and ${[...metadata].length} characters`;
      expect('WIRE-022', partition?.metadata, what).equals(metadata);
    });
  },
});
