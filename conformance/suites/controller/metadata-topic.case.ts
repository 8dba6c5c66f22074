import { defineCase } from '../../case.ts';
import { createTopics, needsKRaft, newTopic } from '../../testkit/admin/topics.ts';
import { metadataTopic } from '../../testkit/cluster/controllers.ts';

export default defineCase({
  id: 'controller/metadata-topic',
  why: 'A topic of this name would share the directory of the metadata log.',
  checks: ['TOP-046'],
  apis: { CreateTopics: 1 },

  async run({ client, expect }) {
    needsKRaft(client);
    // A broker with this bug is not asked to create the topic, which would damage its metadata log.
    const results = await createTopics(client, client.version('CreateTopics'), [newTopic(metadataTopic)], {
      validateOnly: true,
    });
    expect('TOP-046', results.get(metadataTopic)?.errorCode, 'error code with validate_only').isOneOfErrors([
      'INVALID_REQUEST',
      'TOPIC_AUTHORIZATION_FAILED',
    ]);
  },
});
