import { NOT_LEADER_OR_FOLLOWER } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { brokerThatKnows, expectLeaderHint } from '../../testkit/cluster/leader-hints.ts';
import { untilInSync } from '../../testkit/cluster/replicas.ts';

export default defineCase({
  id: 'fetch/leader-hint',
  why: 'A consumer continues at the broker named in the response, without a Metadata request.',
  checks: ['FET-037', 'FET-038'],
  nodes: 3,
  apis: { Metadata: 7 },
  axes: { version: { api: 'Fetch', from: 16 } },
  minEvidence: { hints: 1 },

  async run(context) {
    // Fetch from the brokers without a replica. NOT_LEADER_OR_FOLLOWER must come with the current leader
    // (KIP-951).
    const { client, cluster, axis, topicName } = context;
    const topic = topicName();
    const replicas = cluster.nodes.slice(1, 2);
    await client.createTopic(topic, { replicas });
    const state = await untilInSync(client, topic, replicas);
    await context.eachExample(
      cluster.nodes.filter((id) => id !== state.leader),
      async (node) => {
        const connection = await brokerThatKnows(client, node, topic, state);
        const options = { version: Number(axis.version), connection };
        const { errorCode, response, partition } = await client.fetch(topic, 0, 0n, options);
        if (errorCode !== NOT_LEADER_OR_FOLLOWER) return;
        const hint = { response, partition, from: 'a broker without a replica' };
        await expectLeaderHint(context, { given: 'FET-037', right: 'FET-038' }, hint, state);
      },
    );
  },
});
