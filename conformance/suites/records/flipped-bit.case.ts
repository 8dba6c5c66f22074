import { defineCase } from '../../case.ts';
import { numberRange } from '../../testkit/cluster/number-range.ts';
import { expectRefused, wallClock } from '../../testkit/records/appends.ts';
import { batch, type Codec, flipBit, records } from '../../testkit/records/batches.ts';

const attributesAt = 21;

export default defineCase({
  id: 'records/flipped-bit',
  why: 'A single flipped bit from attributes to the end must be detected.',
  checks: ['BAT-002'],
  axes: { codec: ['none', 'gzip'] },
  minEvidence: { refused: 50 },

  async run(context) {
    const { client, expect, axis, random, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const sent = records(2, await wallClock(client));
    const good = batch(sent, { codec: axis.codec as Codec });
    await context.eachExample(numberRange(attributesAt, good.length), async (position) => {
      const bit = random(8);
      await expectRefused(context, 'BAT-002', topic, flipBit(good, position, bit), {
        what: `bit ${bit} of byte ${position}`,
      });
    });

    // The leader sets the offset and its epoch. Whether a client may send another epoch is part of VAL-007.
    const { baseOffset } = await client.store(topic, 0, good);
    const [stored] = await client.fetchAll(topic, 0, baseOffset);
    expect('BAT-002.1', stored?.crcValid, 'whether the stored batch has a valid checksum').equals(true);
    await client.expectAlive();
  },
});
