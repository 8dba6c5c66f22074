import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import {
  configChangeApis,
  requireSettings,
  SET,
  sendConfigChanges,
  TOPIC,
} from '../../testkit/admin/configs.ts';

export default defineCase({
  id: 'config/topics-that-are-not-there',
  why: 'A setting for an unknown topic would apply to a topic created later with that name.',
  checks: ['CFG-004', 'CFG-050'],
  apis: { AlterConfigs: 0, IncrementalAlterConfigs: 0, DescribeConfigs: 1 },
  axes: { api: configChangeApis },
  minEvidence: { refused: 3 },

  async run({ client, expect, evidence, axis, topicName }) {
    await requireSettings({ client, topicName }, { 'retention.ms': '7000' });
    const none = topicName('none');
    const invalid = `${none} b`;
    const names: Readonly<Record<string, string>> = {
      [none]: 'UNKNOWN_TOPIC_OR_PARTITION',
      [invalid]: 'INVALID_TOPIC_EXCEPTION',
      '': 'INVALID_REQUEST',
    };
    const resources = Object.keys(names).map(
      (name) => [TOPIC, name, [['retention.ms', SET, '7000']]] as const,
    );
    const api = String(axis.api);
    for (const row of await invalidRequest('CFG-004', api, sendConfigChanges(client, resources, { api }))) {
      const name = String(row.resourceName);
      const what = name === invalid ? 'a topic with an invalid name' : `topic "${name}"`;
      if (expect('CFG-004', row.errorCode, what, 'error').notEquals(NONE).passed)
        expect(name === none ? 'CFG-004' : 'CFG-050', row.errorCode, what).isError(names[name] ?? 'NONE');
      evidence('refused');
    }
    await client.createTopic(none);
    const results = await sendConfigChanges(client, [[TOPIC, none, [['retention.ms', SET, '9000']]]], {
      api,
    });
    expect.undeclared('PIPE-011', results[0]?.errorCode, 'once the topic exists').isError('NONE').orStop();
  },
});
