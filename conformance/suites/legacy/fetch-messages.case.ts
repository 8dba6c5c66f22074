import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, contents } from '../../testkit/records/batches.ts';
import { asFormat0, fetchAsOldConsumer } from '../../testkit/records/legacy-messages.ts';

export default defineCase({
  id: 'legacy/fetch-messages',
  why: 'An old consumer can read what a current producer writes, except for headers.',
  checks: ['OLD-012', 'OLD-013', 'OLD-014'],
  until: '4.0',
  axes: { version: { api: 'Fetch', to: 3 }, stamp: ['CreateTime', 'LogAppendTime'] },
  minEvidence: { seen: 8, offsets: 7 },

  async run(context) {
    const { client, expect, evidence, axis, topicName } = context;
    const topic = topicName();
    const version = Number(axis.version);
    await client.createTopic(topic, { configs: { 'message.timestamp.type': String(axis.stamp) } });
    const now = await wallClock(client);
    const headers = [{ key: 'h', value: 'dropped' }];
    const sent = [
      [
        { key: 'k', value: 'v0', timestamp: now - 5n, headers },
        { key: '', value: null, timestamp: now },
        { key: null, value: '', timestamp: now - 9n },
        { key: null, value: null, timestamp: -1n },
      ],
      [
        { key: 'k', value: 'v1', timestamp: now },
        { key: 'k', value: 'v2', timestamp: now, headers },
        { key: 'k', value: 'v3', timestamp: now },
      ],
    ];
    for (const records of sent) await client.store(topic, 0, batch(records));
    const stored = contents(await client.fetchAll(topic, 0)).map((one) => ({ ...one, headers: [] }));
    const { seen, batches } = await fetchAsOldConsumer(context, topic, version);
    const format = version < 2 ? 0 : 1;
    expect('OLD-012', [...new Set(batches.map(({ magic }) => magic))], 'formats in the response')
      .equals([format])
      .orStop();
    expect(
      'OLD-012',
      batches.every(({ crcValid }) => crcValid),
      'valid checksums',
    ).equals(true);
    expect('OLD-013.1', seen, 'records for an old consumer').equals(
      format === 0 ? asFormat0(stored) : stored,
    );
    const types = [...new Set(batches.map(({ timestampType }) => timestampType))];
    expect('OLD-013.2', types, 'timestamp types').equals([format === 0 ? 'NoTimestampType' : axis.stamp]);
    evidence('seen', seen.length + 1);
    await context.eachExample(stored.keys(), async (from) => {
      const { batches: first } = await client.fetch(topic, 0, BigInt(from), { version });
      expect('OLD-014', first[0]?.baseOffset, `first offset of a Fetch at ${from}`).equals(BigInt(from));
      evidence('offsets');
    });
  },
});
