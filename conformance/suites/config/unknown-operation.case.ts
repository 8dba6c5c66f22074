import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { changeConfigs, TOPIC, topicConfigValues } from '../../testkit/admin/configs.ts';

export default defineCase({
  id: 'config/unknown-operation',
  why: 'An operation of a later release must not be mistaken for a known one.',
  checks: ['CFG-027'],
  apis: { DescribeConfigs: 1 },
  axes: { version: { api: 'IncrementalAlterConfigs' }, operation: [4, -1, 127] },

  async run({ client, expect, axis, topicName }) {
    const topic = topicName();
    await client.createTopic(topic, { configs: { 'retention.ms': '5000' } });
    const change = [[TOPIC, topic, [['retention.ms', Number(axis.operation), '6000'] as const]] as const];
    const [code] = await invalidRequest(
      'CFG-027',
      'IncrementalAlterConfigs',
      changeConfigs(client, change, { version: Number(axis.version) }),
    );
    expect('CFG-027', code, 'error code').isOneOfErrors(
      ['UNKNOWN_SERVER_ERROR', 'INVALID_REQUEST'],
      'AMB-CFG-2',
    );
    await client.sleep(100);
    expect('CFG-027', await topicConfigValues(client, topic, ['retention.ms']), 'retention.ms').equals({
      'retention.ms': '5000',
    });
    await client.expectAlive();
  },
});
