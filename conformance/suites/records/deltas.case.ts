import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, type Codec, contents, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'records/deltas',
  why: 'A broker that rewrites a batch has to compute offsets and timestamps as consumers do.',
  checks: ['BAT-003'],
  axes: { codec: ['none', 'gzip'], type: ['CreateTime', 'LogAppendTime'] },
  minEvidence: { looked: 3 },

  async run({ client, expect, axis, evidence, topicName, untestable, eachExample }) {
    const topic = topicName();
    await client.createTopic(topic, {
      configs: { 'message.timestamp.type': String(axis.type) },
      // With another codec the broker has to read the records, even if it otherwise keeps their bytes.
      optionalConfigs: { 'compression.type': axis.codec === 'gzip' ? 'uncompressed' : 'gzip' },
    });
    const now = await wallClock(client);
    const times = [now - 5_000n, now - 4_000n, now - 3_000n];
    const sent = records(3, now).map((record, i) => ({ ...record, timestamp: times[i]! }));
    await client.store(topic, 0, batch(records(2, now - 60_000n)));
    const { errorCode, baseOffset, logAppendTimeMs } = await client.produce(
      topic,
      0,
      batch(sent, { codec: axis.codec as Codec }),
    );
    expect('BAT-003.1', errorCode, 'error code').isError('NONE').orStop();

    const created = axis.type === 'CreateTime';
    if (!created && logAppendTimeMs < 0n) untestable('the broker does not set the log append time (VAL-008)');
    const read = contents(await client.fetchAll(topic, 0)).filter(({ offset }) => offset >= baseOffset);
    await eachExample(times.entries(), async ([i, time]) => {
      const expected = created ? time : logAppendTimeMs;
      expect('BAT-003.2', read[i]?.timestamp, `timestamp of record ${i}`, 'time').equals(expected);
      expect('BAT-003.1', read[i]?.offset, `offset of record ${i}`).equals(baseOffset + BigInt(i));
    });
    evidence('looked', read.length);
  },
});
