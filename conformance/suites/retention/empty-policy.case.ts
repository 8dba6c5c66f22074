import { defineCase } from '../../case.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { afterRetention, dayMs, earliestOffset } from '../../testkit/records/retention.ts';

export default defineCase({
  id: 'retention/empty-policy',
  why: 'A broker that takes an empty list for the default policy deletes records that were meant to stay.',
  checks: ['RET-015'],
  since: '4.2',
  apis: { DeleteRecords: 0 },
  waitsFor: ['retention'],

  async run(context) {
    const { client, expect, topicName } = context;
    const topic = topicName();
    const configs = { 'cleanup.policy': '', 'retention.ms': String(dayMs), 'retention.bytes': '0' };
    await client.createTopic(topic, { configs });
    await client.store(topic, 0, batch(records(3, (await wallClock(client)) - 2n * dayMs)));
    await afterRetention(context, 'age');
    expect('RET-015.1', await earliestOffset(context, topic), 'earliest offset', 'log-start')
      .equals(0n)
      .orStop();
    await deleteRecords(client, topic, 2n);
    expect(
      'RET-015.2',
      await earliestOffset(context, topic),
      'earliest offset after DeleteRecords',
      'log-start',
    ).equals(2n);
  },
});
