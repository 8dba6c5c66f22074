import { defineCase } from '../../case.ts';
import { findGroup } from '../../testkit/groups/classic-group.ts';
import {
  commitOrJoin,
  fetchOffset,
  offsetApis,
  storeOffsets,
} from '../../testkit/groups/committed-offsets.ts';

/** The first numbers that an int32, an unsigned int32 and a double cannot hold. */
const offsets = [2n ** 31n, 2n ** 32n, 2n ** 53n + 1n];

export default defineCase({
  id: 'committed-offsets/large-offset',
  why: 'A broker that keeps an offset in 32 bits, or as a number in JSON, returns another one.',
  checks: ['GOF-026'],
  apis: offsetApis,

  async run(context) {
    const { client, expect, topicName, untestable } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const { id } = await findGroup(context);
    await storeOffsets(client, id, [{ topic, offset: 5n }]);
    if ((await fetchOffset(client, id, topic)).committedOffset !== 5n)
      untestable('OffsetFetch does not return even a small offset (GOF-004)');

    await context.eachRequiredExample(offsets, async (offset) => {
      const codes = await commitOrJoin(client, id, [{ topic, offset }]);
      expect('GOF-026', codes, `OffsetCommit of ${offset}`, 'error').equals([0]).orStop();
      const { committedOffset } = await fetchOffset(client, id, topic);
      expect('GOF-026', committedOffset, 'offset that OffsetFetch returns after the commit').equals(offset);
    });
  },
});
