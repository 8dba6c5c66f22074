import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, contents } from '../../testkit/records/batches.ts';
import { storeInPortions } from '../../testkit/records/paced-writes.ts';

const values = Array.from({ length: 1_000 }, (_, number) => String(number));

export default defineCase({
  id: 'produce/acks-zero-many',
  why: 'A broker or proxy that keeps a place for each response stalls a producer with acks=0 after a while.',
  checks: ['PRD-001'],

  async run({ client, expect, topicName, noteGap }) {
    const topic = topicName();
    await client.createTopic(topic);
    const timestamp = await wallClock(client);
    const connection = await client.connect();
    const read = async (): Promise<number> => contents(await client.fetchAll(topic, 0)).length;

    let sent = 0;
    await storeInPortions(client, values, async (portion) => {
      for (const value of portion)
        await client.produce(topic, 0, batch([{ value, timestamp }]), { acks: 0, connection });
      sent += portion.length;
      const stored = await client.eventually(read, (count) => count >= sent);
      expect('PRD-001.3', stored, 'stored records', 'records').equals(sent).orStop();
    });
    if (sent < values.length)
      noteGap('time', `some of ${values.length} requests, which the subject stores too slowly`, []);

    const reply = await connection.tryRequest('Metadata', client.version('Metadata', 9), {
      topics: [{ name: topic }],
    });
    expect('PRD-001.3', reply, 'the reply to a request after many with acks=0').isAnswer();
  },
});
