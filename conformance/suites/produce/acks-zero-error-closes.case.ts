import { defineCase } from '../../case.ts';
import { readEndOffset, wallClock } from '../../testkit/records/appends.ts';
import { batch, flipBit, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'produce/acks-zero-error-closes',
  why: 'With acks=0 the broker can report an error only by closing the connection.',
  checks: ['PRD-001'],
  axes: { version: { api: 'Produce', from: 3, to: 12 } },
  minEvidence: { closed: 2 },

  async run(context) {
    const { client, expect, axis, evidence, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const good = batch(records(1, await wallClock(client)));
    const wrongs = [
      { what: 'topic', target: topicName('missing'), bytes: good },
      { what: 'checksum', target: topic, bytes: flipBit(good, good.length - 1, 0) },
    ];
    await context.eachExample(wrongs, async ({ what, target, bytes }) => {
      const connection = await client.connect();
      await client.produce(target, 0, bytes, { acks: 0, version: Number(axis.version), connection });
      const reply = await connection.receiveFrame();
      expect('PRD-001.2', reply, `the connection after acks=0 with a wrong ${what}`).isClosed();
      if (reply.kind === 'closed') evidence('closed');
    });
    expect('PRD-001', await readEndOffset(client, topic), 'log end offset').equals(0n);

    const connection = await client.connect();
    const partitionData = [0, 1_000].map((index) => ({ index, records: good }));
    const topicData = [{ name: topic, partitionData }];
    const body = { transactionalId: null, acks: 0, timeoutMs: 15_000, topicData };
    await connection.send('Produce', Number(axis.version), body);
    const reply = await connection.receiveFrame();
    expect(
      'PRD-001.2',
      reply,
      'the connection after acks=0 with a known and an unknown partition',
    ).isClosed();
    await client.expectAlive();
  },
});
