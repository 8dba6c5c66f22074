import { defineCase } from '../../case.ts';
import { fewVersions, versionAt } from '../../testkit/cluster/versions.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batchWithTimestamps, firstAtOrAfter } from '../../testkit/records/list-offsets.ts';

export default defineCase({
  id: 'offsets/log-append-time',
  why: 'With LogAppendTime, lookups by time use the timestamps of the broker, not those of the producer.',
  checks: ['LOF-003', 'LOF-008'],
  axes: { version: fewVersions },
  minEvidence: { lookups: 3 },

  async run({ client, expect, axis, evidence, topicName, eachExample }) {
    const topic = topicName();
    await client.createTopic(topic, { configs: { 'message.timestamp.type': 'LogAppendTime' } });
    const version = versionAt(client, 'ListOffsets', axis.version);
    const claimed = (await wallClock(client)) - 3_600_000n;
    for (let i = 0; i < 3; i++) {
      await client.store(topic, 0, batchWithTimestamps([claimed, claimed - 5_000n, claimed + 5_000n]));
      await client.sleep(20);
    }
    // VAL-008 covers which timestamps the broker stores; this case compares with the stored ones.
    const stored = (await client.fetchAll(topic, 0)).flatMap(({ records }) => records);
    const timestamps = stored.map(({ timestamp }) => timestamp);
    await eachExample([claimed, ...timestamps], async (time) => {
      const expected = firstAtOrAfter(timestamps, time);
      const found = await client.listOffset(topic, 0, time, { version });
      expect('LOF-003', found.offset, `offset for the time ${time}`).equals(expected.offset);
      expect('LOF-008', found.timestamp, `timestamp for the time ${time}`, 'time').equals(expected.timestamp);
      evidence('lookups');
    });
  },
});
