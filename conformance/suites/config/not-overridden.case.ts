import { defineCase } from '../../case.ts';
import { configSources, describeConfigs, TOPIC } from '../../testkit/admin/configs.ts';

export default defineCase({
  id: 'config/not-overridden',
  why: 'Tools treat each configuration with the source DYNAMIC_TOPIC_CONFIG as an override, and copy or remove it.',
  checks: ['CFG-017'],
  apis: { DescribeConfigs: 1 },

  async run({ client, expect, topicName, untestable }) {
    const topic = topicName();
    await client.createTopic(topic, { subjectDefaults: true });
    const entries = [...(await describeConfigs(client, TOPIC, topic)).values()];
    if (entries.length === 0) untestable('DescribeConfigs lists no configuration of a topic');
    const overrides = entries
      .filter(({ configSource }) => configSource === configSources.topic)
      .map(({ name }) => name);
    // Only a topic with an override shows that the broker tells sources apart.
    expect('CFG-017.2', overrides, 'overrides reported for a topic that has none', {
      isVacuous: true,
    }).equals([]);

    const other = topicName('other');
    await client.createTopic(other, {
      subjectDefaults: true,
      optionalConfigs: { 'retention.ms': '123456789' },
    });
    const own = (await describeConfigs(client, TOPIC, other)).get('retention.ms');
    if (own?.value === '123456789')
      expect('CFG-017.2', own.configSource, 'source of a value that CreateTopics has set').equals(
        configSources.topic,
      );
  },
});
