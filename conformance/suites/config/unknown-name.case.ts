import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { changeConfigs, configChangeApis, SET, TOPIC } from '../../testkit/admin/configs.ts';

export default defineCase({
  id: 'config/unknown-name',
  why: 'An operator who mistypes the name of a setting is told so.',
  checks: ['CFG-047'],
  axes: { api: configChangeApis },

  async run({ client, expect, axis, topicName }) {
    const topic = topicName();
    await client.createTopic(topic);
    const changes = [['no.such.config', SET, '1']] as const;
    const [code] = await invalidRequest(
      'CFG-047',
      String(axis.api),
      changeConfigs(client, [[TOPIC, topic, changes]], { api: String(axis.api) }),
    );
    expect('CFG-047', code, 'error code').isOneOfErrors(['INVALID_CONFIG', 'INVALID_REQUEST'], 'AMB-CFG-5');
  },
});
