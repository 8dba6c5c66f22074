import { defineCase } from '../../case.ts';
import { createTopics, newTopic } from '../../testkit/admin/topics.ts';

export default defineCase({
  id: 'controller/colliding-names',
  why: 'Names of metrics contain no dots, so two such topics would share their metrics.',
  checks: ['TOP-014'],
  axes: { first: ['a.b', 'a_b'], second: ['a.b', 'a_b'] },

  async run({ client, expect, axis, topicName }) {
    const version = client.version('CreateTopics');
    const first = topicName(String(axis.first));
    await client.createTopic(first);
    const second = topicName(String(axis.second));
    const wanted = first === second ? 'TOPIC_ALREADY_EXISTS' : 'INVALID_TOPIC_EXCEPTION';
    const result = (await createTopics(client, version, [newTopic(second)])).get(second);
    expect('TOP-014', result?.errorCode, `error code of ${axis.second} when ${axis.first} exists`).isError(
      wanted,
    );
    const apart = (await createTopics(client, version, [newTopic(topicName('a-b'))], { validateOnly: true }))
      .values()
      .next();
    expect('TOP-014', apart.value?.errorCode, 'error code of a-b').isError('NONE');
  },
});
