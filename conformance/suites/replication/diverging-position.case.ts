import { defineCase } from '../../case.ts';
import { absentBroker, nextLeaderEpoch } from '../../testkit/admin/leader-epochs.ts';
import { deleteAtLeader } from '../../testkit/cluster/replicas.ts';
import { storeAtLeader } from '../../testkit/cluster/replicated-topic.ts';
import { createOnBrokers, fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { fetchAsFollower } from '../../testkit/peers/follower-fetch.ts';
import { joinCluster } from '../../testkit/peers/join-cluster.ts';

export default defineCase({
  id: 'replication/diverging-position',
  why: 'The fetch offset of a diverging follower says nothing about the records of the leader, and must not commit them.',
  checks: ['REP-010', 'FET-001'],
  controllers: 1,
  apis: { Fetch: 15, DeleteRecords: 0 },
  config: fakeBrokerConfig,
  minEvidence: { deleted: 1 },

  async run(context) {
    // The case acts as the follower of a leader with three records. A Fetch at offset 5 diverges, and must
    // not raise the high watermark. Only a Fetch at offset 3 with the right epoch does.
    const { client, cluster, expect, evidence, topicName } = context;
    const [node] = cluster.nodes as [number];
    const topic = topicName();
    const follower = await joinCluster(context);
    await createOnBrokers(context, topic, [node, follower.id]);
    await storeAtLeader(client, topic, 3);
    const highWatermark = async (): Promise<bigint> =>
      (await client.fetch(topic, 0, 0n, { maxWaitMs: 0 })).highWatermark;

    const { partition } = await fetchAsFollower(context, follower, {
      node,
      topic,
      offset: 5n,
      lastFetchedEpoch: 0,
    });
    expect('REP-010', partition.divergingEpoch, 'diverging epoch').equals({ epoch: 0, endOffset: 3n });
    expect('REP-010', await highWatermark(), 'high watermark after a diverging Fetch').equals(0n);
    const ahead = await fetchAsFollower(context, follower, { node, topic, offset: 3n, lastFetchedEpoch: 1 });
    expect('REP-010', ahead.errorCode, 'error code after a later epoch than that of the leader').isError(
      'OFFSET_OUT_OF_RANGE',
    );
    await fetchAsFollower(context, follower, { node, topic, offset: 3n, lastFetchedEpoch: 0 });
    expect('REP-010', await highWatermark(), 'high watermark after a Fetch from the end').equals(3n);

    // Epoch 1 has no records, so that a follower whose last record is of epoch 1 diverges.
    const absent = await absentBroker(context);
    for (let epoch = 0; epoch < 2; epoch++) await nextLeaderEpoch(context, topic, absent);
    await deleteAtLeader(client, topic, 2n, 100); // It would wait for the follower.
    const { logStartOffset } = await client.fetch(topic, 0, 3n, { maxWaitMs: 0 });
    if (logStartOffset === 2n) evidence('deleted');
    const lost = await fetchAsFollower(context, follower, { node, topic, offset: 1n, lastFetchedEpoch: 1 });
    expect('FET-001', lost.errorCode, 'error code of a diverging Fetch below the log start offset').isError(
      'OFFSET_OUT_OF_RANGE',
    );
  },
});
