import { defineCase } from '../../case.ts';
import {
  configChangeApis,
  createWithSomeSetting,
  SET,
  sendConfigChanges,
  TOPIC,
  topicConfigValues,
} from '../../testkit/admin/configs.ts';

export default defineCase({
  id: 'config/validate-only',
  why: 'Deployment tools use validate_only as a dry run.',
  checks: ['CFG-010'],
  apis: { DescribeConfigs: 1, AlterConfigs: 0, IncrementalAlterConfigs: 0 },
  axes: { api: configChangeApis },
  minEvidence: { dryRuns: 3 },

  async run({ client, expect, evidence, axis, topicName }) {
    // Validate a valid change, an invalid one, and one of an unknown topic. Nothing changes, and the error
    // codes are those of the real request.
    const [sound, bad, none] = [topicName('sound'), topicName('bad'), topicName('none')];
    const otherSetting = await createWithSomeSetting(client, sound, { configs: { 'retention.ms': '5000' } });
    await client.createTopic(bad);
    const changes = [
      [TOPIC, sound, [['retention.ms', SET, '6000'] as const]],
      [TOPIC, bad, [['retention.ms', SET, 'soon'] as const]],
      [TOPIC, none, [['retention.ms', SET, '6000'] as const]],
    ] as const;
    const api = String(axis.api);
    const codes = async (validateOnly: boolean): Promise<Readonly<Record<string, unknown>>> => {
      const results = await sendConfigChanges(client, changes, { api, validateOnly });
      return Object.fromEntries(results.map((row) => [row.resourceName, row.errorCode]));
    };
    const dryRun = await codes(true);
    expect('CFG-010', dryRun[sound], 'a valid change').isError('NONE');
    await client.sleep(200);
    expect(
      'CFG-010',
      await topicConfigValues(client, sound, ['retention.ms', otherSetting]),
      'settings',
    ).equals({
      'retention.ms': '5000',
      [otherSetting]: '7000',
    });
    expect('CFG-010', dryRun, 'error codes with validate_only', { compares: 'error', api }).equals(
      await codes(false),
    );
    evidence('dryRuns', Object.keys(dryRun).length);
    await client.expectAlive();
  },
});
