import { defineCase } from '../../case.ts';
import { remoteTierSetting } from '../../driver/subject/subject.ts';
import { brokerSetting } from '../../testkit/admin/broker-settings.ts';
import { expectTrials } from './settings-table.ts';

export default defineCase({
  id: 'tiered/without-a-tier',
  why: 'A topic that requires a remote tier must not be created on a cluster without one.',
  checks: ['TIR-005'],
  since: '3.9',
  apis: { CreateTopics: 1, IncrementalAlterConfigs: 0 },

  async run(context) {
    const { client, cluster, topicName, untestable } = context;
    if (cluster.remoteTier || (await brokerSetting(context, remoteTierSetting)) === 'true')
      untestable('the subject has a remote tier');
    const topic = topicName();
    await client.createTopic(topic);
    await expectTrials(context, 'TIR-005', topic, [
      [{ 'remote.storage.enable': 'true' }, 'INVALID_CONFIG'],
      [{ 'remote.storage.enable': 'false' }, 'NONE'],
    ]);
    await client.expectAlive();
  },
});
