import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, type Codec, codecs, records } from '../../testkit/records/batches.ts';

const clockSlackMs = 1_000n;

export default defineCase({
  id: 'validation/log-append-time',
  why: 'Such a topic guarantees timestamps in the order of arrival.',
  checks: ['VAL-008'],
  axes: { codec: codecs },

  async run({ client, expect, axis, topicName }) {
    const topic = topicName();
    await client.createTopic(topic, { configs: { 'message.timestamp.type': 'LogAppendTime' } });
    const before = await wallClock(client);
    const bytes = batch(records(3, before - 600_000n), { codec: axis.codec as Codec });
    const result = await client.produce(topic, 0, bytes);
    const after = await wallClock(client);
    expect.undeclared('PIPE-011', result.errorCode, 'error code').isError('NONE').orStop();
    expect('VAL-008.1', result.logAppendTimeMs, 'log append time', 'time').atLeast(before - clockSlackMs);
    expect('VAL-008.1', result.logAppendTimeMs, 'log append time', 'time').atMost(after + clockSlackMs);

    const [stored] = await client.fetchAll(topic, 0);
    expect('VAL-008.1', stored?.timestampType, 'timestamp type').equals('LogAppendTime');
    expect('VAL-008', stored?.maxTimestamp, 'max timestamp', 'time').equals(result.logAppendTimeMs);
    expect('VAL-008.2', stored?.crcValid, 'the checksum is valid').equals(true);
  },
});
