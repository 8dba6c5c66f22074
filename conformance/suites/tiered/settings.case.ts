import { defineCase } from '../../case.ts';
import { changeConfigs, SET, TOPIC } from '../../testkit/admin/configs.ts';
import { localRetentionBytes } from '../../testkit/tiered/tier.ts';
import { TieredTopic } from '../../testkit/tiered/tiered-topic.ts';
import { expectTrials, type Trial } from './settings-table.ts';

const tiered = { 'remote.storage.enable': 'true' };

const policies: readonly Trial[] = [
  [{ ...tiered, 'cleanup.policy': 'delete' }, 'NONE'],
  [{ ...tiered, 'cleanup.policy': 'compact' }, 'INVALID_CONFIG'],
  [{ ...tiered, 'cleanup.policy': 'delete,compact' }, 'INVALID_CONFIG'],
  [{ 'remote.storage.enable': 'false', 'cleanup.policy': 'compact' }, 'NONE'],
];

/** Total retention, local retention, and the result. */
const limits = [
  [1_000, 999, 'NONE'],
  [1_000, 1_000, 'NONE'],
  [1_000, 1_001, 'INVALID_CONFIG'],
  [0, 1, 'INVALID_CONFIG'],
  [1_000, 0, 'NONE'],
  [1_000, -1, 'INVALID_CONFIG'],
  [1_000, -2, 'NONE'],
  [-1, 1_000, 'NONE'],
  [-1, -1, 'NONE'],
  [-1, -3, 'INVALID_CONFIG'],
] as const;

const retentionsIn = (unit: string): Trial[] => [
  ...limits.map(
    ([total, local, error]): Trial => [
      { ...tiered, [`retention.${unit}`]: String(total), [`local.retention.${unit}`]: String(local) },
      error,
    ],
  ),
  [
    { 'remote.storage.enable': 'false', [`retention.${unit}`]: '1000', [`local.retention.${unit}`]: '1001' },
    'NONE',
  ],
];

export default defineCase({
  id: 'tiered/settings',
  why: 'A topic must not accept settings that tiered storage cannot support.',
  checks: ['TIR-001', 'TIR-002'],
  since: '3.9',
  needs: ['remote'],
  apis: { CreateTopics: 1, IncrementalAlterConfigs: 0 },

  async run(context) {
    const { client, expect, topicName } = context;
    const plain = topicName('plain');
    await client.createTopic(plain, { configs: { 'remote.storage.enable': 'false' } });
    await expectTrials(context, 'TIR-001', plain, policies);
    await expectTrials(context, 'TIR-002', plain, [...retentionsIn('ms'), ...retentionsIn('bytes')]);

    const changes = [
      ['TIR-001', 'cleanup.policy', 'compact', 'cleanup.policy=compact for a tiered topic'],
      ['TIR-002', 'retention.bytes', '999', 'retention.bytes below the stored local retention'],
    ] as const;
    await context.eachExample(changes.entries(), async ([at, [id, setting, value, what]]) => {
      const { name } = await TieredTopic.create(context, {
        suffix: `${at}`,
        configs: { [localRetentionBytes]: '1000' },
      });
      const [code] = await changeConfigs(client, [[TOPIC, name, [[setting, SET, value]]]]);
      expect(id, code, `error code of ${what}`).isError('INVALID_CONFIG');
    });
    await client.expectAlive();
  },
});
