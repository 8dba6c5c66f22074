import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { isRetriable } from '../../driver/client/retriable-errors.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

/** Less than a batch of ten records. */
const smallLimit = { 'max.message.bytes': '100' };

export default defineCase({
  id: 'state-machines/configurations-of-a-deleted-topic',
  why: 'Deleting and recreating a topic is the usual way to start over with a different configuration.',
  checks: ['STM-016'],
  apis: { CreateTopics: 0, DeleteTopics: 0 },

  async run({ client, expect, topicName, untestable }) {
    const topic = topicName();
    const bytes = batch(records(10, await wallClock(client), 'record-'));
    const errorInNewTopic = async (configs: Readonly<Record<string, string>>): Promise<number> => {
      await client.createTopic(topic, { configs });
      const { errorCode } = await client.eventually(
        async () => await client.produce(topic, 0, bytes),
        (answer) => !isRetriable(answer.errorCode),
      );
      return errorCode;
    };
    const first = await errorInNewTopic(smallLimit);
    if (first === NONE) untestable('max.message.bytes has no effect on a new topic');
    await client.deleteTopic(topic);
    expect(
      'STM-016',
      await errorInNewTopic({}),
      'error code of a batch above max.message.bytes of the deleted topic',
    ).isError('NONE');
    await client.deleteTopic(topic);
    expect(
      'STM-016',
      await errorInNewTopic(smallLimit),
      'error code of a batch above max.message.bytes of the new topic',
      'error',
    ).equals(first);
  },
});
