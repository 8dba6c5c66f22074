import { defineCase } from '../../case.ts';
import {
  clusterDefaultResource,
  setBrokerConfigs,
  TOPIC,
  waitForConfig,
} from '../../testkit/admin/configs.ts';
import { afterRetention, dayMs, earliestOffset, produceAged } from '../../testkit/records/retention.ts';

const limit = '2000000';

export default defineCase({
  id: 'retention/after-another-change',
  why: 'An operator who changes one setting of all brokers must not lose records by the default of another one.',
  checks: ['RET-012'],
  apis: { IncrementalAlterConfigs: 0, DescribeConfigs: 1 },
  needs: ['config'],
  config: { 'log.retention.hours': '720' },
  waitsFor: ['retention'],
  // The default of all brokers affects the topics of other cases.
  destructive: true,

  async run(context) {
    // The broker's file sets a retention of 30 days. After a dynamic change of an unrelated setting, a record
    // of 10 days must stay, which the default of 7 days would delete.
    const { client, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic, { subjectDefaults: true });
    await produceAged(context, topic, [10n * dayMs]);

    await setBrokerConfigs(client, clusterDefaultResource, { 'message.max.bytes': limit });
    await waitForConfig(client, 'CFG-022', [TOPIC, topic, 'max.message.bytes'], limit);
    await afterRetention(context);
    expect(
      'RET-012',
      await earliestOffset(context, topic),
      'earliest offset of a record of 10 days, with a retention of 30',
      { compares: 'log-start', key: 'log-start' },
    ).equals(0n);
  },
});
