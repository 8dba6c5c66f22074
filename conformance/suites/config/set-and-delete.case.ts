import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { sideIssue } from '../../driver/checks/meaning.ts';
import {
  changeConfigs,
  configSources,
  createWithSomeSetting,
  DELETE,
  SET,
  TOPIC,
  topicConfigValues,
  untilConfig,
  untilConfigValue,
} from '../../testkit/admin/configs.ts';

export default defineCase({
  id: 'config/set-and-delete',
  why: 'Two tools that change different settings of one topic must not undo each other.',
  checks: ['CFG-007', 'CFG-017'],
  apis: { DescribeConfigs: 1 },
  axes: { version: { api: 'IncrementalAlterConfigs' } },

  async run({ client, expect, axis, topicName }) {
    // SET and then DELETE retention.ms of a topic. It returns to its default, and its source is no longer the
    // topic (1). Another setting, which the topic was created with as 7000, stays.
    const version = Number(axis.version);
    const topic = topicName();
    const otherSetting = await createWithSomeSetting(client, topic, { configs: { 'retention.ms': '5000' } });
    const { 'cleanup.policy': policy } = await topicConfigValues(client, topic, ['cleanup.policy']);
    const set = [[TOPIC, topic, [['retention.ms', SET, '6000'] as const]] as const];
    expect
      .undeclared('PIPE-011', await changeConfigs(client, set, { version }), 'SET', 'error')
      .equals([NONE])
      .orStop();
    expect(
      'CFG-007.1',
      await untilConfigValue(client, [TOPIC, topic, 'retention.ms'], '6000'),
      'retention.ms after SET',
    ).equals('6000');

    const fresh = topicName('fresh');
    await client.createTopic(fresh, { subjectDefaults: true });
    const byDefault = (await topicConfigValues(client, fresh, ['retention.ms']))['retention.ms'];
    const remove = [[TOPIC, topic, [['retention.ms', DELETE, null] as const]] as const];
    expect('CFG-007.1', await changeConfigs(client, remove, { version }), 'DELETE', {
      ...sideIssue,
      compares: 'error',
    }).equals([NONE]);
    const entry = await untilConfig(
      client,
      [TOPIC, topic, 'retention.ms'],
      (row) => row?.configSource !== configSources.topic && row?.value === byDefault,
    );
    const deleted = expect('CFG-007.1', entry?.value, 'retention.ms after DELETE', sideIssue).equals(
      byDefault,
    );
    if (deleted.passed)
      expect('CFG-017.2', entry?.configSource, 'source of retention.ms after DELETE').notEquals(
        configSources.topic,
      );

    expect(
      'CFG-007.2',
      await changeConfigs(client, remove, { version }),
      'DELETE of a configuration that is not set',
      'error',
    ).equals([NONE]);
    const others = await topicConfigValues(client, topic, [otherSetting, 'cleanup.policy']);
    expect('CFG-007.3', others, 'configurations that were not requested').equals({
      [otherSetting]: '7000',
      'cleanup.policy': policy,
    });
  },
});
