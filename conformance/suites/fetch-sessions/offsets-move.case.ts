import { defineCase } from '../../case.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { openFetchSession } from '../../testkit/records/fetch-session.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';

export default defineCase({
  id: 'fetch-sessions/offsets-move',
  why: 'A client computes its lag from offsets that can change without new records for it.',
  checks: ['FSN-005'],
  apis: { Fetch: 7, DeleteRecords: 0 },

  async run({ client, expect, topicName, untestable }) {
    const topic = topicName();
    const key = `${topic}-0`;
    await client.createTopic(topic);
    await fillPartition(client, topic, { batches: 2, recordsEach: 2 });
    const session = await openFetchSession(client, untestable, { read: [{ topic, offset: 4n }] });

    await deleteRecords(client, topic, 2n);
    const started = (await session.fetch()).partitions.get(key);
    expect('FSN-005', started?.logStartOffset, 'log start offset after DeleteRecords').equals(2n);

    await fillPartition(client, topic, { batches: 1, recordsEach: 2 });
    const read = [{ topic, offset: 6n }];
    const ended = (await session.fetch({ read })).partitions.get(key);
    expect('FSN-005', ended?.highWatermark, 'high watermark after records were appended').equals(6n);
    expect('FSN-005', ended?.offsets, 'offsets of the records at the end of the log', 'records').equals([]);
    await session.close();
  },
});
