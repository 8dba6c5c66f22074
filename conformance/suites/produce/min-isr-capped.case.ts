import { defineCase } from '../../case.ts';
import { expectAppended, wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'produce/min-isr-capped',
  why: 'With a minimum above the number of replicas the topic could not be written.',
  checks: ['PRD-006'],
  minEvidence: { appended: 1 },

  async run(context) {
    const { client, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic, { configs: { 'min.insync.replicas': '3' } });
    const bytes = batch(records(1, await wallClock(client)));
    await expectAppended(context, 'PRD-006', topic, bytes, {
      what: 'acks=−1, one replica, minimum ISR 3',
      acks: -1,
    });
  },
});
