import { defineCase } from '../../case.ts';
import { waitForDeletion } from '../../testkit/admin/topics.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { expectAppended } from '../../testkit/records/appends.ts';

export default defineCase({
  id: 'idempotence/recreated-topic',
  why: 'A broker that keeps producer state by topic name applies the old sequences to the new topic.',
  checks: ['IDM-023'],
  apis: { InitProducerId: 0, CreateTopics: 0, DeleteTopics: 0 },
  minEvidence: { appended: 2 },

  async run(context) {
    const { client, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    // With the old state, the batch of the first producer would be out of order, and that of the second a
    // retry.
    const producers = new Map<number, IdempotentProducer>();
    for (const count of [2, 1]) {
      const producer = await IdempotentProducer.openManual(client, topic);
      await client.store(topic, 0, producer.bytes(0, { count }));
      producers.set(count, producer);
    }

    await client.deleteTopic(topic);
    await waitForDeletion(client, topic);
    await client.createTopic(topic);

    await context.eachExample(producers, async ([count, producer]) => {
      const what = `sequence 0 of a producer whose last one in the deleted topic was ${count - 1}`;
      await expectAppended(context, 'IDM-023', topic, producer.bytes(0), { what });
    });
  },
});
