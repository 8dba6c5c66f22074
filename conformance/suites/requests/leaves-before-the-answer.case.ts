import { defineCase } from '../../case.ts';
import { contents } from '../../testkit/records/batches.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { oneRecordBatch, sendProduce } from '../../testkit/records/waiting-fetch.ts';

export default defineCase({
  id: 'requests/leaves-before-the-answer',
  why: 'Records of a client that disconnects early are still appended.',
  checks: ['PIPE-006'],
  axes: { acks: [0, 1, -1] },
  minEvidence: { left: 5 },

  async run({ client, expect, evidence, axis, topicName }) {
    const topic = topicName();
    await client.createTopic(topic);

    const records = await oneRecordBatch(client);

    const logEnd = async (): Promise<bigint> => (await client.listOffset(topic, 0, offsetSpec.latest)).offset;
    for (let left = 1n; left <= 5n; left++) {
      const leaving = await client.connect();
      await sendProduce(client, leaving, { topic, records, acks: Number(axis.acks) });
      // Its effect shows that the request was received; then the client disconnects without reading.
      const end = await client.eventually(logEnd, (offset) => offset >= left, {
        timeoutMs: 2_000,
        intervalMs: 20,
      });
      await leaving.close();
      expect('PIPE-006.1', end, `log end after ${left} clients`).equals(left);
      evidence('left');
    }
    const stored = await client.fetchAll(topic, 0);
    expect('PIPE-006.1', contents(stored).length, 'records in the log', 'records').equals(5);
    await client.expectAlive();
  },
});
