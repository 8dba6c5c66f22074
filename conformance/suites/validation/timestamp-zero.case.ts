import { defineCase } from '../../case.ts';
import { batch, contents } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'validation/timestamp-zero',
  why: 'Some producers send the timestamp 0 where the application has set none.',
  checks: ['VAL-021'],

  async run({ client, expect, topicName }) {
    const topic = topicName();
    await client.createTopic(topic, { optionalConfigs: { 'retention.ms': '-1' } });
    const { errorCode } = await client.produce(topic, 0, batch([{ key: 'k', value: 'v', timestamp: 0n }]));
    expect('VAL-021', errorCode, 'error code for the timestamp 0').isError('NONE').orStop();
    const timestamps = contents(await client.fetchAll(topic, 0)).map(({ timestamp }) => timestamp);
    expect('VAL-021', timestamps, 'timestamps of the stored records', 'time').equals([0n]);
  },
});
