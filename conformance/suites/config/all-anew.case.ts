import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import {
  changeConfigs,
  configSources,
  createWithSomeSetting,
  SET,
  TOPIC,
  topicConfigValues,
  waitForConfig,
} from '../../testkit/admin/configs.ts';

export default defineCase({
  id: 'config/all-anew',
  why: 'AlterConfigs replaces the whole configuration, so settings that it does not name are removed.',
  checks: ['CFG-009'],
  apis: { DescribeConfigs: 1 },
  axes: { version: { api: 'AlterConfigs' } },

  async run({ client, expect, axis, topicName }) {
    // A topic has retention.ms and one other setting. AlterConfigs with only retention.ms resets the other to
    // its default, and AlterConfigs without settings resets both.
    const options = { api: 'AlterConfigs', version: Number(axis.version) };
    const topic = topicName();
    const other = await createWithSomeSetting(client, topic, { configs: { 'retention.ms': '5000' } });
    const keys = ['retention.ms', other];
    const fresh = topicName('fresh');
    await client.createTopic(fresh, { subjectDefaults: true });
    const byDefault = await topicConfigValues(client, fresh, keys);

    const anew = [['retention.ms', SET, '6000'] as const];
    expect
      .undeclared(
        'PIPE-011',
        await changeConfigs(client, [[TOPIC, topic, anew]], options),
        'error codes',
        'error',
      )
      .equals([NONE])
      .orStop();
    await waitForConfig(client, 'CFG-009', [TOPIC, topic, 'retention.ms'], '6000');
    expect('CFG-009', await topicConfigValues(client, topic, keys), 'the settings of the request').equals({
      'retention.ms': '6000',
      [other]: byDefault[other],
    });

    const both = [['retention.ms', SET, '8000'] as const, [other, SET, '9000'] as const];
    expect
      .undeclared(
        'PIPE-011',
        await changeConfigs(client, [[TOPIC, topic, both]], options),
        'two settings',
        'error',
      )
      .equals([NONE])
      .orStop();
    await waitForConfig(client, 'CFG-009', [TOPIC, topic, 'retention.ms'], '8000');
    await waitForConfig(client, 'CFG-009', [TOPIC, topic, other], '9000');

    expect(
      'CFG-009',
      await changeConfigs(client, [[TOPIC, topic, []]], options),
      'no settings',
      'error',
    ).equals([NONE]);
    await waitForConfig(
      client,
      'CFG-009',
      [TOPIC, topic, 'retention.ms'],
      (row) => row.configSource !== configSources.topic,
    );
    expect(
      'CFG-009',
      await topicConfigValues(client, topic, keys),
      'after a request without settings',
    ).equals(byDefault);
  },
});
