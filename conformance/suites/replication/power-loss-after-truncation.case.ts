/**
 * A former leader truncates a record that it had flushed, copies the one that the new leader has at that
 * offset, and loses power. The removed record must not come back.
 */
import { defineCase } from '../../case.ts';
import { servingReplica } from '../../testkit/cluster/replica-reads.ts';
import { readUpTo, recordValues, untilInSync, untilLeader } from '../../testkit/cluster/replicas.ts';
import { oneRecordBatch } from '../../testkit/records/waiting-fetch.ts';

export default defineCase({
  id: 'replication/power-loss-after-truncation',
  why: 'Removed records that return after a power loss seem to belong to the new leader epoch, so no leader detects them.',
  checks: ['REP-031'],
  nodes: 3,
  needs: ['restart', 'kill', 'powerLoss'],
  destructive: true,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const [, old, next] = cluster.nodes as [number, number, number];
    const [topic, replicas] = [topicName(), [old, next]];
    const configs = { 'min.insync.replicas': '1', 'unclean.leader.election.enable': 'true' };
    await client.createTopic(topic, { replicas, configs });
    const store = async (value: string) => await client.store(topic, 0, await oneRecordBatch(client, value));
    await untilInSync(client, topic, replicas);
    await store('both');

    // The follower misses `lost`, is elected uncleanly, and gets `kept` at the same offset.
    await cluster.stop(next, 'clean');
    await untilInSync(client, topic, [old]);
    await store('lost');
    await cluster.stop(old, 'clean'); // It flushes the record that it will remove.
    await cluster.start(next);
    await untilLeader(context, topic, [next], 'ELE-032');
    await store('kept');
    await cluster.start(old);
    await untilInSync(client, topic, replicas, 'REP-001');

    await cluster.stop(old, 'kill', 'cut');
    await untilInSync(client, topic, [next]);
    await cluster.start(old);
    await untilInSync(client, topic, replicas, 'GUA-009');
    await store('last');
    const connection = await servingReplica(context, topic, old);
    const read = recordValues(await readUpTo(client, topic, 3n, { connection }));
    expect('REP-031', read, 'records of the former leader after its power loss', 'records').equals([
      'both',
      'kept',
      'last',
    ]);
  },
});
