import { defineCase } from '../../case.ts';
import { expectAppended, expectRefused, wallClock } from '../../testkit/records/appends.ts';
import { batch, type Codec, records } from '../../testkit/records/batches.ts';

/** The two bounds differ from each other, and from the default of one hour. */
const [beforeMs, afterMs] = [7_200_000n, 1_800_000n];
const marginMs = 60_000n;

export default defineCase({
  id: 'validation/timestamp-bounds',
  why: `Retention uses the timestamps: a record from 1970 would be deleted at once, one from the year 3000
    never.`,
  checks: ['VAL-002'],
  since: '3.6',
  axes: { codec: ['none', 'gzip'] },
  minEvidence: { refused: 2, appended: 3 },

  async run(context) {
    const { client, expect, axis, topicName } = context;
    const topic = topicName();
    const configs = {
      'message.timestamp.before.max.ms': String(beforeMs),
      'message.timestamp.after.max.ms': String(afterMs),
    };
    await client.createTopic(topic, { configs });
    const codec = axis.codec as Codec;
    const now = await wallClock(client);
    const at = (timestamp: bigint) =>
      batch([...records(1, now), { ...records(1, timestamp)[0]! }], { codec });

    await context.eachExample([now - beforeMs - marginMs, now + afterMs + marginMs], async (timestamp) => {
      const what = `a record ${timestamp - now} ms from now`;
      const result = await expectRefused(context, 'VAL-002', topic, at(timestamp), { what });
      expect('VAL-002', result.errorCode, `error code for ${what}`, { api: 'Produce' }).isError(
        'INVALID_TIMESTAMP',
      );
    });
    await context.eachRequiredExample(
      [now - beforeMs + marginMs, now + afterMs - marginMs, -1n],
      async (timestamp) => {
        const what =
          timestamp < 0n ? 'a record without timestamp' : `a record ${timestamp - now} ms from now`;
        await expectAppended(context, 'VAL-002', topic, at(timestamp), { what });
      },
    );
    await client.expectAlive();
  },
});
