import { defineCase } from '../../case.ts';
import { valuesOf } from '../../testkit/admin/configs.ts';
import { waitForDeletion } from '../../testkit/admin/topics.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';

const key = 'retention.bytes';
/** No broker has this default. */
const ofDeleted = '2000000001';

export default defineCase({
  id: 'config/deleted-topic',
  why: 'The retention of a deleted topic must not delete the records of the next topic of its name.',
  checks: ['CFG-038'],
  apis: { DescribeConfigs: 1, CreateTopics: 0, DeleteTopics: 0 },
  needs: ['lifecycle'],
  destructive: true,
  sharesFaults: true,

  async run({ client, cluster, expect, topicName }) {
    const topic = topicName();
    await client.createTopic(topic, { subjectDefaults: true, configs: { [key]: ofDeleted } });
    await client.deleteTopic(topic);
    await waitForDeletion(client, topic);
    await client.createTopic(topic, { subjectDefaults: true });
    const value = async (): Promise<unknown> => (await valuesOf(client, topic, [key]))[key];
    expect('CFG-038', await value(), `${key} of the new topic`).notEquals(ofDeleted);
    await cluster.restart(await client.leaderOf(topic), 'clean');
    await untilServed(client, topic);
    expect('CFG-038', await value(), `${key} of the new topic after a restart`).notEquals(ofDeleted);
  },
});
