import { defineCase } from '../../case.ts';
import { openFetchSession } from '../../testkit/records/fetch-session.ts';

export default defineCase({
  id: 'fetch-sessions/errors-repeat',
  why: 'A client must not mistake a failing partition for an idle one.',
  checks: ['FSN-006'],
  apis: { Fetch: 7 },
  minEvidence: { errors: 3 },

  async run({ client, expect, evidence, topicName, untestable }) {
    const topic = topicName();
    const key = `${topic}-0`;
    await client.createTopic(topic);
    const session = await openFetchSession(client, untestable, { read: [{ topic, offset: 77n }] });
    expect('FSN-006.1', session.opening.partitions.get(key)?.errorCode, 'error code').isError(
      'OFFSET_OUT_OF_RANGE',
    );
    evidence('errors');
    for (let i = 0; i < 2; i++) {
      const again = (await session.fetch()).partitions.get(key);
      expect('FSN-006.1', again?.errorCode, 'error code in the next response').isError('OFFSET_OUT_OF_RANGE');
      evidence('errors');
    }
    const mended = (await session.fetch({ read: [{ topic, offset: 0n }] })).partitions.get(key);
    expect('FSN-006.2', mended?.errorCode, 'error code after the offset was corrected').isError('NONE');
    expect('FSN-006.2', mended?.highWatermark, 'high watermark after the offset was corrected').equals(0n);
    await session.close();
  },
});
