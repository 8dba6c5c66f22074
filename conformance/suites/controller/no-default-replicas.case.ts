import { defineCase } from '../../case.ts';
import { unusualBrokerSettings } from '../../testkit/admin/configs.ts';
import { newTopic, sendCreateTopics } from '../../testkit/admin/topics.ts';

export default defineCase({
  id: 'controller/no-default-replicas',
  why: 'A broker starts with default.replication.factor=0, so topics that rely on this default must be rejected.',
  checks: ['TOP-038'],
  axes: { version: { api: 'CreateTopics', from: 4 } },
  needs: ['config'],
  config: unusualBrokerSettings,

  async run({ client, expect, axis, topicName }) {
    const topic = newTopic(topicName(), { replicationFactor: -1 });
    const [result] = await sendCreateTopics(client, Number(axis.version), [topic]);
    expect('TOP-038', result?.errorCode, 'error code').isError('INVALID_REPLICATION_FACTOR');
    await client.expectAlive();
  },
});
