import { defineCase } from '../../case.ts';
import {
  configChangeApis,
  SET,
  sendConfigChanges,
  TOPIC,
  topicConfigValues,
  untilConfigValue,
} from '../../testkit/admin/configs.ts';

export default defineCase({
  id: 'config/whole-or-not',
  why: `A partly applied change could leave an invalid combination, and one invalid resource must not affect the
    others.`,
  checks: ['CFG-003', 'CFG-013'],
  apis: { DescribeConfigs: 1, AlterConfigs: 0, IncrementalAlterConfigs: 0 },
  axes: { api: configChangeApis },
  minEvidence: { resources: 3 },

  async run({ client, expect, evidence, axis, topicName, untestable }) {
    // One request changes three topics: one with a valid and an invalid value, one that does not exist, and
    // one with a valid value. Only the last topic changes.
    const [bad, good, none] = [topicName('bad'), topicName('good'), topicName('none')];
    await client.createTopic(bad, { configs: { 'retention.ms': '5000' } });
    await client.createTopic(good);
    const results = await sendConfigChanges(
      client,
      [
        [TOPIC, bad, [['retention.ms', SET, '6000'] as const, ['segment.ms', SET, 'soon'] as const]],
        [TOPIC, none, [['retention.ms', SET, '8000'] as const]],
        [TOPIC, good, [['retention.ms', SET, '8000'] as const]],
      ],
      { api: String(axis.api) },
    );
    // Each row has the resource type, the name and the error code.
    const verdicts = results.map((row) => [row.resourceType, row.resourceName, row.errorCode]);
    const byName = new Map(verdicts.map((row) => [row[1], row]));
    expect('CFG-013', results.length, 'number of results').equals(3);
    expect(
      'CFG-013',
      [bad, none].map((name) => byName.get(name)?.[0]),
      'resource types of the invalid changes',
      'error',
    ).equals([TOPIC, TOPIC]);
    expect('CFG-013', byName.get(good), 'the valid change', ['error']).equals([TOPIC, good, 0]);
    expect('CFG-013', byName.get(none)?.[2], 'the topic that does not exist').isError(
      'UNKNOWN_TOPIC_OR_PARTITION',
    );
    const now = await untilConfigValue(client, [TOPIC, good, 'retention.ms'], '8000');
    expect('CFG-013', now, 'retention.ms of the valid change').equals('8000');
    const kept = await topicConfigValues(client, bad, ['retention.ms', 'segment.ms']);
    if (kept['segment.ms'] === undefined && byName.get(bad)?.[2] === 0)
      untestable('the broker ignores segment.ms');
    if (kept['segment.ms'] === 'soon') untestable('the broker accepts a non-numeric value (CFG-011)');
    expect('CFG-003', kept['retention.ms'], 'the valid setting sent with the invalid one').equals('5000');
    evidence('resources', results.length);
    await client.expectAlive();
  },
});
