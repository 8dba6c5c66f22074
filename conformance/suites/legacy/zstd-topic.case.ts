import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'legacy/zstd-topic',
  why: 'A consumer that does not support zstd gets an error from the broker.',
  checks: ['OLD-021'],
  until: '4.0',
  axes: { version: { api: 'Fetch', to: 11 } },

  async run({ client, expect, axis, topicName }) {
    const version = Number(axis.version);
    const topic = topicName();
    await client.createTopic(topic, { configs: { 'compression.type': 'zstd' } });
    await client.store(topic, 0, batch(records(3, await wallClock(client))));
    const { errorCode, records: bytes } = await client.fetch(topic, 0, 0n, { version });
    if (version < 10) {
      expect('OLD-021', errorCode, 'error code').isError('UNSUPPORTED_COMPRESSION_TYPE');
      expect('OLD-021', bytes.length, 'bytes').equals(0);
    } else expect('OLD-021', errorCode, 'error code').isError('NONE');
    await client.expectAlive();
  },
});
