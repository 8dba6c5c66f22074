import { NONE, UNKNOWN_TOPIC_OR_PARTITION } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { configSources } from '../../testkit/admin/configs.ts';
import type { Tree } from '../../wire/tree.ts';
import { expectFields, fieldValues, onlyValues } from './response-fields.ts';

export default defineCase({
  id: 'protocol/fields-created-topic',
  why: 'Tools show what they have created from the response, without a second request.',
  checks: ['RSP-006', 'RSP-026', 'TOP-061'],
  apis: { DescribeConfigs: 1 },
  axes: { version: { api: 'CreateTopics', from: 5 } },

  async run(context) {
    // Create a topic with its own retention.ms. The response must describe the topic and its configurations
    // as DescribeConfigs does afterwards.
    const { client, axis, topicName, untestable } = context;
    const version = Number(axis.version);
    const name = topicName();
    const configs = [{ name: 'retention.ms', value: '123456789' }];
    const topics = [{ name, numPartitions: 3, replicationFactor: 1, configs }];
    const created = await client.call('CreateTopics', version, { topics, timeoutMs: 30_000 });
    if (fieldValues(created, 'topics.errorCode')[0] !== 0)
      untestable('the subject creates no topic with one replica');
    const resources = [{ resourceType: 2, resourceName: name, configurationKeys: null }];
    const described = await client.eventually(
      async () => await client.call('DescribeConfigs', { resources }),
      (answer) => answer.results[0]?.errorCode !== UNKNOWN_TOPIC_OR_PARTITION,
    );
    const own = (fieldValues(created, 'topics.configs') as (Tree | null)[]).filter(
      (row) => row?.name === 'retention.ms',
    );
    const listed = created.topics[0]!.configs?.map((row) => row.name) ?? [];
    const missing = described.results[0]?.configs
      .map((row) => row.name)
      .filter((one) => !listed.includes(one));
    if (listed.length > 0)
      context
        .expect('TOP-061', missing, 'configurations that only DescribeConfigs lists', { api: 'CreateTopics' })
        .equals([]);
    const subject = ['CreateTopics', version] as const;
    const asDescribed = described.results[0]?.configs.find((row) => row.name === 'retention.ms');
    if (!asDescribed) return untestable('DescribeConfigs does not list retention.ms');
    expectFields(context, 'RSP-026', subject, created, { 'topics.topicConfigErrorCode': [NONE] });
    expectFields(
      context,
      'RSP-026',
      subject,
      { topics: [{ configs: own }] },
      {
        'topics.configs.configSource': onlyValues(asDescribed.configSource!),
        'topics.configs.readOnly': onlyValues(asDescribed.readOnly),
        'topics.configs.isSensitive': onlyValues(asDescribed.isSensitive),
      },
    );
    expectFields(context, 'RSP-006', subject, created, {
      'topics.numPartitions': [3],
      'topics.replicationFactor': [context.client.replicationFactor],
      'topics.configs.name': fieldValues(described, 'results.configs.name'),
    });
    expectFields(
      context,
      'RSP-006',
      subject,
      { topics: [{ configs: own }] },
      {
        'topics.configs.value': ['123456789'],
        'topics.configs.configSource': [configSources.topic],
        'topics.configs.readOnly': [false],
        'topics.configs.isSensitive': [false],
      },
    );
  },
});
