import { defineCase } from '../../case.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { readRecreatedSetting, recreatedSetting, recreateTopic, valueInDeletedTopic } from './recreation.ts';

export default defineCase({
  id: 'config/deleted-topic',
  why: 'The retention of a deleted topic must not delete the records of the next topic of its name.',
  checks: ['CFG-038'],
  apis: { DescribeConfigs: 1, CreateTopics: 0, DeleteTopics: 0 },
  needs: ['restart'],
  destructive: true,
  sharesFaults: true,

  async run(context) {
    // Create a topic with retention.bytes, delete it, and create it again without settings. It must
    // not have the old value, even after a restart.
    const { client, cluster, expect } = context;
    const topic = await recreateTopic(context);
    expect(
      'CFG-038',
      await readRecreatedSetting(context, topic),
      `${recreatedSetting} of the new topic`,
    ).notEquals(valueInDeletedTopic);

    await cluster.restart(await client.leaderOf(topic), 'clean');
    await untilServed(client, topic);
    expect(
      'CFG-038',
      await readRecreatedSetting(context, topic),
      `${recreatedSetting} of the new topic after a restart`,
      {
        key: 'after-restart',
      },
    ).notEquals(valueInDeletedTopic);
  },
});
