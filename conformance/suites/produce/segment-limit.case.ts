import { defineCase } from '../../case.ts';
import { expectAppended, expectRefused, wallClock } from '../../testkit/records/appends.ts';
import { sizedBatch } from '../../testkit/records/batches.ts';

const segmentBytes = 1_048_576;
const maxMessageBytes = segmentBytes + 100;

export default defineCase({
  id: 'produce/segment-limit',
  why: 'A batch is never split over two segments.',
  checks: ['PRD-018'],
  minEvidence: { appended: 1, refused: 1 },

  async run(context) {
    const { client, expect, topicName } = context;
    const topic = topicName();
    const configs = { 'segment.bytes': String(segmentBytes), 'max.message.bytes': String(maxMessageBytes) };
    await client.createTopic(topic, { configs });
    const now = await wallClock(client);
    const exact = sizedBatch(segmentBytes, now);
    await expectAppended(context, 'PRD-018', topic, exact, { what: 'a batch of exactly segment.bytes' });
    const over = sizedBatch(segmentBytes + 1, now);
    const refused = await expectRefused(context, 'PRD-018', topic, over, {
      what: 'a batch that exceeds the limit by one byte',
    });
    expect('PRD-018.1', refused.errorCode, 'error code for a batch one byte above the limit', {
      api: 'Produce',
    }).isError('RECORD_LIST_TOO_LARGE');

    const { errorCode } = await client.produce(topic, 0, sizedBatch(maxMessageBytes + 1, now));
    expect('PRD-018.2', errorCode, 'error code for a batch above both limits', { api: 'Produce' }).isError(
      'MESSAGE_TOO_LARGE',
    );
    await client.expectAlive();
  },
});
