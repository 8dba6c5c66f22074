import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import { servingReplica } from '../../testkit/cluster/replica-reads.ts';
import { deleteAtLeader, readUpTo, recordValues, untilInSync } from '../../testkit/cluster/replicas.ts';
import { createReplicatedTopic } from '../../testkit/cluster/replicated-topic.ts';
import { logStartOf } from '../../testkit/records/fetches.ts';

export default defineCase({
  id: 'replication/behind-the-log-start',
  why: 'A broker that was offline for a long time must be able to rejoin, even if the records that it missed were deleted.',
  checks: ['REP-002'],
  nodes: 3,
  apis: { DeleteRecords: 0 },
  destructive: true,
  minEvidence: { returned: 1 },

  async run(context) {
    // While a follower with two records is stopped, the leader deletes all below offset 5. The follower must
    // rejoin with a log that starts there.
    const { client, cluster, expect, evidence } = context;
    const away = cluster.nodes[1]!;
    const { topic, producer } = await createReplicatedTopic(context, { count: 2 });
    await cluster.stop(away, 'clean');
    await producer.write(3, 'b');
    await producer.write(2, 'c');
    await client.waitFor(
      promised('DRC-007', 'a successful DeleteRecords'),
      async () => await deleteAtLeader(client, topic, 5n),
      ({ errorCode }) => errorCode === NONE,
    );

    await cluster.start(away);
    await untilInSync(client, topic, cluster.nodes, 'REP-002');
    await producer.write(1, 'd');
    const connection = await servingReplica(context, topic, away);
    const logStartOffset = await logStartOf(client, topic, 5n, { connection });
    expect('REP-002', logStartOffset, 'log start offset of the rejoined broker').equals(5n);
    const read = recordValues(await readUpTo(client, topic, 8n, { connection, from: 5n }));
    expect('REP-002', read, 'records of the rejoined broker', 'log').equals(producer.acknowledged.slice(5));
    evidence('returned');
  },
});
