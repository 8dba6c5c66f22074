import { defineCase } from '../../case.ts';
import { aTopic } from '../../testkit/admin/topics.ts';
import { validate } from './validation.ts';

export default defineCase({
  id: 'controller/huge-partition-count',
  why: 'A controller that places the partitions before it counts them runs out of memory.',
  checks: ['TOP-048'],
  apis: { CreateTopics: 5 },
  mayCrash: true,

  async run({ client, expect, topicName }) {
    const topics = [aTopic(topicName(), { numPartitions: 2 ** 31 - 1 })];
    const [errorCode] = await validate(client, 'CreateTopics', 5, topics);
    expect('TOP-048', errorCode, 'error code for the largest number of partitions').isError(
      'POLICY_VIOLATION',
    );
    await client.expectAlive();
  },
});
