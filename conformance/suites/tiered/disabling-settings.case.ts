import { defineCase } from '../../case.ts';
import { changeConfigs, DELETE, SET, TOPIC } from '../../testkit/admin/configs.ts';
import { TieredTopic } from '../../testkit/tiered/tiered-topic.ts';
import { expectTrials, type Trial } from './settings-table.ts';

const enable = 'remote.storage.enable';
const withoutCopies = {
  [enable]: 'true',
  'remote.log.copy.disable': 'true',
  'retention.ms': '1000',
  'retention.bytes': '1000',
};

const trialsIn = (unit: string): Trial[] => [
  [{ ...withoutCopies, [`local.retention.${unit}`]: '-2' }, 'NONE'],
  [{ ...withoutCopies, [`local.retention.${unit}`]: '1000' }, 'NONE'],
  [{ ...withoutCopies, [`local.retention.${unit}`]: '999' }, 'INVALID_CONFIG'],
];

export default defineCase({
  id: 'tiered/disabling-settings',
  why: 'An operator must not lose the remote records, or fill the disks, by one careless change.',
  checks: ['TIR-003', 'TIR-004'],
  since: '3.9',
  needs: ['remote'],
  apis: { CreateTopics: 1, IncrementalAlterConfigs: 0 },

  async run(context) {
    // While copying is disabled, a local retention must equal the total one, or be −2, which means the same.
    // Tiering can be turned off only together with remote.log.delete.on.disable=true.
    const { client, expect, topicName } = context;
    const plain = topicName('plain');
    await client.createTopic(plain);
    await expectTrials(context, 'TIR-003', plain, [...trialsIn('ms'), ...trialsIn('bytes')]);

    const off = [enable, SET, 'false'] as const;
    const deleting = (value: string) => ['remote.log.delete.on.disable', SET, value] as const;
    const attempts = [
      ['set to false', [off], 'INVALID_CONFIG'],
      ['removed', [[enable, DELETE, null]], 'INVALID_CONFIG'],
      ['set to false without deletion', [off, deleting('false')], 'INVALID_CONFIG'],
      ['set to false with deletion', [off, deleting('true')], 'NONE'],
    ] as const;
    await context.eachExample(attempts.entries(), async ([at, [what, changes, error]]) => {
      const { name } = await TieredTopic.create(context, { suffix: `${at}` });
      const [code] = await changeConfigs(client, [[TOPIC, name, changes]]);
      expect('TIR-004', code, `error code when ${enable} is ${what}`).isError(error);
    });
    await client.expectAlive();
  },
});
