import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, type Codec, contents, maxTimestamps, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'validation/max-timestamp',
  why: 'Retention and lookups by time use the timestamp in the batch header.',
  checks: ['VAL-009', 'VAL-024'],
  axes: { codec: ['none', 'gzip', 'lz4'], claimed: ['too low', 'too high', 'none'] },

  async run({ client, expect, axis, topicName }) {
    // Produce a batch whose header states a wrong max timestamp. The broker must accept it, and store the
    // largest timestamp of its records there.
    const topic = topicName();
    await client.createTopic(topic);
    const now = await wallClock(client);
    const claims: Record<string, bigint> = { 'too low': now - 90_000n, 'too high': now + 90_000n, none: -1n };
    const times = [now - 60_000n, now - 10_000n, now - 30_000n];
    const sent = records(3, now).map((record, i) => ({ ...record, timestamp: times[i]! }));
    const spec = { codec: axis.codec as Codec, maxTimestamp: claims[String(axis.claimed)]! };
    const { errorCode } = await invalidRequest(
      'VAL-009',
      'Produce',
      client.produce(topic, 0, batch(sent, spec)),
    );
    expect('VAL-009', errorCode, 'error code').isError('NONE').orStop();

    const stored = await client.fetchAll(topic, 0);
    const { stated, largest } = maxTimestamps(stored);
    // A broker that replaces the timestamps of the records has nothing to correct.
    const isVacuous = !largest.includes(times[1]!);
    expect('VAL-024', stated, 'max timestamp of each batch', { compares: 'time', isVacuous }).equals(largest);
    if (axis.codec === 'none' || axis.claimed === 'none')
      expect('VAL-009', stated, 'max timestamp of each batch', 'time').equals(largest);
    expect('VAL-009', stored[0]?.crcValid, 'the checksum is valid').equals(true);
    expect(
      'VAL-009',
      contents(stored).map(({ timestamp }) => timestamp),
      'timestamps of the records',
      'time',
    ).equals(times);
  },
});
