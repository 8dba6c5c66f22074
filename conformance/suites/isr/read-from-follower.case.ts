import { defineCase } from '../../case.ts';
import { servesAsFollower } from '../../testkit/cluster/replica-reads.ts';
import { partitionState, readUpTo, recordValues, untilLeaderKnown } from '../../testkit/cluster/replicas.ts';
import { createReplicatedTopic } from '../../testkit/cluster/replicated-topic.ts';

export default defineCase({
  id: 'isr/read-from-follower',
  why: 'A follower serves consumers only from Fetch v11 on, and then as a leader does.',
  checks: ['FET-033'],
  nodes: 3,
  minEvidence: { followers: 1 },

  async run(context) {
    const { client, cluster, expect, evidence } = context;
    const { topic, producer } = await createReplicatedTopic(context, { count: 3 });
    await context.eachExample(cluster.nodes, async (node) => {
      const connection = await client.connect(node);
      const known = await untilLeaderKnown(client, connection, topic);
      const isServed = await servesAsFollower(client, connection, topic);
      const read = isServed ? recordValues(await readUpTo(client, topic, 3n, { connection })) : [];
      const version = client.version('Fetch', 10);
      const old = await client.fetch(topic, 0, 0n, { connection, version, maxWaitMs: 0 });
      const currentLeaderEpoch = known.leaderEpoch + 100;
      const ahead = await client.fetch(topic, 0, 0n, { connection, currentLeaderEpoch, maxWaitMs: 0 });
      const after = await partitionState(client, topic, { connection });
      if (known.leader === node || after.leader !== known.leader) return;

      expect('FET-033', old.errorCode, `error code of Fetch v${version}`, { api: 'Fetch' }).isError(
        'NOT_LEADER_OR_FOLLOWER',
      );
      evidence('followers');
      if (!isServed) return;

      expect('FET-033', read, `records at follower ${node}`, 'records').equals(producer.acknowledged);
      expect('FET-033', ahead.errorCode, 'error code for a later leader epoch', { api: 'Fetch' }).isError(
        'UNKNOWN_LEADER_EPOCH',
      );
    });
  },
});
