import {
  INVALID_TOPIC_EXCEPTION,
  TOPIC_ALREADY_EXISTS,
} from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { createTopics, newTopic, waitForDeletion } from '../../testkit/admin/topics.ts';

export default defineCase({
  id: 'controller/name-of-a-deleted-topic',
  why: 'A deleted topic must not block the creation of the next one.',
  checks: ['TOP-045'],
  apis: { CreateTopics: 0, DeleteTopics: 0 },
  axes: { next: ['a.b', 'a_b'] },

  async run({ client, expect, axis, topicName }) {
    const [deleted, next] = [topicName('a.b'), topicName(String(axis.next))];
    await client.createTopic(deleted);
    await client.deleteTopic(deleted);
    await waitForDeletion(client, deleted);

    // In ZooKeeper mode the name is taken until all replicas are deleted.
    const errorCode = await client.eventually(
      async () =>
        (await createTopics(client, client.version('CreateTopics'), [newTopic(next)])).get(next)?.errorCode,
      (code) => code !== TOPIC_ALREADY_EXISTS && code !== INVALID_TOPIC_EXCEPTION,
    );
    expect('TOP-045', errorCode, `error code of CreateTopics for ${axis.next} after a.b was deleted`).isError(
      'NONE',
    );
  },
});
