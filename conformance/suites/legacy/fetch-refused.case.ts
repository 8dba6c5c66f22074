import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { fetchAsOldConsumer } from '../../testkit/records/legacy-messages.ts';

export default defineCase({
  id: 'legacy/fetch-refused',
  why: 'When conversion is impossible or disabled, an old consumer gets an error.',
  checks: ['OLD-017', 'OLD-018'],
  until: '4.0',
  axes: { version: { api: 'Fetch', to: 3 } },

  async run(context) {
    const { client, expect, axis, topicName } = context;
    const version = Number(axis.version);
    const zstd = topicName('zstd');
    const off = topicName('off');
    await client.createTopic(zstd);
    await client.createTopic(off, { configs: { 'message.downconversion.enable': 'false' } });
    const now = await wallClock(client);
    await client.store(zstd, 0, batch(records(3, now)));
    await client.store(zstd, 0, batch(records(2, now), { codec: 'zstd' }));
    await client.store(zstd, 0, batch(records(2, now)));
    const before = await fetchAsOldConsumer(context, zstd, version);
    expect(
      'OLD-017.2',
      before.seen.map(({ offset }) => offset),
      'offsets before the zstd batch',
      'records',
    ).equals([0n, 1n, 2n]);
    await context.eachExample([3n, 4n], async (from) => {
      const { errorCode } = await client.fetch(zstd, 0, from, { version });
      expect('OLD-017', errorCode, `error code at offset ${from}`).isError('UNSUPPORTED_COMPRESSION_TYPE');
    });
    const behind = await fetchAsOldConsumer(context, zstd, version, 5n);
    expect(
      'OLD-017',
      behind.seen.map(({ offset }) => offset),
      'offsets after the zstd batch',
      'records',
    ).equals([5n, 6n]);
    await client.store(off, 0, batch(records(3, now)));
    const { errorCode, records: bytes } = await client.fetch(off, 0, 0n, { version });
    expect('OLD-018', errorCode, 'error code without conversion').isError('UNSUPPORTED_VERSION');
    expect('OLD-018', bytes.length, 'bytes without conversion').equals(0);
    expect('OLD-018', (await client.fetchAll(off, 0)).length, 'batches for a new consumer').equals(1);
    await client.expectAlive();
  },
});
