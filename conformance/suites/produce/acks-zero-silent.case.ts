import { defineCase } from '../../case.ts';
import { thresholds } from '../../driver/thresholds.ts';
import { readEndOffset, wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'produce/acks-zero-silent',
  why: 'The client would read a response to acks=0 as that of its next request.',
  checks: ['PRD-001'],
  axes: { version: { api: 'Produce', from: 3 } },
  minEvidence: { appended: 3 },

  async run({ client, expect, axis, evidence, topicName }) {
    const topic = topicName();
    await client.createTopic(topic);
    const bytes = batch(records(1, await wallClock(client)));
    const connection = await client.connect();
    for (let i = 0; i < 3; i++) {
      await client.produce(topic, 0, bytes, { acks: 0, version: Number(axis.version), connection });
    }

    const reply = await connection.tryRequest('Metadata', client.version('Metadata', 8), { topics: [] });
    if (reply.kind === 'timeout')
      expect
        .undeclared('PIPE-001.1', reply, 'reply to the request after three with acks=0')
        .isAnswer()
        .orStop();
    expect('PRD-001.1', reply, 'the first bytes after three requests with acks=0').isAnswer().orStop();
    // A broker may answer the next request before it has flushed the records.
    await client.within(
      thresholds.responseMs,
      async () => await client.fetch(topic, 0, 0n),
      ({ highWatermark }) => highWatermark >= 3n,
    );
    const end = await readEndOffset(client, topic);
    expect('PRD-001.3', end, 'log end offset after three Produce requests with acks=0', 'records').equals(3n);
    evidence('appended', Number(end));
  },
});
