import { defineCase } from '../../case.ts';
import { topicNamed } from '../../testkit/cluster/metadata.ts';

export default defineCase({
  id: 'metadata/creation-switched-off',
  why: 'With auto.create.topics.enable=false no Metadata request creates a topic.',
  checks: ['META-006'],
  axes: { version: { api: 'Metadata' } },
  config: { 'auto.create.topics.enable': 'false' },
  minEvidence: { answers: 2 },

  async run({ client, expect, evidence, axis, topicName, eachExample }) {
    const version = Number(axis.version);
    const name = topicName('absent');
    const topics = [{ name }];
    await eachExample([1, 2], async (number) => {
      const body = version >= 4 ? { topics, allowAutoTopicCreation: true } : { topics };
      const topic = topicNamed(await client.call('Metadata', version, body), name);
      expect('META-006', topic?.errorCode, `error code of request ${number}`).isError(
        'UNKNOWN_TOPIC_OR_PARTITION',
      );
      await client.sleep(200);
      evidence('answers');
    });
  },
});
