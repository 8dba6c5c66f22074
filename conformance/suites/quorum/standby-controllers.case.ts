import { defineCase } from '../../case.ts';
import { newTopic } from '../../testkit/admin/topics.ts';
import { ControllerConnection, untilQuorumLeader } from '../../testkit/cluster/controllers.ts';
import { firstErrorIn } from '../../testkit/cluster/no-effect.ts';
import { followersOf, longQuorumTimeouts } from '../../testkit/peers/voters.ts';
import type { Tree } from '../../wire/tree.ts';
import { listedTopics } from './listed-topics.ts';

export default defineCase({
  id: 'quorum/standby-controllers',
  why: 'Only one controller may make decisions, and the others must still respond to every request.',
  checks: ['QUO-061'],
  controllers: 3,
  config: longQuorumTimeouts,
  minEvidence: { refused: 10 },

  async run(context) {
    const { client, expect, evidence, topicName } = context;
    const topic = topicName();
    const resource = { resourceType: 2, resourceName: topic };
    const requests: Readonly<Record<string, Tree>> = {
      CreateTopics: { topics: [newTopic(topic)], timeoutMs: 10_000 },
      CreatePartitions: { topics: [{ name: topic, count: 2, assignments: null }], timeoutMs: 10_000 },
      IncrementalAlterConfigs: {
        resources: [{ ...resource, configs: [{ name: 'retention.ms', configOperation: 0, value: '1' }] }],
      },
      BrokerHeartbeat: { brokerId: 1, brokerEpoch: 1n, currentMetadataOffset: 1n },
      AllocateProducerIds: { brokerId: 1, brokerEpoch: 1n },
    };
    for (const node of followersOf(context, await untilQuorumLeader(context))) {
      const standby = await ControllerConnection.open(context, node);
      await context.eachExample(Object.entries(requests), async ([api, body]) => {
        const errorCode = firstErrorIn(await standby.request(api, body));
        expect('QUO-061', errorCode, `error code of ${api} at a standby controller`).isError(
          'NOT_CONTROLLER',
        );
        evidence('refused');
      });
    }
    const control = topicName('control');
    await client.createTopic(control);
    expect('QUO-061', await listedTopics(client, [topic, control]), 'topics afterwards').equals([control]);
  },
});
