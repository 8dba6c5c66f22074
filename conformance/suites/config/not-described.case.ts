import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { BROKER, sendDescribeConfigs, TOPIC } from '../../testkit/admin/configs.ts';

export default defineCase({
  id: 'config/not-described',
  why: 'Only the broker itself knows its file, and only a topic that exists has a configuration.',
  checks: ['CFG-020', 'CFG-051'],
  axes: { version: { api: 'DescribeConfigs' } },
  minEvidence: { refused: 3 },

  async run({ client, cluster, expect, evidence, axis, topicName }) {
    const topic = topicName();
    await client.createTopic(topic);
    const resources = [
      [TOPIC, topic, 'NONE'],
      [TOPIC, topicName('none'), 'UNKNOWN_TOPIC_OR_PARTITION'],
      [BROKER, String(cluster.nodes[0]! + 1_000), 'INVALID_REQUEST'],
      [BROKER, 'first', 'INVALID_REQUEST'],
      [BROKER, String(await client.leaderOf(topic)), 'NONE'],
    ] as const;
    const asked = resources.map(([type, name]) => [type, name] as const);
    const results = await invalidRequest(
      'CFG-020',
      'DescribeConfigs',
      sendDescribeConfigs(client, asked, { version: Number(axis.version) }),
    );
    for (const [type, name, error] of resources) {
      const row = results.find((each) => each.resourceType === type && each.resourceName === name);
      const id = error === 'INVALID_REQUEST' ? 'CFG-051' : 'CFG-020';
      expect(id, row?.errorCode, `error code for the resource of type ${type} "${name}"`).isError(error);
      if (error !== 'NONE') evidence('refused');
    }
    const described = results.find((row) => row.resourceType === TOPIC && row.resourceName === topic);
    const entries = (described?.configs ?? []) as readonly unknown[];
    expect('CFG-020', entries.length, 'configurations of the topic that exists').atLeast(1);
    await client.expectAlive();
  },
});
