import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import {
  type Change,
  changeConfigs,
  configChangeApis,
  SET,
  TOPIC,
  topicConfigValues,
} from '../../testkit/admin/configs.ts';

const faults: Readonly<Record<string, readonly Change[]>> = {
  'no number': [['retention.ms', SET, 'soon']],
  'below its bound': [['retention.ms', SET, '-2']],
  'too large for its type': [['max.message.bytes', SET, '2147483648']],
  'none of its choices': [['compression.type', SET, 'rar']],
  'not true or false': [['preallocate', SET, 'perhaps']],
  'a list with an alien part': [['cleanup.policy', SET, 'delete,forget']],
  'two that contradict': [
    ['min.compaction.lag.ms', SET, '10'],
    ['max.compaction.lag.ms', SET, '5'],
  ],
};

export default defineCase({
  id: 'config/refused-values',
  why: 'Invalid topic settings have to be rejected when they are made, not when the log uses them.',
  checks: ['CFG-011'],
  apis: { DescribeConfigs: 1, AlterConfigs: 0, IncrementalAlterConfigs: 0 },
  axes: { api: configChangeApis, fault: Object.keys(faults) },

  async run({ client, expect, axis, topicName, untestable }) {
    const topic = topicName();
    await client.createTopic(topic, { configs: { 'retention.ms': '7000' } });
    const changes = faults[String(axis.fault)] ?? [];
    const known = await topicConfigValues(
      client,
      topic,
      changes.map(([name]) => name),
    );
    for (const [name, value] of Object.entries(known))
      if (value === undefined) untestable(`DescribeConfigs does not list ${name}`);
    const [code] = await invalidRequest(
      'CFG-011',
      String(axis.api),
      changeConfigs(client, [[TOPIC, topic, changes]], { api: String(axis.api) }),
    );
    expect('CFG-011', code, String(axis.fault)).isOneOfErrors(
      ['INVALID_CONFIG', 'INVALID_REQUEST'],
      'AMB-CFG-5',
    );
    expect('CFG-011', await topicConfigValues(client, topic, ['retention.ms']), 'the earlier setting').equals(
      {
        'retention.ms': '7000',
      },
    );
    await client.expectAlive();
  },
});
