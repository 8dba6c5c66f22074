import { defineCase } from '../../case.ts';
import { newTopic } from '../../testkit/admin/topics.ts';
import { sendValidateOnly } from './validation.ts';

export default defineCase({
  id: 'controller/huge-partition-count',
  why: 'A controller that places the partitions before it counts them runs out of memory.',
  checks: ['TOP-048'],
  apis: { CreateTopics: 5 },
  mayCrash: true,

  async run({ client, expect, topicName }) {
    const topics = [newTopic(topicName(), { numPartitions: 2 ** 31 - 1 })];
    const [errorCode] = await sendValidateOnly(client, 'CreateTopics', 5, topics);
    expect('TOP-048', errorCode, 'error code for the largest number of partitions').isError(
      'POLICY_VIOLATION',
    );
    await client.expectAlive();
  },
});
