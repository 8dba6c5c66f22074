import { defineCase } from '../../case.ts';
import { produceBody } from '../../driver/data-requests.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { special } from '../../testkit/records/list-offsets.ts';
import { buildBatch } from '../../wire/batch.ts';

export default defineCase({
  id: 'requests/leaves-before-the-answer',
  why: 'Records of a client that disconnects early are still appended.',
  checks: ['PIPE-006'],
  axes: { acks: [0, 1, -1] },
  minEvidence: { left: 5 },

  async run({ client, expect, evidence, axis, topicName }) {
    const topic = topicName();
    await client.createTopic(topic);
    const version = client.version('Produce', 12);
    const timestamp = await wallClock(client);
    const records = buildBatch({ records: [{ value: 'x', timestamp }] });
    const body = produceBody(version, { topic, id: '', partition: 0, records, acks: Number(axis.acks) });
    for (let left = 1n; left <= 5n; left++) {
      const leaving = await client.connect();
      await leaving.send('Produce', version, body);
      // Its effect shows that the request was received; then the client disconnects without reading.
      let end = -1n;
      for (let look = 0; look < 100 && end < left; look++) {
        if (look > 0) await client.sleep(20);
        end = (await client.listOffset(topic, 0, special.latest)).offset;
      }
      await leaving.close();
      expect('PIPE-006', end, `log end after ${left} clients`).equals(left);
      evidence('left');
    }
    const stored = await client.fetchAll(topic, 0);
    expect('PIPE-006', stored.length, 'batches in the log').equals(5);
    await client.expectAlive();
  },
});
