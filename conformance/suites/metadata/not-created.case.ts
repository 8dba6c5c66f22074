import { defineCase } from '../../case.ts';
import { metadataRequest, topicNamed } from '../../testkit/cluster/metadata.ts';

export default defineCase({
  id: 'metadata/not-created',
  why: 'A Metadata request that does not allow creation must not create a topic.',
  checks: ['META-006'],
  axes: { version: { api: 'Metadata', from: 4 } },
  minEvidence: { answers: 3 },

  async run({ client, expect, evidence, axis, topicName, eachExample }) {
    const version = Number(axis.version);
    const name = topicName('absent');
    await eachExample([1, 2, 3], async (number) => {
      const topic = topicNamed(
        await client.call('Metadata', version, metadataRequest(version, [name])),
        name,
      );
      expect('META-006', topic?.errorCode, `error code of request ${number}`).isError(
        'UNKNOWN_TOPIC_OR_PARTITION',
      );
      expect('META-006', topic?.partitions, 'partitions').equals([]);
      await client.sleep(150);
      evidence('answers');
    });
    const all = await client.call('Metadata', version, { topics: null });
    expect('META-006', topicNamed(all, name), 'the topic among all topics').isAbsent();
  },
});
