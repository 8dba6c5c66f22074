import { defineCase } from '../../case.ts';
import { TOPIC, untilConfig, unusualBrokerSettings } from '../../testkit/admin/configs.ts';

const name = 'retention.ms';

export default defineCase({
  id: 'config/unlimited-retention',
  why: 'Many files use -1 hours for "no limit"; taken literally it would delete every segment at once.',
  checks: ['CFG-028'],
  apis: { CreateTopics: 0, DescribeConfigs: 1 },
  needs: ['config'],
  config: unusualBrokerSettings,

  async run({ client, expect, topicName }) {
    const topic = topicName();
    const [version, timeoutMs] = [client.version('CreateTopics', 4), 30_000];
    const wanted = { name: topic, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
    const answer = await client.call('CreateTopics', version, { topics: [wanted], timeoutMs });
    const [made] = answer.topics as readonly { readonly errorCode: number }[];
    expect('CFG-028', made?.errorCode, 'error code of CreateTopics').isError('NONE').orStop();
    const entry = await untilConfig(client, [TOPIC, topic, name], (row) => row !== undefined);
    expect('CFG-028', entry?.value, name).equals('-1');
  },
});
