import { defineCase } from '../../case.ts';
import { configSources, describeConfigs, TOPIC } from '../../testkit/admin/configs.ts';

const unlimited = '9223372036854775807';

export default defineCase({
  id: 'config/until-release-4',
  why: 'Older clients read these configurations, and timestamps may be far in the future.',
  checks: ['CFG-034'],
  since: '3.6',
  until: '4.0',

  async run({ client, expect, topicName }) {
    const topic = topicName();
    await client.createTopic(topic, { subjectDefaults: true });
    const entries = await describeConfigs(client, TOPIC, topic);
    for (const name of [
      'message.downconversion.enable',
      'message.format.version',
      'message.timestamp.difference.max.ms',
    ]) {
      expect('CFG-034', entries.has(name), `${name} is listed`).equals(true);
    }
    const bound = entries.get('message.timestamp.after.max.ms');
    if (bound?.configSource === configSources.default)
      expect('CFG-034', bound.value, 'default of message.timestamp.after.max.ms').equals(unlimited);
  },
});
