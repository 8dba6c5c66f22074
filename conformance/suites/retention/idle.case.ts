import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import {
  afterRetention,
  createForRetention,
  dayMs,
  earliestOffset,
  produceAged,
} from '../../testkit/records/retention.ts';

export default defineCase({
  id: 'retention/idle',
  why: 'Retention also empties a topic that gets no new records.',
  checks: ['RET-006'],
  waitsFor: ['retention'],

  async run(context) {
    const { client, expect, topicName } = context;
    const counts = [1, 3];
    for (const count of counts) {
      await createForRetention(context, topicName(`${count}`), { 'retention.ms': String(dayMs) });
      await produceAged(
        context,
        topicName(`${count}`),
        Array.from({ length: count }, () => 2n * dayMs),
      );
    }
    await afterRetention(context);
    await context.eachExample(counts, async (count) => {
      const topic = topicName(`${count}`);
      const end = (await client.listOffset(topic, 0, offsetSpec.latest)).offset;
      expect(
        'RET-006',
        [await earliestOffset(context, topic), end],
        `start and end after ${count} old segments`,
      ).equals([BigInt(count), BigInt(count)]);
      const next = await client.produce(topic, 0, batch(records(1, await wallClock(client))));
      expect('RET-006', [next.errorCode, next.baseOffset], 'error code and offset of the next append', [
        'error',
      ]).equals([NONE, BigInt(count)]);
      const read = await client.fetch(topic, 0, BigInt(count));
      expect('RET-006', [read.errorCode, read.batches.length], 'a fetch at the new start', ['error']).equals([
        NONE,
        1,
      ]);
    });
  },
});
